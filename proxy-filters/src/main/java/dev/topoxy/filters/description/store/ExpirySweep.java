package dev.topoxy.filters.description.store;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.plugin.internal.StoreSettings;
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
 * One pass over a description store that removes the groups from which no proxy has seen a heartbeat within the expiry
 * time. For each active group, the sweep stores the time of the last heartbeat. The stored time keeps other proxies,
 * and this proxy after a restart, from removing the group.
 *
 * <p>To save writes, the stored time may lag by an eighth of the expiry time, and the removal waits that much longer.
 * For example, with an expiry of 8 hours, an active group's time is stored at most once an hour, and a group is removed
 * when its stored time is over 9 hours old.
 */
final class ExpirySweep {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(ExpirySweep.class), Duration.ofMinutes(1));

    /** The stored time of a group's last heartbeat may lag behind by the expiry time divided by this constant. */
    private static final int LAG_DIVISOR = 8;

    private static final int MAX_CONCURRENT_CHANGES = 100;
    private static final int TIMEOUT_SECONDS = 10;

    private final HistoryStore store;
    private final SummaryIndex index;
    private final InstantSource clock;

    ExpirySweep(HistoryStore store, SummaryIndex index, InstantSource clock) {
        this.store = store;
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

    /**
     * Starts to store the time of the group's last heartbeat, or to remove the group. Returns empty if neither is due.
     */
    private Optional<CompletableFuture<Void>> change(SummaryIndex.Entry group) {
        StoreSettings settings = store.settings();
        Duration expiry = Duration.ofMillis(settings.expiryMs());
        Duration lag = expiry.dividedBy(LAG_DIVISOR);
        Instant stored = group.summary().lastSeen();
        String groupId = group.summary().groupId();
        if (!group.heartbeat().minus(lag).isBefore(stored)) {
            return Optional.of(store.storeLastSeen(groupId, group.heartbeat()));
        }
        boolean expired = stored.isBefore(clock.instant().minus(expiry).minus(lag));
        return expired ? Optional.of(store.remove(groupId)) : Optional.empty();
    }

    private static @Nullable Void warn(Throwable failure) {
        warnings.warn(
                "sweep", "Cannot update or remove stored topology descriptions. Topoxy will retry later.", failure);
        return null;
    }
}
