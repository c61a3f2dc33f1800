package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.names;

import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.StoreWriters.Users;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import dev.topoxy.filters.topology.diff.UpstreamChanges.Side;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks whether a state store that keeps its name in a new topology is still filled with the same kind of records. The
 * check compares the store's input topics, the key changes on the way to the store, and the operator that writes the
 * store. If any of these differs, the store may mix old and new entries.
 */
final class StoreInputComparison {

    /** Limits the time of the comparison, which is quadratic at worst. About 5,000 nodes stay below the limit. */
    private static final long MAX_WORK = 100_000_000;

    private final TopologyGraph before;
    private final TopologyGraph after;
    private final NodeMatcher nodes;
    private final Set<String> runningInputs;
    private final StoreWriters writersBefore;
    private final StoreWriters writersAfter;
    private final RecordPaths pathsBefore;
    private final RecordPaths pathsAfter;

    /** Like {@link #pathsAfter}, as if the records skipped the repartition topics that are new. */
    private final RecordPaths directPathsAfter;

    private final boolean hasSameShape;

    private StoreInputComparison(TopologyGraph before, TopologyGraph after, NodeMatcher nodes) {
        this.before = before;
        this.after = after;
        this.nodes = nodes;
        runningInputs = before.inputs();
        Set<String> common = after.inputs();
        common.retainAll(runningInputs);
        writersBefore = new StoreWriters(before, after, nodes::after);
        writersAfter = new StoreWriters(after, before, nodes::before);
        pathsBefore = new RecordPaths(
                before, writersBefore, writersAfter, nodes::after, common, before.internalTopics::contains);
        pathsAfter = new RecordPaths(
                after, writersAfter, writersBefore, nodes::before, common, after.internalTopics::contains);
        Set<String> keptTopics = new HashSet<>(after.internalTopics.all());
        boolean hasNewTopics = keptTopics.retainAll(before.internalTopics.all());
        directPathsAfter = hasNewTopics
                ? new RecordPaths(after, writersAfter, writersBefore, nodes::before, common, keptTopics::contains)
                : pathsAfter;
        hasSameShape = NodeLabels.haveSameShape(before, after);
    }

    /** Returns what changes for local stores that both versions have. */
    static List<Consequence> compare(TopologyGraph before, TopologyGraph after, NodeMatcher nodes, Set<String> stores) {
        if (stores.isEmpty() || before == after) {
            return List.of();
        }
        if (Math.max(work(before, stores), work(after, stores)) > MAX_WORK) {
            return List.of(ChangeRule.STORES_UNCHECKED.of());
        }
        StoreInputComparison contents = new StoreInputComparison(before, after, nodes);
        return Feeders.batches(stores).stream()
                .flatMap(batch -> contents.compare(batch).stream())
                .toList();
    }

    /**
     * Returns an upper bound for the comparison's steps. Each store and each node may need a search of the whole graph.
     */
    private static long work(TopologyGraph graph, Set<String> stores) {
        long size = graph.vertices.stream()
                .mapToLong(vertex -> 1L + vertex.successors.size() + vertex.topics.size())
                .sum();
        return size * (graph.vertices.size() + stores.size());
    }

    /** How the paths of a store's records differ between the versions. */
    private enum Paths {
        SAME,
        /** They only pass further repartition topics. */
        REPARTITIONED,
        OTHER;

        static Paths of(long before, long after, long directAfter) {
            if (before == after) {
                return SAME;
            }
            return before == directAfter ? REPARTITIONED : OTHER;
        }
    }

    /** A store, and its number in what has changed upstream of its batch. */
    private record Upstream(String store, int number, Paths paths, UpstreamChanges before, UpstreamChanges after) {

        Set<String> oldInputs() {
            return before.inputs().of(number);
        }

        Set<String> newInputs() {
            return after.inputs().of(number);
        }

        Set<String> inEither(Function<UpstreamChanges, Feeders.Names> which) {
            Set<String> names = which.apply(before).of(number);
            names.addAll(which.apply(after).of(number));
            return names;
        }
    }

