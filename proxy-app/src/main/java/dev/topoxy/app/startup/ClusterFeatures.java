package dev.topoxy.app.startup;

import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.metrics.DeploymentMetrics;
import dev.topoxy.app.metrics.GroupCatalogMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.RelayMetrics;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.app.metrics.TelemetryMetrics;
import dev.topoxy.app.metrics.TopologyMetrics;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.filters.cluster.Applications;
import dev.topoxy.filters.deploy.DeploymentFilters;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.ReloadableService;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.discovery.DiscoveredGroups;
import dev.topoxy.filters.discovery.Discovery;
import dev.topoxy.filters.fleet.FleetExchange;
import dev.topoxy.filters.fleet.Mode;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.telemetry.TelemetryFilters;
import dev.topoxy.filters.telemetry.TelemetrySettings;
import dev.topoxy.filters.version.GroupCatalog;
import dev.topoxy.filters.version.TopologySummaryCache;
import dev.topoxy.filters.version.TopologyVersions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The features of one cluster, and their data for the admin server. A changed setting only replaces the parts that depend on
 * it. One thread configures and closes this object, while others use the features and collect the metrics.
 */
final class ClusterFeatures implements MetricSource, AutoCloseable {

    /** The features as the relay sees them. It replaces the connections of a cluster when these settings change. */
    private record Wiring(
            ClusterFeatures cluster, Optional<TopologyDescriptionSettings> descriptions, Optional<Duration> interval)
            implements Feature {

        @Override
        public List<Filter<?, ?>> filters(ClientConnection connection) {
            return cluster.features.filters(connection);
        }

        @Override
        public List<Observer> observers(ClientConnection connection) {
            return cluster.features.observers(connection);
        }

        @Override
        public void clusterIdReported(String clusterId) {
            cluster.features.clusterIdReported(clusterId);
        }
    }

    private final String name;
    private final Mode mode;
    private final Heap heap;
    private final TopologySummaryCache summaries;
    private final Optional<RelayMetrics> relayMetrics;
    private final TopologyMetrics topologyMetrics;
    private final TelemetryMetrics telemetryMetrics;
    private final ClusterModel model;
    private final RollingDeployments deployments;
    private final ReloadableService store;

    private ClusterConfig config;
    private Optional<TopologyDescriptionFilters> descriptions = Optional.empty();
    private Optional<TelemetryFilters> telemetry = Optional.empty();

    private Optional<KafkaTopologyStore> kafkaStore = Optional.empty();
    private Optional<FleetExchange> fleetExchange = Optional.empty();
    private Optional<Discovery> discovery = Optional.empty();
    private Optional<Applications> applications = Optional.empty();
    private Optional<Applications> served = Optional.empty();

    private volatile Feature features = Feature.NONE;
    private volatile List<MetricSource> metrics = List.of();

