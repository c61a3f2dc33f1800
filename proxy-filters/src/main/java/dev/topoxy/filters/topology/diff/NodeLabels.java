package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Labels the nodes of two topologies, so that {@link NodeMatcher} can recognize a node even if the number in its
 * generated name has changed. Each node has one label for each level. Two nodes have the same label at level n if their
 * neighborhoods look the same up to a distance of n edges. This is color refinement, also known as the
 * Weisfeiler-Lehman algorithm. The time for a level is linear in the number of edges.
 */
final class NodeLabels {

    /**
     * The deepest level, which distinguishes most nodes. {@link NodeMatcher} matches the rest through their neighbors.
     */
    private static final int MAX_LEVEL = 24;

    private final List<int[]> beforeLevels = new ArrayList<>();
    private final List<int[]> afterLevels = new ArrayList<>();

    NodeLabels(TopologyGraph before, TopologyGraph after) {
        Map<Object, Integer> known = new HashMap<>();
        beforeLevels.add(labelByContent(before, known));
        afterLevels.add(labelByContent(after, known));
        int labelCount = 0;
        while (known.size() > labelCount && beforeLevels.size() <= MAX_LEVEL) {
            labelCount = known.size();
            known = new HashMap<>();
            beforeLevels.add(labelByNeighbors(before, deepest(beforeLevels), known));
            afterLevels.add(labelByNeighbors(after, deepest(afterLevels), known));
        }
    }

    int deepestLevel() {
        return beforeLevels.size() - 1;
    }

    int ofBefore(Vertex vertex, int level) {
        return beforeLevels.get(level)[vertex.index];
    }

    int ofAfter(Vertex vertex, int level) {
        return afterLevels.get(level)[vertex.index];
    }

    private static int[] deepest(List<int[]> levels) {
        return levels.get(levels.size() - 1);
    }

    private static int[] labelByContent(TopologyGraph graph, Map<Object, Integer> known) {
        return graph.vertices.stream()
                .mapToInt(vertex -> labelOf(
                        known,
                        List.of(
                                vertex.isGlobal(),
                                vertex.kind,
                                vertex.name.role(),
                                roles(vertex.topics),
                                roles(vertex.stores))))
                .toArray();
    }

    private static int[] labelByNeighbors(TopologyGraph graph, int[] labels, Map<Object, Integer> known) {
        return graph.vertices.stream()
                .mapToInt(vertex -> labelOf(
                        known,
                        List.of(
                                labels[vertex.index],
                                sorted(vertex.successors, labels),
                                sorted(vertex.predecessors, labels))))
                .toArray();
    }

    private static int labelOf(Map<Object, Integer> known, Object key) {
        return known.computeIfAbsent(key, unknown -> known.size());
    }

    private static List<String> roles(Collection<String> names) {
        return names.stream()
                .map(name -> GeneratedName.of(name).role())
                .sorted()
                .toList();
    }

    private static List<Integer> sorted(List<Vertex> neighbors, int[] labels) {
        return neighbors.stream().map(vertex -> labels[vertex.index]).sorted().toList();
    }
}
