package dev.topoxy.monitor.observe.broker;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LongSummaryStatistics;
import java.util.function.LongSupplier;

/**
 * Records the stalls of the last minute. A stall is a period in which an event loop of this proxy did not run, and so
 * relayed nothing. Overlapping stalls count as one stall. Thread-safe.
 */
final class StallLog {

    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

    private record Stall(long from, long to) {}

    private final LongSupplier nanoTime;
    private final Deque<Stall> stalls = new ArrayDeque<>();

    StallLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Adds a stall that has lasted until now. */
    synchronized void add(Duration length) {
        long now = nanoTime.getAsLong();
        long from = now - length.toNanos();
        while (!stalls.isEmpty() && stalls.getLast().to - from >= 0) {
            from += Math.min(0, stalls.removeLast().from - from);
        }
        stalls.removeIf(stall -> now - stall.to > WINDOW_NANOS);
        stalls.add(new Stall(from, now));
    }

    /** Returns how much of a wait that has lasted until now cannot be due to the stalls. At most a minute. */
    Duration unexplained(Duration wait) {
        return Duration.ofNanos(Math.min(wait.toNanos(), WINDOW_NANOS))
                .minus(lastMinute().total());
    }

    synchronized ProxyStalls lastMinute() {
        long start = nanoTime.getAsLong() - WINDOW_NANOS;
        LongSummaryStatistics lengths = stalls.stream()
                .mapToLong(stall -> Math.min(stall.to - stall.from, stall.to - start))
                .filter(length -> length > 0)
                .summaryStatistics();
        Duration longest = Duration.ofNanos(Math.max(0, lengths.getMax()));
        return new ProxyStalls((int) lengths.getCount(), Duration.ofNanos(lengths.getSum()), longest);
    }
}
