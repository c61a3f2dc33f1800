package dev.topoxy.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.KnownDeployments;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.judge.risk.ClientSettings;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.model.application.TopologyWatcher;
import dev.topoxy.monitor.model.application.TrafficSource;
import dev.topoxy.monitor.model.application.WaitSource;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.model.topic.MissingTopics;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.report.lineage.LineageUpdates;
import dev.topoxy.monitor.round.ApplicationSnapshots;
import dev.topoxy.monitor.round.ApplicationSources;
import dev.topoxy.monitor.round.Diagnostician;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.GlobalTables;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.view.Applications;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The upper part of a model, for tests that invent the facts below it, such as the metrics of clients. It only diagnoses
 * when it is told to. Tests that can provide traffic use {@code TestModel}.
 */
public final class StubbedModel {

    private StreamsGroups streams;
    private final ModelClock clock;
    private TaskRunner runner;
    private Fleet fleet;
    private BrokerQueries brokers = new AdminQueries(new AdminConnection("main", () -> 0));
    private Mode mode = Mode.GATEWAY;
    private LiveMetrics metrics = LiveMetrics.NONE;
    private boolean readsStoreGauges;
    private boolean checksRisks;
    private DiscoveredGroups discovered = DiscoveredGroups.NONE;
    private Optional<TopologyHistory> history = Optional.empty();
    private int maxDescriptionBytes;
    private boolean exportsDiscovered;
    private DeclaredLimitsByPattern declaredLimits = DeclaredLimitsByPattern.NONE;
    private Function<String, Optional<Deployment>> deployments = name -> Optional.empty();
    private Function<String, TopologyChanges> allowedChanges = name -> TopologyChanges.REJECT;
    private TopologySummaryCache summaries = new TopologySummaryCache(HeapShare.unlimited(), new Throttle());
    private TrafficSource traffic;
    private Optional<LineageExporter> lineage = Optional.empty();
    private WaitSource waits = new GlobalTables();
    private ClusterOffsets offsets = Offsets.none();
    private HeapShare groupsShare = HeapShare.unlimited();
    private HeapShare telemetryShare = HeapShare.unlimited();
    private HeapShare verdictsShare = HeapShare.unlimited();

    public StubbedModel(GroupRegistry registry, ModelClock clock) {
        streams = new StreamsGroups(HeapShare.unlimited(), registry::nanoTime);
        registry.subscribe(event -> {
            if (event.origin().protocol() == Protocol.STREAMS) {
                streams.record(event);
            }
        });
        this.clock = clock;
        runner = Clocks.inline(clock);
        fleet = Fleets.of(registry);
        traffic = new TrafficSource(new TrafficTracker(HeapShare.unlimited(), clock::nanoTime, clock), fleet);
    }

    public StubbedModel streams(StreamsGroups value) {
        streams = value;
        return this;
    }

    public StubbedModel fleet(Fleet value) {
        fleet = value;
        return this;
    }

    StubbedModel runner(TaskRunner value) {
        runner = value;
        return this;
    }

    public StubbedModel brokers(BrokerQueries value) {
        brokers = value;
        return this;
    }

    public StubbedModel mode(Mode value) {
        mode = value;
        return this;
    }

    public StubbedModel metrics(LiveMetrics value) {
        metrics = value;
        return this;
    }

    public StubbedModel readsStoreGauges(boolean value) {
        readsStoreGauges = value;
        return this;
    }

    public StubbedModel checksRisks() {
        checksRisks = true;
        return this;
    }

    public StubbedModel discovered(DiscoveredGroups value) {
        discovered = value;
        return this;
    }

    public StubbedModel norms(DeclaredLimitsByPattern value) {
        declaredLimits = value;
        return this;
    }

    public StubbedModel exportsDiscovered() {
        exportsDiscovered = true;
        return this;
    }

    public StubbedModel store(TopologyHistory value, int maxBytes, TopologySummaryCache cache) {
        history = Optional.of(value);
        maxDescriptionBytes = maxBytes;
        summaries = cache;
        return this;
    }

    public StubbedModel deployments(
            Function<String, Optional<Deployment>> waiting, Function<String, TopologyChanges> allowed) {
        deployments = waiting;
        allowedChanges = allowed;
        return this;
    }

    public StubbedModel traffic(TrafficSource seen, ClusterOffsets followed) {
        traffic = seen;
        offsets = followed;
        return this;
    }

