package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.util.Arrays;

/**
 * The values of a cumulative client metric during the last minute, from which the metric's average rate is calculated.
 * A rate between just two consecutive reports would fluctuate, because a Streams application with caches writes most
 * records when it commits. Immutable.
 */
final class RecentTotals {

    /** A little less than two default commit intervals, so that the window starts with the report from a minute ago. */
    private static final long WINDOW_NANOS = Duration.ofSeconds(58).toNanos();

    /** The minimum time between two stored values, so that frequent reports do not need more memory. */
    private static final long RESOLUTION_NANOS = Duration.ofMillis(4_500).toNanos();

    /** Pairs of a time and a total, oldest first. */
    private final long[] points;

    private RecentTotals(long... points) {
        this.points = points;
    }

    static RecentTotals startingAt(long nanos, double total) {
        return new RecentTotals(nanos, (long) total);
    }

    /** Adds a total that has not decreased, and forgets those before the window. */
    RecentTotals with(long nanos, double total) {
        int first = 0;
        while (first + 2 < points.length && nanos - points[first + 2] >= WINDOW_NANOS) {
            first += 2;
        }
        if (nanos - points[points.length - 2] < RESOLUTION_NANOS) {
            return new RecentTotals(Arrays.copyOfRange(points, first, points.length));
        }
        long[] next = Arrays.copyOfRange(points, first, points.length + 2);
        next[next.length - 2] = nanos;
        next[next.length - 1] = (long) total;
        return new RecentTotals(next);
    }

    /** Returns the average increase per second until the latest report. */
    double rate(long nanos, double total) {
        return (total - points[1]) * Duration.ofSeconds(1).toNanos() / Math.max(1, nanos - points[0]);
    }
}