    private List<Consequence> compare(List<String> stores) {
        Side old = Side.of(before, writersBefore, nodes::after, stores);
        Side next = Side.of(after, writersAfter, nodes::before, stores);
        UpstreamChanges inBefore = UpstreamChanges.of(old, next, stores);
        UpstreamChanges inAfter = UpstreamChanges.of(next, old, stores);
        long[] oldPaths = pathsBefore.of(stores, writersBefore);
        long[] newPaths = pathsAfter.of(stores, writersAfter);
        long[] directPaths = directPathsAfter.equals(pathsAfter) ? newPaths : directPathsAfter.of(stores, writersAfter);
        return IntStream.range(0, stores.size())
                .mapToObj(number -> compare(new Upstream(
                        stores.get(number),
                        number,
                        Paths.of(oldPaths[number], newPaths[number], directPaths[number]),
                        inBefore,
                        inAfter)))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Consequence> compare(Upstream upstream) {
        String store = upstream.store;
        Users oldUsers = writersBefore.of(store);
        Users newUsers = writersAfter.of(store);
        return otherRecords(upstream, oldUsers, newUsers)
                .or(() -> removedNames(upstream))
                .or(() -> unclearUsers(store, oldUsers, newUsers))
                .or(() -> naming(ChangeRule.STORE_STEP_UNKNOWN, store, upstream.inEither(UpstreamChanges::leftOut)))
                .or(() -> otherProcessing(upstream));
    }

    private Optional<Consequence> otherRecords(Upstream upstream, Users oldUsers, Users newUsers) {
        String store = upstream.store;
        List<Vertex> oldWriters = oldUsers.writers();
        List<Vertex> newWriters = newUsers.writers();
        boolean losesInputs = !upstream.before.ownInputs().of(upstream.number).isEmpty();
        boolean isRepartitioned = upstream.paths == Paths.REPARTITIONED && !losesInputs;
        boolean sameWay = upstream.paths == Paths.SAME || isRepartitioned;
        // A topic that is new to the application is read from its beginning. A topic that the application already reads
        // continues at its committed offsets, so the store would miss the earlier records.
        boolean missesRecords =
                upstream.after.ownInputs().of(upstream.number).stream().anyMatch(runningInputs::contains);
        boolean hasOtherTopics = missesRecords
                || (losesInputs && (!sameWay || Collections.disjoint(upstream.oldInputs(), upstream.newInputs())));
        Set<String> moved = upstream.inEither(UpstreamChanges::moved);
        if (!(oldUsers.areKnown() && newUsers.areKnown())
                && (hasOtherTopics
                        || !sameWay
                        || !moved.isEmpty()
                        || anyGetsOtherRecords(
                                oldUsers, newWriters, isRepartitioned ? directPathsAfter : pathsAfter))) {
            return naming(ChangeRule.STORE_WRITERS_UNKNOWN, store, oldWriters.stream(), newWriters.stream());
        }
        if (hasOtherTopics) {
            return Optional.of(ChangeRule.STORE_FED_DIFFERENTLY.ofStore(
                    store, names(upstream.oldInputs()), names(upstream.newInputs())));
        }
        if (!sameWay) {
            return Optional.of(ChangeRule.STORE_REKEYED.ofStore(store));
        }
        if (!moved.isEmpty()) {
            return Optional.of(ChangeRule.STORE_MOVED.ofStore(store, names(moved)));
        }
        Set<String> oldOperators = operators(oldWriters);
        Set<String> newOperators = operators(newWriters);
        // A table can only be repartitioned as a stream.
        boolean staysTable = isRepartitioned && oldOperators.contains("source") && newOperators.contains("toTable");
        if (!oldOperators.isEmpty()
                && !newOperators.isEmpty()
                && Collections.disjoint(oldOperators, newOperators)
                && !staysTable) {
            return Optional.of(ChangeRule.STORE_OPERATOR_CHANGED.ofStore(
                    store, String.join(", ", oldOperators), String.join(", ", newOperators)));
        }
        if (losesInputs) {
            return Optional.of(ChangeRule.STORE_LOSES_INPUT.ofStore(
                    store, names(upstream.oldInputs()), names(upstream.newInputs())));
        }
        return isRepartitioned ? Optional.of(ChangeRule.STORE_REPARTITIONED.ofStore(store)) : Optional.empty();
    }

    /**
     * Compares the processors of a store one by one, because each may be the only one that writes. All together get the
     * same records as before if a join and an aggregation swap their topics. A new processor may replace any removed one.
     */
    private boolean anyGetsOtherRecords(Users oldUsers, List<Vertex> newWriters, RecordPaths newPaths) {
        Set<Vertex> added = new HashSet<>(newWriters);
        Set<Long> pathsOfReplaced = new HashSet<>();
        for (Vertex writer : oldUsers.writers()) {
            Optional<Vertex> same = oldUsers.sameUser().apply(writer).filter(added::contains);
            same.ifPresent(added::remove);
            if (same.isEmpty()) {
                pathsOfReplaced.add(pathsBefore.of(writer));
            } else if (pathsBefore.of(writer) != newPaths.of(same.get())) {
                return true;
            }
        }
        if (pathsOfReplaced.isEmpty() || added.isEmpty()) {
            return false;
        }
        added.forEach(writer -> pathsOfReplaced.add(newPaths.of(writer)));
        return pathsOfReplaced.size() > 1;
    }

    /**
     * Finds the processors on the way to a store that may have lost their names. Names show which processor has moved,
     * so without them no other change can be ruled harmless.
     */
    private Optional<Consequence> removedNames(Upstream upstream) {
        return !hasSameShape && upstream.after.behindOwnGeneratedName().get(upstream.number)
                ? naming(
                        ChangeRule.STORE_NAMES_REMOVED,
                        upstream.store,
                        upstream.before.ownNames().of(upstream.number))
                : Optional.empty();
    }

    private Optional<Consequence> unclearUsers(String store, Users oldUsers, Users newUsers) {
        // A removed processor adds no entries, so it only matters if it may have been the one that fills the store.
        Stream<Vertex> removed = oldUsers.unclear().stream().filter(before::isWriter);
        return naming(ChangeRule.STORE_ACCESS_UNKNOWN, store, removed, newUsers.unclear().stream());
    }

    /** Returns a consequence that names processors of both versions, or empty if there are none. */
    private static Optional<Consequence> naming(
            ChangeRule rule, String store, Stream<Vertex> ofBefore, Stream<Vertex> ofAfter) {
        Set<String> processors = Stream.concat(ofBefore, ofAfter)
                .map(vertex -> vertex.name.text())
                .collect(Collectors.toCollection(TreeSet::new));
        return naming(rule, store, processors);
    }

    private static Optional<Consequence> naming(ChangeRule rule, String store, Set<String> processors) {
        return processors.isEmpty() ? Optional.empty() : Optional.of(rule.ofStore(store, names(processors)));
    }

    /** Returns the DSL operations, such as "reduce", that the generated names of a store's writers reveal. */
    private static Set<String> operators(List<Vertex> writers) {
        return writers.stream()
                .filter(DslOperators::hasKnownContents)
                .map(vertex -> ShortName.ofOperator(vertex.name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<Consequence> otherProcessing(Upstream upstream) {
        String store = upstream.store;
        if (!upstream.before.behindUnmatched().get(upstream.number)
                && !upstream.after.behindUnmatched().get(upstream.number)) {
            return Optional.empty();
        }
        return Optional.of(new Consequence(
                        Severity.INFO,
                        "The operators before " + Consequence.name(store) + " change",
                        "The store keeps what the running version has computed. Only new records are processed in the"
                                + " new way.")
                .withStores(List.of(store)));
    }
}
