package dev.topoxy.app.metrics;

import dev.topoxy.monitor.observe.telemetry.DropReason;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Counts the pushes of client metrics (KIP-714) in one cluster: those that were stored, dropped, or forwarded to an
 * OpenTelemetry collector.
 */
public final class TelemetryMetrics extends ClusterMeters implements TelemetryListener {
    private final TimeHistogram stored = histogram(Metric.TELEMETRY);
    private final Function<DropReason, LongAdder> dropped =
            byKey(List.of(), reason -> counter(Metric.TELEMETRY_DROPPED, reason));
    private final LongAdder forwarded = counter(Metric.TELEMETRY_FORWARDED);
    private final LongAdder forwardingFailed = counter(Metric.TELEMETRY_FORWARDING_FAILED);
    private final LongAdder rejectedPoints = counter(Metric.TELEMETRY_REJECTED_POINTS);

    public TelemetryMetrics(String cluster) {
        super(cluster);
    }

    @Override
    public void pushStored(long nanos) {
        stored.record(nanos);
    }

    @Override
    public void pushDropped(DropReason reason) {
        dropped.apply(reason).increment();
    }

    @Override
    public void forwarded(int pushes) {
        forwarded.add(pushes);
    }

    @Override
    public void forwardingFailed(int pushes) {
        forwardingFailed.add(pushes);
    }

    @Override
    public void pointsRejected(long points) {
        rejectedPoints.add(points);
    }
}
