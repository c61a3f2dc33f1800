package dev.topoxy.filters.offset;

import java.util.OptionalDouble;

/**
 * How fast records arrive in a partition in which a group is behind. A long average bridges the lulls between bursts. A
 * lull that is much longer than all earlier ones is a drop of the input, and what arrived before it no longer counts.
 * Times are in milliseconds. Not thread-safe.
 */
final class Arrivals {

    private static final long MIN_WINDOW_MS = 20_000;
    private static final long MAX_WINDOW_MS = 300_000;

    /** In a lull, the rate during this time is at most {@link #LULL} times the average. */
    private static final long RECENT_MS = OffsetTracker.TICK_MS;

    private static final double LULL = 0.75;

    /** A shorter lull may be a hiccup of the producer. */
    private static final long MIN_DROP_MS = 8_000;

    private long lullSince = Uptime.NEVER;
    private long longestLullMs;
    private long droppedAt = Uptime.NEVER;

    /** Looks for a lull while the records from a position on are overdue. */
    void tick(long position, PartitionLog log, long now) {
        OptionalDouble recent = log.growthPerSecond(RECENT_MS);
        double average = log.growthPerSecond(window(position, log, now)).orElse(0);
        long lullMs = lullSince == Uptime.NEVER ? 0 : log.knownAt() - lullSince;
        if (recent.isEmpty() || recent.getAsDouble() > LULL * average) {
            longestLullMs = Math.max(longestLullMs, lullMs);
            lullSince = Uptime.NEVER;
        } else if (lullSince == Uptime.NEVER) {
            lullSince = log.knownAt();
        } else if (lullMs >= Math.max(MIN_DROP_MS, 2 * longestLullMs)) {
            droppedAt = lullSince;
        }
    }

    /** Forgets the lulls, because the group has caught up. */
    void clear() {
        lullSince = Uptime.NEVER;
        longestLullMs = 0;
        droppedAt = Uptime.NEVER;
    }

    /** Returns the offsets per second. A drop can only lower them. */
    OptionalDouble perSecond(long position, PartitionLog log, long now) {
        long window = window(position, log, now);
        OptionalDouble average = log.growthPerSecond(window);
        OptionalDouble sinceDrop = log.growthPerSecond(Math.min(window, log.knownAt() - droppedAt));
        return sinceDrop.orElse(Double.MAX_VALUE) < average.orElse(0) ? sinceDrop : average;
    }

    /** The older the waiting records are, the longer the input is averaged. */
    private static long window(long position, PartitionLog log, long now) {
        long age = now - log.arrivalOf(position, now);
        return Math.min(MAX_WINDOW_MS, Math.max(MIN_WINDOW_MS, age / 3));
    }
}
