package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.ServedApplications;
import dev.topoxy.app.metrics.DeploymentMetrics;
import dev.topoxy.app.metrics.DiagnosisMetrics;
import dev.topoxy.app.metrics.GroupCatalogMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.QueryMetrics;
import dev.topoxy.app.metrics.RelayMetrics;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.app.metrics.TelemetryMetrics;
import dev.topoxy.app.metrics.TopologyMetrics;
import dev.topoxy.app.metrics.WebhookMetrics;
import dev.topoxy.core.address.Broker;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.filters.ClusterModel;
import dev.topoxy.filters.coordinator.Coordinator;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.ReloadableService;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.monitor.Applications;
import dev.topoxy.filters.monitor.MonitorSettings;
import dev.topoxy.filters.monitor.MonitorSetup;
import dev.topoxy.filters.monitor.model.discovery.BrokerClientConnector;
import dev.topoxy.filters.monitor.observe.offset.AdminConnection;
import dev.topoxy.filters.monitor.observe.offset.AdminQueries;
import dev.topoxy.filters.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.filters.monitor.report.alert.AlertSettings;
import dev.topoxy.filters.monitor.report.alert.Webhooks;
import dev.topoxy.filters.monitor.share.transport.FleetTopic;
import dev.topoxy.filters.monitor.share.transport.FleetTransport;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the model of one cluster to the outside: the relay, the brokers, the description store and the metrics.
 * One thread configures and closes this object, while others use the features and collect the metrics.
 */
