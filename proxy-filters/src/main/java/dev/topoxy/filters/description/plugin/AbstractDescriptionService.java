package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the services that run a built-in description store or a plugin. This class exports each stored
 * topology description to the data catalog, if a catalog is configured. It also tracks the deletions of descriptions
 * until they succeed.
 *
 * <p>A group that is created again with the same id and topics has the same topology id as before. The new group must
 * not get the deleted group's description, even if the deletion is slow or fails. So these rules apply:
 *
 * <ul>
 *   <li>While a deletion is pending or has failed, reads return no description.
 *   <li>A new description is only stored after a pending deletion has ended, so that the deletion cannot remove it.
 *   <li>A failed deletion is retried while the new group sends heartbeats through this proxy. The retries stop when
 *       this proxy stores a new description, or when another proxy may have stored a new description.
 * </ul>
 *
 * <p>Example: a client deletes a group at 0 s, and the plugin fails to delete its description. The group is created
 * again at 10 s, and reads return nothing. The first heartbeat after 30 s repeats the deletion, unless a member has
 * pushed a new description by then.
 */
abstract class AbstractDescriptionService implements TopologyDescriptionService {

    /** How long the state of a group is kept after the group's last heartbeat. */
    static final Duration FORGET_AFTER = Duration.ofDays(7);

    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    /**
     * The dependencies of a service. The service closes {@code calls} and the lineage exporter.
     *
     * @param groups the heap budget for the state of groups
     * @param nanoTime a clock like {@link System#nanoTime}
     */
    record Parts(PluginCalls calls, Optional<LineageExporter> lineage, HeapShare groups, LongSupplier nanoTime) {}

    final PluginCalls calls;

    private final Optional<LineageExporter> lineage;
    private final LongSupplier nanoTime;

    /** Deletions that are pending or have failed. */
    private final BoundedMap<String, Deletion> deletions;

    AbstractDescriptionService(Parts parts) {
        this.calls = parts.calls();
        this.lineage = parts.lineage();
        this.nanoTime = parts.nanoTime();
        this.deletions = new BoundedMap<>(parts.groups(), Duration.ofDays(1), nanoTime);
    }

    abstract PushNeed need(AuthorizableRequestContext context, TopologyVersion topology);

    /**
     * Stores a description. Fails with the error for the client.
     *
     * @param refresh whether the description came from {@link #refreshTopology}
     */
    abstract CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh);

    /** Reads a description. Completes with null if no description is stored. */
    abstract CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology);

    abstract CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId);

    /**
     * Like {@link #remove}, but a description store that has a history keeps the group's descriptions in that history.
     */
    CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        return remove(context, groupId);
    }

    @Override
    public final PushNeed pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        String groupId = topology.groupId();
        Deletion last = unfinishedDeletion(groupId);
        if (last != null && last.hasFailed() && nanoTime.getAsLong() - last.startedAt >= RETRY_NANOS) {
            CompletableFuture<Void> unused = delete(context, groupId, last.groupDeletedAt, last.keepsHistory);
        }
        return need(context, topology);
    }

    @Override
    public final CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return unfinishedDeletion(topology.groupId()) == null
                ? load(context, topology).thenApply(Optional::ofNullable)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public final CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return storeAndExport(topology, description, () -> store(context, topology, description, false));
    }

    @Override
    public final CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return storeAndExport(topology, description, () -> store(context, topology, description, true));
    }

    /** Stores a description and then exports it. The response to the client does not depend on the catalog. */
    private CompletableFuture<Void> storeAndExport(
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            Supplier<CompletableFuture<Void>> storing) {
        return afterDeletion(topology.groupId(), storing)
                .thenRun(() -> lineage.ifPresent(exporter -> exporter.stored(topology, description)));
    }

    /**
     * Stores a description after any pending deletion of the group's old description has ended. If the deletion failed,
     * the new description replaces the old description.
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
                forget(groupId, deletion);
            }
        });
    }

    @Override
    public final CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        return delete(context, groupId, nanoTime.getAsLong(), false);
    }

    @Override
    public final CompletableFuture<Void> retireTopology(AuthorizableRequestContext context, String groupId) {
        // If an unfinished deletion was to remove the history too, because a client deleted the group, this deletion
        // must also remove the history.
        Deletion unfinished = deletions.get(groupId);
        return delete(context, groupId, nanoTime.getAsLong(), unfinished == null || unfinished.keepsHistory);
    }

    private CompletableFuture<Void> delete(
            AuthorizableRequestContext context, String groupId, long groupDeletedAt, boolean keepsHistory) {
        Deletion deletion = new Deletion(groupDeletedAt, nanoTime.getAsLong(), keepsHistory);
        deletions.compute(groupId, last -> deletion);
        CompletableFuture<Void> deleting = keepsHistory ? retire(context, groupId) : remove(context, groupId);
        return deleting.whenComplete((done, failure) -> {
            if (failure == null) {
                forget(groupId, deletion);
            }
            deletion.ended.complete(null);
        });
    }

    /**
     * Returns the group's pending or failed deletion, or null. A failed deletion is discarded if another proxy may have
     * stored a new description since then.
     */
    private @Nullable Deletion unfinishedDeletion(String groupId) {
        Deletion last = deletions.get(groupId);
        if (last == null || !last.hasFailed()) {
            return last;
        }
        long now = nanoTime.getAsLong();
        Instant deletedAt = Instant.now().minusNanos(now - last.groupDeletedAt);
        // A plugin does not report when it stored a description. So if no heartbeat has caused a retry for two retry
        // intervals, assume that the group runs behind another proxy, which has stored a new description.
        boolean isObsolete = history()
                .map(history -> history.summary(groupId)
                        .filter(description -> description.storedAt().isAfter(deletedAt))
                        .isPresent())
                .orElse(now - last.startedAt >= 2 * RETRY_NANOS);
        if (isObsolete) {
            forget(groupId, last);
        }
        return isObsolete ? null : last;
    }

    private void forget(String groupId, Deletion deletion) {
        deletions.compute(groupId, last -> last == deletion ? null : last);
    }

    final void exportLineage(String groupId, DescriptionVersion version) {
        lineage.ifPresent(exporter -> exporter.observed(groupId, version));
    }

    /** Fails all pending calls, and leaves the plugin open for another service. */
    final void stop() {
        calls.stop();
        lineage.ifPresent(LineageExporter::close);
    }

    @Override
    public final void close() {
        calls.close();
        lineage.ifPresent(LineageExporter::close);
    }

    /** One attempt to delete a description. Attempts are compared by identity. */
    private static final class Deletion {
        private final long groupDeletedAt;
        private final long startedAt;
        private final boolean keepsHistory;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        /** Whether a description of the new group is being stored. The deletion must not be retried meanwhile. */
        private volatile boolean replacing;

        private Deletion(long groupDeletedAt, long startedAt, boolean keepsHistory) {
            this.groupDeletedAt = groupDeletedAt;
            this.startedAt = startedAt;
            this.keepsHistory = keepsHistory;
        }

        /**
         * Returns whether the deletion has failed and may be retried. A successful deletion is removed from
         * {@code deletions} before {@code ended} completes, so an ended deletion in that map has failed.
         */
        private boolean hasFailed() {
            return ended.isDone() && !replacing;
        }
    }
}
