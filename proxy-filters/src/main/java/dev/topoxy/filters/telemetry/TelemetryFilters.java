package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.HeartbeatListener;
import dev.topoxy.filters.support.HttpSender;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the filters that collect client metrics for one cluster. Owns the metrics. */
public final class TelemetryFilters implements AutoCloseable {

    /** Maximum time for which a push waits to be decoded together with others. */
    private static final Duration LINGER = Duration.ofMillis(500);

    private final Telemetry telemetry;
    private final Duration interval;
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
        this.interval = settings.interval();
        this.clients = new VerifiedClients(interval, groupsShare, System::nanoTime);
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

    /**
     * Returns the factory for the filters of all connections. Members of streams groups can only report if either
     * {@link #heartbeatListener} or {@link #streamsHeartbeatFactory} is used as well.
     */
    public Feature factory(KnownMembers members) {
        ReportAuthorizer authorizer = new ReportAuthorizer(clients, members, groupsShare, telemetry.nanoTime());
        return connection -> List.of(
                new SubscriptionFilter(connection, telemetry.subscription()),
                new PushTelemetryFilter(connection, telemetry, authorizer),
                sampler(ApiKeys.HEARTBEAT, connection),
                sampler(ApiKeys.CONSUMER_GROUP_HEARTBEAT, connection),
                sampler(ApiKeys.SHARE_GROUP_HEARTBEAT, connection));
    }

    /** Returns the listener for heartbeats that another filter handles. */
    public HeartbeatListener heartbeatListener() {
        return (request, response, call) -> {
            if (TelemetryFilter.reportsToProxy(call.connection())) {
                boolean unused = clients.tryVerify(request, response, call.context());
            }
        };
    }

    /** Returns the factory for a filter that reads the heartbeats of streams groups, if no other one handles them. */
    public Feature streamsHeartbeatFactory() {
        return connection -> List.of(sampler(ApiKeys.STREAMS_GROUP_HEARTBEAT, connection));
    }

    private HeartbeatSampler sampler(ApiKeys api, ClientConnection connection) {
        return new HeartbeatSampler(api, connection, clients, interval, telemetry.nanoTime());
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
