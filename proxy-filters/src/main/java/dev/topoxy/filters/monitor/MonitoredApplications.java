package dev.topoxy.filters.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.Group;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.filters.monitor.judge.diagnosis.ProblemTracker;
import dev.topoxy.filters.monitor.judge.diagnosis.UnknownStatus;
import dev.topoxy.filters.monitor.judge.risk.Risk;
import dev.topoxy.filters.monitor.judge.risk.RiskReport;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.GroupOffsets;
import dev.topoxy.filters.monitor.observe.activity.GroupActivity;
import dev.topoxy.filters.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.filters.monitor.observe.traffic.RejectedClient;
import dev.topoxy.filters.monitor.report.timeline.ApplicationTimeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The applications as the monitor knows them. Whatever takes a name passes {@link #ifVisible}, and whatever lists names
 * passes {@link #visible}.
 */
final class MonitoredApplications implements Applications {

    private final Snapshots snapshots;
    private final Diagnostician diagnostician;
    private final ProblemTracker problems;
    private final HeapShare telemetryShare;

    /** Also knows which applications this view shows. */
    private final GroupCatalog groups;

    private final LiveMetrics metrics;
    private final DescriptionSizes sizes;

    /** Creates a view of all applications. It must be replaced together with the sources of the snapshots. */
    MonitoredApplications(Snapshots snapshots, Diagnostician diagnostician, HeapShare telemetryShare) {
        this(
                snapshots,
                diagnostician,
                telemetryShare,
                snapshots.sources().catalog(),
                snapshots.sources().metrics());
    }

    private MonitoredApplications(
            Snapshots snapshots,
            Diagnostician diagnostician,
            HeapShare telemetryShare,
            GroupCatalog groups,
            LiveMetrics metrics) {
        this.snapshots = snapshots;
        this.diagnostician = diagnostician;
        this.problems = diagnostician.problems();
        this.telemetryShare = telemetryShare;
        this.groups = groups;
        this.metrics = metrics;
        this.sizes = new DescriptionSizes(groups);
    }

    @Override
    public Applications restrictedTo(Predicate<String> names) {
        return new MonitoredApplications(
                snapshots,
                diagnostician,
                telemetryShare,
                groups.restrictedTo(names),
                RestrictedMetrics.of(metrics, names));
    }

    private <T> T ifVisible(String name, Supplier<T> answer, T ifHidden) {
        return groups.shows(name) ? answer.get() : ifHidden;
    }

    private Stream<String> visible(Collection<String> names) {
        return names.stream().filter(groups::shows);
    }

    @Override
    public boolean isMonitored() {
        return true;
    }

    @Override
    public GroupCatalog groups() {
        return groups;
    }

    @Override
    public DescriptionSizes sizes() {
        return sizes;
    }

    @Override
    public LiveMetrics metrics() {
        return metrics;
    }

    @Override
    public Optional<Duration> inputRetention(Application application) {
        return diagnostician.inputRetention(application);
    }

    @Override
    public List<RejectedClient> rejectedClients() {
        return groups.isRestricted() ? List.of() : snapshots.rejectedClients();
    }

    @Override
    public void demandAll() {
        snapshots.fleet().demandAll();
    }

    @Override
    public void demand(String name) {
        if (groups.shows(name)) {
            snapshots.fleet().demand(name);
        } else {
            demandAll();
        }
    }

    @Override
    public Optional<String> whyIncomplete() {
        return snapshots.fleet().whyGroupsAreMissing();
    }

    @Override
    public Optional<String> whyIncomplete(String name) {
        return ifVisible(name, () -> snapshots.fleet().whyMembersAreMissing(name), whyIncomplete());
    }

    @Override
    public List<String> discoveryGaps() {
        return snapshots.sources().discovered().gaps();
    }

    @Override
    public List<Entry> list() {
        Map<String, Urgency> urgencies = new HashMap<>();
        return visible(snapshots.names())
                .map(name -> new Entry(name, status(name)))
                .sorted(Comparator.comparing(Entry::status)
                        .thenComparing(
                                entry -> urgencies.computeIfAbsent(entry.name(), name -> Urgency.of(problems(name)))))
                .toList();
    }

    @Override
    public Optional<Application> find(String name) {
        return ifVisible(name, () -> snapshots.find(name), Optional.empty());
    }

    @Override
    public Optional<GroupKind> kind(Application application) {
        return application.membership().kind().or(() -> {
            if (groups.group(application.name()).isPresent() || application.hasTracesOfStreams()) {
                return Optional.of(GroupKind.STREAMS);
            }
            return Optional.of(GroupKind.CONSUMER)
                    .filter(any -> !application.offsets().partitions().isEmpty());
        });
    }

    @Override
    public Status status(String name) {
        return ifVisible(name, () -> statusOfVisible(name), Status.UNKNOWN);
    }

    private Status statusOfVisible(String name) {
        if (!hasVerdict(name)) {
            return Status.UNKNOWN;
        }
        Severity worst = problems(name).stream()
                .map(problem -> problem.kind().severity())
                .min(Comparator.naturalOrder())
                .orElse(Severity.INFO);
        return switch (worst) {
            case CRITICAL -> Status.CRITICAL;
            case WARNING -> Status.WARNING;
            case RESTORING -> Status.RESTORING;
            // A full share may have lost the evidence of a problem.
            case INFO ->
                problems.isWorking(name) && snapshots.shortage().isEmpty() && snapshots.knowsMembers(name)
                        ? Status.HEALTHY
                        : Status.UNKNOWN;
        };
    }

    private boolean hasVerdict(String name) {
        return diagnostician.health().whyNoVerdict(name).isEmpty();
    }

    @Override
    public String whyUnknown(Application application) {
        return diagnostician
                .health()
                .whyNoVerdict(application.name())
                .or(snapshots::shortage)
                .or(() -> snapshots.whyMembersUnknown(application.name()))
                .or(() -> whyIncomplete(application.name())
                        .filter(any -> snapshots.fleet().awaitsFirstSummaries()))
                .orElseGet(() -> UnknownStatus.reason(application));
    }

    @Override
    public boolean isStopped(Application application) {
        String name = application.name();
        return ifVisible(
                name,
                () -> hasVerdict(name) && snapshots.knowsMembers(name) && Diagnosis.isStopped(application),
                false);
    }

    @Override
    public List<Problem> problems(String name) {
        return restricted(ifVisible(name, () -> problems.reported(name), List.of()));
    }

    @Override
    public List<SharedProblem> sharedProblems() {
        SortedMap<String, Problem> leading = new TreeMap<>();
        problems.applications()
                .forEach(name -> problems(name).stream().findFirst().ifPresent(first -> leading.put(name, first)));
        return SharedProblem.among(leading);
    }

    @Override
    public GroupActivity activity(String name) {
        return ifVisible(name, () -> snapshots.activity(name), GroupActivity.NONE);
    }

    @Override
    public List<Problem> ignoredProblems(String name) {
        return restricted(ifVisible(name, () -> problems.ignored(name), List.of()));
    }

    private List<Problem> restricted(List<Problem> found) {
        return groups.isRestricted()
                ? found.stream()
                        .map(problem -> problem.restrictedTo(groups::shows))
                        .toList()
                : found;
    }

    @Override
    public boolean isLagNormal(String name) {
        if (ignoredProblems(name).stream().anyMatch(problem -> problem.kind().delaysOthers())) {
            return true;
        } else if (!problems.isWorking(name) || !hasVerdict(name)) {
            return false;
        }
        GroupOffsets offsets = offsetsHere(name);
        Optional<Duration> maxDelay = snapshots.sources().norms().of(name).maxDelay();
        return offsets.usualPause().isPresent()
                || offsets.age()
                        .flatMap(age -> maxDelay.filter(max -> age.compareTo(max) <= 0))
                        .isPresent();
    }

    @Override
    public RiskReport risks(Application application) {
        return allRisks(application).without(application.norm()::ignores);
    }

    @Override
    public List<Risk> ignoredRisks(Application application) {
        return allRisks(application).risks().stream()
                .filter(risk -> application.norm().ignores(risk.kind()))
                .toList();
    }

    private RiskReport allRisks(Application application) {
        return ifVisible(application.name(), () -> diagnostician.risks(application), RiskReport.NONE);
    }

    @Override
    public List<Problem> steadyProblems(String name) {
        return ifVisible(name, () -> problems.reported(name), List.<Problem>of()).stream()
                .flatMap(problem -> diagnostician.texts().of(name, problem).stream())
                .map(problem -> groups.isRestricted() ? problem.restrictedTo(groups::shows) : problem)
                .toList();
    }

    @Override
    public Optional<DiagnosisHealth> diagnosisHealth() {
        return Optional.of(diagnostician.health());
    }

    @Override
    public Instant startedAt() {
        return diagnostician.startedAt();
    }

    @Override
    public List<String> followedGroups() {
        Set<String> names = new TreeSet<>(snapshots.observedNames());
        names.addAll(problems.applications());
        return visible(names).filter(snapshots.fleet()::follows).toList();
    }

    @Override
    public boolean wasReportedBefore(String name, Problem problem) {
        return ifVisible(name, () -> problems.wasReportedBefore(name, problem), false);
    }

    @Override
    public List<Kind> exportedProblems(String name) {
        return ifVisible(name, () -> problems.exported(name), List.of());
    }

    @Override
    public boolean isOnlyListed(String name) {
        return ifVisible(name, () -> snapshots.offsets().isOnlyListed(name), false);
    }

    @Override
    public Map<Kind, Integer> problemCounts() {
        return problems.counts(name -> groups.shows(name) && !isOnlyListed(name));
    }

    @Override
    public List<String> groupsWithOffsets() {
        return visible(snapshots.exportedNames()).toList();
    }

    @Override
    public List<String> groupsWithProblems() {
        return visible(problems.applications())
                .filter(snapshots.fleet()::follows)
                .toList();
    }

    @Override
    public GroupOffsets offsetsHere(String name) {
        return ifVisible(name, () -> snapshots.exportedOffsets(name), GroupOffsets.NONE);
    }

    @Override
    public Optional<ApplicationTimeline> timeline(String name) {
        return ifVisible(
                name,
                () -> Optional.of(diagnostician.timelines().of(snapshots.of(name), problems.reported(name), groups))
                        .filter(found -> !found.timeline().events().isEmpty()
                                || find(name).isPresent()),
                Optional.empty());
    }

    @Override
    public Optional<String> whyNoMetrics(Application application) {
        if (application.reported().isPresent()) {
            return Optional.empty();
        }
        if (application.discovered().isPresent()) {
            return Optional.of("The application does not connect through Topoxy.");
        }
        Optional<String> shortage = telemetryShare.shortage().or(snapshots::shortage);
        if (shortage.isPresent() && metrics != LiveMetrics.NONE) {
            return shortage;
        }
        if (application.membership().members().isEmpty()) {
            return snapshots.shortage().or(() -> Optional.of("No instance sends heartbeats through this proxy."));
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
}
