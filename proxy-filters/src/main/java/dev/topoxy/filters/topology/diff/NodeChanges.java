package dev.topoxy.filters.topology.diff;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The nodes and edges that differ between two versions of a subtopology, or of the global stores. The lists are in the
 * order of the topology descriptions.
 */
public record NodeChanges(
        List<NodeRef> added,
        List<NodeRef> removed,
        List<NodeMove> moved,
        List<NodeChange> changed,
        List<Edge> addedEdges,
        List<Edge> removedEdges) {

    /** The type of a node. */
    public enum NodeKind {
        SOURCE,
        PROCESSOR,
        SINK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A node of one of the two descriptions. */
    public record NodeRef(NodeKind kind, String name) {}

    /**
     * A node that has a new name or is in another subtopology.
     *
     * @param renumbered whether the names differ only in their generated number
     * @param beforeSubtopology id of the old subtopology; empty for the node of a global store
     * @param afterSubtopology id of the new subtopology; empty for the node of a global store
     */
    public record NodeMove(
            NodeKind kind,
            String before,
            String after,
            boolean renumbered,
            String beforeSubtopology,
            String afterSubtopology) {}

    /** A node that uses different topics or stores than before. */
    public record NodeChange(NodeKind kind, String before, String after, NameChanges topics, NameChanges stores) {}

    /** An edge from a node to one of its successors, with the names from the description that contains it. */
    public record Edge(String from, String to) {}

    public NodeChanges {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
        moved = List.copyOf(moved);
        changed = List.copyOf(changed);
        addedEdges = List.copyOf(addedEdges);
        removedEdges = List.copyOf(removedEdges);
    }

    public boolean isEmpty() {
        return Stream.of(added, removed, moved, changed, addedEdges, removedEdges)
                .allMatch(List::isEmpty);
    }
}
