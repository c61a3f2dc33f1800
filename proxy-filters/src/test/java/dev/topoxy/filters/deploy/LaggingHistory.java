package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** What one proxy has read of a shared built-in store. It sees its own writes at once, and those of others later. */
final class LaggingHistory implements TopologyHistory {

    /** What the store has had since a change. */
    record Snapshot(
            long second, Optional<GroupDocument> document, Optional<StreamsGroupTopologyDescription> description) {}

    private final List<Snapshot> log;
    private final SimulatedFleet fleet;
    private int position;

    LaggingHistory(List<Snapshot> log, SimulatedFleet fleet) {
        this.log = log;
        this.fleet = fleet;
        catchUp();
    }

    void catchUp() {
        position = log.size() - 1;
    }

    private Snapshot visible() {
        while (position + 1 < log.size()
                && log.get(position + 1).second + fleet.database.lagSeconds <= fleet.second()) {
            position++;
        }
        return log.get(position);
    }

    Optional<StreamsGroupTopologyDescription> description(TopologyVersion topology) {
        return summary(topology.groupId())
                .filter(summary -> summary.baseId().equals(topology.id()))
                .flatMap(any -> visible().description);
    }

    @Override
    public Optional<GroupSummary> summary(String groupId) {
        // The proxy compares this time with the real clock, so it must be as old as it is in virtual time.
        Instant storedAt = Instant.now().minusSeconds(fleet.second() - visible().second + 1);
        return document(groupId)
                .map(GroupDocument::summary)
                .map(real -> new GroupSummary(
                        groupId, storedAt, real.id(), real.baseId(), real.digest(), storedAt, real.versions()));
    }

    @Override
    public Optional<GroupDocument> document(String groupId) {
        return visible().document;
    }

    @Override
    public CompletableFuture<Set<String>> digests(String groupId) {
        return CompletableFuture.completedFuture(
                document(groupId).map(GroupDocument::digests).orElse(Set.of()));
    }

    @Override
    public Collection<String> groups() {
        return visible().document.map(GroupDocument::groupId).stream().toList();
    }

    @Override
    public boolean remembers(String groupId) {
        return document(groupId).isPresent();
    }

    @Override
    public boolean isOmitted(String groupId) {
        return false;
    }

    @Override
    public boolean isLoaded() {
        return true;
    }

    @Override
    public void addRejected(String groupId, RejectedVersion version) {}
}
