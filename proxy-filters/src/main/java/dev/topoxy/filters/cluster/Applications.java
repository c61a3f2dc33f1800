package dev.topoxy.filters.cluster;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.ClusterOffsets;
import dev.topoxy.filters.application.GroupOffsets;
import dev.topoxy.filters.application.LagHistories;
import dev.topoxy.filters.application.TrafficSource;
import dev.topoxy.filters.application.TurnoverLog;
import dev.topoxy.filters.description.store.TimelineStore;
import dev.topoxy.filters.diagnosis.Diagnosis;
import dev.topoxy.filters.diagnosis.Lineage;
import dev.topoxy.filters.diagnosis.Problem;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import dev.topoxy.filters.diagnosis.Problem.Severity;
import dev.topoxy.filters.diagnosis.ProblemEvent;
import dev.topoxy.filters.diagnosis.ProblemTracker;
import dev.topoxy.filters.diagnosis.Standstill;
import dev.topoxy.filters.discovery.DiscoveredGroup;
import dev.topoxy.filters.discovery.DiscoveredGroups;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.group.Membership;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.offset.GroupFacts;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.telemetry.MetricsHistory;
import dev.topoxy.filters.timeline.ApplicationTimeline;
import dev.topoxy.filters.timeline.TimelineRecorder;
import dev.topoxy.filters.traffic.RejectedClient;
import dev.topoxy.filters.version.DescriptionSizes;
import dev.topoxy.filters.version.Group;
import dev.topoxy.filters.version.GroupCatalog;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The applications of one cluster and their problems. Combines what clients report with what their heartbeats and
 * descriptions show. Thread-safe.
 */
public final class Applications {

    /** Time between two calls of {@link #diagnose}. */
    public static final Duration INTERVAL = Application.INTERVAL;

    private final GroupCatalog groups;
    private final DescriptionSizes sizes;
    private final Fleet fleet;
    private final LiveMetrics metrics;
    private final HeapShare groupsShare;
    private final HeapShare telemetryShare;
    private final InstantSource clock;
    private final ProblemTracker problems;
    private final TimelineRecorder timelines;
    private final TurnoverLog turnover;
    private final TrafficSource traffic;
    private final ClusterOffsets offsets;

    private final LagHistories lags;

    /** A store may take seconds, which must not delay the diagnosis. */
    private final TaskQueue versionUpdates;

    /** How an application is doing, most urgent first. */
    public enum Status {
        CRITICAL,
        WARNING,
        RESTORING,
        /** No problem is known, but nothing shows that records are processed or that none wait. */
        UNKNOWN,
        HEALTHY
    }

    /** An application in a list. */
    public record Entry(String name, Status status) {}

    /**
     * Creates the applications of a cluster. {@link #diagnose} finds their problems.
     *
     * @param groups groups and stored descriptions of the cluster
     * @param fleet members of the groups
     * @param metrics metrics that clients report
     * @param groupsShare holds members and problems; while it is full, members may be missing
     * @param telemetryShare holds the metrics; while it is full, some are missing
     */
    public Applications(
            GroupCatalog groups,
            Fleet fleet,
            LiveMetrics metrics,
            ClusterOffsets offsets,
            HeapShare groupsShare,
            HeapShare telemetryShare,
            TaskRunner runner) {
        this(
                groups,
                fleet,
                metrics,
                groupsShare,
                telemetryShare,
                runner.clock(),
                new ProblemTracker(groups.cluster(), groupsShare, runner.clock()::nanoTime),
                new TimelineRecorder(groupsShare, runner),
                new TurnoverLog(fleet, groupsShare, runner.clock()),
                TrafficSource.NONE,
                offsets,
                new LagHistories(groupsShare.part(6), runner.clock()),
                runner.newQueue("versions-" + groups.cluster()));
        subscribe(timelines::record);
    }

