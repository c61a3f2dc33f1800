package dev.topoxy.monitor;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.risk.ClientSettingsTracker;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.OwnApplications;
import dev.topoxy.monitor.model.application.ProducerCheckpoint;
import dev.topoxy.monitor.model.application.TopologyWatcher;
import dev.topoxy.monitor.model.application.TrafficSource;
import dev.topoxy.monitor.model.deployment.FleetDeployments;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.discovery.Discovery;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.model.topic.MissingTopics;
import dev.topoxy.monitor.observe.backlog.MissedTraffic;
import dev.topoxy.monitor.observe.backlog.Observations;
import dev.topoxy.monitor.observe.group.ConsumerGroups;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.ProcessPauseDetector;
import dev.topoxy.monitor.observe.group.StreamsRosters;
import dev.topoxy.monitor.observe.group.classic.ClassicGroups;
import dev.topoxy.monitor.observe.offset.OffsetFeature;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.IsolatedQueries;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.telemetry.TelemetryPipeline;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.report.lineage.LineageUpdates;
import dev.topoxy.monitor.round.ApplicationSnapshots;
import dev.topoxy.monitor.round.ApplicationSources;
import dev.topoxy.monitor.round.Diagnostician;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.FleetExchange;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Assembles the monitor of one cluster, which finds out how the cluster's applications are doing. The monitor gets the
 * traffic of the clients, its clock and all its threads from the {@link Observations}, which the {@link MonitorFeature}
 * fills. It only reaches the outside world through {@link BrokerQueries}, the {@link CoordinatorAssembly} and the objects in its
 * {@link MonitorSettings}.
 *
 * <p>When a setting changes, the monitor only replaces the parts that depend on that setting. One thread configures and
 * closes the monitor, while other threads use it.
 */
public final class Monitor implements AutoCloseable {

    private static final MonitorSettings ALL_OFF = new MonitorSettings(
            Optional.empty(), Optional.empty(), Optional.empty(), false, DeclaredLimitsByPattern.NONE);

