package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A description store that has no descriptions, and may keep checkpoints. */
record StoredGroups(Optional<GroupRecords> checkpoints) implements TopologyHistory {

    @Override
    public Collection<String> groups() {
        return List.of();
    }

    @Override
    public Optional<GroupSummary> summary(String groupId) {
        return Optional.empty();
    }

    @Override
    public boolean isOmitted(String groupId) {
        return false;
    }

    @Override
    public boolean remembers(String groupId) {
        return false;
    }

    @Override
    public boolean isLoaded() {
        return true;
    }

    @Override
    public Optional<GroupDocument> document(String groupId) {
        return Optional.empty();
    }

    @Override
    public void addRejected(String groupId, RejectedVersion version) {}
}
