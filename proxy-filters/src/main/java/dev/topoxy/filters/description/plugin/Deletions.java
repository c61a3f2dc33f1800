package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the deletions of topology descriptions until they succeed. Thread-safe; no method blocks.
 *
 * <p>A group that is created again with the same id and topics has the same topology id as before. The new group must
 * not keep the deleted group's description, even if the deletion is slow or fails. So these rules apply:
 *
 * <ul>
 *   <li>While a deletion is pending, reads return no description. After it has failed, clients get what the plugin has,
 *       as they do from all other proxies.
 *   <li>A new description is only stored after a pending deletion has ended, so that the deletion cannot remove it.
 *   <li>A failed deletion is retried while the new group sends heartbeats through this proxy. The retries stop when
 *       this proxy stores a new description, or when another proxy may have stored a new description.
 * </ul>
 *
 * <p>Example: a client deletes a group at 0 s, and the plugin fails to delete its description. The group is created
 * again at 10 s. The first heartbeat after 30 s repeats the deletion, unless a member has pushed a new description by
 * then.
 *
 * <p>If the proxy exits before a retry has succeeded, a plugin for Kafka 4.4 keeps the description of the earlier
 * group, until someone deletes it in the plugin's storage.
 */
final class Deletions {

    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    private final Supplier<PluginAdapter> plugin;
    private final LongSupplier nanoTime;

    /** Deletions that are pending or have failed. */
    private final BoundedMap<String, Deletion> unfinished;

    Deletions(Supplier<PluginAdapter> plugin, HeapShare share, LongSupplier nanoTime) {
        this.plugin = plugin;
        this.nanoTime = nanoTime;
        this.unfinished = new BoundedMap<>(share, Duration.ofDays(1), nanoTime);
    }

    /** Deletes all descriptions of a group. */
    CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
        return start(context, groupId, nanoTime.getAsLong(), false);
    }

    /**
     * Deletes the current description of a group. Keeps its history, unless an unfinished deletion was to remove it.
     */
    CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        Deletion last = unfinished.get(groupId);
        return start(context, groupId, nanoTime.getAsLong(), last == null || last.keepsHistory);
    }

    /** Repeats a failed deletion, if it is time to. Call this for each heartbeat of the group. */
    void retryIfDue(AuthorizableRequestContext context, String groupId) {
        Deletion last = find(groupId);
        if (last != null && last.hasFailed() && nanoTime.getAsLong() - last.startedAt >= RETRY_NANOS) {
            CompletableFuture<Void> unused = start(context, groupId, last.groupDeletedAt, last.keepsHistory);
        }
    }

    /** Returns whether a deletion is pending or has failed. */
    boolean isUnfinished(String groupId) {
        return find(groupId) != null;
    }

    boolean isPending(String groupId) {
        Deletion last = unfinished.get(groupId);
        return last != null && !last.ended.isDone();
    }

    /**
     * Stores a description after any pending deletion of the group's old description has ended. If the deletion failed,
     * the new description replaces the old description.
     */
    CompletableFuture<Void> thenStore(String groupId, Supplier<CompletableFuture<Void>> storing) {
        Deletion deletion = unfinished.get(groupId);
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

    private CompletableFuture<Void> start(
            AuthorizableRequestContext context, String groupId, long groupDeletedAt, boolean keepsHistory) {
        Deletion deletion = new Deletion(groupDeletedAt, nanoTime.getAsLong(), keepsHistory);
        unfinished.compute(groupId, last -> deletion);
        CompletableFuture<Void> deleting = keepsHistory
                ? plugin.get().retire(context, groupId)
                : plugin.get().delete(context, groupId);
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
    private @Nullable Deletion find(String groupId) {
        Deletion last = unfinished.get(groupId);
        if (last == null || !last.hasFailed()) {
            return last;
        }
        long now = nanoTime.getAsLong();
        Instant deletedAt = Instant.now().minusNanos(now - last.groupDeletedAt);
        // A plugin does not report when it stored a description. So if no heartbeat has caused a retry for two retry
        // intervals, assume that the group runs behind another proxy, which has stored a new description.
        boolean isObsolete = plugin.get()
                .history()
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
        unfinished.compute(groupId, last -> last == deletion ? null : last);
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
         * {@code unfinished} before {@code ended} completes, so an ended deletion in that map has failed.
         */
        private boolean hasFailed() {
            return ended.isDone() && !replacing;
        }
    }
}
