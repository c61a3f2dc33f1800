package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.DefaultFileStore;
import dev.topoxy.filters.description.store.HistoryStore;
import java.util.Optional;

/**
 * The settings that a cluster's description store or plugin is started with. After a reload of the configuration,
 * {@link PluginReloader} compares the old and the new settings to decide what must be restarted.
 *
 * @param cluster how to reach the cluster, for a description store that keeps its data in the cluster
 * @param openLineage the data catalog that gets each stored description; empty if there is none
 * @param isDefaultFileStore whether the user has chosen neither the {@code file} store nor its directory
 */
public record ServiceSetup(
        KafkaAccess cluster,
        TopologyDescriptionSettings settings,
        Optional<OpenLineageSettings> openLineage,
        boolean isDefaultFileStore) {

    /** Creates the setup of a store or plugin that the user has chosen. */
    public ServiceSetup(
            KafkaAccess cluster, TopologyDescriptionSettings settings, Optional<OpenLineageSettings> openLineage) {
        this(cluster, settings, openLineage, false);
    }

    /** Creates the store without configuring it. Returns empty for a plugin. */
    Optional<HistoryStore> createBuiltInStore(HeapShare share) {
        return isDefaultFileStore
                ? Optional.of(new DefaultFileStore(share, cluster.bootstrapServers()))
                : BuiltInStores.create(settings.plugin(), cluster, share);
    }

    /**
     * Returns the setup of the {@code kafka} description store that keeps a copy of the plugin's descriptions, if a
     * copy is configured. That setup has no data catalog, because the plugin's service already exports each
     * description.
     */
    Optional<ServiceSetup> copy() {
        return settings.kafkaCopy()
                .map(config -> new ServiceSetup(cluster, settings.withKafkaStore(config), Optional.empty()));
    }

    boolean isMemory() {
        return settings.plugin().equals(BuiltInStores.MEMORY);
    }

    /**
     * Returns whether the same instance of the description store or plugin can serve both setups. The memory store
     * always can, because it accepts new settings while it runs.
     */
    boolean hasSamePlugin(ServiceSetup other) {
        if (isMemory() && other.isMemory()) {
            return true;
        }
        return settings.plugin().equals(other.settings.plugin())
                && settings.pluginsDirectory().equals(other.settings.pluginsDirectory())
                && settings.pluginConfig().equals(other.settings.pluginConfig())
                && isDefaultFileStore == other.isDefaultFileStore
                && (!isDefaultFileStore || cluster.bootstrapServers().equals(other.cluster.bootstrapServers()))
                && (!settings.plugin().equals(BuiltInStores.KAFKA) || cluster.equals(other.cluster));
    }

    /**
     * Returns whether both setups have the same timeout, threads and queue for plugin calls, and the same data catalog.
     */
    boolean hasSameCalls(ServiceSetup other) {
        return settings.pluginTimeout().equals(other.settings.pluginTimeout())
                && settings.pluginThreads() == other.settings.pluginThreads()
                && settings.pluginQueue() == other.settings.pluginQueue()
                && openLineage.equals(other.openLineage);
    }
}
