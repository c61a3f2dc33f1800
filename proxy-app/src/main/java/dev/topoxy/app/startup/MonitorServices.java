package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.admin.ServedApplications;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.metrics.DiagnosisMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.QueryMetrics;
import dev.topoxy.app.metrics.TelemetryMetrics;
import dev.topoxy.app.metrics.WebhookMetrics;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.MonitorSettings;
import dev.topoxy.monitor.MonitorSetup;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerClientConnector;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.report.alert.AlertSettings;
import dev.topoxy.monitor.report.alert.Webhooks;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.view.Applications;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the monitor of one cluster, which watches its applications, to the outside world. Provides an admin client
 * for queries to the brokers, the Kafka topic through which proxies share what they observe, webhooks for alerts, and
 * metrics.
 */
final class MonitorServices implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    private final String cluster;
    private final Supplier<Optional<Applications>> applications;
    private final TelemetryMetrics telemetryMetrics;
    private final MonitorSetup setup;
    private final AdminConnection brokers;
    private final Webhooks webhooks;

    private Optional<KafkaTopologyStore> fleetStore = Optional.empty();
    private Optional<FleetTransport.Connector> fleet = Optional.empty();

    MonitorServices(
            String cluster,
            ProxyConfig proxy,
            Heap heap,
            boolean hasAdminPort,
            Supplier<Optional<Applications>> shown) {
        this.cluster = cluster;
        applications = () -> shown.get().filter(Applications::isMonitored);
        telemetryMetrics = new TelemetryMetrics(cluster);
        setup = new MonitorSetup(
                cluster,
                proxy.mode(),
                hasAdminPort || !proxy.alerts().routes().isEmpty(),
                proxy.served() == ServedApplications.OWN,
                heap.groups(),
                heap.telemetry(),
                heap.verdicts(),
                heap.backlog(),
                telemetryMetrics);
        brokers = new AdminConnection(cluster, System::nanoTime);
        webhooks = new Webhooks(cluster, applications, heap.admin(), TaskRunner.SYSTEM);
    }

    MonitorSetup setup() {
        return setup;
    }

    BrokerQueries queries() {
        return new AdminQueries(brokers);
    }

    /**
     * Configures the connections to the brokers and to other proxies, and returns the monitor's settings. Returns empty
     * if monitoring is turned off.
     *
     * @param store the {@code kafka} description store, if it is used. Proxies with the same store (a fleet) share
     *     their observations through a topic. The monitor's connection to that topic is only replaced if the store
     *     changes.
     */
    Optional<MonitorSettings> prepare(ClusterConfig config, Optional<KafkaTopologyStore> store) {
        brokers.configure(config.queries() ? Optional.of(config.access()) : Optional.empty());
        if (!store.equals(fleetStore)) {
            fleetStore = store;
            fleet = store.map(kafka -> fleetOf(config, kafka));
        }
        if (!config.monitors()) {
            return Optional.empty();
        }
        return Optional.of(new MonitorSettings(
                config.telemetry(),
                fleet,
                config.discover() ? Optional.of(new BrokerClientConnector(config.access())) : Optional.empty(),
                config.exportDiscovered(),
                config.declaredLimits()));
    }

    private static FleetTransport.Connector fleetOf(ClusterConfig config, KafkaTopologyStore kafka) {
        return (forSidecars, interval, receiver) -> FleetTopic.open(
                config.topologyDescription()
                        .flatMap(TopologyDescriptionSettings::kafkaStore)
                        .orElseThrow(),
                kafka.cluster(),
                kafka.claims(),
                forSidecars,
                interval,
                receiver);
    }

    /**
     * Completes a change after the monitor has been configured. If the monitor runs, applies the webhook settings.
     * Otherwise, stops the webhooks and closes the admin client.
     */
    void settle(ClusterConfig config, AlertSettings alerts) {
        if (applications.get().isPresent()) {
            webhooks.configure(alerts);
            return;
        }
        webhooks.configure(new AlertSettings(alerts.page(), List.of()));
        brokers.close();
        if (config.monitors() && !alerts.routes().isEmpty()) {
            log.warn(
                    "Cluster '{}': the webhook gets nothing, because Topoxy has started as a plain relay. Restart it.",
                    cluster);
        }
    }

    List<MetricSource> metrics(ClusterConfig config, AlertSettings alerts) {
        List<MetricSource> metrics = new ArrayList<>(List.of(new QueryMetrics(cluster, brokers.budget())));
        applications.get().ifPresent(all -> metrics.add(new DiagnosisMetrics(cluster, all)));
        if (config.telemetry().isPresent()) {
            metrics.add(telemetryMetrics);
        }
        if (!alerts.routes().isEmpty()) {
            metrics.add(new WebhookMetrics(cluster, webhooks));
        }
        return metrics;
    }

    /**
     * Stops the webhooks. Call this before the monitor is closed, so that its problems are not reported as resolved.
     */
    void stopWebhooks() {
        webhooks.close();
    }

    @Override
    public void close() {
        brokers.configure(Optional.empty());
        brokers.close();
    }
}
