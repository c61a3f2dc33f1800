package dev.topoxy.app.startup;

import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.metrics.GroupCatalogMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.RelayMetrics;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodeIdSource;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.ForwardingFeature;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.filters.client.ClusterInUse;
import dev.topoxy.filters.client.NodeLookup;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.obstacle.ConnectionObstacles;
import dev.topoxy.filters.coordinator.obstacle.JoinObstacles;
import dev.topoxy.filters.coordinator.obstacle.Obstacles;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.PluginReloader;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.report.alert.AlertSettings;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Owns everything that the proxy does for one cluster beyond relaying traffic: the coordinator, which handles topology
 * descriptions and deployments, the monitor, which watches applications, and their metrics. Plugs these features into
 * the relay, and applies changed settings to them. One thread configures and closes this object, while other threads
 * use the features and collect the metrics.
 */
final class ClusterFeatures implements MetricSource, AutoCloseable {

    /**
     * The features that are handed to the relay. The record includes the settings that must cause new connections: when
     * a reload changes one of them, the relay replaces the cluster's connections.
     */
    private record Wiring(
            ClusterFeatures cluster,
            Optional<TopologyDescriptionSettings> descriptions,
            boolean repairs,
            boolean monitors,
            Optional<Duration> interval)
            implements ForwardingFeature {

        @Override
        public Feature delegate() {
            return cluster.model;
        }

        @Override
        public void clusterIdReported(String clusterId) {
            cluster.coordination.clusterId().report(clusterId);
        }

        @Override
        public Optional<NodeIdSource> nodeIds() {
            return Optional.of(cluster.nodeLookup);
        }
    }

    private final String name;

    private final Optional<RelayMetrics> relayMetrics;
    private final CoordinatorServices coordination;
    private final MonitorServices monitoring;
    private final ClusterModel model;
    private final ConnectionObstacles connections;
    private final JoinObstacles joins = new JoinObstacles();

    /** Empty unless the proxy is a sidecar. */
    private final Optional<SidecarUse> sidecar;

    private final NodeLookup nodeLookup;

    /** One for each list of bootstrap servers, so that a reload with the same list keeps Topoxy's own clients. */
    private final Map<List<HostPort>, ClusterInUse> inUse = new HashMap<>();

    private volatile ClusterConfig config;
    private volatile List<MetricSource> metrics = List.of();

    /**
     * Creates features that do nothing until the {@link #store} has been started and {@link #configure} has been
     * called.
     *
     * @param proxy the configuration at startup
     * @param hasAdminPort whether the admin port is enabled; without it, nobody can read metrics or look at
     *     applications
     */
    ClusterFeatures(
            ClusterConfig config, ProxyConfig proxy, Heap heap, boolean hasAdminPort, TopologySummaryCache summaries) {
        this.config = config;

        name = config.name();
        relayMetrics = hasAdminPort ? Optional.of(new RelayMetrics(name)) : Optional.empty();
        coordination = new CoordinatorServices(name, heap, summaries);
        monitoring = new MonitorServices(name, proxy, heap, hasAdminPort, this::applications);
        model = new ClusterModel(
                coordination.coordinator(), monitoring.setup(), monitoring.queries(), TaskRunner.SYSTEM);
        connections = new ConnectionObstacles(() -> this.config.listen().advertised(), System::nanoTime);
        sidecar = proxy.mode() == Mode.SIDECAR ? Optional.of(new SidecarUse(name, connections)) : Optional.empty();
        nodeLookup = new NodeLookup(() -> this.config.access());
        if (sidecar.isPresent()) {
            coordination.coordinator().watchForObstacles(connections, joins);
        }
    }

    /** Returns whether these settings are for the same cluster: they have its name and one of its bootstrap servers. */
    boolean isFor(ClusterConfig other) {
        return other.name().equals(name)
                && !isClusterReplaced()
                && !Collections.disjoint(
                        other.upstream().bootstrapServers(), config.upstream().bootstrapServers());
    }

    /** Returns whether all that these features know is about an earlier cluster, so that new ones must take over. */
    boolean isClusterReplaced() {
        return coordination.isClusterReplaced(config);
    }

    void askForClusterId(boolean hasClients) {
        coordination.askForClusterId(config, hasClients);
    }

    /** Returns a configuration in which Topoxy's own clients use the cluster that the relay has chosen. */
    ClusterConfig following(
            ClusterConfig next,
            Supplier<Optional<AddressBook>> relay,
            BrokerTlsOwners tls,
            CredentialsOwners credentials) {
        return next.following(inUse.computeIfAbsent(
                next.upstream().bootstrapServers(),
                servers -> new ClusterInUse(
                        servers, relay, Optional.of(tls.of(name)), credentials, coordination.clusterId())));
    }

    /** Returns the relay's settings for a new configuration, without applying them. */
    ClusterSettings relaySettings(ClusterConfig next) {
        return new ClusterSettings(
                name,
                next.listen(),
                next.upstream(),
                next.maxConnections(),
                new Wiring(this, next.topologyDescription(), next.repairs(), next.monitors(), interval(next)),
                relayMetrics.map(RelayListener.class::cast).orElse(RelayListener.NONE));
    }

    PluginReloader store() {
        return coordination.store();
    }

    /**
     * Applies new settings to everything that serves clients. The {@link #store} must already have been started with
     * them.
     */
    void configure(ClusterConfig next) {
        config = next;
        Optional<CoordinatorSettings> descriptions = coordination.prepare(next);
        model.configure(descriptions, monitoring.prepare(next, coordination.kafkaStore(next)));
    }

    /** Completes a call of {@link #configure}: starts or updates the monitor, the webhooks and the metrics. */
    void settle(AlertSettings alerts) {
        model.settle();
        monitoring.settle(config, alerts);

        List<MetricSource> sources = new ArrayList<>(coordination.metrics(
                () -> applications().map(all -> all.groups().deployments()).orElse(List.of())));
        relayMetrics.ifPresent(sources::add);
        sidecar.ifPresent(sources::add);
        applications().ifPresent(all -> sources.add(new GroupCatalogMetrics(all.groups(), all.sizes())));
        sources.addAll(monitoring.metrics(config, alerts));
        metrics = sources;
    }

    private static Optional<Duration> interval(ClusterConfig config) {
        return config.telemetry().map(TelemetrySettings::interval);
    }

    /** Returns the applications that the admin port may show. */
    Optional<Applications> applications() {
        return model.applications();
    }

    /** Returns what keeps applications from sending descriptions. Empty unless this is a sidecar that takes them. */
    Optional<Obstacles> obstacles() {
        RollingDeployments deployments = coordination.coordinator().deployments();
        return applications()
                .filter(any ->
                        sidecar.isPresent() && config.topologyDescription().isPresent())
                .map(all -> new Obstacles(
                        connections,
                        joins,
                        all.groups(),
                        id -> deployments.find(id).isPresent()));
    }

    void warnIfUnused() {
        sidecar.ifPresent(SidecarUse::warnIfUnused);
    }

    /**
     * Adds the check of the description store to {@code /readyz}, or replaces an earlier one. Adds no check if topology
     * descriptions are disabled.
     */
    void addTo(Health health) {
        removeFrom(health);
        if (config.topologyDescription().isPresent()) {
            health.addOptional(storeCondition(), new StoreStatus(name, store().service())::problem);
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
        monitoring.stopWebhooks();
        model.close();
        monitoring.close();
        coordination.close();
    }
}