final class ClusterFeatures implements MetricSource, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    /** The features as the relay sees them. It replaces the connections of a cluster when these settings change. */
    private record Wiring(
            ClusterFeatures cluster,
            Optional<TopologyDescriptionSettings> descriptions,
            boolean monitors,
            Optional<Duration> interval)
            implements Feature {

        @Override
        public List<Filter<?, ?>> filters(ClientConnection connection) {
            return cluster.model.filters(connection);
        }

        @Override
        public List<Observer> observers(ClientConnection connection) {
            return cluster.model.observers(connection);
        }

        @Override
        public void clusterIdReported(String clusterId) {
            cluster.model.clusterIdReported(clusterId);
        }

        @Override
        public void connectFailed(Broker broker, String reason) {
            cluster.model.connectFailed(broker, reason);
        }

        @Override
        public void relayStalled(Duration length) {
            cluster.model.relayStalled(length);
        }
    }

    private final String name;

    private final Optional<RelayMetrics> relayMetrics;
    private final TopologyMetrics topologyMetrics;
    private final TelemetryMetrics telemetryMetrics;
    private final ClusterModel model;
    private final Coordinator coordinator;
    private final Webhooks webhooks;
    private final AdminConnection brokers;
    private final ReloadableService store;

    private ClusterConfig config;

    private Optional<KafkaTopologyStore> kafkaStore = Optional.empty();
    private Optional<FleetTransport.Connector> fleet = Optional.empty();
    private volatile List<MetricSource> metrics = List.of();

    /**
     * Creates features that do nothing until the {@link #store} has been started and {@link #configure} has been called.
     *
     * @param proxy the configuration at startup
     * @param hasAdminPort whether anybody can read metrics and look at applications
     */
    ClusterFeatures(
            ClusterConfig config, ProxyConfig proxy, Heap heap, boolean hasAdminPort, TopologySummaryCache summaries) {
        this.config = config;

        name = config.name();
        relayMetrics = hasAdminPort ? Optional.of(new RelayMetrics(name)) : Optional.empty();
        topologyMetrics = new TopologyMetrics(name);
        telemetryMetrics = new TelemetryMetrics(name);
        brokers = new AdminConnection(name, System::nanoTime);
        MonitorSetup setup = new MonitorSetup(
                name,
                proxy.mode(),
                hasAdminPort || !proxy.alerts().routes().isEmpty(),
                proxy.served() == ServedApplications.OWN,
                heap.groups(),
                heap.telemetry(),
                telemetryMetrics);
        coordinator = new Coordinator(name, heap.coordinator(), summaries, topologyMetrics, ModelClock.SYSTEM);
        model = new ClusterModel(coordinator, setup, new AdminQueries(brokers), TaskRunner.SYSTEM);
        webhooks = new Webhooks(
                name, () -> applications().filter(Applications::isMonitored), heap.admin(), TaskRunner.SYSTEM);
        store = new ReloadableService(name, topologyMetrics, heap.store(), heap.coordinator());
    }

    /** Returns whether these settings are for the same cluster: they have its name and one of its bootstrap servers. */
    boolean isFor(ClusterConfig other) {
        return other.name().equals(name)
                && !Collections.disjoint(
                        other.upstream().bootstrapServers(), config.upstream().bootstrapServers());
    }

    /** Returns the settings for the relay. Changes nothing. */
    ClusterSettings relaySettings(ClusterConfig next) {
        return new ClusterSettings(
                name,
                next.listen(),
                next.upstream(),
                next.maxConnections(),
                new Wiring(this, next.topologyDescription(), next.monitors(), interval(next)),
                relayMetrics.map(RelayListener.class::cast).orElse(RelayListener.NONE));
    }

    ReloadableService store() {
        return store;
    }

    /** Applies settings with which the {@link #store} has been started. */
    void configure(ClusterConfig next, AlertSettings alerts) {
        config = next;
        store.settle(next.serviceSetup());
        brokers.configure(Optional.of(next.access()).filter(any -> next.queries()));
        configureFleet();
        model.configure(
                next.topologyDescription()
                        .map(settings ->
                                new CoordinatorSettings(store, settings, next.topologyChanges(), store::exportLineage)),
                !next.monitors()
                        ? Optional.empty()
                        : Optional.of(new MonitorSettings(
                                next.telemetry(),
                                fleet,
                                next.discover()
                                        ? Optional.of(new BrokerClientConnector(next.access()))
                                        : Optional.empty(),
                                next.exportDiscovered(),
                                next.norms())));
        webhooks.configure(next.monitors() ? alerts : new AlertSettings(alerts.page(), List.of()));
        if (!alerts.routes().isEmpty() && applications().isEmpty()) {
            log.warn(
                    "Cluster '{}': the webhook gets nothing, because Topoxy has started as a plain relay. Restart it.",
                    name);
        }
        metrics = Stream.<Optional<? extends MetricSource>>of(
                        relayMetrics,
                        next.topologyDescription().map(any -> topologyMetrics),
                        next.topologyDescription().map(any -> new DeploymentMetrics(name, coordinator.deployments())),
                        next.topologyDescription().map(any -> new StoreStatus(name, store)),
                        next.telemetry().map(any -> telemetryMetrics),
                        applications().map(all -> new GroupCatalogMetrics(all.groups(), all.sizes())),
                        applications().map(all -> new DiagnosisMetrics(name, all)),
                        Optional.of(new QueryMetrics(name, brokers.budget())),
                        alerts.routes().stream().findAny().map(any -> new WebhookMetrics(name, webhooks)))
                .<MetricSource>flatMap(Optional::stream)
                .toList();
    }

    /** Proxies with the same {@code kafka} store are a fleet. The model keeps its transport as long as the store stays. */
    private void configureFleet() {
        Optional<KafkaTopologyStore> next =
                history().filter(KafkaTopologyStore.class::isInstance).map(KafkaTopologyStore.class::cast);
        next.ifPresent(kafka -> kafka.askForClusterId(config.upstream()));
        if (!next.equals(kafkaStore)) {
            kafkaStore = next;
            fleet = next.map(this::fleetOf);
        }
    }

    private FleetTransport.Connector fleetOf(KafkaTopologyStore kafka) {
        return (forSidecars, interval, receiver) -> FleetTopic.open(
                config.topologyDescription()
                        .flatMap(TopologyDescriptionSettings::kafkaStore)
                        .orElseThrow(),
                kafka.cluster(),
                forSidecars,
                interval,
                receiver);
    }

    private Optional<TopologyHistory> history() {
        return config.topologyDescription().flatMap(any -> store.history());
    }

    private static Optional<Duration> interval(ClusterConfig config) {
        return config.telemetry().map(TelemetrySettings::interval);
    }

    /** Returns the applications that the admin port may show. */
    Optional<Applications> applications() {
        return model.applications();
    }

    /** Replaces the condition of the store in the health checks. */
    void addTo(Health health) {
        removeFrom(health);
        if (config.topologyDescription().isPresent()) {
            health.addOptional(storeCondition(), new StoreStatus(name, store)::problem);
        }
    }

    void removeFrom(Health health) {
        health.remove(storeCondition());
    }

    private String storeCondition() {
        return "store of " + name;
    }

    @Override
    public void collect(Samples out) {
        metrics.forEach(source -> source.collect(out));
    }

    /** Closes the plugin. Filters of connections that are still open return errors that clients retry. */
    @Override
    public void close() {
        webhooks.close();
        model.close();
        brokers.configure(Optional.empty());
        brokers.close();
        store.close();
    }
}
