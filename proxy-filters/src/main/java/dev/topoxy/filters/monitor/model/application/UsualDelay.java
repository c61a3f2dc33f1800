package dev.topoxy.filters.monitor.model.application;

import java.time.Duration;

/**
 * Learns how long the records of a topic always wait, as those of a retry topic do. That is the shortest wait of the last
 * hours, so an application that has been prompt does not get used to a backlog. Times are in milliseconds. Immutable.
 *
 * @param latest the last wait. A short one only counts if the next is short, too.
 * @param shortest the shortest wait since {@code since}
 * @param shortestBefore that of the period before
 */
record UsualDelay(long latest, long shortest, long shortestBefore, long since) {

    static UsualDelay of(long waited, long now) {
        return new UsualDelay(waited, Long.MAX_VALUE, Long.MAX_VALUE, now);
    }

    /** Returns the usual delay that has a {@link #normal} one, which was learned before this proxy started. */
    static UsualDelay withNormal(Duration normal, long now) {
        long waited = normal.toMillis() * 2 / 3;
        return of(waited, now).after(waited, now);
    }

    /** Returns what is usual after a record was processed that had waited for some time. */
    UsualDelay after(long waited, long now) {
        long confirmed = Math.max(latest, waited);
        return Patience.DELAY_KEPT.isOverAfter(Duration.ofMillis(now - since))
                ? new UsualDelay(waited, confirmed, shortest, now)
                : new UsualDelay(waited, Math.min(shortest, confirmed), shortestBefore, since);
    }

    /**
     * Returns how long records may wait, which is zero unless the delay looks intended. It is half as long again as the
     * shortest wait, because the arrival of a record is only estimated.
     */
    Duration normal() {
        Duration usual = Duration.ofMillis(shortest == Long.MAX_VALUE ? latest : Math.min(shortest, shortestBefore));
        return Patience.OVERDUE.isOverAfter(usual) && !Patience.USUAL_DELAY.isOverAfter(usual)
                ? usual.plus(usual.dividedBy(2))
                : Duration.ZERO;
    }
}
