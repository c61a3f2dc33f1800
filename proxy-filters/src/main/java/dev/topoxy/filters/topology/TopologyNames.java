package dev.topoxy.filters.topology;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Finds the names of the topics and state stores in a topology description. Methods that collect names from several
 * nodes return them sorted.
 */
public final class TopologyNames {

    private TopologyNames() {}

    /** Returns all nodes of a topology, including those of global stores. */
    public static Stream<Node> allNodes(StreamsGroupTopologyDescription description) {
        return Stream.concat(
                nodes(description.subtopologies()),
                description.globalStores().stream().flatMap(store -> Stream.of(store.source(), store.processor())));
    }

    /** Returns the topics that a topology reads or writes, including those of global stores. */
    public static Set<String> allTopics(StreamsGroupTopologyDescription description) {
        return collect(allNodes(description), TopologyNames::topicsOf);
    }

    /** Returns the topics that a topology reads, including those of global stores. */
    public static Set<String> allSourceTopics(StreamsGroupTopologyDescription description) {
        return collect(allNodes(description), TopologyNames::sourceTopicsOf);
    }

    /** Returns the local and global stores of a topology. */
    public static Set<String> allStores(StreamsGroupTopologyDescription description) {
        return collect(allNodes(description), TopologyNames::storesOf);
    }

    /** Returns the topics that the subtopologies read or write. */
    public static Set<String> topics(Collection<Subtopology> subtopologies) {
        return collect(nodes(subtopologies), TopologyNames::topicsOf);
    }

    public static Set<String> sourceTopics(Collection<Subtopology> subtopologies) {
        return collect(nodes(subtopologies), TopologyNames::sourceTopicsOf);
    }

    public static Set<String> sinkTopics(Collection<Subtopology> subtopologies) {
        return collect(nodes(subtopologies), TopologyNames::sinkTopicsOf);
    }

    public static Set<String> stores(Collection<Subtopology> subtopologies) {
        return collect(nodes(subtopologies), TopologyNames::storesOf);
    }

    /**
     * Returns the input topic of each store that {@code StreamsBuilder.table} has created, by the name of the store. With
     * {@code topology.optimization}, that topic serves as the store's changelog.
     */
    public static Map<String, String> tableInputs(Collection<Subtopology> subtopologies) {
        Map<String, String> inputsByProcessor = new HashMap<>();
        nodes(subtopologies)
                .forEach(node -> node.successors().stream()
                        .filter(next ->
                                next.startsWith("KTABLE-SOURCE-") || node.name().equals(next + "-source"))
                        .forEach(table -> sourceTopicsOf(node).forEach(topic -> inputsByProcessor.put(table, topic))));
        Map<String, String> inputs = new HashMap<>();
        nodes(subtopologies)
                .forEach(node -> Optional.ofNullable(inputsByProcessor.get(node.name()))
                        .ifPresent(topic -> storesOf(node).forEach(store -> inputs.put(store, topic))));
        return inputs;
    }

    /** Returns the topics that a node reads or writes. Empty if the description names none, as for a dynamic sink. */
    public static Set<String> topicsOf(Node node) {
        return node instanceof Source ? sourceTopicsOf(node) : sinkTopicsOf(node);
    }

    public static Set<String> storesOf(Node node) {
        return node instanceof Processor processor ? processor.stores() : Set.of();
    }

    static Set<String> sourceTopicsOf(Node node) {
        return node instanceof Source source ? source.topics() : Set.of();
    }

    static Optional<String> sinkTopicOf(Node node) {
        return node instanceof Sink sink ? sink.topic() : Optional.empty();
    }

    /** Returns whether a node subscribes to a pattern. Clients describe it as a source without topics. */
    public static boolean isPatternSource(Node node) {
        return node instanceof Source source && source.topics().isEmpty();
    }

    /** Returns whether a node is a sink that chooses the topic for each record. */
    public static boolean isDynamicSink(Node node) {
        return node instanceof Sink sink && sink.topic().isEmpty();
    }

    private static Set<String> sinkTopicsOf(Node node) {
        return sinkTopicOf(node).map(Set::of).orElse(Set.of());
    }

    private static Stream<Node> nodes(Collection<Subtopology> subtopologies) {
        return subtopologies.stream().flatMap(subtopology -> subtopology.nodes().stream());
    }

    private static Set<String> collect(Stream<Node> nodes, Function<Node, Set<String>> namesOf) {
        return nodes.map(namesOf).flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }
}
