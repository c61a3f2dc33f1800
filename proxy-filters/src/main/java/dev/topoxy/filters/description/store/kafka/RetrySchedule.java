package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules the retries of an operation that is repeated for as long as the proxy runs, such as polling a topic. The
 * backoff is reset after a minute without failures. A single success does not reset the backoff, because one poll or
 * write can succeed while the cause of the failures remains. Not thread-safe.
 */
final class RetrySchedule {

    /** The time without failures after which the backoff is reset. It must be longer than an attempt that times out. */
    private static final Duration RECOVERY = Duration.ofMinutes(1);

    private final Backoff backoff;
    private final LongSupplier nanoTime;
    private int attempt;
    private long dueNanos;

    RetrySchedule(Backoff backoff, LongSupplier nanoTime) {
        this.backoff = backoff;
        this.nanoTime = nanoTime;
        dueNanos = nanoTime.getAsLong();
    }

    /** Notes a failure, and returns the time until the next attempt, in milliseconds. */
    long failed() {
        long now = nanoTime.getAsLong();
        if (now - dueNanos > RECOVERY.toNanos()) {
            attempt = 0;
        }
        long delayMs = backoff.delayMs(attempt++);
        dueNanos = now + TimeUnit.MILLISECONDS.toNanos(delayMs);
        return delayMs;
    }

    /** Returns whether the delay after the last failure has passed. */
    boolean isDue() {
        return nanoTime.getAsLong() - dueNanos >= 0;
    }
}
