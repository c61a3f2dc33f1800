package dev.topoxy.filters.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;

/**
 * A topology without its nodes: the topics and state stores of each subtopology. Kafka Streams derives the number of
 * tasks and the partitions of internal topics from these. Lists are sorted.
 *
 * @param globalTopics the input topics of global stores
 * @param implicitRepartitions the repartition topics that the DSL has added for an aggregation or a join. An application
 *     can only set the number of partitions of the others, which may come from {@code KStream.repartition}.
 */
public record TopicFlow(List<Subtopology> subtopologies, List<String> globalTopics, Set<String> implicitRepartitions) {

    /** Stands for the topics of a source that subscribes to a pattern. */
    public static final String PATTERN = TopicPatterns.asTopic("");

    private static final String REPARTITION = "-repartition";

    private static final Pattern IMPLICIT_NAME = Pattern.compile(
            "(?!KSTREAM-REPARTITION-)(?:KSTREAM|KTABLE|COGROUPKSTREAM)-[A-Z-]+\\d{10}.*|.*-(?:left|right)-repartition|.*-topic");

    private static final Pattern JOIN_NODE = Pattern.compile(
            "(?:KSTREAM-(?:JOIN|LEFTJOIN|JOINTHIS|JOINOTHER|OUTERTHIS|OUTEROTHER)|KTABLE-JOIN(?:THIS|OTHER)"
                    + "|KTABLE-FK-JOIN-SUBSCRIPTION-(?:RESPONSE-RESOLVER-)?PROCESSOR)-\\d{10}");

    /** The generated names of the operators that only use a store if they fill it or join with it. */
    private static final Pattern DSL_OPERATOR =
            Pattern.compile("(?:KSTREAM|KTABLE)-(?!PROCESS|TRANSFORM|FLATTRANSFORM)[A-Z-]+\\d{10}");

    /**
     * The topics and local state stores of one subtopology.
     *
     * @param statefulSources the source topics whose records reach a processor with a state store
     * @param joins the groups of source topics of which generated names show that the DSL joins them
     * @param mayBeJoined the source topics that an operator with any name may join, also with themselves
     */
    public record Subtopology(
            String id,
            List<String> sources,
            List<String> statefulSources,
            List<String> sinks,
            List<String> stores,
            List<List<String>> joins,
            List<String> mayBeJoined,
            boolean hasCogroup) {}

    public static TopicFlow of(String applicationId, StreamsGroupTopologyDescription description) {
        Set<String> globalStores = new HashSet<>();
        Set<String> globalTopics = new TreeSet<>();
        description.globalStores().forEach(store -> {
            globalStores.addAll(store.processor().stores());
            globalTopics.addAll(store.source().topics());
        });
        Set<String> names = new HashSet<>(TopologyNames.allStores(description));
        TopologyNames.allNodes(description).filter(Processor.class::isInstance).forEach(node -> names.add(node.name()));
        return new TopicFlow(
                description.subtopologies().stream()
                        .map(each -> new Nodes(each.nodes(), globalStores).summarize(each.id()))
                        .toList(),
                List.copyOf(globalTopics),
                implicit(applicationId, InternalTopics.of(description).all(), names));
    }

    /** Returns what the traffic shows of the flow. Stores without a changelog and joins are missing. */
    public static TopicFlow of(String applicationId, PartialTopology topology) {
        TopicOwners owners = new TopicOwners(applicationId, topology);
        Map<String, List<String>> sinks = new HashMap<>();
        Map<String, List<String>> stores = new HashMap<>();
        for (String topic : topology.repartitionTopics()) {
            owners.of(topic).forEach(owner -> add(sinks, owner.subtopologyId(), topic));
        }
        for (String topic : topology.changelogs()) {
            owners.of(topic).stream()
                    .filter(owner -> !owner.inferred())
                    .forEach(owner -> add(stores, owner.subtopologyId(), InternalTopics.store(applicationId, topic)));
        }
        return new TopicFlow(
                topology.subtopologies().stream()
                        .map(each -> {
                            List<String> sources = Stream.concat(
                                            each.sourceTopics().stream(), each.repartitionSources().stream())
                                    .sorted()
                                    .toList();
                            return new Subtopology(
                                    each.id(),
                                    sources,
                                    List.of(),
                                    sinks.getOrDefault(each.id(), List.of()),
                                    stores.getOrDefault(each.id(), List.of()),
                                    List.of(),
                                    sources.size() > 1 ? sources : List.of(),
                                    false);
                        })
                        .toList(),
                topology.globalTopics(),
                implicit(applicationId, topology.repartitionTopics(), Set.copyOf(topology.stores(applicationId))));
    }

    /** The DSL names an implicit repartition topic after the processor or store that needs it. */
    private static Set<String> implicit(String applicationId, Collection<String> topics, Set<String> operators) {
        return topics.stream()
                .filter(topic -> {
                    String name = InternalTopics.isRepartitionTopic(applicationId, topic)
                            ? topic.substring(applicationId.length() + 1)
                            : topic;
                    return IMPLICIT_NAME.matcher(name).matches()
                            || (name.endsWith(REPARTITION)
                                    && operators.contains(name.substring(0, name.length() - REPARTITION.length())));
                })
                .collect(Collectors.toUnmodifiableSet());
    }