    /**
     * The time allowed for saving the monitor's state and the timelines when the monitor closes. If the diagnosis
     * hangs, they are not saved.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(9);

    private final MonitorSetup setup;
    private final CoordinatorAssembly coordinator;
    private final Observations observations;
    private final MissedTraffic missedTraffic;
    private final TaskRunner runner;
    private final ModelClock clock;
    private final IsolatedQueries queries;
    private final GroupRegistry groups;
    private final TrafficTracker traffic;
    private final OffsetFeature offsets;
    private final Fleet fleet;
    private final Checkpoints checkpoints;
    private final OwnApplications own;
    private final TopologyWatcher topologies;
    private final FleetDeployments deployments;
    private final Feature observers;
    private final ApplicationSnapshots snapshots;
    private final LineageUpdates lineage;
    private final Diagnostician diagnostician;
    private final TaskQueue signsOfLife;
    private final TaskQueue diagnoses;
    private final TaskQueue brokerChecks;
    private final MissingTopics missingTopics;

    private MonitorSettings settings = ALL_OFF;
    private Optional<TelemetryPipeline> telemetry = Optional.empty();
    private Optional<FleetExchange> fleetExchange = Optional.empty();
    private Optional<Discovery> discovery = Optional.empty();

    private volatile Feature features = Feature.NONE;

    /**
     * Creates a monitor that observes nothing until it is configured.
     *
     * @param present the real clock, which may be ahead of the clock of the observations
     */
    Monitor(
            MonitorSetup setup,
            CoordinatorAssembly coordinator,
            BrokerQueries brokers,
            Observations observations,
            InstantSource present) {
        this.setup = setup;
        this.coordinator = coordinator;
        this.observations = observations;
        runner = new TaskRunner(observations);
        clock = runner.clock();
        HeapShare share = setup.groupsShare();
        queries = IsolatedQueries.forMonitor(setup.cluster(), brokers, share, runner);
        groups = new GroupRegistry(share, clock::nanoTime, clock);
        traffic = new TrafficTracker(share, clock::nanoTime, clock);
        groups.subscribe(traffic::record);
        missedTraffic = new MissedTraffic(traffic.attribution(), groups.gaps(), present);
        offsets = new OffsetFeature(setup.cluster(), traffic, queries, share, runner);
        fleet = new Fleet(groups, settings.fleetInterval(), share, clock::nanoTime);
        checkpoints = new Checkpoints(fleet, setup.mode(), share, runner);
        own = new OwnApplications(groups, offsets.tracker(), share, clock);
        if (setup.ownApplicationsOnly()) {
            fleet.showOwnGroupsOnly();
            own.keepIn(checkpoints);
        }
        TrafficSource seen = new TrafficSource(traffic, fleet);
        ProducerCheckpoint.register(checkpoints, traffic, seen);
        topologies = new TopologyWatcher(
                fleet,
                coordinator.groups(),
                group -> traffic.topicUse(group).orElse(TopicUse.NONE),
                offsets.tracker()::groupIds,
                offsets.tracker()::committedTopics,
                share,
                clock);
        groups.subscribe(topologies::record);
        deployments = new FleetDeployments(
                coordinator.deployments(), coordinator.groups(), fleet, setup.mode(), share, clock);
        deployments.keepIn(checkpoints);
        ClientSettingsTracker clients = new ClientSettingsTracker(traffic, fleet, checkpoints, share, clock);
        WaitObservers waits = new WaitObservers(setup, traffic, fleet, checkpoints, clock);
        observers = Feature.inOrder(List.of(
                waits.observers(),
                groups,
                traffic,
                offsets,
                clients,
                new ClassicGroups(groups, share),
                new ConsumerGroups(groups, traffic.names()::nameOf)));
        snapshots = new ApplicationSnapshots(
                newSources(),
                fleet,
                seen,
                waits,
                new ClusterOffsets(offsets, fleet, setup.mode(), share, clock),
                share,
                setup.telemetryShare(),
                clock);
        if (!setup.hasReaders() || setup.ownApplicationsOnly()) {
            snapshots.offsets().doNotListGroups();
        }
        Optional<RiskChecks> risks = setup.hasReaders()
                ? Optional.of(new RiskChecks(setup.cluster(), setup.mode(), fleet, queries, clients::of, share, runner))
                : Optional.empty();
        lineage = new LineageUpdates(groups);
        diagnostician = new Diagnostician(
                setup.cluster(),
                snapshots,
                risks,
                checkpoints,
                this::updateLineage,
                share,
                setup.verdictsShare(),
                runner);
        // This tick has its own queue, so that a slow diagnosis is not mistaken for a pause of the whole process.
        signsOfLife = runner.newQueue("alive-" + setup.cluster());
        signsOfLife.repeat(() -> ProcessPauseDetector.TICK_INTERVAL, groups.pauses()::tick);
        missingTopics = new MissingTopics(setup.cluster(), queries.separately(), setup.telemetryShare(), runner);
        brokerChecks = runner.newQueue("brokers-" + setup.cluster());
        diagnoses = runner.newQueue("diagnosis-" + setup.cluster());
        diagnoses.repeat(() -> Application.INTERVAL, () -> diagnose(waits));
    }

    private void diagnose(WaitObservers waits) {
        diagnostician.health().measure(() -> {
            observations.catchUp(waits::sample);
            diagnostician.diagnoseAll();
        });
        // An application that has died during a broker outage sends no more requests that would show that the brokers
        // are back. So the monitor asks the brokers itself.
        if (diagnostician.verdicts().hasProblem(Kind.BROKER_UNAVAILABLE) && brokerChecks.isIdle()) {
            brokerChecks.execute(() -> waits.lookForReturn(queries));
        }
    }

    private void updateLineage(LineageExporter catalog) {
        lineage.update(Applications.of(diagnostician, Optional.empty(), clock), catalog);
    }

    /**
     * Applies the monitor's settings, and picks up the current settings of the coordinator. Open connections keep their
     * observers.
     */
    void configure(MonitorSettings next) {
        MonitorSettings previous = settings;
        settings = next;
        if (!next.telemetryInterval().equals(previous.telemetryInterval())
                || !next.fleet().equals(previous.fleet())) {
            stopFleetExchange();
            fleet.reset(next.fleetInterval());
        }
        configureTelemetry(previous);
        fleetExchange = fleetExchange.or(() -> next.fleet().map(this::startFleetExchange));
        configureDiscovery(previous);
        topologies.include(discovered(), liveMetrics());
        features = attach();
        snapshots.use(newSources());
        Optional<TopologyHistory> history = coordinator.builtInStore();
        history.ifPresent(store -> store.keepWhileRunning(discovered()::presence));
        diagnostician.timelines().storeIn(history.flatMap(TopologyHistory::timelines));
        checkpoints.storeIn(history.flatMap(TopologyHistory::checkpoints));
        diagnostician.updateOverview();
    }

