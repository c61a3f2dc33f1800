package dev.topoxy.monitor;

import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.share.transport.FleetTransport;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a {@link Monitor} that a reload can change while the monitor runs. An empty optional turns the
 * respective feature off.
 *
 * @param fleet connects to the other proxies, with which this proxy exchanges its observations
 * @param discovery connects to the brokers, to find the applications that use no proxy
 * @param exportsDiscovered whether this process exports the lag of the applications that use no proxy
 * @param declaredLimits the delays, stops and kinds of problems that the operator has declared normal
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

    /** Returns the interval at which this proxy sends its observations to the other proxies. */
    Duration fleetInterval() {
        return telemetryInterval().orElse(TelemetrySettings.DEFAULT_INTERVAL);
    }
}