    /**
     * Creates features that do nothing until the {@link #store} has been started and {@link #configure} has been called.
     *
     * @param proxy the configuration at startup
     * @param counting whether to count the events of connections
     */
    ClusterFeatures(
            ClusterConfig config, ProxyConfig proxy, Heap heap, boolean counting, TopologySummaryCache summaries) {
        this.config = config;
        this.mode = proxy.mode();
        this.heap = heap;
        this.summaries = summaries;
        name = config.name();
        relayMetrics = counting ? Optional.of(new RelayMetrics(name)) : Optional.empty();
        topologyMetrics = new TopologyMetrics(name);
        telemetryMetrics = new TelemetryMetrics(name);
        model = new ClusterModel(name, mode, proxy.served(), heap, fleetInterval());
        deployments = new RollingDeployments(
                TopologyChangeSettings.OFF, heap.groups(), System::nanoTime, InstantSource.system());
        store = new ReloadableService(name, topologyMetrics, heap.store(), heap.groups());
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
                new Wiring(this, next.topologyDescription(), interval(next)),
                relayMetrics.map(RelayListener.class::cast).orElse(RelayListener.NONE));
    }

    ReloadableService store() {
        return store;
    }

    /** Applies settings with which the {@link #store} has been started. */
    void configure(ClusterConfig next) {
        ClusterConfig previous = config;
        config = next;
        store.settle(next.serviceSetup());
        model.offsets().configure(Optional.of(next.access()).filter(any -> next.queries()));
        deployments.configure(
                next.topologyDescription().isPresent() ? next.topologyChanges() : TopologyChangeSettings.OFF);
        if (descriptions.isEmpty() || !next.topologyDescription().equals(previous.topologyDescription())) {
            descriptions = next.topologyDescription()
                    .map(settings -> new TopologyDescriptionFilters(
                            store, settings, model.groups(), topologyMetrics, heap.groups(), System::nanoTime));
        }
        Optional<KafkaTopologyStore> previousStore = kafkaStore;
        kafkaStore = descriptions
                .flatMap(any -> store.history())
                .filter(KafkaTopologyStore.class::isInstance)
                .map(KafkaTopologyStore.class::cast);
        kafkaStore.ifPresent(kafka -> kafka.askForClusterId(next.upstream()));
        if (!interval(next).equals(interval(previous)) || !kafkaStore.equals(previousStore)) {
            stopFleetExchange();
            model.fleet().reset(fleetInterval());
        }
        configureTelemetry(previous);
        fleetExchange = fleetExchange.or(() -> kafkaStore.map(this::startFleetExchange));
        configureDiscovery(previous);
        features = attach();
        applications = descriptions.isEmpty() && telemetry.isEmpty() && discovery.isEmpty()
                ? Optional.empty()
                : Optional.of(newApplications());
        served = applications.map(model::served);
        model.storeTimelinesIn(descriptions.flatMap(any -> store.history()));

        metrics = Stream.<Optional<? extends MetricSource>>of(
                        relayMetrics,
                        descriptions.map(any -> topologyMetrics),
                        descriptions.map(any -> new DeploymentMetrics(name, deployments)),
                        telemetry.map(any -> telemetryMetrics),
                        served.map(GroupCatalogMetrics::new))
                .<MetricSource>flatMap(Optional::stream)
                .toList();
    }

    /** Returns all that takes part in a client's requests. A request passes the filters of its API from top to bottom. */
    private Feature attach() {
        return Feature.inOrder(List.of(
                descriptions.map(TopologyDescriptionFilters::restarts).orElse(Feature.NONE),
                descriptions
                        .<Feature>map(each -> new DeploymentFilters(deployments, each))
                        .orElse(Feature.NONE),
                descriptions.map(Feature.class::cast).orElse(Feature.NONE),
                telemetry
                        .map(each -> each.feature(model.fleet()::mayHaveMember))
                        .orElse(Feature.NONE),
                descriptions.isPresent() || telemetry.isPresent() ? model.observers() : Feature.NONE));
    }

    private void configureTelemetry(ClusterConfig previous) {
        if (telemetry.isPresent() && interval(config).equals(interval(previous))) {
            config.telemetry().ifPresent(telemetry.get()::configure);
            return;
        }
        telemetry.ifPresent(TelemetryFilters::close);
        telemetry = config.telemetry()
                .map(settings ->
                        new TelemetryFilters(name, settings, heap.telemetry(), heap.groups(), telemetryMetrics));
        telemetry.ifPresent(filters -> filters.nameTopicsWith(model.topologies()::topicsRead));
    }

    private void configureDiscovery(ClusterConfig previous) {
        if (discovery.isPresent() == config.discover() && config.access().equals(previous.access())) {
            return;
        }
        discovery.ifPresent(Discovery::close);
        discovery = config.discover()
                ? Optional.of(
                        Discovery.start(name, config.access(), model.offsets().queries(), model.fleet(), heap.groups()))
                : Optional.empty();
        model.topologies().include(discovery.map(DiscoveredGroups.class::cast).orElse(DiscoveredGroups.NONE));
    }

    private static Optional<Duration> interval(ClusterConfig config) {
        return config.telemetry().map(TelemetrySettings::interval);
    }

    private Duration fleetInterval() {
        return interval(config).orElse(TelemetrySettings.DEFAULT_INTERVAL);
    }

    private FleetExchange startFleetExchange(KafkaTopologyStore kafka) {
        FleetExchange created = new FleetExchange(
                model.fleet(),
                mode,
                telemetry.map(TelemetryFilters::exchange),
                heap.telemetry(),
                System::nanoTime,
                InstantSource.system());
        created.join(name, config.topologyDescription().orElseThrow().pluginConfig(), kafka.cluster());
        return created;
    }

    private void stopFleetExchange() {
        fleetExchange.ifPresent(FleetExchange::close);
        fleetExchange = Optional.empty();
    }

    private Applications newApplications() {
        LiveMetrics live = telemetry.map(TelemetryFilters::metrics).orElse(LiveMetrics.NONE);
        Optional<TopologyHistory> history = descriptions.map(TopologyDescriptionFilters::history);
        TopologyVersions versions = new TopologyVersions(
                model.topologies(),
                live,
                history,
                config.topologyDescription()
                        .map(TopologyDescriptionSettings::maxBytes)
                        .orElse(0),
                store::exportLineage,
                heap.groups(),
                InstantSource.system());
        GroupCatalog catalog = new GroupCatalog(
                name,
                model.groups(),
                history,
                versions,
                deployments::find,
                deployments::allowed,
                summaries,
                InstantSource.system());
        return model.applicationsWith(catalog, live);
    }

    Optional<Applications> applications() {
        return applications;
    }

    /** Returns the applications that the admin port may show. */
    Optional<Applications> served() {
        return served;
    }

    /** Replaces the condition of the store in the health checks. */
    void addTo(Health health) {
        removeFrom(health);
        descriptions
                .flatMap(any -> store.history())
                .ifPresent(kept -> health.addOptional(
                        storeCondition(),
                        () -> kept.isLoaded()
                                ? Optional.empty()
                                : Optional.of("The store has not been read completely. Descriptions may be missing.")));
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
        applications.ifPresent(Applications::close);
        discovery.ifPresent(Discovery::close);
        stopFleetExchange();
        telemetry.ifPresent(TelemetryFilters::close);
        model.close();
        store.close();
    }
}
