package dev.topoxy.app.config.cluster;

import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.filters.client.ClusterInUse;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.plugin.ServiceSetup;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.util.Map;
import java.util.Optional;

/**
 * The validated settings of one Kafka cluster behind the proxy.
 *
 * @param access how Topoxy's own Kafka clients reach the cluster
 * @param maxConnections the maximum number of client connections, or 0 for no limit
 * @param repairs whether Topoxy repairs faults that a broken connection causes in the streams protocol, such as a lost
 *     assignment
 * @param topologyDescription empty if topology descriptions are disabled
 * @param hasDefaultStore whether the user has not chosen a description store
 * @param hasDefaultFileStore whether that default is the {@code file} store, and the user has not chosen its directory
 *     either. Each cluster id then has a directory of its own.
 * @param topologyChanges which changed topologies may be deployed
 * @param openLineage the data catalog to which topology descriptions are sent, if any
 * @param monitors whether applications are monitored. If not, telemetry, queries and discovery are off too.
 * @param telemetry empty if Topoxy does not request metrics from clients
 * @param queries whether Topoxy asks the brokers for offsets itself
 * @param discover whether Topoxy also lists the applications that do not connect through it
 * @param exportDiscovered whether Topoxy exports the lag of the discovered applications to Prometheus
 * @param declaredLimits the delays, problems and risks that the section {@code normal} declares acceptable for the
 *     cluster's applications
 */
public record ClusterConfig(
        String name,
        ListenSettings listen,
        UpstreamSettings upstream,
        KafkaAccess access,
        int maxConnections,
        boolean repairs,
        Optional<TopologyDescriptionSettings> topologyDescription,
        boolean hasDefaultStore,
        boolean hasDefaultFileStore,
        TopologyChangeSettings topologyChanges,
        Optional<OpenLineageSettings> openLineage,
        boolean monitors,
        Optional<TelemetrySettings> telemetry,
        boolean queries,
        boolean discover,
        boolean exportDiscovered,
        DeclaredLimitsByPattern declaredLimits) {

    /**
     * Returns whether topology descriptions are kept in the {@code kafka} description store, which several proxies can
     * share.
     */
    public boolean hasSharedStore() {
        return kafkaStore().isPresent();
    }

    /** Returns the settings of the {@code kafka} description store, if it is used. */
    public Optional<Map<String, String>> kafkaStore() {
        return topologyDescription.flatMap(TopologyDescriptionSettings::kafkaStore);
    }

    /** Returns whether a restart loses what is stored, although the user has not chosen that. */
    public boolean forgetsByDefault() {
        return hasDefaultStore
                && topologyDescription
                        .filter(settings -> settings.plugin().equals(BuiltInStores.MEMORY))
                        .isPresent();
    }

    /**
     * Returns why this user cannot write the directory of the default store, with the fix. That is no error of the
     * configuration, because anyone may run {@code topoxy doctor}, also in a read-only container.
     */
    public Optional<String> defaultStoreProblem() {
        return topologyDescription
                .filter(settings -> hasDefaultStore && settings.plugin().equals(BuiltInStores.FILE))
                .map(TopologyDescriptionSettings::pluginConfig)
                .flatMap(store -> BuiltInStores.keys(BuiltInStores.FILE, access)
                        .map(keys -> keys.unusable(store).get(FileTopologyStore.DIRECTORY)))
                .map(problem -> "cluster '" + name + "': the directory " + problem);
    }

    /** Returns whether a user's plugin keeps the topology descriptions. */
    public boolean hasPlugin() {
        return topologyDescription
                .filter(settings ->
                        BuiltInStores.keys(settings.plugin(), access).isEmpty())
                .isPresent();
    }

    /** Returns these settings for a running proxy, whose own clients use the same cluster as its applications. */
    public ClusterConfig following(ClusterInUse cluster) {
        return new ClusterConfig(
                name,
                listen,
                upstream,
                access.following(cluster),
                maxConnections,
                repairs,
                topologyDescription,
                hasDefaultStore,
                hasDefaultFileStore,
                topologyChanges,
                openLineage,
                monitors,
                telemetry,
                queries,
                discover,
                exportDiscovered,
                declaredLimits);
    }

    /** Returns the settings of the description store or plugin, unless descriptions are disabled. */
    public Optional<ServiceSetup> serviceSetup() {
        return topologyDescription.map(
                settings -> new ServiceSetup(access, settings, openLineage, hasDefaultFileStore));
    }
}
