package dev.topoxy.monitor.observe.offset;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lengthens the timeouts of a cluster's queries while its brokers are slow, as TCP does for retransmissions. After a
 * response that has taken 4 s, a query gets 12 s. This shrinks by 1 s every 10 s, unless another slow response follows.
 * Thread-safe.
 */
final class AdaptiveTimeout {

    /** A query may have to wait for the queries of two other threads to the same broker. */
    private static final int MARGIN = 3;

    private static final int SHRINK_DIVISOR = 10;

    private final LongSupplier nanoTime;
    private long peakNanos;
    private long peakAt;

    AdaptiveTimeout(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        peakAt = nanoTime.getAsLong();
    }

    /** Returns the given timeout, or a longer one if the brokers have recently needed it. */
    synchronized Duration atLeast(Duration minimum) {
        return Duration.ofNanos(Math.max(minimum.toNanos(), nanosAt(nanoTime.getAsLong())));
    }

    /** Records that the brokers have just responded to a query that was started at the given time. */
    synchronized void responded(long startNanos) {
        long now = nanoTime.getAsLong();
        long needed = Math.min(MARGIN * (now - startNanos), AdminConnection.QUERY_TIMEOUT.toNanos());
        peakNanos = Math.max(needed, nanosAt(now));
        peakAt = now;
    }

    private long nanosAt(long now) {
        return peakNanos - (now - peakAt) / SHRINK_DIVISOR;
    }
}
