package dev.topoxy.app.startup;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.metrics.DeploymentMetrics;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.RepairMetrics;
import dev.topoxy.app.metrics.TopologyMetrics;
import dev.topoxy.filters.client.ClusterIdQuery;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.description.plugin.PluginReloader;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Creates Topoxy's coordinator for one cluster, together with its description store or plugin and its metrics. This
 * coordinator serves topology descriptions (KIP-1331) and reviews deployments of changed topologies. It is not Kafka's
 * group coordinator.
 */
final class CoordinatorServices implements AutoCloseable {

    private static final Backoff ID_QUERY_BACKOFF = Backoff.of(1_000, 15_000, 0.2);

    private final String cluster;
    private final TopologyMetrics topologyMetrics;
    private final PluginReloader store;
    private final CoordinatorAssembly coordinator;

    private CompletableFuture<Void> idQueryStart = CompletableFuture.completedFuture(null);
    private int idQueryCount;
    private long nextIdQueryNanos = System.nanoTime();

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

    PluginReloader store() {
        return store;
    }

    /**
     * Switches to the description store that was started for a configuration, and returns the coordinator's settings.
     * Returns empty if topology descriptions are disabled.
     */
    Optional<CoordinatorSettings> prepare(ClusterConfig config) {
        coordinator.repairs().setEnabled(config.repairs());
        store.settle(config.serviceSetup());
        kafkaStore(config).ifPresent(kafka -> kafka.askForClusterId(config.upstream()));
        return config.topologyDescription()
                .map(settings -> new CoordinatorSettings(
                        store.service(), settings, config.topologyChanges(), store.service()::exportLineage));
    }

    Optional<KafkaTopologyStore> kafkaStore(ClusterConfig config) {
        return config.topologyDescription()
                .flatMap(any -> store.service().history())
                .filter(KafkaTopologyStore.class::isInstance)
                .map(KafkaTopologyStore.class::cast);
    }

    private Optional<FileTopologyStore> defaultFileStore(ClusterConfig config) {
        return coordinator
                .builtInStore()
                .filter(each -> config.hasDefaultStore() && each instanceof FileTopologyStore)
                .map(FileTopologyStore.class::cast);
    }

    /** Asks the brokers for the id of the default store's cluster, if that is due and no traffic shows it. Does not block. */
    void askForClusterId(ClusterConfig config, boolean hasClients) {
        Optional<FileTopologyStore> files = defaultFileStore(config)
                .filter(each -> each.lacksClusterId() || !hasClients)
                .filter(any -> ClusterIdQuery.isPossible(config.access(), config.upstream()));
        if (files.isPresent() && idQueryStart.isDone() && System.nanoTime() - nextIdQueryNanos >= 0) {
            nextIdQueryNanos =
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ID_QUERY_BACKOFF.delayMs(idQueryCount++));
            idQueryStart = CompletableFuture.runAsync(
                    () -> ClusterIdQuery.start(config.access(), files.get()::learnClusterId),
                    TaskRunner.SYSTEM.executor("cluster-id"));
        }
    }

    /** Returns whether the brokers have reported another cluster id than that of the default store. */
    boolean isClusterReplaced(ClusterConfig config) {
        return defaultFileStore(config)
                .filter(FileTopologyStore::isClusterReplaced)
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
