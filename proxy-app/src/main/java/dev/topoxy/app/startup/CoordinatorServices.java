package dev.topoxy.app.startup;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.metrics.DeploymentMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.RepairMetrics;
import dev.topoxy.app.metrics.TopologyMetrics;
import dev.topoxy.filters.client.ClusterIdQuery;
import dev.topoxy.filters.client.LeaderQuery;
import dev.topoxy.filters.client.PartitionLeaders;
import dev.topoxy.filters.client.ProxiedClusterId;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.plugin.PluginReloader;
import dev.topoxy.filters.description.store.DefaultFileStore;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.ModelClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Creates Topoxy's coordinator for one cluster, together with its description store or plugin and its metrics. This
 * coordinator serves topology descriptions (KIP-1331) and reviews deployments of changed topologies. It is not Kafka's
 * group coordinator.
 */
final class CoordinatorServices implements AutoCloseable {

    private final String cluster;
    private final TopologyMetrics topologyMetrics;
    private final PluginReloader store;
    private final CoordinatorAssembly coordinator;
    private final ProxiedClusterId clusterId = new ProxiedClusterId();

    private Optional<ClusterIdQuery> idQuery = Optional.empty();

    CoordinatorServices(String cluster, Heap heap, TopologySummaryCache summaries) {
        this.cluster = cluster;
        topologyMetrics = new TopologyMetrics(cluster);
        store = new PluginReloader(cluster, topologyMetrics, heap.store(), heap.coordinator());
        coordinator =
                new CoordinatorAssembly(cluster, heap.coordinator(), summaries, topologyMetrics, ModelClock.SYSTEM);
    }

    CoordinatorAssembly coordinator() {
        return coordinator;
    }

    ProxiedClusterId clusterId() {
        return clusterId;
    }

    PluginReloader store() {
        return store;
    }

    /**
     * Switches to the description store that was started for a configuration, and returns the coordinator's settings.
     * Returns empty if topology descriptions are disabled.
     */
    Optional<CoordinatorSettings> prepare(ClusterConfig config) {
        coordinator.askLeadersWith(
                config.upstream().sendsProxyHeader() ? PartitionLeaders.UNREACHABLE : new LeaderQuery(config.access()));
        coordinator.repairs().setEnabled(config.repairs());
        store.settle(config.serviceSetup());
        Optional<FileTopologyStore> files = builtInStore(config, FileTopologyStore.class);
        clusterId.tell(id -> files.ifPresent(each -> each.learnClusterId(id)));
        idQuery = idQuery.filter(query -> query.uses(config.access(), config.upstream()))
                .or(() -> Optional.of(new ClusterIdQuery(config.access(), config.upstream())));
        return config.topologyDescription()
                .map(settings -> new CoordinatorSettings(
                        store.service(), settings, config.topologyChanges(), store.service()::exportLineage));
    }

    Optional<KafkaTopologyStore> kafkaStore(ClusterConfig config) {
        return builtInStore(config, KafkaTopologyStore.class);
    }

    private <T> Optional<T> builtInStore(ClusterConfig config, Class<T> kind) {
        return config.topologyDescription()
                .flatMap(any -> store.service().history())
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    /**
     * Asks the brokers for the cluster id if the store waits for it, and that is due. The default store must also notice a
     * new cluster while no traffic shows it. Does not block.
     */
    void askForClusterId(ClusterConfig config, boolean hasClients) {
        boolean isNeeded = config.hasDefaultFileStore()
                ? clusterId.get().isEmpty() || !hasClients
                : kafkaStore(config).filter(KafkaTopologyStore::lacksClusterId).isPresent();
        if (isNeeded) {
            idQuery.ifPresent(ClusterIdQuery::startIfDue);
        }
    }

    /** Returns whether the brokers have reported another cluster id than that of the default store. */
    boolean isClusterReplaced(ClusterConfig config) {
        return builtInStore(config, DefaultFileStore.class)
                .filter(DefaultFileStore::isClusterReplaced)
                .isPresent();
    }

    List<MetricSource> metrics(Supplier<List<Deployment>> shown) {
        List<MetricSource> metrics = new ArrayList<>();
        metrics.add(new RepairMetrics(cluster, coordinator.repairs()));
        if (coordinator.hasStore()) {
            metrics.add(topologyMetrics);
            metrics.add(new DeploymentMetrics(cluster, coordinator.deployments(), shown));
            metrics.add(new StoreStatus(cluster, store.service()));
        }
        return metrics;
    }

    @Override
    public void close() {
        store.close();
    }
}
