package dev.topoxy.app.metrics;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Base class for listeners that count the events of a cluster in meters (counters, gauges and histograms). A meter is
 * exported as soon as it is created, with the cluster as its first label. Create meters before their first event if
 * possible, because Prometheus misses an increase if it has not scraped the counter before. Thread-safe.
 */
abstract class ClusterMeters implements MetricSource {
    private final String cluster;
    private final Queue<MetricSource> meters = new ConcurrentLinkedQueue<>();

    ClusterMeters(String cluster) {
        this.cluster = cluster;
    }

    /** Creates a counter, or a gauge that is counted up and down. */
    final LongAdder counter(Metric metric, Object... labels) {
        LongAdder counter = new LongAdder();
        Object[] all = withCluster(labels);
        // LongAdder.sum() is not atomic. It may see a decrement but miss the earlier increment, and so be negative.
        meters.add(out -> out.add(metric, Math.max(0, counter.sum()), all));
        return counter;
    }

    final TimeHistogram histogram(Metric metric, Object... labels) {
        TimeHistogram times = new TimeHistogram();
        Object[] all = withCluster(labels);
        meters.add(out -> out.add(metric, times, all));
        return times;
    }

    private Object[] withCluster(Object[] labels) {
        return Stream.concat(Stream.of(cluster), Stream.of(labels)).toArray();
    }

    /**
     * Returns a lookup that creates the meter for a key on first use, and neither locks nor allocates after that.
     *
     * @param early the keys whose meters are created immediately
     */
    static <K, V> Function<K, V> byKey(List<K> early, Function<K, V> create) {
        Map<K, V> created = new ConcurrentHashMap<>();
        early.forEach(key -> created.put(key, create.apply(key)));
        return key -> {
            V meter = created.get(key);
            return meter != null ? meter : created.computeIfAbsent(key, create);
        };
    }

    @Override
    public void collect(Samples out) {
        meters.forEach(meter -> meter.collect(out));
    }

    /** The durations and failures of one kind of call. */
    record Calls(TimeHistogram times, LongAdder failures) {
        void add(long nanos, boolean failed) {
            times.record(nanos);
            if (failed) {
                failures.increment();
            }
        }
    }
}
