package dev.topoxy.monitor;

import dev.topoxy.monitor.model.discovery.Brokers;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.share.transport.FleetTransport;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings that a reload can change while a {@link Monitor} runs. A part that is empty is turned off.
 *
 * @param fleet the way to the other proxies
 * @param discovery the way to the brokers, to find applications that use no proxy
 * @param exportsDiscovered whether this process exports the lag of those applications
 * @param declaredLimits what the operator has declared normal
 */
public record MonitorSettings(
        Optional<TelemetrySettings> telemetry,
        Optional<FleetTransport.Connector> fleet,
        Optional<Brokers.Connector> discovery,
        boolean exportsDiscovered,
        DeclaredLimitsByPattern declaredLimits) {

    Optional<Duration> telemetryInterval() {
        return telemetry.map(TelemetrySettings::interval);
    }

    /** Returns the time between two summaries that a proxy sends to the others. */
    Duration fleetInterval() {
        return telemetryInterval().orElse(TelemetrySettings.DEFAULT_INTERVAL);
    }
}
