package dev.topoxy.monitor;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.ForwardingFeature;
import dev.topoxy.core.filter.ObserverGuard;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.deploy.KnownDeployments;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Combines the two parts of Topoxy that know a cluster's applications: the {@link CoordinatorAssembly}, which handles topology
 * descriptions and deployments, and the optional {@link Monitor}. The relay gets the filters and observers of both from
 * here, and the page and the API get their view of the {@link Applications}.
 *
 * <p>One thread configures and closes the model, while others use it.
 *
 * <p>The model creates or closes the monitor according to {@code monitor.applications}. In {@code proxy-app},
 * {@code CoordinatorServices} and {@code MonitorServices} create the two parts.
 */
public final class ClusterModel implements ForwardingFeature, AutoCloseable {

    /**
     * The time that a reload waits for the monitor to save its state and stop. The wait is limited because the operator
     * may be turning off a monitor that hangs.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final CoordinatorAssembly coordinator;
    private final MonitorSetup setup;
    private final BrokerQueries queries;
    private final TaskRunner runner;

    private volatile Optional<MonitorFeature> monitor = Optional.empty();
    private volatile Optional<Applications> applications = Optional.empty();
    private volatile Feature features = Feature.NONE;
    private Optional<MonitorSettings> monitorSettings = Optional.empty();
    private boolean isPlainRelay;

    /** Creates a model that observes nothing until it is configured. */
    public ClusterModel(CoordinatorAssembly coordinator, MonitorSetup setup, BrokerQueries queries, TaskRunner runner) {
        this.coordinator = coordinator;
        this.setup = setup;
        this.queries = queries;
        this.runner = runner;
        coordinator.groups().onRemoval(groupId -> withMonitor(running -> running.forget(groupId)));
        if (setup.ownApplicationsOnly()) {
            coordinator.rememberClassicGroups();
        }
    }

    /**
     * Applies the settings to everything that serves clients. An empty argument turns the respective part off. Open
     * connections keep their filters and observers. Call {@link #settle} afterwards.
     */
    public void configure(Optional<CoordinatorSettings> descriptions, Optional<MonitorSettings> monitoring) {
        monitorSettings = monitoring;
        isPlainRelay = !setup.hasReaders()
                && descriptions.isEmpty()
                && monitoring
                        .filter(each ->
                                each.telemetry().isPresent() || each.discovery().isPresent())
                        .isEmpty();
        coordinator.configure(descriptions);
        // A proxy that only relays traffic starts no monitor. A monitor that already exists is not dropped for that
        // reason, because it holds the history of the applications.
        if (!isPlainRelay || monitor.isPresent()) {
            monitoring.ifPresentOrElse(this::recordTraffic, this::stopMonitor);
        }
        features = isPlainRelay
                ? coordinator.plainRelayChain()
                : coordinator.chain(monitor.map(Feature.class::cast).orElse(Feature.NONE), this::inputs);
    }

    /**
     * Completes a call of {@link #configure}: starts the monitor or applies its settings, and replaces the view of the
     * applications. The monitor also sees the traffic between the two calls.
     */
    public void settle() {
        Optional<Applications> monitored =
                monitor.map(feature -> feature.run(monitorSettings.orElseThrow(), coordinator, queries));
        applications = isPlainRelay ? Optional.empty() : Optional.of(monitored.orElseGet(this::unmonitoredView));
    }

    private void recordTraffic(MonitorSettings settings) {
        MonitorFeature feature = monitor.orElseGet(() -> new MonitorFeature(setup, runner));
        feature.configure(settings.telemetry());
        monitor = Optional.of(feature);
    }

    private void stopMonitor() {
        monitor.ifPresent(running ->
                runner.newQueue("stop-monitor-" + setup.cluster()).executeAndWait(running::close, STOP_TIMEOUT));
        monitor = Optional.empty();
    }

    private Applications unmonitoredView() {
        KnownDeployments deployments = setup.mode() == Mode.VIEWER ? KnownDeployments.NONE : coordinator.deployments();
        Applications all = Applications.unmonitored(coordinator.newCatalog(deployments), runner.clock());
        return setup.ownApplicationsOnly() ? all.restrictedTo(coordinator::hasSeenMember) : all;
    }

    private Set<String> inputs(String groupId) {
        Set<String> inputs = new HashSet<>();
        withMonitor(running -> inputs.addAll(running.inputs(groupId)));
        return inputs;
    }

    /**
     * Calls the monitor while a client's request is being handled. An exception in the monitor must not fail that
     * request.
     */
    private void withMonitor(Consumer<MonitorFeature> call) {
        ObserverGuard.run("groups", () -> monitor.ifPresent(call));
    }

    @Override
    public Feature delegate() {
        return features;
    }

    /** Returns the applications that users may see, or empty if this proxy only relays traffic. */
    public Optional<Applications> applications() {
        return applications;
    }

    /** Closes the monitor. Blocks for a few seconds at most. */
    @Override
    public void close() {
        monitor.ifPresent(MonitorFeature::close);
    }
}
