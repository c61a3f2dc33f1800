package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpWorker;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.util.Optional;

/** Starts the description store or plugin that is configured for a cluster. */
public final class DescriptionServices {

    private DescriptionServices() {}

    /**
     * Starts a built-in store, or loads and configures a plugin that implements Topoxy's or Kafka's interface.
     *
     * @param clusterName the name of the cluster, for logs and thread names
     * @param bootstrapServers the bootstrap servers of the cluster, for a store that keeps its data in the cluster
     * @param openLineage the data catalog that gets each stored description; empty if there is none
     * @param listener the listener for all calls of the store or plugin
     * @param storeShare the heap for stored descriptions
     * @param groupShare the heap for the state of groups, which can be evicted
     * @throws PluginLoadException if the plugin cannot be used; the message explains the problem and how to fix it
     */
    public static TopologyDescriptionService open(
            String clusterName,
            String bootstrapServers,
            TopologyDescriptionSettings settings,
            Optional<OpenLineageSettings> openLineage,
            PluginListener listener,
            HeapShare storeShare,
            HeapShare groupShare)
            throws PluginLoadException {
        LoadedPlugin loaded = new PluginLoader(settings).load(bootstrapServers, storeShare);
        var parts = new AbstractDescriptionService.Parts(
                new PluginCalls(
                        clusterName,
                        loaded,
                        settings.pluginTimeout(),
                        settings.pluginThreads(),
                        settings.pluginQueue(),
                        listener),
                openLineage.map(
                        catalog -> new LineageExporter(clusterName, catalog, HttpWorker.RETRY_BACKOFF, storeShare)),
                groupShare,
                System::nanoTime);
        if (loaded.instance() instanceof HistoryStore store) {
            return new StoreService(store, parts);
        }
        if (loaded.instance() instanceof StreamsGroupTopologyDescriptionPlugin plugin) {
            return new PluginService(plugin, parts);
        }
        var plugin = (org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin)
                loaded.instance();
        return new KafkaPluginService(plugin, Backoff.ofKafka(), parts);
    }
}
