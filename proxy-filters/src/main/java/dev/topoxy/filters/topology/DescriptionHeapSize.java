package dev.topoxy.filters.topology;

import java.util.Collection;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Estimates the heap size of a description. */
public final class DescriptionHeapSize {

    private static final int NODE_BYTES = 250;

    /** Heap size of a string and its entry in a set, without the characters. */
    private static final int NAME_BYTES = 110;

    private DescriptionHeapSize() {}

    /** Returns the heap size of a description, in bytes. */
    public static long of(StreamsGroupTopologyDescription description) {
        long bytes = 0;
        for (Subtopology subtopology : description.subtopologies()) {
            bytes += NODE_BYTES + nodes(subtopology.nodes());
        }
        for (GlobalStore store : description.globalStores()) {
            bytes += nodes(List.of(store.source(), store.processor()));
        }
        return bytes;
    }

    private static long nodes(Collection<? extends Node> nodes) {
        long bytes = 0;
        for (Node node : nodes) {
            bytes += NODE_BYTES + name(node.name()) + names(node.successors());
            bytes += names(TopologyNames.topicsOf(node)) + names(TopologyNames.storesOf(node));
        }
        return bytes;
    }

    /** Returns the heap size of a set of names, in bytes. */
    public static long names(Collection<String> names) {
        return names.stream().mapToLong(DescriptionHeapSize::name).sum();
    }

    private static long name(String name) {
        return (long) NAME_BYTES + name.length();
    }
}
