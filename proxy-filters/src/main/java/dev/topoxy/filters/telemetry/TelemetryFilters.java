package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.HttpSender;
import java.time.Duration;
import java.util.List;

/** Creates the filters that collect client metrics for one cluster. Owns the metrics. */
public final class TelemetryFilters implements AutoCloseable {

    /** Maximum time for which a push waits to be decoded together with others. */
    private static final Duration LINGER = Duration.ofMillis(500);

    private final Telemetry telemetry;
    private final HeapShare groupsShare;
    private final VerifiedClients clients;

    /**
     * Creates the filters of a cluster that has no metrics yet.
     *
     * @param metricsShare heap share for the metrics
     * @param groupsShare heap share for the clients that may report
     */
    public TelemetryFilters(
            String clusterName,
            TelemetrySettings settings,
            HeapShare metricsShare,
            HeapShare groupsShare,
            TelemetryListener listener) {
        this.groupsShare = groupsShare;
        this.clients = new VerifiedClients(settings.interval(), groupsShare, System::nanoTime);
        this.telemetry = new Telemetry(
                new Subscription(settings),
                new MetricsCollector(
                        clusterName, settings.interval(), LINGER, metricsShare, listener, System::nanoTime),
                settings.otlp()
                        .map(otlp ->
                                new OtlpForwarder(clusterName, otlp, HttpSender.RETRY_BACKOFF, metricsShare, listener)),
                metricsShare,
                listener,
                System::nanoTime);
    }

    /** Returns the feature that collects the metrics, and observes heartbeats to learn who may report them. */
    public Feature feature(KnownMembers members) {
        ReportAuthorizer authorizer = new ReportAuthorizer(clients, members, groupsShare, telemetry.nanoTime());
        return new Feature() {
            @Override
            public List<Filter<?, ?>> filters(ClientConnection connection) {
                return List.of(
                        new SubscriptionFilter(connection, telemetry.subscription()),
                        new PushTelemetryFilter(connection, telemetry, authorizer));
            }

            @Override
            public List<Observer> observers(ClientConnection connection) {
                return clients.observers(connection);
            }
        };
    }

    /** Returns the metrics that the clients have reported. */
    public LiveMetrics metrics() {
        return telemetry.collector();
    }

    /** Returns the object that exchanges metrics with other proxies. */
    public MetricsExchange exchange() {
        return new MetricsExchange(telemetry.collector(), clients, telemetry.nanoTime());
    }

    /** Stops decoding and forwarding metrics. */
    @Override
    public void close() {
        telemetry.collector().close();
        telemetry.forwarder().ifPresent(OtlpForwarder::close);
    }
}
