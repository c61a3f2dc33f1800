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
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.telemetry.TelemetryFilters;
import dev.topoxy.filters.telemetry.TelemetrySettings;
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
    private final Optional<TopologyDescriptionFilters> topologies;
    private final Optional<TelemetryFilters> telemetry;
    private final Feature filters;
    private final Fleet fleet;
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
        topologies = startTopologies();
        try {
            telemetry = startTelemetry();
        } catch (RuntimeException e) {
            topologies.ifPresent(TopologyDescriptionFilters::close);
            throw e;
        }
        GroupRegistry groups = topologies
                .map(TopologyDescriptionFilters::groups)
                .orElseGet(() -> new GroupRegistry(heap.groups(), System::nanoTime));
        fleet = startFleet(groups);
        filters = combineFilters();
        Optional<TopologyHistory> history = topologies.flatMap(TopologyDescriptionFilters::history);
        GroupCatalog catalog = new GroupCatalog(
                config.name(),
                groups,
                history,
                name -> topologies.flatMap(created -> created.deployments().find(name)),
                name -> topologies
                        .map(created -> created.deployments().allowed(name))
                        .orElse(TopologyChanges.REJECT),
                summaries,
                InstantSource.system());
        applications = topologies.isEmpty() && telemetry.isEmpty()
                ? Optional.empty()
                : Optional.of(new Applications(
                        catalog,
                        fleet,
                        telemetry.map(TelemetryFilters::metrics).orElse(LiveMetrics.NONE),
                        InstantSource.system()));
        applications.map(GroupCatalogMetrics::new).ifPresent(metrics::add);
        history.ifPresent(store -> health.addOptional(
                storeCondition(),
                () -> store.isLoaded()
                        ? Optional.empty()
                        : Optional.of("The store has not been read completely. Descriptions may be missing.")));
    }

    private Optional<TopologyDescriptionFilters> startTopologies() throws PluginLoadException {
        if (config.topologyDescription().isEmpty()) {
            return Optional.empty();
        }
        TopologyMetrics counted = register(new TopologyMetrics(config.name()));
        TopologyDescriptionFilters created = TopologyDescriptionFilters.create(
                config.name(),
                bootstrapServers(),
                config.topologyDescription().get(),
                config.topologyChanges(),
                config.openLineage(),
                counted,
                counted,
                heap.store(),
                heap.groups());
        metrics.add(new DeploymentMetrics(config.name(), created.deployments()));
        return Optional.of(created);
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

    private Fleet startFleet(GroupRegistry groups) {
        Fleet created = new Fleet(
                groups,
                telemetry.map(TelemetryFilters::exchange),
                config.telemetry().map(TelemetrySettings::interval).orElse(TelemetrySettings.DEFAULT_INTERVAL),
                heap.telemetry(),
                System::nanoTime,
                InstantSource.system());
        config.topologyDescription()
                .filter(settings -> settings.plugin().equals(BuiltInStores.KAFKA))
                .ifPresent(settings -> created.join(config.name(), settings.pluginConfig(), bootstrapServers()));
        return created;
    }

    private Feature combineFilters() {
        if (telemetry.isEmpty()) {
            return topologies.isPresent() ? topologies.get() : Feature.NONE;
        }
        TelemetryFilters collecting = telemetry.get();
        return Feature.inOrder(List.of(
                topologies
                        .map(each -> each.withListener(collecting.heartbeatListener()))
                        .orElseGet(collecting::streamsHeartbeatFactory),
                collecting.factory(fleet::mayHaveMember)));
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
        topologies.ifPresent(running -> running.deployments().configure(changed.topologyChanges()));
    }

    /** Returns the factory for the filters of each connection. */
    Feature filters() {
        return filters;
    }

    RelayListener relayListener() {
        return relayListener;
    }

    /** Returns the groups and their descriptions, if topology descriptions or live metrics are enabled. */
    Optional<GroupCatalog> catalog() {
        return applications.map(Applications::groups);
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
        fleet.close();
        telemetry.ifPresent(TelemetryFilters::close);
        topologies.ifPresent(TopologyDescriptionFilters::close);
    }
}
