package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.GroupType;

/** Takes the steps of one {@link TaskLayout}. Comments say where the protocols differ. */
final class LayoutCalculation {

    private final TopologyTopics topology;
    private final Map<String, Integer> partitions;
    private final boolean isClassic;
    private final FixedSizeScope scope;

    /** One topic for each number of partitions that the code fixes. */
    private final Map<Integer, String> fixedExamples = new HashMap<>();

    private final Map<String, PartitionRange> repartitionTopics = new LinkedHashMap<>();
    private final Map<String, PartitionRange> changelogs = new HashMap<>();
    private final Map<String, PartitionRange> tasks = new HashMap<>();
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final Set<String> undecided = new TreeSet<>();

    LayoutCalculation(
            TopologyTopics topology, Map<String, Integer> partitions, GroupType protocol, FixedSizeScope scope) {
        this.topology = topology;
        this.partitions = partitions;
        this.isClassic = protocol == GroupType.CLASSIC;
        this.scope = isClassic ? FixedSizeScope.JOIN : scope;
        new TreeMap<>(topology.fixedSizes()).forEach((topic, size) -> fixedExamples.putIfAbsent(size, topic));
    }

    TaskLayout layout() {
        topology.subtopologies().forEach(each -> each.inputs().forEach(this::requireInput));
        sizeRepartitionTopics();
        // A leader only checks joins while it prepares repartition topics.
        if (!isClassic || !repartitionTopics.isEmpty()) {
            topology.copartitionGroups().forEach(this::copartition);
        }
        repartitionTopics.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(topic -> requireSize(topic.getKey(), topic.getValue()));
        topology.subtopologies().forEach(this::createTasks);
        Map<String, PartitionRange> internalTopics = new HashMap<>(repartitionTopics);
        internalTopics.putAll(changelogs);
        return new TaskLayout(tasks, internalTopics, List.copyOf(obstacles), undecided);
    }

    private void requireInput(String topic) {
        if (isMissing(topic)) {
            obstacles.add(new Obstacle.MissingInput(topic));
        }
    }

    private void sizeRepartitionTopics() {
        RepartitionSizes sizes = new RepartitionSizes(topology, this::existing);
        Map<String, PartitionRange> derived = isClassic ? sizes.ofLeader() : sizes.ofCoordinator();
        for (Subtopology reader : topology.subtopologies()) {
            for (String topic : reader.repartitionSources()) {
                repartitionTopics.put(topic, derived.getOrDefault(topic, PartitionRange.ANY));
            }
        }
    }

    private void copartition(Set<String> joined) {
        SortedMap<String, PartitionRange> deciding = decidingTopics(joined);
        List<String> flexible = joined.stream().filter(this::isFlexible).toList();
        PartitionRange size = deciding.isEmpty()
                ? flexible.stream()
                        .map(this::sizeBeforeJoin)
                        .reduce(PartitionRange::larger)
                        .orElse(PartitionRange.ANY)
                : commonSize(deciding);
        flexible.forEach(topic -> repartitionTopics.put(topic, size));
    }

    /** Returns the topics whose size a join must take, because Kafka cannot resize them. */
    private SortedMap<String, PartitionRange> decidingTopics(Set<String> joined) {
        SortedMap<String, PartitionRange> deciding = new TreeMap<>();
        joined.stream()
                .filter(topic -> !isFlexible(topic))
                .forEach(topic -> deciding.put(topic, repartitionTopics.getOrDefault(topic, existing(topic))));
        // Two of the fixed sizes are enough to show a conflict.
        if (scope == FixedSizeScope.TOPOLOGY
                && !joined.isEmpty()
                && repartitionTopics.keySet().containsAll(joined)) {
            fixedExamples.entrySet().stream()
                    .limit(2)
                    .forEach(fixed -> deciding.put(fixed.getValue(), PartitionRange.of(fixed.getKey())));
        }
        return deciding;
    }

    /** The coordinator prefers the size of an existing topic to the derived one. A leader does not. */
    private PartitionRange sizeBeforeJoin(String topic) {
        return isClassic || isMissing(topic)
                ? repartitionTopics.getOrDefault(topic, PartitionRange.ANY)
                : existing(topic);
    }

    private PartitionRange commonSize(SortedMap<String, PartitionRange> topics) {
        SortedMap<String, Integer> known = new TreeMap<>();
        topics.forEach((topic, size) -> {
            if (size.isExact()) {
                known.put(topic, size.min());
            } else if (topics.size() > 1) {
                undecided.add(topic);
            }
        });
        PartitionRange size = known.values().stream()
                .map(PartitionRange::of)
                .reduce(PartitionRange::either)
                .orElse(PartitionRange.ANY);
        if (!known.isEmpty() && !size.isExact()) {
            obstacles.add(new Obstacle.UnequalJoin(known));
        }
        return size;
    }

    private void createTasks(Subtopology subtopology) {
        List<String> sources = subtopology.sources();
        PartitionRange count = sources.stream()
                .map(this::sizeOfSource)
                .reduce(PartitionRange::larger)
                .orElse(PartitionRange.ANY);
        tasks.put(subtopology.id(), count);
        Set<String> inputs = new TreeSet<>(subtopology.inputs());
        for (String changelog : subtopology.changelogs()) {
            // A leader does not check the size of an input that serves as a changelog. The coordinator does.
            if (isClassic && inputs.contains(changelog)) {
                requirePartitionForEachTask(sources, changelog, count);
            } else {
                changelogs.put(changelog, count);
                requireSize(changelog, count);
            }
        }
        // A leader gives a task the partitions that exist. With the streams protocol, task N expects partition N of
        // all.
        if (!isClassic) {
            sources.forEach(topic -> requirePartitionForEachTask(sources, topic, count));
        }
    }

    private void requireSize(String topic, PartitionRange needed) {
        if (isMissing(topic)) {
            return;
        }
        PartitionRange size = existing(topic);
        if (size.isExact() && !needed.contains(size.min())) {
            obstacles.add(new Obstacle.WrongSize(topic, size.min(), needed));
        } else if (!size.isExact() || !needed.isExact()) {
            undecided.add(topic);
        }
    }

    private void requirePartitionForEachTask(List<String> sources, String topic, PartitionRange count) {
        PartitionRange size = sizeOfSource(topic);
        if (size.isExact() && size.max() < count.min()) {
            obstacles.add(new Obstacle.MissingPartitions(sources, topic, size.max(), count));
        } else if (size.min() < count.max() && sources.size() > 1) {
            undecided.add(topic);
        }
    }

    private PartitionRange sizeOfSource(String topic) {
        PartitionRange size = existing(topic);
        return size.isExact() ? size : repartitionTopics.getOrDefault(topic, size);
    }

    private PartitionRange existing(String topic) {
        int count = partitions.getOrDefault(topic, 0);
        return count > 0 ? PartitionRange.of(count) : PartitionRange.ANY;
    }

    private boolean isMissing(String topic) {
        return partitions.getOrDefault(topic, 1) == 0;
    }

    private boolean isFlexible(String topic) {
        return repartitionTopics.containsKey(topic) && !topology.fixedSizes().containsKey(topic);
    }
}
