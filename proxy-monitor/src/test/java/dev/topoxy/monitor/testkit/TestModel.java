package dev.topoxy.monitor.testkit;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.CoordinatorSettings;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.MonitorSettings;
import dev.topoxy.monitor.MonitorSetup;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.transport.FleetTransport;
import java.util.Map;
import java.util.Optional;

/** Builds the model that the program runs. By default it is a gateway that is alone, has no store, and asks no broker. */
public final class TestModel {

    private final TaskRunner runner;
    private Mode mode = Mode.GATEWAY;
    private boolean monitors = true;
    private boolean ownApplicationsOnly;
    private HeapShare groupsShare = HeapShare.unlimited();
    private HeapShare telemetryShare = HeapShare.unlimited();
    private HeapShare backlogShare = HeapShare.unlimited();
    private BrokerQueries queries;
    private Optional<TopologyDescriptionService> descriptions = Optional.empty();
    private TopologyChangeSettings changes = TopologyChangeSettings.OFF;
    private Optional<TelemetrySettings> telemetry = Optional.of(TelemetrySettings.DEFAULT);
    private Optional<FleetTransport.Connector> fleet = Optional.empty();
    private Optional<Brokers.Connector> discovery = Optional.empty();

    private DeclaredLimitsByPattern declaredLimits = DeclaredLimitsByPattern.NONE;

    private TestModel(TaskRunner runner) {
        this.runner = runner;
        queries = new AdminQueries(new AdminConnection("main", runner.clock()::nanoTime));
    }

    public static TestModel on(TaskRunner runner) {
        return new TestModel(runner);
    }

    public TestModel mode(Mode value) {
        mode = value;
        return this;
    }

    public TestModel monitors(boolean value) {
        monitors = value;
        return this;
    }

    public TestModel ownApplicationsOnly() {
        ownApplicationsOnly = true;
        return this;
    }

    public TestModel heap(HeapShare forGroups, HeapShare forTelemetry) {
        groupsShare = forGroups;
        telemetryShare = forTelemetry;
        return this;
    }

    public TestModel backlog(HeapShare value) {
        backlogShare = value;
        return this;
    }

    public TestModel queries(BrokerQueries value) {
        queries = value;
        return this;
    }

    public TestModel descriptions(ScriptedService plugin) {
        return descriptions(plugin.serve());
    }

    public TestModel descriptions(TopologyDescriptionService service) {
        descriptions = Optional.of(service);
        return this;
    }

    public TestModel changes(TopologyChanges value) {
        changes = new TopologyChangeSettings(value, Map.of(), TopologyChangeSettings.DEFAULT_TIMEOUT, Optional.empty());
        return this;
    }

    public TestModel telemetry(Optional<TelemetrySettings> value) {
        telemetry = value;
        return this;
    }

    public TestModel fleet(FleetTransport.Connector connector) {
        fleet = Optional.of(connector);
        return this;
    }

    public TestModel discovery(Brokers.Connector connector) {
        discovery = Optional.of(connector);
        return this;
    }

    public TestModel norms(DeclaredLimitsByPattern value) {
        declaredLimits = value;
        return this;
    }

    public ClusterModel start() {
        ClusterModel model = startRelaying();
        model.settle();
        return model;
    }

    /** Returns a model that serves clients, and whose monitor has not started. */
    public ClusterModel startRelaying() {
        var setup = new MonitorSetup(
                "main",
                mode,
                true,
                ownApplicationsOnly,
                groupsShare,
                telemetryShare,
                HeapShare.unlimited(),
                backlogShare,
                TelemetryListener.NONE);

        var coordinator = new CoordinatorAssembly(
                "main",
                HeapShare.unlimited(),
                new TopologySummaryCache(HeapShare.unlimited(), new Throttle()),
                PushListener.NONE,
                runner.clock());
        ClusterModel model = new ClusterModel(coordinator, setup, queries, runner);
        configure(model);
        return model;
    }

    public void reload(ClusterModel model) {
        configure(model);
        model.settle();
    }

    private void configure(ClusterModel model) {
        model.configure(
                descriptions.map(service -> new CoordinatorSettings(
                        service, TopologyDescriptionSettings.memory(), changes, (group, version) -> {})),
                monitors
                        ? Optional.of(new MonitorSettings(telemetry, fleet, discovery, false, declaredLimits))
                        : Optional.empty());
    }
}
