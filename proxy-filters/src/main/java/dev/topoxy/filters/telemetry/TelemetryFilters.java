package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.FilterFactory;
import dev.topoxy.core.memory.HeapOwner;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.filters.http.HttpSender;
import java.time.Duration;
import java.util.List;

/** Creates the filters that collect client metrics for one cluster. Owns the metrics. */
public final class TelemetryFilters implements AutoCloseable {

    /** Maximum time for which a push waits to be decoded together with others. */
    private static final Duration LINGER = Duration.ofMillis(500);

    private final Telemetry telemetry;

    public TelemetryFilters(String clusterName, TelemetrySettings settings, TelemetryListener listener) {
        this.telemetry = new Telemetry(
                new Subscription(settings),
                new MetricsCollector(
                        clusterName,
                        settings.interval(),
                        LINGER,
                        HeapShare.of(HeapOwner.TELEMETRY),
                        listener,
                        System::nanoTime),
                settings.otlp()
                        .map(otlp -> new OtlpForwarder(
                                clusterName,
                                otlp,
                                HttpSender.RETRY_BACKOFF,
                                HeapShare.of(HeapOwner.TELEMETRY),
                                listener)),
                HeapShare.of(HeapOwner.TELEMETRY),
                listener,
                System::nanoTime);
    }

    /** Returns the factory for the filters of all connections. They ignore metrics of members that do not exist. */
    public FilterFactory factory(KnownMembers members) {
        ReportAuthorizer authorizer =
                new ReportAuthorizer(members, HeapShare.of(HeapOwner.GROUPS), telemetry.nanoTime());
        return connection -> List.of(
                new SubscriptionFilter(connection, telemetry.subscription()),
                new PushTelemetryFilter(connection, telemetry, authorizer));
    }

    /** Returns the metrics that the clients have reported. */
    public LiveMetrics metrics() {
        return telemetry.collector();
    }

    /** Returns the object that exchanges metrics with other proxies. */
    public MetricsExchange exchange() {
        return new MetricsExchange(telemetry.collector(), telemetry.nanoTime());
    }

    /** Stops decoding and forwarding metrics. */
    @Override
    public void close() {
        telemetry.collector().close();
        telemetry.forwarder().ifPresent(OtlpForwarder::close);
    }
}
