package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Finds the topics in which a rollback to an earlier version of a topology would leave needed records unprocessed. A
 * topic is <em>abandoned</em> if the running version both writes and reads it, as with a repartition topic, and the
 * next version no longer reads it.
 */
final class AbandonedTopics {

    private AbandonedTopics() {}

    /**
     * Returns the abandoned topics whose records flow into a store or topic that the next version also writes. The next
     * version would skip the records that remain in the abandoned topics, so its results would be incomplete.
     */
    static Set<String> feedingResultsOf(StreamsGroupTopologyDescription next, StreamsGroupTopologyDescription running) {
        TopologyGraph before = new TopologyGraph(running);
        TopologyGraph after = new TopologyGraph(next);
        Set<String> kept = after.names(vertex -> true, vertex -> results(after, vertex));
        List<Vertex> keptResults = before.vertices.stream()
                .filter(vertex -> results(before, vertex).stream().anyMatch(kept::contains))
                .toList();
        Set<String> feeding = new TreeSet<>();
        before.reach(keptResults, before::upstream).stream()
                .filter(vertex -> vertex.kind == NodeKind.SOURCE)
                .forEach(source -> feeding.addAll(source.topics));
        feeding.retainAll(before.names(vertex -> vertex.kind == NodeKind.SINK, sink -> sink.topics));
        feeding.removeAll(after.names(vertex -> vertex.kind == NodeKind.SOURCE, source -> source.topics));
        return feeding;
    }

    /** Returns the stores and topics that a node writes. All sinks with a dynamic topic count as one topic. */
    private static Set<String> results(TopologyGraph graph, Vertex vertex) {
        if (vertex.kind == NodeKind.SINK) {
            return Set.of("topic " + String.join("", vertex.topics));
        }
        Set<String> stores = new TreeSet<>();
        if (graph.isWriter(vertex)) {
            vertex.stores.forEach(store -> stores.add("store " + store));
        }
        return stores;
    }
}
