package dev.topoxy.filters.monitor.model.application;

import java.time.Duration;
import java.util.Arrays;

/** Learns how long something usually takes, such as the wait for a commit. Not thread-safe. */
final class UsualDuration {
    private static final int ENOUGH = 3;

    private final long[] millis = new long[8];
    private int next;
    private int count;

    UsualDuration copy() {
        UsualDuration copy = new UsualDuration();
        System.arraycopy(millis, 0, copy.millis, 0, millis.length);
        copy.next = next;
        copy.count = count;
        return copy;
    }

    void add(long took) {
        millis[next] = took;
        next = (next + 1) % millis.length;
        count = Math.min(count + 1, ENOUGH);
    }

    boolean isKnown() {
        return count == ENOUGH;
    }

    /** Returns the second longest of the last durations. A single long one was an incident. */
    Duration usual() {
        return fromLongest(1);
    }

    Duration longest() {
        return fromLongest(0);
    }

    private Duration fromLongest(int rank) {
        long[] sorted = millis.clone();
        Arrays.sort(sorted);
        return Duration.ofMillis(sorted[sorted.length - 1 - rank]);
    }
}
