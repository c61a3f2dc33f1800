package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;

/**
 * Learns the delay with which a group reads a topic on purpose, as with a retry topic. The shortest observed wait is
 * used, so that a backlog never becomes normal for an application that once kept up. For example, if records always
 * wait for 60 s, a wait of up to 90 s is normal. Times are in milliseconds.
 *
 * @param latest the last wait. A short wait only counts if the next wait is short, too.
 * @param isSteady whether a wait has ever been as long as the one before it, and still normal. Until then, the waits may
 *     be those of a backlog that grows or shrinks.
 * @param confirmedAt when a record last waited no longer than is normal
 */
record UsualDelay(long latest, long shortest, boolean isSteady, long confirmedAt) {

    static UsualDelay of(long waited, long now) {
        return new UsualDelay(waited, Long.MAX_VALUE, false, now);
    }

    /** Returns the state for which {@link #normal} returns the given duration. */
    static UsualDelay withNormal(Duration normal, long confirmedAt) {
        long waited = normal.toMillis() * 2 / 3;
        return new UsualDelay(waited, waited, true, confirmedAt);
    }

    /** Returns the state after the group has processed a record that had waited for the given time. */
    UsualDelay after(long waited, long now) {
        boolean confirms =
                waited <= DiagnosisTimeouts.OVERDUE.orLonger(normal()).toMillis();
        return new UsualDelay(
                waited,
                Math.min(shortest, Math.max(latest, waited)),
                isSteady || (confirms && waited >= latest),
                confirms ? now : confirmedAt);
    }

    /**
     * Returns how long records may wait, or zero if the delay does not look intended. The result is 1.5 times the
     * shortest wait, because the arrival time of a record is only an estimate.
     */
    Duration normal() {
        Duration usual = Duration.ofMillis(shortest == Long.MAX_VALUE ? latest : shortest);
        return DiagnosisTimeouts.OVERDUE.isOverAfter(usual) && !DiagnosisTimeouts.USUAL_DELAY.isOverAfter(usual)
                ? usual.plus(usual.dividedBy(2))
                : Duration.ZERO;
    }
}