    private Applications(
            GroupCatalog groups,
            Fleet fleet,
            LiveMetrics metrics,
            HeapShare groupsShare,
            HeapShare telemetryShare,
            InstantSource clock,
            ProblemTracker problems,
            TimelineRecorder timelines,
            TurnoverLog turnover,
            TrafficSource traffic,
            ClusterOffsets offsets,
            LagHistories lags,
            TaskQueue versionUpdates) {
        this.versionUpdates = versionUpdates;
        this.groups = groups;
        this.sizes = new DescriptionSizes(groups);
        this.fleet = fleet;
        this.metrics = metrics;
        this.clock = clock;
        this.groupsShare = groupsShare;
        this.telemetryShare = telemetryShare;
        this.problems = problems;
        this.timelines = timelines;
        this.turnover = turnover;
        this.traffic = traffic;
        this.offsets = offsets;

        this.lags = lags;
    }

    /** Returns the same applications with other sources. Their problems and listeners are kept. */
    public Applications with(GroupCatalog groups, Fleet fleet, LiveMetrics metrics) {
        return new Applications(
                groups,
                fleet,
                metrics,
                groupsShare,
                telemetryShare,
                clock,
                problems,
                timelines,
                turnover,
                traffic,
                offsets,
                lags,
                versionUpdates);
    }

    /** Returns the same applications with the topics that they use and the errors that they get. */
    public Applications with(TrafficSource seen) {
        return new Applications(
                groups,
                fleet,
                metrics,
                groupsShare,
                telemetryShare,
                clock,
                problems,
                timelines,
                turnover,
                seen,
                offsets,
                lags,
                versionUpdates);
    }

    /** Returns the latest clients that brokers have kept out, unless this view is restricted to some applications. */
    public List<RejectedClient> rejectedClients() {
        return groups.isRestricted() ? List.of() : traffic.rejectedClients();
    }

    /** Tells a listener when a problem starts or ends, on the thread that calls {@link #diagnose}. */
    public void subscribe(Consumer<ProblemEvent> listener) {
        problems.subscribe(listener);
    }

    /** Returns a view for reading, in which only some applications exist. */
    public Applications restrictedTo(Predicate<String> names) {
        return with(groups.restrictedTo(names), fleet, RestrictedMetrics.of(metrics, names));
    }

    /** Returns the stored descriptions of the cluster. */
    public GroupCatalog groups() {
        return groups;
    }

    public DescriptionSizes sizes() {
        return sizes;
    }

    /** Returns the metrics that clients report. */
    public LiveMetrics metrics() {
        return metrics;
    }

    /** Notes that the process runs, so that a pause can be noticed. */
    void tick() {
        fleet.groups().pauses().tick();
    }

    /** Looks for problems in all applications. Must be called at regular intervals. May block to read descriptions. */
    public void diagnose() {
        if (versionUpdates.isIdle() && groups.versions().needsUpdate()) {
            versionUpdates.execute(groups.versions()::update);
        }

        Set<String> names = new HashSet<>(metrics.groupIds());
        names.addAll(fleet.groupIds());
        names.addAll(offsets.groupIds());
        names.addAll(discovered().ids());
        names.addAll(problems.applications());
        offsets.recall(groups, names);
        Lineage lineage = new Lineage(groups, metrics, names);

        Set<String> working = new HashSet<>();
        for (String name : names) {
            turnover.update(name);
            traffic.learnMembers(name);
            Application application = application(name, true);
            lags.record(application);
            if (problems.reported(name).stream().anyMatch(problem -> Standstill.hasEnded(problem, application))) {
                turnover.settle(name);
                diagnose(application(name), lineage);
            } else {
                diagnose(application, lineage);
            }
            if (Diagnosis.isWorking(application)) {
                working.add(name);
            }
        }
        offsets.askBrokers();
        problems.working(working);
        timelines.save();
    }

