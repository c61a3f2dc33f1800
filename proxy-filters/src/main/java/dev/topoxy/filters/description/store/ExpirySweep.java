package dev.topoxy.filters.description.store;

import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * One pass over a description store that renews the {@link Lease} of each group that is known to have had members, and
 * deletes the groups whose lease has ended.
 */
final class ExpirySweep {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(ExpirySweep.class), Duration.ofMinutes(1));

    private static final int MAX_CONCURRENT_CHANGES = 100;
    private static final int TIMEOUT_SECONDS = 10;

    private final HistoryStore store;
    private final GroupLeases leases;
    private final SummaryIndex index;
    private final InstantSource clock;
    private @Nullable CompletableFuture<Instant> storeTime;

    ExpirySweep(HistoryStore store, GroupLeases leases, SummaryIndex index, InstantSource clock) {
        this.store = store;
        this.leases = leases;
        this.index = index;
        this.clock = clock;
    }

    /**
     * Visits all groups. Blocks, and gives up if the store is too slow. The next sweep retries the changes that failed.
     */
    void run() {
        Semaphore permits = new Semaphore(MAX_CONCURRENT_CHANGES);
        try {
            for (String groupId : index.groups()) {
                if (!permits.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    warn(new TimeoutException("the store is too slow"));
                    return;
                }
                CompletableFuture<Void> unused = index.entry(groupId)
                        .flatMap(this::change)
                        .orElse(CompletableFuture.completedFuture(null))
                        .exceptionally(ExpirySweep::warn)
                        .thenRun(permits::release);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts to renew the group's lease, or to delete the group. Returns empty if neither is due. */
    private Optional<CompletableFuture<Void>> change(SummaryIndex.Entry group) {
        String groupId = group.summary().groupId();
        Retention own = leases.ownRetention(groupId);
        return store.lease(groupId).flatMap(lease -> {
            if (lease.isOutdatedBy(group.heartbeat(), own)) {
                return Optional.of(leases.renew(groupId, group.heartbeat()));
            }
            return switch (leases.presence(groupId)) {
                case RUNNING -> leases.renewForOwner(groupId, lease);
                case UNKNOWN -> Optional.empty();
                case NOT_SEEN ->
                    lease.hasEnded(clock.instant(), own)
                            ? Optional.of(storeTime().thenCompose(now -> leases.expire(groupId, now)))
                            : Optional.empty();
            };
        });
    }

    /** Asks the store for its time once in each sweep, and only if this proxy's clock says that a lease has ended. */
    private CompletableFuture<Instant> storeTime() {
        if (storeTime == null) {
            storeTime = store.storeTime();
        }
        return storeTime;
    }

    private static @Nullable Void warn(Throwable failure) {
        warnings.warn(
                "sweep", "Cannot update or remove stored topology descriptions. Topoxy will retry later.", failure);
        return null;
    }
}
