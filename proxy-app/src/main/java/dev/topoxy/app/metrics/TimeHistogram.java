package dev.topoxy.app.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** A histogram of durations with fixed buckets. Recording a value takes two additions. Thread-safe. */
final class TimeHistogram {
    private static final double NANOS_PER_SECOND = 1e9;

    /** The upper bounds of the buckets in seconds. */
    private static final double[] BOUNDS = {
        0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, Double.POSITIVE_INFINITY
    };

    private final LongAdder[] counts =
            Stream.generate(LongAdder::new).limit(BOUNDS.length).toArray(LongAdder[]::new);
    private final LongAdder sum = new LongAdder();

    void record(long nanos) {
        double seconds = nanos / NANOS_PER_SECOND;
        int bucket = 0;
        while (seconds > BOUNDS[bucket]) {
            bucket++;
        }
        counts[bucket].increment();
        sum.add(nanos);
    }

    ClassicHistogramBuckets buckets() {
        return ClassicHistogramBuckets.of(
                BOUNDS, Stream.of(counts).mapToLong(LongAdder::sum).toArray());
    }

    double sumInSeconds() {
        return sum.sum() / NANOS_PER_SECOND;
    }
}
