package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tells whether records reach a node, such as the writer of a state store, by the same paths in two versions of a
 * topology. If the paths differ, the store's new records may have different keys than its existing entries.
 *
 * <p>A path leads from an input topic to the node. Only the steps that determine the keys and the meaning of records
 * count: key changes, repartition topics and stores. Other operators and the names of nodes are ignored. The paths are
 * compared by a hash, called their fingerprint, because the number of paths can grow exponentially.
 *
 * <p>For example, a count of the topic {@code orders} after {@code groupByKey} has a path without steps. Adding a
 * filter does not change the fingerprint, although it renumbers the generated names. With {@code groupBy} instead, the
 * path has a key change and a repartition topic, and the fingerprint differs.
 */
final class RecordPaths {

    private enum Step {
        KEY_CHANGE,
        REPARTITION,
        STORE
    }

    /** The fingerprint of a path that does not start at an input topic that both versions read. */
    private static final long NONE = 0;

    private final TopologyGraph graph;
    private final Map<String, Long> commonInputs;
    private final Map<Vertex, Step> steps = new HashMap<>();

    /**
     * For each step, the fingerprint of the paths that end with it. A step has no fingerprint if it is in or after a
     * cycle, in which the application reads its own output.
     */
    private final Map<Vertex, Long> fingerprints = new HashMap<>();

    /** For a vertex that only passes records on, the start of its chain. Both have the same paths. */
    private final Map<Vertex, Vertex> chainStarts = new HashMap<>();

    /** The fingerprints of the paths that end with a vertex, which many steps may follow. */
    private final Map<Vertex, Long> throughVertex = new HashMap<>();

    /** A node is asked for once for each of its stores. */
    private final Map<Vertex, Long> toVertex = new HashMap<>();

    /**
     * @param matchOf returns the same node in the other version. If the application has named the node in only one
     *     version, the generated name in the other version reveals the operator.
     * @param commonInputs the topics that both versions read, in the same order for both. Other topics are ignored.
     * @param isRepartitionStep selects the repartition topics that count as steps
     */
    RecordPaths(
            TopologyGraph graph,
            StoreWriters writers,
            StoreWriters otherWriters,
            Function<Vertex, Optional<Vertex>> matchOf,
            Collection<String> commonInputs,
            Predicate<String> isRepartitionStep) {
        this.graph = graph;
        this.commonInputs = new HashMap<>();
        commonInputs.forEach(topic -> this.commonInputs.put(topic, mix(this.commonInputs.size())));
        for (Vertex vertex : graph.vertices) {
            Optional<Vertex> match = matchOf.apply(vertex);
            if (vertex.kind == NodeKind.SOURCE && vertex.topics.stream().anyMatch(isRepartitionStep)) {
                steps.put(vertex, Step.REPARTITION);
            } else if (DslOperators.changesKeys(vertex)
                    || match.filter(DslOperators::changesKeys).isPresent()) {
                steps.put(vertex, Step.KEY_CHANGE);
            } else if (writers.isWriter(vertex)
                    || match.filter(otherWriters::isWriter).isPresent()) {
                steps.put(vertex, Step.STORE);
            }
        }
        fingerprintSteps();
    }

    /** Computes the fingerprints of the steps. Visits each node after all nodes that send records to it. */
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
                long way = of(vertex);
                fingerprints.put(
                        vertex, way == NONE ? NONE : mix(way + step.name().hashCode()));
            } else if (vertex.kind != NodeKind.SOURCE && vertex.predecessors.size() == 1) {
                chainStarts.put(vertex, chainStart(vertex.predecessors.get(0)));
            }
            for (Vertex next : graph.downstream(vertex)) {
                if (--waiting[next.index] == 0) {
                    ready.add(next);
                }
            }
        }
    }

    /** Returns the fingerprint of the paths to a node. */
    long of(Vertex end) {
        List<Vertex> starts = graph.upstream(end);
        return starts.size() == 1
                ? throughVertex.computeIfAbsent(chainStart(starts.get(0)), start -> through(List.of(start)))
                : toVertex.computeIfAbsent(end, unknown -> through(starts));
    }

    /** Returns the fingerprint of the paths to the writers of each store in one of the {@link Feeders#batches}. */
    long[] of(List<String> stores, StoreWriters writers) {
        Feeders feeders = new Feeders(
                graph,
                this::untilFingerprint,
                stores,
                store -> writers.of(store).writers().stream()
                        .flatMap(writer -> graph.upstream(writer).stream())
                        .toList());
        long[] sums = new long[stores.size()];
        feeders.collect(this::parts).forEach((part, fed) -> fed.stream().forEach(number -> sums[number] += part));
        return sums;
    }

    /** A sum over a set depends neither on the order of the paths nor on how many equal ones there are. */
    private long through(List<Vertex> starts) {
        return graph.reach(starts, this::untilFingerprint).stream()
                .flatMap(vertex -> parts(vertex).stream())
                .distinct()
                .mapToLong(Long::longValue)
                .sum();
    }

    private Vertex chainStart(Vertex vertex) {
        return chainStarts.getOrDefault(vertex, vertex);
    }

    private List<Vertex> untilFingerprint(Vertex vertex) {
        return fingerprints.containsKey(vertex) ? List.of() : graph.upstream(vertex);
    }

    /** Returns what a vertex adds to the fingerprint of a path through it. */
    private List<Long> parts(Vertex vertex) {
        Step step = steps.get(vertex);
        if (step != null) {
            return List.of(fingerprints.getOrDefault(vertex, mix(step.name().hashCode())));
        }
        return vertex.kind == NodeKind.SOURCE
                ? vertex.topics.stream()
                        .map(topic -> commonInputs.getOrDefault(topic, NONE))
                        .toList()
                : List.of();
    }

    private static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }
}
