package dev.topoxy.filters.topology.diff;

import java.util.List;
import java.util.stream.Stream;

/** Questions about diffs that only tests ask. */
public final class Diffs {

    private Diffs() {}

    /** Returns whether only generated numbers and the ids of subtopologies have changed. */
    public static boolean isMovesOnly(TopologyDiff diff) {
        ResourceChanges resources = diff.resources();
        return diff.subtopologies().stream()
                        .allMatch(each ->
                                each.before().isPresent() && each.after().isPresent() && isMovesOnly(each.nodes()))
                && isMovesOnly(diff.globalNodes())
                && Stream.of(diff.globalStores(), resources.stores(), resources.internalTopics())
                        .allMatch(NameChanges::isRenumberingOnly)
                && Stream.of(resources.sourceTopics(), resources.sinkTopics()).allMatch(NameChanges::isEmpty);
    }

    private static boolean isMovesOnly(NodeChanges nodes) {
        return Stream.of(nodes.added(), nodes.removed(), nodes.changed(), nodes.addedEdges(), nodes.removedEdges())
                .allMatch(List::isEmpty);
    }
}
