package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.support.KafkaAccess;
import java.util.Optional;

/**
 * The settings that a cluster's description store or plugin is started with. After a reload of the configuration,
 * {@link ReloadableService} compares the old and the new settings to decide what must be restarted.
 *
 * @param cluster how to reach the cluster, for a store that keeps its data in the cluster
 * @param openLineage the data catalog that gets each stored description; empty if there is none
 */
public record ServiceSetup(
        KafkaAccess cluster, TopologyDescriptionSettings settings, Optional<OpenLineageSettings> openLineage) {

    /** Returns the settings of the store with the copy. Only the plugin's service tells the data catalog. */
    Optional<ServiceSetup> copy() {
        return settings.kafkaCopy()
                .map(config -> new ServiceSetup(cluster, settings.withKafkaStore(config), Optional.empty()));
    }

    boolean isMemory() {
        return settings.plugin().equals(BuiltInStores.MEMORY);
    }

    /** Returns whether one instance of the store or plugin can serve both. The memory store accepts new settings. */
    boolean hasSamePlugin(ServiceSetup other) {
        if (isMemory() && other.isMemory()) {
            return true;
        }
        return settings.plugin().equals(other.settings.plugin())
                && settings.pluginsDirectory().equals(other.settings.pluginsDirectory())
                && settings.pluginConfig().equals(other.settings.pluginConfig())
                && (!settings.plugin().equals(BuiltInStores.KAFKA) || cluster.equals(other.cluster));
    }

    /** Returns whether both call their plugin in the same way, and export to the same catalog. */
    boolean hasSameCalls(ServiceSetup other) {
        return settings.pluginTimeout().equals(other.settings.pluginTimeout())
                && settings.pluginThreads() == other.settings.pluginThreads()
                && settings.pluginQueue() == other.settings.pluginQueue()
                && openLineage.equals(other.openLineage);
    }
}
