package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;

/**
 * Learns the delay with which a group reads a topic on purpose, as with a retry topic. The shortest wait counts, so
 * that a backlog never becomes normal for an application that was once prompt. For example, if records always wait for
 * 60 s, up to 90 s are normal. Times are in milliseconds.
 *
 * @param latest the last wait. A short one only counts if the next is short, too.
 * @param confirmedAt when a record last waited no longer than is normal
 */
record UsualDelay(long latest, long shortest, long confirmedAt) {

    static UsualDelay of(long waited, long now) {
        return new UsualDelay(waited, Long.MAX_VALUE, now);
    }

    /** Returns the usual delay that has a {@link #normal} one. */
    static UsualDelay withNormal(Duration normal, long confirmedAt) {
        long waited = normal.toMillis() * 2 / 3;
        return new UsualDelay(waited, waited, confirmedAt);
    }

    /** Returns what is usual after a record was processed that had waited for some time. */
    UsualDelay after(long waited, long now) {
        boolean confirms =
                waited <= DiagnosisTimeouts.OVERDUE.orLonger(normal()).toMillis();
        return new UsualDelay(waited, Math.min(shortest, Math.max(latest, waited)), confirms ? now : confirmedAt);
    }

    /**
     * Returns how long records may wait, which is zero unless the delay looks intended. It is half as long again as the
     * shortest wait, because the arrival of a record is only estimated.
     */
    Duration normal() {
        Duration usual = Duration.ofMillis(shortest == Long.MAX_VALUE ? latest : shortest);
        return DiagnosisTimeouts.OVERDUE.isOverAfter(usual) && !DiagnosisTimeouts.USUAL_DELAY.isOverAfter(usual)
                ? usual.plus(usual.dividedBy(2))
                : Duration.ZERO;
    }
}
