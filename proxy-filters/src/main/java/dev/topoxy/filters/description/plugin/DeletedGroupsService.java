package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Wraps a plugin so that a new group never gets the description of a deleted group with the same id and topics, even if
 * the plugin deletes it slowly or fails to delete it. Failed deletions are retried while the new group is in use.
 */
public final class DeletedGroupsService implements TopologyDescriptionService {

    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Duration EXPIRY = Duration.ofDays(1);
    private static final int BYTES_PER_GROUP = 120;

    private final TopologyDescriptionService plugin;
    private final LongSupplier nanoTime;

    /** Deletions that are pending or have failed. */
    private final BoundedMap<String, Deletion> deletions;

    /**
     * Wraps a plugin.
     *
     * @param plugin the plugin, which is closed with this object
     * @param heap the heap share that is charged for the ids of deleted groups
     */
    public DeletedGroupsService(TopologyDescriptionService plugin, HeapShare heap, LongSupplier nanoTime) {
        this.plugin = plugin;
        this.nanoTime = nanoTime;
        this.deletions =
                new BoundedMap<>(heap, (groupId, deletion) -> BYTES_PER_GROUP + HeapSize.of(groupId), EXPIRY, nanoTime);
    }

    @Override
    public boolean requiresTopologyPush(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        retry(context, topology.groupId());
        return plugin.requiresTopologyPush(context, topology, joined);
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology) {
        retry(context, topology.groupId());
        return deletions.get(topology.groupId()) == null
                ? plugin.getTopology(context, topology)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return afterDeletion(topology.groupId(), () -> plugin.setTopology(context, topology, description));
    }

    @Override
    public CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return afterDeletion(topology.groupId(), () -> plugin.refreshTopology(context, topology, description));
    }

    /**
     * Stores a description of the new group after the deletion has ended. If the deletion failed, this replaces the old
     * description.
     */
    private CompletableFuture<Void> afterDeletion(String groupId, Supplier<CompletableFuture<Void>> storing) {
        Deletion deletion = deletions.get(groupId);
        if (deletion == null) {
            return storing.get();
        }
        deletion.replacing = true;
        return deletion.ended.thenCompose(any -> storing.get()).whenComplete((stored, failure) -> {
            deletion.replacing = false;
            if (failure == null) {
                remove(groupId, deletion);
            }
        });
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        return delete(context, groupId, nanoTime.getAsLong());
    }

    private CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId, long groupDeletedAt) {
        Deletion deletion = new Deletion(groupDeletedAt, nanoTime.getAsLong());
        deletions.compute(groupId, last -> deletion);
        return plugin.deleteTopology(context, groupId).whenComplete((done, failure) -> {
            if (failure == null) {
                remove(groupId, deletion);
            }
            deletion.ended.complete(null);
        });
    }

    private void retry(AuthorizableRequestContext context, String groupId) {
        Deletion last = deletions.get(groupId);
        if (last == null || !last.ended.isDone() || last.replacing) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (isStoredAfter(Instant.now().minusNanos(now - last.groupDeletedAt), groupId)) {
            // Another proxy has replaced the description with that of the new group.
            remove(groupId, last);
        } else if (now - last.startedAt >= RETRY_NANOS) {
            CompletableFuture<Void> unused = delete(context, groupId, last.groupDeletedAt);
        }
    }

    private boolean isStoredAfter(Instant time, String groupId) {
        return plugin.history()
                .flatMap(history -> history.summary(groupId))
                .filter(description -> description.storedAt().isAfter(time))
                .isPresent();
    }

    private void remove(String groupId, Deletion deletion) {
        deletions.compute(groupId, last -> last == deletion ? null : last);
    }

    @Override
    public void groupSeen(String groupId) {
        plugin.groupSeen(groupId);
    }

    @Override
    public boolean remembers(String groupId) {
        return plugin.remembers(groupId);
    }

    @Override
    public boolean canRefresh() {
        return plugin.canRefresh();
    }

    @Override
    public Optional<TopologyHistory> history() {
        return plugin.history();
    }

    @Override
    public void close() {
        plugin.close();
    }

    /** One attempt to delete a description, identified by its reference. */
    private static final class Deletion {
        private final long groupDeletedAt;
        private final long startedAt;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        /** Whether a description of the new group is being stored, which a retry must not delete. */
        private volatile boolean replacing;

        private Deletion(long groupDeletedAt, long startedAt) {
            this.groupDeletedAt = groupDeletedAt;
            this.startedAt = startedAt;
        }
    }
}
