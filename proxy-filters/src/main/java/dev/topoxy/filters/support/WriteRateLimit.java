package dev.topoxy.filters.support;

import java.time.Duration;
import java.time.Instant;

/**
 * A rate limit for writes, for example when the event timelines of applications are saved in the description store.
 * Like a token bucket, the limit permits a burst of {@code inARow} writes, and then one write per interval. Immutable.
 *
 * @param paidUntil the time at which the bucket is full again. Each write moves this time forward by one interval.
 */
public record WriteRateLimit(int inARow, Duration interval, Instant paidUntil) {

    public boolean permits(Instant now) {
        return paidUntil.isBefore(now.plus(interval.multipliedBy(inARow - 1)));
    }

    /** Returns the state of the limit after one more write. */
    public WriteRateLimit used(Instant now) {
        return new WriteRateLimit(inARow, interval, (paidUntil.isAfter(now) ? paidUntil : now).plus(interval));
    }
}