    private void diagnose(Application application, Lineage lineage) {
        String name = application.name();
        List<Problem> found = Diagnosis.of(application, knowsMembers(name));
        problems.update(application, found, lineage);
        timelines.record(application, problems.reported(name), groups);
        if (application.reported().isPresent()) {
            Map<String, Reason> restoring = new HashMap<>();
            application.restoringTasks().keySet().forEach(task -> restoring.put(task, Reason.RESTORING));
            found.stream()
                    .filter(problem -> problem.kind() == Kind.RESTORE_STUCK)
                    .forEach(problem -> restoring.put(problem.subject(), Reason.STUCK));
            fleet.groups().restoring(name, restoring);
        }
    }

    /** Notes that someone looks at all applications. Returns why some of other proxies may be missing. */
    public Optional<String> watchAll() {
        return fleet.watchAll();
    }

    /** Notes that someone looks at an application. Returns why its instances at other proxies may be missing. */
    public Optional<String> watch(String name) {
        return groups.shows(name) ? fleet.watch(name) : fleet.watchAll();
    }

    /** Returns why discovered applications may be missing, each with its fix. Empty while discovery is off. */
    public List<String> discoveryGaps() {
        return discovered().gaps();
    }

    private DiscoveredGroups discovered() {
        return groups.versions().watcher().discovered();
    }

    /** Returns all applications, most urgent first. Does not block. */
    public List<Entry> list() {

        Set<String> names = new TreeSet<>(groups.ids());
        names.addAll(metrics.groupIds());
        names.addAll(fleet.groupIds());
        names.addAll(offsets.groupIds());
        names.addAll(discovered().ids());
        return names.stream()
                .filter(this::exists)
                .map(name -> new Entry(name, status(name)))
                .sorted(Comparator.comparing(Entry::status))
                .toList();
    }

    private Status status(String name) {
        Severity worst = problems(name).stream()
                .map(problem -> problem.kind().severity())
                .min(Comparator.naturalOrder())
                .orElse(Severity.INFO);
        return switch (worst) {
            case CRITICAL -> Status.CRITICAL;
            case WARNING -> Status.WARNING;
            case RESTORING -> Status.RESTORING;
            // A full share may have lost the evidence of a problem.
            case INFO -> problems.isWorking(name) && groupsShare.shortage().isEmpty() ? Status.HEALTHY : Status.UNKNOWN;
        };
    }

    /** Returns the status of an application. */
    public Status status(Application application) {
        return status(application.name());
    }

    /** Returns whether an application has stopped. This proxy cannot tell while it may have missed members. */
    public boolean isStopped(Application application) {
        return knowsMembers(application.name()) && Diagnosis.isStopped(application);
    }

    private boolean knowsMembers(String name) {
        return groupsShare.shortage().isEmpty();
    }

    /** Returns the problems of an application, the leading one first. */
    public List<Problem> problems(String name) {
        return problems.reported(name).stream()
                .filter(problem -> groups.shows(name))
                .map(problem -> groups.isRestricted() ? problem.restrictedTo(groups::shows) : problem)
                .toList();
    }

    /** Returns the kinds of {@link #problems}, and those that metrics show for longer so that alerts can fire. */
    public List<Kind> exportedProblems(String name) {
        return groups.shows(name) ? problems.exported(name) : List.of();
    }

    /** Returns an application, if it is known. Does not block. */
    public Optional<Application> find(String name) {
        if (!exists(name)) {
            return Optional.empty();
        }
        Application application = application(name);
        return application.reported().isPresent()
                        || !application.membership().equals(Membership.NONE)
                        || !application.offsets().partitions().isEmpty()
                        || groups.group(name).isPresent()
                ? Optional.of(application)
                : Optional.empty();
    }

    /** Returns false for applications that this view hides, and for deleted ones without a stored description. */
    private boolean exists(String name) {
        return groups.shows(name) && (!isDeleted(name) || groups.summary(name).isPresent());
    }

    /** Returns whether the brokers no longer have a group, so that its former members do not matter. */
    private boolean isDeleted(String name) {
        return offsets.isDeleted(name)
                && fleet.membership(name).members().isEmpty()
                && discovered().find(name).isEmpty();
    }

