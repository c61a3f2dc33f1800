package dev.topoxy.testkit.attack;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The durations of a client's successful steps. Without any, the quantiles are NaN. */
final class Latencies {

    private final long[] sortedNanos;

    Latencies(LongStream nanos) {
        sortedNanos = nanos.sorted().toArray();
    }

    Latencies and(Latencies other) {
        return new Latencies(LongStream.concat(LongStream.of(sortedNanos), LongStream.of(other.sortedNanos)));
    }

    int count() {
        return sortedNanos.length;
    }

    double medianMs() {
        return quantileMs(0.5);
    }

    double p99Ms() {
        return quantileMs(0.99);
    }

    private double quantileMs(double quantile) {
        return count() == 0
                ? Double.NaN
                : sortedNanos[(int) (quantile * count())] / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }
}
