package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.LineageService;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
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
        TopologyDescriptionService store = new DeletedGroupsService(
                PluginLoader.load(clusterName, bootstrapServers, settings, listener), groupShare, System::nanoTime);
        return openLineage.isPresent() ? LineageService.around(clusterName, store, openLineage.get()) : store;
    }
}
