package dev.topoxy.filters.monitor;

import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.monitor.model.application.Norms;
import dev.topoxy.filters.monitor.model.discovery.Brokers;
import dev.topoxy.filters.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.filters.monitor.share.transport.FleetTransport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * What can change while a {@link ClusterModel} runs. An empty part is turned off.
 *
 * @param fleet the way to the other proxies
 * @param discovery the way to the brokers, to find applications that use no proxy
 * @param exportsDiscovered whether this process answers for the partitions of those applications
 * @param norms what the operator has declared normal
 */
public record ModelSettings(
        Optional<DescriptionStore> descriptions,
        Optional<TelemetrySettings> telemetry,
        Optional<FleetTransport.Connector> fleet,
        Optional<Brokers.Connector> discovery,
        boolean exportsDiscovered,
        Norms norms) {

    /**
     * A running description store or plugin, and its use. Its owner closes it after the model.
     *
     * @param lineage gets the versions that no client has pushed, with their group
     */
    public record DescriptionStore(
            TopologyDescriptionService service,
            TopologyDescriptionSettings settings,
            TopologyChangeSettings changes,
            BiConsumer<String, DescriptionVersion> lineage) {}

    Optional<Duration> telemetryInterval() {
        return telemetry.map(TelemetrySettings::interval);
    }

    /** Returns the time between two summaries that a proxy sends to the others. */
    Duration fleetInterval() {
        return telemetryInterval().orElse(TelemetrySettings.DEFAULT_INTERVAL);
    }
}
