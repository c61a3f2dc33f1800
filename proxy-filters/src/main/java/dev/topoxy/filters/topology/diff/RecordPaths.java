package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Tells whether records reach a node, such as the writer of a store, by the same paths in two versions of a topology.
 * If they do not, the store may get other keys than it contains.
 *
 * <p>A path leads from an input topic to the node. It is reduced to the steps that decide about the keys and the
 * meaning of records: key changes, repartition topics and stores. Other operators and the names of nodes are left out.
 * Paths are compared by a fingerprint, because their number can grow exponentially.
 *
 * <p>For example, a count of the topic {@code orders} after {@code groupByKey} has a path without steps. A new filter,
 * and the new generated numbers that it causes, leave the fingerprint as it is. With {@code groupBy} instead, the path
 * has a key change and a repartition topic, and the fingerprint differs.
 */
final class RecordPaths {

    private enum Step {
        KEY_CHANGE,
        REPARTITION,
        STORE
    }

    /** The fingerprint of a path that starts at none of the common inputs. */
    private static final long NONE = 0;

    private final TopologyGraph graph;
    private final Map<String, Long> commonInputs;
    private final Map<Vertex, Step> steps = new HashMap<>();

    /** The fingerprints of the paths that end with a step. Steps in or after a loop of topics have none. */
    private final Map<Vertex, Long> fingerprints = new HashMap<>();

    /**
     * @param matchOf the same node in the other version. If only one of the two has a name, the other shows what it does.
     * @param commonInputs the topics that both versions read, in the same order for both. Other topics are ignored.
     */
    RecordPaths(
            TopologyGraph graph,
            TopologyGraph other,
            Function<Vertex, Optional<Vertex>> matchOf,
            Collection<String> commonInputs) {
        this.graph = graph;
        this.commonInputs = new HashMap<>();
        commonInputs.forEach(topic -> this.commonInputs.put(topic, mix(this.commonInputs.size())));
        for (Vertex vertex : graph.vertices) {
            Optional<Vertex> match = matchOf.apply(vertex);
            if (vertex.kind == NodeKind.SOURCE && vertex.topics.stream().anyMatch(graph.internalTopics::contains)) {
                steps.put(vertex, Step.REPARTITION);
            } else if (DslOperators.changesKeys(vertex)
                    || match.filter(DslOperators::changesKeys).isPresent()) {
                steps.put(vertex, Step.KEY_CHANGE);
            } else if (graph.isWriter(vertex) || match.filter(other::isWriter).isPresent()) {
                steps.put(vertex, Step.STORE);
            }
        }
        fingerprintSteps();
    }

    /** Visits each node after those that feed it. */
    private void fingerprintSteps() {
        int[] waiting = new int[graph.vertices.size()];
        Deque<Vertex> ready = new ArrayDeque<>();
        for (Vertex vertex : graph.vertices) {
            waiting[vertex.index] = graph.upstream(vertex).size();
            if (waiting[vertex.index] == 0) {
                ready.add(vertex);
            }
        }
        while (!ready.isEmpty()) {
            Vertex vertex = ready.remove();
            Step step = steps.get(vertex);
            if (step != null) {
                long way = of(List.of(vertex));
                fingerprints.put(
                        vertex, way == NONE ? NONE : mix(way + step.name().hashCode()));
            }
            for (Vertex next : graph.downstream(vertex)) {
                if (--waiting[next.index] == 0) {
                    ready.add(next);
                }
            }
        }
    }

    /** Returns the fingerprint of the paths to some nodes. */
    long of(Collection<Vertex> ends) {
        Set<Long> parts = new HashSet<>();
        Set<Vertex> starts = new HashSet<>();
        ends.forEach(end -> starts.addAll(graph.upstream(end)));
        for (Vertex vertex :
                graph.reach(starts, each -> fingerprints.containsKey(each) ? List.of() : graph.upstream(each))) {
            Step step = steps.get(vertex);
            if (step != null) {
                parts.add(fingerprints.getOrDefault(vertex, mix(step.name().hashCode())));
            } else if (vertex.kind == NodeKind.SOURCE) {
                vertex.topics.forEach(topic -> parts.add(commonInputs.getOrDefault(topic, NONE)));
            }
        }
        // A sum over a set depends neither on the order of the paths nor on how many equal ones there are.
        return parts.stream().mapToLong(Long::longValue).sum();
    }

    private static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }
}
