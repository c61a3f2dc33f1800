package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Works out which edit of a topology has shifted the numbers in generated names, and words it for messages to users. An
 * example of such an edit is a new filter. In Kafka Streams, each operator uses up a number, even if the application
 * has named the operator.
 */
final class Renumbering {

    private Renumbering() {}

    /** Returns the subject of a sentence, such as "A new filter". */
    static String cause(TopologyGraph before, TopologyGraph after, NodeMatcher nodes) {
        List<Vertex> added = unmatched(after, nodes::before);
        List<Vertex> removed = unmatched(before, nodes::after);
        if (added.isEmpty() && removed.isEmpty()) {
            return "Reordering or naming operators";
        }
        if (removed.isEmpty()) {
            return added.size() == 1
                    ? "A new " + ShortName.ofOperator(added.get(0).name)
                    : "Adding " + added.size() + " operators";
        }
        if (added.isEmpty()) {
            return removed.size() == 1
                    ? "Removing the " + ShortName.ofOperator(removed.get(0).name)
                    : "Removing " + removed.size() + " operators";
        }
        return "Replacing operators";
    }

    /**
     * Returns the nodes that only this graph has. Omits nodes that are numbered after all nodes that both graphs have,
     * because those nodes shift no numbers.
     */
    private static List<Vertex> unmatched(TopologyGraph graph, Function<Vertex, Optional<Vertex>> matchOf) {
        long last = graph.vertices.stream()
                .filter(vertex -> matchOf.apply(vertex).isPresent())
                .mapToLong(vertex -> vertex.name.number())
                .max()
                .orElse(-1);
        return graph.vertices.stream()
                .filter(vertex -> matchOf.apply(vertex).isEmpty() && vertex.name.number() <= last)
                .toList();
    }
}
