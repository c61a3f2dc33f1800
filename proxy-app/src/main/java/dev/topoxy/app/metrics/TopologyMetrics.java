package dev.topoxy.app.metrics;

import dev.topoxy.filters.description.TopologyListener;
import dev.topoxy.filters.description.plugin.PluginListener;
import dev.topoxy.filters.description.plugin.PluginOperation;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.Errors;

/** Counts the topology descriptions and plugin calls of one cluster. */
public final class TopologyMetrics implements TopologyListener, PluginListener, MetricSource {

    private final String cluster;
    private final LongAdder requested = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder stored = new LongAdder();
    private final Map<Errors, LongAdder> rejected = new ConcurrentHashMap<>();
    private final Map<PluginOperation, Calls> calls = new EnumMap<>(PluginOperation.class);

    private record Calls(TimeHistogram times, LongAdder failures) {}

    public TopologyMetrics(String cluster) {
        this.cluster = cluster;
        for (PluginOperation operation : PluginOperation.values()) {
            calls.put(operation, new Calls(new TimeHistogram(), new LongAdder()));
        }
        // Prometheus does not notice the first increase of a counter that did not exist before.
        rejected.put(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, new LongAdder());
    }

    @Override
    public void pushRequested() {
        requested.increment();
    }

    @Override
    public void pushReceived() {
        received.increment();
    }

    @Override
    public void pushStored() {
        stored.increment();
    }

    @Override
    public void pushRejected(Errors error) {
        rejected.computeIfAbsent(error, unknown -> new LongAdder()).increment();
    }

    @Override
    public void called(PluginOperation operation, long nanos, boolean failed) {
        Calls counters = calls(operation);
        counters.times.record(nanos);
        if (failed) {
            counters.failures.increment();
        }
    }

    private Calls calls(PluginOperation operation) {
        Calls counters = calls.get(operation);
        if (counters == null) {
            throw new IllegalStateException("no counters for " + operation);
        }
        return counters;
    }

    @Override
    public void collect(Samples out) {
        out.add(Metric.PUSHES_REQUESTED, requested.sum(), cluster);
        out.add(Metric.PUSHES_RECEIVED, received.sum(), cluster);
        out.add(Metric.PUSHES_TAKEN, stored.sum(), cluster);
        rejected.forEach((error, count) -> out.add(
                Metric.PUSHES_REFUSED, count.sum(), cluster, error.name().toLowerCase(Locale.ROOT)));
        calls.forEach((operation, counters) -> {
            String name = operation.name().toLowerCase(Locale.ROOT);
            out.add(Metric.PLUGIN, counters.times, cluster, name);
            out.add(Metric.PLUGIN_FAILURES, counters.failures.sum(), cluster, name);
        });
    }
}
