package dev.topoxy.filters.support;

import java.time.Duration;
import java.time.Instant;

/**
 * A rate limit for writes, such as those of timelines to the description store. Like a token bucket, it permits a burst
 * of {@code inARow} writes, and then one per interval. Immutable.
 *
 * @param paidUntil each write moves this time by one interval
 */
public record WriteRateLimit(int inARow, Duration interval, Instant paidUntil) {

    public boolean permits(Instant now) {
        return paidUntil.isBefore(now.plus(interval.multipliedBy(inARow - 1)));
    }

    /** Returns the allowance after a write. */
    public WriteRateLimit used(Instant now) {
        return new WriteRateLimit(inARow, interval, (paidUntil.isAfter(now) ? paidUntil : now).plus(interval));
    }
}
