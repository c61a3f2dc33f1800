package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The records that a task has dropped during the last minute. Clients only report a running total, so the drops are
 * assumed to be spread evenly over the time between two reports.
 *
 * @param periods the periods with dropped records, oldest first
 */
record RecentDrops(List<Period> periods) {

    static final RecentDrops NONE = new RecentDrops(List.of());

    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

    /** Reports within this time form one period, so that frequent reports do not need more memory. */
    private static final long RESOLUTION_NANOS = Duration.ofSeconds(5).toNanos();

    /** The time between two reports, and the number of records that were dropped in it. */
    record Period(long startNanos, long endNanos, double records) {

        private double recordsInWindow(long now) {
            double inWindow = WINDOW_NANOS - (now - endNanos);
            return records * Math.min(1, inWindow / Math.max(1, endNanos - startNanos));
        }
    }

    /** Adds the period that has just ended, and forgets those that ended over a minute earlier. */
    RecentDrops with(Period latest) {
        List<Period> recent = new ArrayList<>(periods);
        recent.removeIf(period -> latest.endNanos - period.endNanos >= WINDOW_NANOS);
        int last = recent.size() - 1;
        if (latest.records > 0 && last >= 0 && latest.endNanos - recent.get(last).startNanos <= RESOLUTION_NANOS) {
            Period before = recent.get(last);
            recent.set(last, new Period(before.startNanos, latest.endNanos, before.records + latest.records));
        } else if (latest.records > 0) {
            recent.add(latest);
        }
        return new RecentDrops(List.copyOf(recent));
    }

    /** Returns the number of records during the minute before the latest report. */
    double count(long reportedNanos) {
        return Math.rint(periods.stream()
                .mapToDouble(period -> period.recordsInWindow(reportedNanos))
                .sum());
    }
}
