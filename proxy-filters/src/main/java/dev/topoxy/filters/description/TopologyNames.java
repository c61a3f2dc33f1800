package dev.topoxy.filters.description;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Finds the names of the topics and stores in a topology description. Results for subtopologies are sorted. */
public final class TopologyNames {

    private TopologyNames() {}

    /** Returns the topics that a topology reads or writes, including those of global stores. */
    public static Set<String> allTopics(StreamsGroupTopologyDescription description) {
        Set<String> topics = topics(description.subtopologies());
        description.globalStores().forEach(store -> topics.addAll(store.source().topics()));
        return topics;
    }

    /** Returns the topics that the subtopologies read or write. */
    public static Set<String> topics(Collection<Subtopology> subtopologies) {
        return collect(subtopologies, TopologyNames::topicsOf);
    }

    public static Set<String> sourceTopics(Collection<Subtopology> subtopologies) {
        return collect(subtopologies, TopologyNames::sourceTopicsOf);
    }

    static Set<String> sinkTopics(Collection<Subtopology> subtopologies) {
        return collect(subtopologies, TopologyNames::sinkTopicsOf);
    }

    public static Set<String> stores(Collection<Subtopology> subtopologies) {
        return collect(subtopologies, TopologyNames::storesOf);
    }

    /** Returns the topics that a node reads or writes. Patterns and dynamic topics have no names. */
    static Set<String> topicsOf(Node node) {
        return node instanceof Source ? sourceTopicsOf(node) : sinkTopicsOf(node);
    }

    static Set<String> storesOf(Node node) {
        return node instanceof Processor processor ? processor.stores() : Set.of();
    }

    private static Set<String> sourceTopicsOf(Node node) {
        return node instanceof Source source ? source.topics() : Set.of();
    }

    private static Set<String> sinkTopicsOf(Node node) {
        return node instanceof Sink sink ? sink.topic().map(Set::of).orElse(Set.of()) : Set.of();
    }

    private static Set<String> collect(Collection<Subtopology> subtopologies, Function<Node, Set<String>> namesOf) {
        Set<String> names = new TreeSet<>();
        for (Subtopology subtopology : subtopologies) {
            subtopology.nodes().forEach(node -> names.addAll(namesOf.apply(node)));
        }
        return names;
    }
}