    public StubbedModel lineage(LineageExporter value) {
        lineage = Optional.of(value);
        return this;
    }

    public StubbedModel waits(WaitSource value) {
        waits = value;
        return this;
    }

    public StubbedModel heap(HeapShare forGroups, HeapShare forTelemetry) {
        groupsShare = forGroups;
        telemetryShare = forTelemetry;
        return this;
    }

    public StubbedModel verdictsIn(HeapShare share) {
        verdictsShare = share;
        return this;
    }

    public GroupCatalog catalog() {
        return sources().catalog();
    }

    private ApplicationSources sources() {
        // Stores have the time of the system.
        InstantSource storeTime = history.isPresent() ? InstantSource.system() : clock;
        var watcher = new TopologyWatcher(
                fleet, streams, group -> TopicUse.NONE, List::of, group -> Set.of(), groupsShare, storeTime);
        watcher.include(discovered, LiveMetrics.NONE);
        var versions = new TopologyVersions(
                watcher, history, maxDescriptionBytes, (group, version) -> {}, groupsShare, storeTime);
        var catalog = new GroupCatalog(
                "main",
                history,
                () -> history.flatMap(TopologyHistory::outage),
                versions,
                new StubbedDeployments(deployments, allowedChanges),
                summaries,
                storeTime);
        return new ApplicationSources(
                catalog,
                versions,
                () -> lineage,
                metrics,
                readsStoreGauges,
                discovered,
                exportsDiscovered,
                declaredLimits);
    }

    private RiskChecks riskChecks() {
        return new RiskChecks("main", mode, fleet, brokers, any -> ClientSettings.NONE, groupsShare, runner);
    }

    private record StubbedDeployments(
            Function<String, Optional<Deployment>> waiting, Function<String, TopologyChanges> allowed)
            implements KnownDeployments {

        @Override
        public Optional<Deployment> find(String groupId) {
            return waiting.apply(groupId);
        }

        @Override
        public List<Deployment> all() {
            return List.of();
        }

        @Override
        public Optional<TopologyChanges> setting(String groupId) {
            return Optional.of(allowed.apply(groupId));
        }
    }

    public Running start() {
        return new Running(this);
    }

    /** The model after it has been put together. */
    public static final class Running {

        private final StubbedModel parts;
        private final ApplicationSnapshots snapshots;
        private final Diagnostician diagnostician;
        private final Applications applications;

        private Running(StubbedModel parts) {
            this.parts = parts;
            snapshots = new ApplicationSnapshots(
                    parts.sources(),
                    parts.fleet,
                    parts.traffic,
                    parts.waits,
                    parts.offsets,
                    parts.groupsShare,
                    parts.telemetryShare,
                    parts.clock);
            var checkpoints = new Checkpoints(parts.fleet, parts.mode, parts.groupsShare, parts.runner);
            checkpoints.storeIn(parts.history.flatMap(TopologyHistory::checkpoints));
            var lineage = new LineageUpdates(parts.fleet.groups());
            diagnostician = new Diagnostician(
                    "main",
                    snapshots,
                    parts.checksRisks ? Optional.of(parts.riskChecks()) : Optional.empty(),
                    checkpoints,
                    catalog -> lineage.update(applications(), catalog),
                    parts.groupsShare,
                    parts.verdictsShare,
                    parts.runner);
            diagnostician.timelines().storeIn(parts.history.flatMap(TopologyHistory::timelines));
            diagnostician.updateOverview();
            applications = Applications.of(diagnostician, Optional.of(parts.brokers), parts.clock)
                    .with(new MissingTopics("main", parts.brokers, parts.telemetryShare, parts.runner));
        }

        public Applications applications() {
            return applications;
        }

        /** Applies other norms, as a changed configuration does. */
        public void declare(DeclaredLimitsByPattern declaredLimits) {
            snapshots.use(parts.norms(declaredLimits).sources());
        }

        public void diagnose() {
            diagnostician.diagnoseAll();
        }

        public void tick() {
            parts.fleet.groups().pauses().tick();
            diagnose();
        }

        public void updateVersions() {
            snapshots.sources().versions().update();
        }

        public void subscribe(Consumer<ProblemEvent> listener) {
            diagnostician.problems().subscribe(listener);
        }
    }
}