    /** Returns the groups whose offsets this proxy follows itself. */
    public List<String> groupsWithOffsets() {
        return offsets.groupIds().stream().filter(groups::shows).toList();
    }

    /** Returns the groups that may have problems, without those that a sidecar only knows while someone looks. */
    public List<String> groupsWithProblems() {
        return problems.applications().stream()
                .filter(groups::shows)
                .filter(fleet::follows)
                .toList();
    }

    /** Returns the partitions of a group that this proxy answers for. No other proxy counts them. */
    public GroupOffsets offsetsHere(String name) {
        return groups.shows(name) ? offsets.here(name) : GroupOffsets.NONE;
    }

    /** Returns the timeline of an application, which may outlive all else that is known about it. May block. */
    public Optional<ApplicationTimeline> timeline(String name) {
        return groups.shows(name)
                ? Optional.of(timelines.of(application(name), problems.reported(name), groups))
                        .filter(found -> !found.timeline().events().isEmpty()
                                || find(name).isPresent())
                : Optional.empty();
    }

    /** Sets the store that keeps the timelines across restarts. */
    public void storeTimelinesIn(Optional<TimelineStore> store) {
        timelines.storeIn(store);
    }

    /** Stores the latest events of all timelines, before the store is closed. Blocks for up to five seconds. */
    public void close() {
        timelines.close(
                fleet.groups().groupIds(),
                name -> timelines.recordLast(application(name), problems.reported(name), groups));
    }

    private Application application(String name) {
        return application(name, false);
    }

    /** Returns a snapshot. That of a diagnosis also adds the present offsets to their history. */
    private Application application(String name, boolean forDiagnosis) {
        Optional<MetricsHistory> reported = metrics.history(name);
        Optional<DiscoveredGroup> discovered = discovered().find(name);
        Application.Builder builder = Application.builder(name, clock.instant().truncatedTo(ChronoUnit.SECONDS))
                .observed(fleet.observed(name))
                .membership(discovered
                        .map(DiscoveredGroup::membership)
                        .orElseGet(() -> isDeleted(name) ? Membership.NONE : fleet.membership(name)))
                .reported(metrics.current(name))
                .history(lags.lastHour(name, reported).or(() -> reported))
                .deployment(groups.deployment(name))
                .topology(groups.topologyState(name))
                .turnover(turnover.of(name))
                .topicUse(traffic.topicUse(name))
                .errors(traffic.errors(name))
                .discovered(discovered);
        Application known = builder.build();
        Optional<GroupFacts> polled = discovered.map(any -> discovered().offsets(name));
        return builder.offsets(forDiagnosis ? offsets.update(known, polled) : offsets.find(known, polled))
                .build();
    }

    /** Returns why the clients of an application report no metrics, or empty if they do. */
    public Optional<String> whyNoMetrics(Application application) {
        if (application.reported().isPresent()) {
            return Optional.empty();
        }
        if (application.discovered().isPresent()) {
            return Optional.of("The application does not connect through Topoxy.");
        }
        Optional<String> shortage = telemetryShare.shortage().or(groupsShare::shortage);
        if (shortage.isPresent() && metrics != LiveMetrics.NONE) {
            return shortage;
        }
        if (application.membership().members().isEmpty()) {
            return groupsShare.shortage().or(() -> Optional.of("No instance sends heartbeats through this proxy."));
        }
        if (metrics == LiveMetrics.NONE) {
            return Optional.of("Topoxy does not request metrics from the clients of this cluster.");
        }
        if (metrics.history(application.name()).isPresent()) {
            return Optional.of("The clients have stopped reporting metrics.");
        }
        return Optional.of(MissingMetrics.reason(
                application, groups.group(application.name()).flatMap(Group::firstSeen), telemetryShare));
    }

    /** Returns the number of reported problems of each kind that occurs. */
    public Map<Kind, Integer> problemCounts() {
        return problems.counts(groups::shows);
    }
}
