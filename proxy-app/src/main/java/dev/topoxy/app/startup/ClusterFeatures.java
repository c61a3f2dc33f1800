package dev.topoxy.app.startup;

import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.metrics.DeploymentMetrics;
import dev.topoxy.app.metrics.GroupCatalogMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.RelayMetrics;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.app.metrics.TelemetryMetrics;
import dev.topoxy.app.metrics.TopologyMetrics;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.filters.application.Applications;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.TopologySummaryCache;
import dev.topoxy.filters.deploy.DeploymentFilters;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.DescriptionServices;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.fleet.FleetExchange;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.telemetry.TelemetryFilters;
import dev.topoxy.filters.telemetry.TelemetrySettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The filters and the plugin of one cluster, and their data for the admin server. They keep running while the settings
 * that they depend on stay the same.
 */
final class ClusterFeatures implements MetricSource, AutoCloseable {

    private final ClusterConfig config;
    private final Heap heap;
    private final Health health;
    private final RelayListener relayListener;
    private final Optional<TopologyDescriptionService> store;
    private final RollingDeployments deployments;
    private final Optional<TelemetryFilters> telemetry;
    private final Feature features;
    private final Fleet fleet;
    private final FleetExchange fleetExchange;
    private final Optional<Applications> applications;
    private final List<MetricSource> metrics = new ArrayList<>();

    /**
     * Creates the filters and starts the plugin.
     *
     * @param counting whether to count the events of connections
     * @param health gets the state of the store, until {@link #close}
     */
    ClusterFeatures(ClusterConfig config, Heap heap, boolean counting, TopologySummaryCache summaries, Health health)
            throws PluginLoadException {
        this.config = config;
        this.heap = heap;
        this.health = health;
        relayListener = counting ? register(new RelayMetrics(config.name())) : RelayListener.NONE;
        GroupRegistry groups = new GroupRegistry(heap.groups(), System::nanoTime);
        deployments = new RollingDeployments(
                config.topologyDescription().isPresent() ? config.topologyChanges() : TopologyChangeSettings.OFF,
                heap.groups(),
                System::nanoTime,
                InstantSource.system());
        Optional<TopologyDescriptionFilters> descriptions = startDescriptions(groups);
        store = descriptions.map(TopologyDescriptionFilters::service);
        try {
            telemetry = startTelemetry();
        } catch (RuntimeException e) {
            store.ifPresent(TopologyDescriptionService::close);
            throw e;
        }
        Duration interval =
                config.telemetry().map(TelemetrySettings::interval).orElse(TelemetrySettings.DEFAULT_INTERVAL);
        fleet = new Fleet(groups, interval, heap.groups(), System::nanoTime);
        fleetExchange = startFleetExchange();
        features = attach(groups, descriptions);
        Optional<TopologyHistory> history = descriptions.map(TopologyDescriptionFilters::history);
        GroupCatalog catalog = new GroupCatalog(
                config.name(),
                groups,
                history,
                deployments::find,
                deployments::allowed,
                summaries,
                InstantSource.system());
        applications = store.isEmpty() && telemetry.isEmpty()
                ? Optional.empty()
                : Optional.of(new Applications(
                        catalog,
                        fleet,
                        telemetry.map(TelemetryFilters::metrics).orElse(LiveMetrics.NONE),
                        heap.groups(),
                        heap.telemetry(),
                        InstantSource.system()));
        applications.map(GroupCatalogMetrics::new).ifPresent(metrics::add);
        history.ifPresent(kept -> health.addOptional(
                storeCondition(),
                () -> kept.isLoaded()
                        ? Optional.empty()
                        : Optional.of("The store has not been read completely. Descriptions may be missing.")));
    }

    /** Returns all that takes part in a client's requests. A request passes the filters of its API from top to bottom. */
    private Feature attach(GroupRegistry groups, Optional<TopologyDescriptionFilters> descriptions) {
        return Feature.inOrder(List.of(
                descriptions.map(TopologyDescriptionFilters::restarts).orElse(Feature.NONE),
                descriptions
                        .<Feature>map(each -> new DeploymentFilters(deployments, each))
                        .orElse(Feature.NONE),
                descriptions.map(Feature.class::cast).orElse(Feature.NONE),
                telemetry.map(each -> each.feature(fleet::mayHaveMember)).orElse(Feature.NONE),
                descriptions.isPresent() || telemetry.isPresent() ? groups : Feature.NONE));
    }

    private Optional<TopologyDescriptionFilters> startDescriptions(GroupRegistry groups) throws PluginLoadException {
        if (config.topologyDescription().isEmpty()) {
            return Optional.empty();
        }
        TopologyDescriptionSettings settings = config.topologyDescription().get();
        TopologyMetrics counted = register(new TopologyMetrics(config.name()));
        register(new DeploymentMetrics(config.name(), deployments));
        TopologyDescriptionService service = DescriptionServices.open(
                config.name(),
                bootstrapServers(),
                settings,
                config.openLineage(),
                counted,
                heap.store(),
                heap.groups());
        return Optional.of(
                new TopologyDescriptionFilters(service, settings, groups, counted, heap.groups(), System::nanoTime));
    }

    private Optional<TelemetryFilters> startTelemetry() {
        return config.telemetry()
                .map(settings -> new TelemetryFilters(
                        config.name(),
                        settings,
                        heap.telemetry(),
                        heap.groups(),
                        register(new TelemetryMetrics(config.name()))));
    }

    private FleetExchange startFleetExchange() {
        FleetExchange created = new FleetExchange(
                fleet,
                telemetry.map(TelemetryFilters::exchange),
                heap.telemetry(),
                System::nanoTime,
                InstantSource.system());
        config.topologyDescription()
                .filter(settings -> settings.plugin().equals(BuiltInStores.KAFKA))
                .ifPresent(settings -> created.join(config.name(), settings.pluginConfig(), bootstrapServers()));
        return created;
    }

    private String bootstrapServers() {
        return config.upstream().bootstrapServers().stream()
                .map(HostPort::toString)
                .collect(Collectors.joining(","));
    }

    private <T extends MetricSource> T register(T source) {
        metrics.add(source);
        return source;
    }

    private String storeCondition() {
        return "store of " + config.name();
    }

    /** Returns whether these features can continue to run with the changed settings of a cluster. */
    boolean canServe(ClusterConfig changed) {
        return changed.name().equals(config.name())
                && changed.upstream()
                        .bootstrapServers()
                        .equals(config.upstream().bootstrapServers())
                && changed.topologyDescription().equals(config.topologyDescription())
                && changed.openLineage().equals(config.openLineage())
                && changed.telemetry().equals(config.telemetry());
    }

    /** Applies the settings that can change while these features keep running. */
    void configure(ClusterConfig changed) {
        store.ifPresent(running -> deployments.configure(changed.topologyChanges()));
    }

    Feature features() {
        return features;
    }

    RelayListener relayListener() {
        return relayListener;
    }

    Optional<Applications> applications() {
        return applications;
    }

    @Override
    public void collect(Samples out) {
        metrics.forEach(source -> source.collect(out));
    }

    /** Closes the plugin. Filters of connections that are still open return errors that clients retry. */
    @Override
    public void close() {
        health.remove(storeCondition());
        fleetExchange.close();
        telemetry.ifPresent(TelemetryFilters::close);
        store.ifPresent(TopologyDescriptionService::close);
    }
}
