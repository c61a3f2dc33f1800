package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import java.util.List;

/**
 * Answers the telemetry requests (KIP-714) of a cluster's clients. The answers depend only on the settings, so they never
 * wait for the {@link TelemetryPipeline}, which reads the pushed metrics. Thread-safe.
 */
public final class TelemetryFilters implements Feature {

    private final TelemetryListener listener;
    private volatile TelemetrySubscription subscription;

    public TelemetryFilters(TelemetrySettings settings, TelemetryListener listener) {
        this.listener = listener;
        subscription = new TelemetrySubscription(settings);
    }

    /** Applies new settings, also to open connections. */
    public void configure(TelemetrySettings changed) {
        subscription = new TelemetrySubscription(changed);
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of(
                new SubscriptionFilter(connection, () -> subscription),
                new PushTelemetryFilter(connection, () -> subscription, listener));
    }
}
