package dev.topoxy.filters.support;

import java.time.Duration;
import java.time.Instant;

/**
 * Permits some writes in a row, and then one per interval.
 *
 * @param paidUntil each write moves this time by one interval
 */
public record WriteAllowance(int inARow, Duration interval, Instant paidUntil) {

    public boolean permits(Instant now) {
        return paidUntil.isBefore(now.plus(interval.multipliedBy(inARow - 1)));
    }

    /** Returns the allowance after a write. */
    public WriteAllowance used(Instant now) {
        return new WriteAllowance(inARow, interval, (paidUntil.isAfter(now) ? paidUntil : now).plus(interval));
    }
}
