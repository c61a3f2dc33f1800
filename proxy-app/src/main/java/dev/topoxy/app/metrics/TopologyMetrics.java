package dev.topoxy.app.metrics;

import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.plugin.PluginListener;
import dev.topoxy.filters.description.plugin.PluginOperation;
import dev.topoxy.filters.description.plugin.PushOutcome;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * Counts the topology descriptions (KIP-1331) that were requested, received, stored or rejected in one cluster, and
 * times the calls to the plugin that stores them.
 */
public final class TopologyMetrics extends ClusterMeters implements PushListener, PluginListener {
    private final LongAdder requested = counter(Metric.PUSHES_REQUESTED);
    private final LongAdder received = counter(Metric.PUSHES_RECEIVED);
    private final LongAdder stored = counter(Metric.PUSHES_TAKEN);
    private final Function<Errors, LongAdder> rejected = byKey(
            List.of(
                    Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
                    Errors.INVALID_REQUEST,
                    Errors.GROUP_AUTHORIZATION_FAILED),
            error -> counter(Metric.PUSHES_REFUSED, error));
    private final Function<PushOutcome.Reason, LongAdder> failed =
            byKey(List.of(PushOutcome.Reason.values()), reason -> counter(Metric.PUSH_FAILURES, reason));
    private final Function<PluginOperation, Calls> calls = byKey(
            List.of(PluginOperation.values()),
            operation -> new Calls(histogram(Metric.PLUGIN, operation), counter(Metric.PLUGIN_FAILURES, operation)));

    public TopologyMetrics(String cluster) {
        super(cluster);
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
        rejected.apply(error).increment();
    }

    @Override
    public void pushFailed(PushOutcome.Reason reason) {
        failed.apply(reason).increment();
    }

    @Override
    public void called(PluginOperation operation, long nanos, boolean failed) {
        calls.apply(operation).add(nanos, failed);
    }
}