    private void configureTelemetry(MonitorSettings previous) {
        if (telemetry.isPresent() && settings.telemetryInterval().equals(previous.telemetryInterval())) {
            settings.telemetry().ifPresent(telemetry.get()::configure);
            return;
        }
        telemetry.ifPresent(TelemetryPipeline::close);
        telemetry = settings.telemetry()
                .map(each -> new TelemetryPipeline(
                        setup.cluster(),
                        each,
                        setup.telemetryShare(),
                        setup.groupsShare(),
                        setup.telemetryListener(),
                        runner));
        telemetry.ifPresent(pipeline -> pipeline.nameTopicsWith(topologies::topicsRead));
    }

    private FleetExchange startFleetExchange(FleetTransport.Connector connector) {
        FleetExchange exchange = new FleetExchange(
                fleet,
                setup.mode(),
                telemetry.map(TelemetryPipeline::exchange),
                setup.telemetryShare(),
                clock::nanoTime,
                clock);
        exchange.join(connector, runner.newQueue("fleet-" + setup.cluster()));
        return exchange;
    }

    private void stopFleetExchange() {
        fleetExchange.ifPresent(FleetExchange::close);
        fleetExchange = Optional.empty();
    }

    private void configureDiscovery(MonitorSettings previous) {
        if (settings.discovery().equals(previous.discovery())) {
            return;
        }
        discovery.ifPresent(Discovery::close);
        discovery = settings.discovery()
                .map(connector ->
                        new Discovery(setup.cluster(), fleet, connector, queries, setup.groupsShare(), runner));
        discovery.ifPresent(Discovery::start);
    }

    private DiscoveredGroups discovered() {
        return discovery.map(DiscoveredGroups.class::cast).orElse(DiscoveredGroups.NONE);
    }

    private LiveMetrics liveMetrics() {
        return telemetry.map(TelemetryPipeline::metrics).orElse(LiveMetrics.NONE);
    }

    private Feature attach() {
        return Feature.inOrder(List.of(
                telemetry.map(each -> each.feature(fleet::mayHaveMember)).orElse(Feature.NONE),
                observers,
                coordinator.hasStore() ? new StreamsRosters(groups) : Feature.NONE));
    }

    private ApplicationSources newSources() {
        TopologyVersions versions = coordinator.newVersions(topologies, setup.groupsShare());
        return new ApplicationSources(
                coordinator.newCatalog(versions, deployments),
                versions,
                coordinator.lineage(),
                liveMetrics(),
                settings.telemetry().filter(TelemetrySettings::readsStoreGauges).isPresent(),
                discovered(),
                settings.exportsDiscovered(),
                settings.declaredLimits());
    }

    /** Returns a view of the applications that users may see. The view is valid until the settings change. */
    Applications newView() {
        Applications all = Applications.of(diagnostician, Optional.of(queries.separately()), clock)
                .with(missingTopics);
        return setup.ownApplicationsOnly()
                ? all.restrictedTo(name -> coordinator.deployments().hasHeldJoins(name) || own.contains(name))
                : all;
    }

    /** Returns the observers for the recorded traffic of a connection. */
    List<Observer> observers(ClientConnection playback) {
        return features.observers(playback);
    }

    MissedTraffic missedTraffic() {
        return missedTraffic;
    }

    void connectFailed(Broker broker, String reason) {
        features.connectFailed(broker, reason);
    }

    void proxyLoginFailed(Broker broker, String reason) {
        features.proxyLoginFailed(broker, reason);
    }

    void relayStalled(Duration length) {
        groups.pauses().stalled(length);
        features.relayStalled(length);
    }

    /** Returns the topics that a group was seen to read at the last diagnosis. Takes no lock. */
    Set<String> inputs(String groupId) {
        return diagnostician
                .verdicts()
                .find(groupId)
                .map(verdict -> verdict.snapshot().inputs())
                .orElse(Set.of());
    }

    /** Drops the members of a streams group that the broker no longer has. */
    void forget(String groupId) {
        groups.forget(groupId);
    }

    /**
     * Saves the monitor's state and the timelines, and sends the last observations to the other proxies. Blocks for a
     * few seconds at most.
     */
    @Override
    public void close() {
        brokerChecks.close();
        missingTopics.close();
        signsOfLife.close();
        observations.close();
        diagnoses.closeAndWait(diagnostician::close, CLOSE_TIMEOUT);
        // The store outlives a monitor that is turned off.
        coordinator.builtInStore().ifPresent(store -> store.keepWhileRunning(DiscoveredGroups.NONE::presence));
        discovery.ifPresent(Discovery::close);
        stopFleetExchange();
        telemetry.ifPresent(TelemetryPipeline::close);
        offsets.close();
        queries.close();
    }
}