    private static <T> void add(Map<String, List<T>> lists, String key, T value) {
        lists.computeIfAbsent(key, first -> new ArrayList<>()).add(value);
    }

    /** Returns whether a source subscribes to a pattern, so that the application may read further topics. */
    public boolean hasPattern() {
        return subtopologies.stream().anyMatch(each -> each.sources.contains(PATTERN));
    }

    /** The nodes of one subtopology, with their predecessors by name. */
    private static final class Nodes {
        private final Collection<Node> nodes;
        private final Set<String> globalStores;
        private final Map<String, List<Node>> predecessors = new HashMap<>();

        Nodes(Collection<Node> nodes, Set<String> globalStores) {
            this.nodes = nodes;
            this.globalStores = globalStores;
            Map<String, Node> byName = new HashMap<>();
            nodes.forEach(node -> byName.put(node.name(), node));
            for (Node node : nodes) {
                for (String name : node.successors()) {
                    Node next = byName.get(name);
                    if (next != null) {
                        add(predecessors, name, node);
                    }
                }
            }
        }

        Subtopology summarize(String id) {
            List<Node> stateful = nodes.stream()
                    .filter(node -> stores(node).findAny().isPresent())
                    .toList();
            List<String> sources = names(nodes, Nodes::sourceTopics);
            boolean hasCogroup = nodes.stream()
                    .map(Node::name)
                    .anyMatch(name -> name.startsWith("COGROUPKSTREAM-") || name.contains("-cogroup-"));
            return new Subtopology(
                    id,
                    sources,
                    names(reach(stateful, predecessors), Nodes::sourceTopics),
                    names(nodes, node -> TopologyNames.sinkTopicOf(node).stream()),
                    names(stateful, this::stores),
                    hasCogroup ? List.of() : joins(stateful, sources.size()),
                    names(reach(hasCogroup ? stateful : sharingStores(stateful), predecessors), Nodes::sourceTopics),
                    hasCogroup);
        }

        /** Each side of a join has a store that two processors use: one fills it, and the other looks into it. */
        private List<Node> sharingStores(List<Node> stateful) {
            Map<String, Long> users = stateful.stream()
                    .flatMap(this::stores)
                    .collect(Collectors.groupingBy(store -> store, Collectors.counting()));
            return stateful.stream()
                    .filter(node -> stores(node).anyMatch(store -> users.getOrDefault(store, 0L) > 1))
                    .toList();
        }

        /**
         * Returns the groups of joined topics. A join combines the records that reach it with those that reach the stores
         * that it looks into. Among more than two sources, a custom processor with such a store may belong to neither side.
         */
        private List<List<String>> joins(List<Node> stateful, int sources) {
            Map<String, Node> joinOfStore = new HashMap<>();
            stateful.stream()
                    .filter(node -> JOIN_NODE.matcher(node.name()).matches())
                    .forEach(join -> stores(join).forEach(store -> joinOfStore.putIfAbsent(store, join)));
            Map<String, List<Node>> links = new HashMap<>();
            List<Node> sides = new ArrayList<>();
            for (Node node : stateful) {
                if (sources == 2 || DSL_OPERATOR.matcher(node.name()).matches()) {
                    stores(node).map(joinOfStore::get).filter(Objects::nonNull).forEach(join -> {
                        link(links, join, node);
                        sides.add(node);
                    });
                }
            }
            for (Node node : reach(sides, predecessors)) {
                predecessors.getOrDefault(node.name(), List.of()).forEach(before -> link(links, before, node));
            }
            List<List<String>> joins = new ArrayList<>();
            Set<String> seen = new HashSet<>();
            for (Node side : sides) {
                if (!seen.contains(side.name())) {
                    Collection<Node> joined = reach(List.of(side), links);
                    joined.forEach(node -> seen.add(node.name()));
                    joins.add(names(joined, Nodes::sourceTopics));
                }
            }
            return List.copyOf(joins);
        }

        private static void link(Map<String, List<Node>> links, Node one, Node other) {
            add(links, one.name(), other);
            add(links, other.name(), one);
        }

        private Stream<String> stores(Node node) {
            return TopologyNames.storesOf(node).stream().filter(store -> !globalStores.contains(store));
        }

        private static Stream<String> sourceTopics(Node node) {
            return TopologyNames.isPatternSource(node)
                    ? Stream.of(PATTERN)
                    : TopologyNames.sourceTopicsOf(node).stream()
                            .map(topic -> TopicPatterns.regexOf(topic).isPresent() ? PATTERN : topic);
        }

        private static List<String> names(Collection<Node> nodes, Function<Node, Stream<String>> namesOf) {
            return nodes.stream().flatMap(namesOf).distinct().sorted().toList();
        }

        /** Returns the start nodes, and all nodes that can be reached from them. */
        private static Collection<Node> reach(List<Node> starts, Map<String, List<Node>> neighbors) {
            Map<String, Node> reached = new HashMap<>();
            Deque<Node> queue = new ArrayDeque<>(starts);
            while (!queue.isEmpty()) {
                Node node = queue.remove();
                if (reached.putIfAbsent(node.name(), node) == null) {
                    queue.addAll(neighbors.getOrDefault(node.name(), List.of()));
                }
            }
            return reached.values();
        }
    }
}
