package dev.topoxy.filters.topology.diff;

import java.util.Optional;

/**
 * Changes of one subtopology. Subtopologies are matched by their nodes, because their ids can change.
 *
 * @param before the old id; empty if the subtopology was added
 * @param after the new id; empty if the subtopology was removed
 */
public record SubtopologyDiff(
        Optional<String> before, Optional<String> after, NodeChanges nodes, ResourceChanges resources) {

    public boolean isEmpty() {
        return before.equals(after) && nodes.isEmpty() && resources.isEmpty();
    }
}
