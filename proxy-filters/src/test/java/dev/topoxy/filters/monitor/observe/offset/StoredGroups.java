package dev.topoxy.filters.monitor.observe.offset;

import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A description store that only knows when its groups were last seen, and may keep checkpoints. */
record StoredGroups(Map<String, Instant> lastSeen, Optional<GroupRecords> checkpoints) implements TopologyHistory {

    @Override
    public Collection<String> groups() {
        return lastSeen.keySet();
    }

    @Override
    public Optional<GroupSummary> summary(String groupId) {
        return Optional.ofNullable(lastSeen.get(groupId))
                .map(time -> new GroupSummary(groupId, time, Uuid.ZERO_UUID, Uuid.ZERO_UUID, "", time, 0));
    }

    @Override
    public boolean isOmitted(String groupId) {
        return false;
    }

    @Override
    public boolean remembers(String groupId) {
        return lastSeen.containsKey(groupId);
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
