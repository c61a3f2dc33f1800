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
 * The way of records from the input topics to a node, reduced to the steps that decide about their keys and meaning:
 * key changes, repartition topics and stores. Other operators and all names are left out, so that a new filter or new
 * numbers change nothing. Ways are compared by a fingerprint, because their number can grow exponentially.
 */
final class RecordPaths {

    private enum Step {
        KEY_CHANGE,
        REPARTITION,
        STORE
    }

    /** The fingerprint of a way that starts at none of the common inputs. */
    private static final long NONE = 0;

    private final TopologyGraph graph;
    private final Map<String, Long> commonInputs;
    private final Map<Vertex, Step> steps = new HashMap<>();

    /** The fingerprints of the ways that end with a step. Steps in or after a loop of topics have none. */
    private final Map<Vertex, Long> fingerprints = new HashMap<>();

    /**
     * @param matchOf the same node in the other version. If only one of the two has a name, the other shows what it does.
     * @param commonInputs the topics that both versions read, in the same order for both. Ways from others are ignored.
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
            } else if (Operators.changesKeys(vertex)
                    || match.filter(Operators::changesKeys).isPresent()) {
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

    /** Returns the fingerprint of the ways to some nodes. */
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
        return parts.stream().mapToLong(Long::longValue).sum();
    }

    private static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }
}
