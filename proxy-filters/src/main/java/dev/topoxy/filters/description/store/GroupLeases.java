package dev.topoxy.filters.description.store;

import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides how long a {@link HistoryStore} keeps the document of each group. Renews the {@link Lease} of a group that has
 * members, whether this proxy relays their heartbeats or only learns of them from the brokers. Schedules the
 * {@link ExpirySweep} that deletes a group whose lease has ended. Thread-safe.
 */
public final class GroupLeases {

    /**
     * The shortest expiry of a description that the group's next version is compared with. An application's changelogs
     * outlast the default expiry, and so do its offsets on many clusters.
     */
    private static final Duration REVIEWED_EXPIRY = Duration.ofDays(90);

    /** The longest time between two checks of an active group's lease in a durable store. */
    private static final long LEASE_CHECK_MS = 60_000;

    private final HistoryStore store;
    private final SummaryIndex index;
    private final InstantSource clock;
    private final Executor background;
    private final Instant createdAt;
    private final AtomicInteger schedules = new AtomicInteger();

    /** The last time before {@link #createdAt} at which any group was seen, and so a proxy is known to have run. */
    private final AtomicReference<Instant> lastRun = new AtomicReference<>(Instant.EPOCH);

    private volatile Predicate<String> isReviewed = groupId -> false;
    private volatile Function<String, GroupPresence> presence = groupId -> GroupPresence.NOT_SEEN;
    private volatile boolean closed;

    /** @param background runs the sweeps and the renewals, which may block */
    GroupLeases(HistoryStore store, SummaryIndex index, InstantSource clock, Executor background) {
        this.store = store;
        this.index = index;
        this.clock = clock;
        this.background = background;
        this.createdAt = clock.instant();
    }

    void keepForReviews(Predicate<String> isReviewed) {
        this.isReviewed = isReviewed;
    }

    void keepWhileRunning(Function<String, GroupPresence> presence) {
        this.presence = presence;
    }

    GroupPresence presence(String groupId) {
        return presence.apply(groupId);
    }

    /**
     * Renews the lease of a group that runs without this proxy, if that is due. The lease keeps the settings of its owner,
     * so those also decide when it is due.
     */
    Optional<CompletableFuture<Void>> renewForOwner(String groupId, Lease lease) {
        Instant now = clock.instant();
        return lease.isOutdatedBy(now, lease.retention().orElseGet(() -> ownRetention(groupId)))
                ? Optional.of(renew(groupId, now))
                : Optional.empty();
    }

    /** Returns the settings of this proxy for a group. They apply if this proxy owns the group. */
    public Retention ownRetention(String groupId) {
        boolean awaitsReview = isReviewed.test(groupId)
                && store.summary(groupId).filter(GroupSummary::hasCurrent).isPresent();
        long expiryMs = Math.max(settings().expiryMs(), awaitsReview ? REVIEWED_EXPIRY.toMillis() : 0);
        return new Retention(Duration.ofMillis(expiryMs), store.limits().maxVersions());
    }

    /**
     * Returns the lease that a write of the group's document starts. It has this proxy's settings if this proxy owns the
     * group, or if the group is new. Otherwise it keeps the owner's settings.
     */
    public Lease next(String groupId) {
        boolean isOwner =
                index.entry(groupId).filter(SummaryIndex.Entry::hasHeartbeat).isPresent();
        Optional<Lease> ofOthers = isOwner ? Optional.empty() : store.lease(groupId);
        return new Lease(
                clock.instant(), ofOthers.map(Lease::retention).orElseGet(() -> Optional.of(ownRetention(groupId))));
    }

    /** Records a heartbeat of a group, and renews the group's lease in the background if that is due. Does not block. */
    void heartbeat(String groupId) {
        long nowMs = clock.millis();
        index.heartbeat(groupId, nowMs);
        // A proxy may not live until its next sweep, so the lease in a durable store cannot wait for one.
        if (store.isDurable() && store.isLoaded() && needsRenewal(groupId, nowMs)) {
            renewSoon(groupId);
        }
    }

    private boolean needsRenewal(String groupId, long nowMs) {
        return index.entry(groupId)
                .filter(entry -> entry.startLeaseCheck(
                        nowMs, Math.min(LEASE_CHECK_MS, settings().sweepIntervalMs())))
                .flatMap(entry -> store.lease(groupId))
                .filter(lease -> !lease.satisfies(ownRetention(groupId), Instant.ofEpochMilli(nowMs)))
                .isPresent();
    }

    void renewSoon(String groupId) {
        background.execute(() -> {
            // If this write fails, a later heartbeat or sweep repeats it.
            CompletableFuture<Void> unused = renew(groupId, clock.instant());
        });
    }

    /** Stores the time at which a group was last seen. */
    CompletableFuture<Void> renew(String groupId, Instant seen) {
        return store.inTurn(
                groupId, seen, () -> store.touch(groupId, seen).thenRun(() -> store.updateLastSeen(groupId, seen)));
    }

    /** Removes all descriptions of a group, if its lease has ended by the given {@link HistoryStore#storeTime}. */
    CompletableFuture<Void> expire(String groupId, Instant now) {
        Retention own = ownRetention(groupId);
        return store.inTurn(
                groupId,
                now,
                () -> store.lease(groupId)
                        .filter(lease -> lease.hasEnded(now, own))
                        .map(lease -> store.deleteBecause(
                                groupId,
                                "it was last seen at about " + lease.renewedAt() + ", and its expiry.ms is "
                                        + lease.expiry(own).toMillis()))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** Notes a stored time at which some proxy has seen a group. */
    void noteRun(Instant seen) {
        lastRun.updateAndGet(last -> seen.isAfter(last) && seen.isBefore(createdAt) ? seen : last);
    }

    /** Schedules the removal of expired groups as if the store had just started. */
    void restartSweeps() {
        int schedule = schedules.incrementAndGet();
        sweepLater(schedule);
        // This proxy may not live until a regular sweep. But a group may only be silent because no proxy has run, so an
        // early sweep only removes what had expired when the last one did.
        later(schedule, LEASE_CHECK_MS, () -> sweep(lastRun::get));
    }

    /** Schedules the periodic removal of expired groups, until the store is closed or configured again. */
    private void sweepLater(int schedule) {
        later(schedule, settings().sweepIntervalMs(), () -> {
            sweepLater(schedule);
            sweep();
        });
    }

    private void later(int schedule, long delayMs, Runnable task) {
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, background)
                .execute(() -> {
                    if (!closed && schedule == schedules.get()) {
                        task.run();
                    }
                });
    }

    /**
     * Removes expired groups. Does nothing while the store is loading, because the times of the last heartbeats may not
     * have been read yet.
     */
    void sweep() {
        sweep(clock);
    }

    private void sweep(InstantSource asOf) {
        if (store.isLoaded()) {
            new ExpirySweep(store, this, index, asOf).run();
        }
    }

    private StoreSettings settings() {
        return store.settings();
    }

    void close() {
        closed = true;
    }
}
