package dev.topoxy.monitor;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.tap.Recorder;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.backlog.Observations;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.telemetry.TelemetryFilters;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Connects the {@link Monitor} to the relay. On the event loops, it answers telemetry requests, and queues everything
 * that the monitor must see in the {@link Observations}.
 *
 * <p>This feature works before the monitor exists, so that clients need not wait for the monitor's start. Their traffic
 * stays queued until the first call of {@link #run}. One thread configures, runs and closes the feature, while other
 * threads use it.
 */
final class MonitorFeature implements Feature, Recorder.GapListener, AutoCloseable {

    private final MonitorSetup setup;
    private final TaskRunner runner;
    private final Observations observations;
    private volatile Optional<TelemetryFilters> telemetry = Optional.empty();
    private volatile Optional<Monitor> monitor = Optional.empty();

    MonitorFeature(MonitorSetup setup, TaskRunner runner) {
        this.setup = setup;
        this.runner = runner;
        observations = new Observations(setup.cluster(), setup.backlogShare(), runner);
    }

    /** Sets which metrics clients are asked for. With empty settings, new connections get no telemetry filters. */
    void configure(Optional<TelemetrySettings> next) {
        if (telemetry.isPresent() && next.isPresent()) {
            telemetry.get().configure(next.get());
        } else {
            telemetry = next.map(settings -> new TelemetryFilters(settings, setup.telemetryListener()));
        }
    }

    /** Starts the monitor, or applies the settings to the running monitor. Returns its view of the applications. */
    Applications run(MonitorSettings settings, CoordinatorAssembly coordinator, BrokerQueries queries) {
        Monitor running =
                monitor.orElseGet(() -> new Monitor(setup, coordinator, queries, observations, runner.clock()));
        running.configure(settings);
        monitor = Optional.of(running);
        observations.start();
        return running.newView();
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return telemetry.map(each -> each.filters(connection)).orElse(List.of());
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(observations.recorder(connection, playback -> started().observers(playback), this));
    }

    @Override
    public Set<ApiKeys> observedApis() {
        return Observations.apis();
    }

    @Override
    public void connectFailed(Broker broker, String reason) {
        observations.offer(reason, () -> started().connectFailed(broker, reason));
    }

    @Override
    public void proxyLoginFailed(Broker broker, String reason) {
        observations.offer(reason, () -> started().proxyLoginFailed(broker, reason));
    }

    @Override
    public void relayStalled(Duration length) {
        observations.offer(length, () -> started().relayStalled(length));
    }

    @Override
    public void backlogFull(Optional<ClientConnection> connection) {
        started().missedTraffic().backlogFull(connection);
    }

    @Override
    public void unknownVersion(ClientConnection connection, ApiKeys api, short version) {
        started().missedTraffic().unknownVersion(connection, api, version);
    }

    /** Has the monitor drop the members of a streams group that the broker no longer has. */
    void forget(String groupId) {
        observations.offer(groupId, () -> started().forget(groupId));
    }

    /** Returns the topics that a group was seen to read at the last diagnosis. Takes no lock. */
    Set<String> inputs(String groupId) {
        return monitor.map(running -> running.inputs(groupId)).orElse(Set.of());
    }

    /** Returns the monitor to a queued action, which never runs before the monitor exists. */
    private Monitor started() {
        return monitor.orElseThrow();
    }

    /** Blocks for a few seconds at most. */
    @Override
    public void close() {
        monitor.ifPresentOrElse(Monitor::close, observations::close);
    }
}
