package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A topology as its description or its traffic shows it. Neither says which repartition topics have a fixed size, which
 * topics an operator with a custom name joins, or whether a table is restored from its input. StreamsGroupDescribe does
 * not either. So it stands for several {@link TopologyTopics}, one for each combination of answers.
 *
 * @param repartitionTopics the topics of the flow that are repartition topics
 * @param isDescribed false if the flow comes from the traffic, which does not show all stores
 * @param fixedTopics the repartition topics that are known to have a fixed size
 */
public record DescribedTopology(
        String applicationId,
        TopicFlow flow,
        Set<String> repartitionTopics,
        boolean isDescribed,
        Set<String> fixedTopics) {

    /** Bounds the work for one application: the number of variants, times the {@link #size} of each. */
    private static final int MAX_WORK = 50_000;

    /** A subtopology with one answer to each of its open questions. */
    private record Variant(Subtopology topics, Map<String, Integer> fixedSizes, List<Set<String>> joins) {}

    public DescribedTopology(String applicationId, TopicFlow flow, Set<String> repartitionTopics, boolean isDescribed) {
        this(applicationId, flow, repartitionTopics, isDescribed, Set.of());
    }

    public DescribedTopology withFixedTopics(Collection<String> topics) {
        return new DescribedTopology(applicationId, flow, repartitionTopics, isDescribed, Set.copyOf(topics));
    }

    /** Returns whether a topic may come from {@code KStream.repartition}, the only operator that can fix a size. */
    public boolean mayBeFixed(String topic) {
        return !isInput(topic) && !flow.implicitRepartitions().contains(topic);
    }

    /** Returns the topics whose numbers of partitions matter, including changelogs that may not exist. */
    public Set<String> topics() {
        return flow.subtopologies().stream()
                .flatMap(each -> Stream.concat(each.sources().stream(), changelogs(each)))
                .collect(Collectors.toSet());
    }

    /** Returns whether a cogroup reads a repartition topic. Kafka Streams then joins the topics before the repartition. */
    boolean cogroupsRepartitionTopics() {
        return flow.subtopologies().stream()
                .anyMatch(each -> each.hasCogroup() && each.sources().stream().anyMatch(repartitionTopics::contains));
    }

    /**
     * Returns all topologies that fit, or empty if they are too many. A fixed size is the one that the topic has now.
     *
     * @param partitions as for {@link TaskLayout#of}
     */
    Optional<List<TopologyTopics>> variants(Map<String, Integer> partitions) {
        int limit = Math.max(1, MAX_WORK / Math.max(1, size()));
        List<List<Variant>> choices = new ArrayList<>();
        long count = 1;
        // Clients send their subtopologies in this order.
        for (TopicFlow.Subtopology each : flow.subtopologies().stream()
                .sorted(Comparator.comparing(TopicFlow.Subtopology::id))
                .toList()) {
            List<Variant> variants = variants(each, partitions, limit);
            count *= variants.size();
            if (count > limit) {
                return Optional.empty();
            }
            choices.add(variants);
        }
        List<TopologyTopics> all = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            all.add(combine(choices, number));
        }
        return Optional.of(all);
    }

    /** Returns a number to which the work for one layout is proportional. A topic counts each time that it is named. */
    private int size() {
        int used = 0;
        int written = 0;
        for (TopicFlow.Subtopology each : flow.subtopologies()) {
            used += Math.max(1, each.sources().size() + each.stores().size());
            written += repartitionTopicsAmong(each.sinks()).size();
        }
        return Math.max(used, written);
    }

    /** Reads the number as one digit for each subtopology, which selects its variant. */
    private static TopologyTopics combine(List<List<Variant>> choices, int number) {
        TopologyTopics topology = new TopologyTopics(new ArrayList<>(), new HashMap<>(), new ArrayList<>());
        int rest = number;
        for (List<Variant> variants : choices) {
            Variant chosen = variants.get(rest % variants.size());
            rest /= variants.size();
            topology.subtopologies().add(chosen.topics);
            topology.fixedSizes().putAll(chosen.fixedSizes);
            topology.copartitionGroups().addAll(chosen.joins);
        }
        return topology;
    }

    /** Returns the variants of one subtopology. This method and those that it calls stop once they exceed the limit. */
    private List<Variant> variants(TopicFlow.Subtopology each, Map<String, Integer> partitions, int limit) {
        List<Map<String, Integer>> sizings = fixedSizes(each, partitions, limit);
        List<List<Set<String>>> groupings = joins(each, limit);
        return withTables(each, partitions)
                .flatMap(topics -> sizings.stream()
                        .flatMap(sizes -> groupings.stream().map(joins -> new Variant(topics, sizes, joins))))
                .limit(limit + 1L)
                .toList();
    }

    /** A store without a changelog may be a table that is restored from one of the inputs. */
    private Stream<Subtopology> withTables(TopicFlow.Subtopology each, Map<String, Integer> partitions) {
        List<String> inputs = each.sources().stream().filter(this::isInput).toList();
        List<String> read = repartitionTopicsAmong(each.sources());
        List<String> written = repartitionTopicsAmong(each.sinks());
        boolean mayHaveTable =
                each.sources().size() > 1 && changelogs(each).anyMatch(topic -> partitions.getOrDefault(topic, 0) == 0);
        Stream<Stream<String>> tables = each.statefulSources().stream()
                .filter(topic -> mayHaveTable && isInput(topic))
                .map(Stream::of);
        return Stream.concat(Stream.of(Stream.<String>empty()), tables)
                .map(table -> new Subtopology(
                        each.id(),
                        inputs,
                        read,
                        written,
                        Stream.concat(changelogs(each), table).toList()));
    }

    private List<String> repartitionTopicsAmong(List<String> topics) {
        return topics.stream().filter(repartitionTopics::contains).toList();
    }

    private List<Map<String, Integer>> fixedSizes(
            TopicFlow.Subtopology reader, Map<String, Integer> partitions, int limit) {
        Map<String, Integer> known = new HashMap<>();
        List<String> open = new ArrayList<>();
        for (String topic : reader.sources()) {
            if (mayBeFixed(topic) && fixedTopics.contains(topic)) {
                known.put(topic, partitions.getOrDefault(topic, 0));
            } else if (mayBeFixed(topic)) {
                open.add(topic);
            }
        }
        List<Map<String, Integer>> all = new ArrayList<>(List.of(known));
        for (int index = 0; index < open.size() && all.size() <= limit; index++) {
            String topic = open.get(index);
            for (Map<String, Integer> others : List.copyOf(all)) {
                Map<String, Integer> withTopic = new HashMap<>(others);
                withTopic.put(topic, partitions.getOrDefault(topic, 0));
                all.add(withTopic);
            }
        }
        return all;
    }

    /** Returns all ways to put the topics that may be joined into groups, in which the known joins stay together. */
    private List<List<Set<String>>> joins(TopicFlow.Subtopology each, int limit) {
        List<Set<String>> parts = new ArrayList<>();
        Set<String> alone = new TreeSet<>(each.mayBeJoined());
        for (List<String> join : each.joins()) {
            parts.add(Set.copyOf(join));
            join.forEach(alone::remove);
        }
        alone.forEach(topic -> parts.add(Set.of(topic)));
        List<List<Set<String>>> all = List.of(List.of());
        for (int index = 0; index < parts.size() && all.size() <= limit; index++) {
            Set<String> part = parts.get(index);
            // The coordinator keeps the size of a repartition topic that is joined with itself, so being in no group
            // differs.
            boolean mayStayOut = alone.containsAll(part) && repartitionTopics.containsAll(part);
            all = Stream.concat(
                            mayStayOut ? all.stream() : Stream.empty(),
                            all.stream().flatMap(groups -> adding(part, groups)))
                    .toList();
        }
        return all;
    }

    /** Returns the groups with a part added to each of them in turn, and as a group of its own. */
    private static Stream<List<Set<String>>> adding(Set<String> part, List<Set<String>> groups) {
        List<List<Set<String>>> all = new ArrayList<>();
        for (int index = 0; index <= groups.size(); index++) {
            List<Set<String>> next = new ArrayList<>(groups);
            Set<String> joined = new HashSet<>(part);
            if (index < groups.size()) {
                joined.addAll(next.remove(index));
            }
            next.add(joined);
            all.add(next);
        }
        return all.stream();
    }

    private Stream<String> changelogs(TopicFlow.Subtopology each) {
        return each.stores().stream().map(store -> InternalTopics.changelog(applicationId, store));
    }

    private boolean isInput(String topic) {
        return !repartitionTopics.contains(topic);
    }
}
