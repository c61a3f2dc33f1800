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
 * What one reader may see of the applications of a cluster. A hidden application seems not to exist: whatever takes a
 * name passes {@link #ifVisible}, and whatever lists names passes {@link #visible}. A view can only be narrowed.
 * Thread-safe; methods do not block unless they say so.
 */
public final class Applications {

    /** How an application is doing, most urgent first. */
    public enum Status {
        CRITICAL,
        WARNING,
        RESTORING,
        /** Nothing shows a problem, nor that records are processed or none wait. Or the diagnosis does not work. */
        UNKNOWN,
        HEALTHY
    }

    /** An application in a list. */
    public record Entry(String name, Status status) {}

    private final Snapshots snapshots;
    private final Diagnostician diagnostician;
    private final ProblemTracker problems;
    private final HeapShare telemetryShare;

    /** Also knows which applications this view shows. */
    private final GroupCatalog groups;

    private final LiveMetrics metrics;
    private final DescriptionSizes sizes;

    /** Creates a view of all applications. It must be replaced together with the sources of the snapshots. */
    Applications(Snapshots snapshots, Diagnostician diagnostician, HeapShare telemetryShare) {
        this(
                snapshots,
                diagnostician,
                telemetryShare,
                snapshots.sources().catalog(),
                snapshots.sources().metrics());
    }

    private Applications(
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

    /** Returns a view of those of these applications whose name matches. */
    public Applications restrictedTo(Predicate<String> names) {
        return new Applications(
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

    /** Returns the stored descriptions of these applications. */
    public GroupCatalog groups() {
        return groups;
    }

    public DescriptionSizes sizes() {
        return sizes;
    }

    /** Returns the metrics that their clients report. */
    public LiveMetrics metrics() {
        return metrics;
    }

    /** Returns the latest clients that brokers have kept out, unless this view is restricted to some applications. */
    public List<RejectedClient> rejectedClients() {
        return groups.isRestricted() ? List.of() : snapshots.rejectedClients();
    }

    /** Asks for the applications of other proxies, which a sidecar only reads while someone looks. */
    public void demandAll() {
        snapshots.fleet().demandAll();
    }

    /** Like {@link #demandAll}, for one application. */
    public void demand(String name) {
        if (groups.shows(name)) {
            snapshots.fleet().demand(name);
        } else {
            demandAll();
        }
    }

    /** Returns why applications of other proxies may be missing. */
    public Optional<String> whyIncomplete() {
        return snapshots.fleet().whyGroupsAreMissing();
    }

    /** Returns why the instances of an application at other proxies may be missing. */
    public Optional<String> whyIncomplete(String name) {
        return ifVisible(name, () -> snapshots.fleet().whyMembersAreMissing(name), whyIncomplete());
    }

    /** Returns why discovered applications may be missing, each with its fix. Empty while discovery is off. */
    public List<String> discoveryGaps() {
        return snapshots.sources().discovered().gaps();
    }

    /** Returns all applications, most urgent first. */
    public List<Entry> list() {
        Map<String, Urgency> urgencies = new HashMap<>();
        return visible(snapshots.names())
                .map(name -> new Entry(name, status(name)))
                .sorted(Comparator.comparing(Entry::status)
                        .thenComparing(
                                entry -> urgencies.computeIfAbsent(entry.name, name -> Urgency.of(problems(name)))))
                .toList();
    }

    /** Returns an application, if it is known. */
    public Optional<Application> find(String name) {
        return ifVisible(name, () -> snapshots.find(name), Optional.empty());
    }

    /** Returns what an application is. Empty if it has neither members nor offsets nor any trace of Kafka Streams. */
    public Optional<GroupKind> kind(Application application) {
        return application.membership().kind().or(() -> {
            if (groups.group(application.name()).isPresent() || application.hasTracesOfStreams()) {
                return Optional.of(GroupKind.STREAMS);
            }
            return Optional.of(GroupKind.CONSUMER)
                    .filter(any -> !application.offsets().partitions().isEmpty());
        });
    }

    public Status status(Application application) {
        return status(application.name());
    }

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
        return diagnosisHealth().whyNoVerdict(name).isEmpty();
    }

    /** Returns why the status of an application is unknown, as sentences for the user. */
    public String whyUnknown(Application application) {
        return diagnosisHealth()
                .whyNoVerdict(application.name())
                .or(snapshots::shortage)
                .or(() -> snapshots.whyMembersUnknown(application.name()))
                .or(() -> whyIncomplete(application.name())
                        .filter(any -> snapshots.fleet().awaitsFirstSummaries()))
                .orElseGet(() -> UnknownStatus.reason(application));
    }

    /** Returns whether an application has stopped. This proxy cannot tell while it may have missed members. */
    public boolean isStopped(Application application) {
        String name = application.name();
        return ifVisible(
                name,
                () -> hasVerdict(name) && snapshots.knowsMembers(name) && Diagnosis.isStopped(application),
                false);
    }

    /** Returns the problems of an application, the leading one first. They name no hidden application. */
    public List<Problem> problems(String name) {
        return restricted(ifVisible(name, () -> problems.reported(name), List.of()));
    }

    /** Returns the problems of the brokers or of Topoxy that lead in several of these applications. */
    public List<SharedProblem> sharedProblems() {
        SortedMap<String, Problem> leading = new TreeMap<>();
        problems.applications()
                .forEach(name -> problems(name).stream().findFirst().ifPresent(first -> leading.put(name, first)));
        return SharedProblem.among(leading);
    }

    /** Returns what the threads of an application have done up to its last diagnosis. */
    public GroupActivity activity(String name) {
        return ifVisible(name, () -> snapshots.activity(name), GroupActivity.NONE);
    }

    /** Returns the problems that the operator has declared normal. They do not count for the status or for metrics. */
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

    /** Returns whether the records that this proxy answers for wait for a reason that is normal for the application. */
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

    /** Returns the risks of an application. They do not change its status. */
    public RiskReport risks(Application application) {
        return allRisks(application).without(application.norm()::ignores);
    }

    /** Returns the risks that the operator has declared normal. */
    public List<Risk> ignoredRisks(Application application) {
        return allRisks(application).risks().stream()
                .filter(risk -> application.norm().ignores(risk.kind()))
                .toList();
    }

    private RiskReport allRisks(Application application) {
        return ifVisible(application.name(), () -> diagnostician.risks(application), RiskReport.NONE);
    }

    /** Like {@link #problems}, with texts that only change every few minutes. */
    public List<Problem> steadyProblems(String name) {
        return ifVisible(name, () -> problems.reported(name), List.<Problem>of()).stream()
                .flatMap(problem -> diagnostician.texts().of(name, problem).stream())
                .map(problem -> groups.isRestricted() ? problem.restrictedTo(groups::shows) : problem)
                .toList();
    }

    public DiagnosisHealth diagnosisHealth() {
        return diagnostician.health();
    }

    /** Returns when this process began to diagnose the cluster. */
    public Instant startedAt() {
        return diagnostician.startedAt();
    }

    /** Returns the groups that are diagnosed, without those that a sidecar only knows while someone looks. */
    public List<String> followedGroups() {
        Set<String> names = new TreeSet<>(snapshots.observedNames());
        names.addAll(problems.applications());
        return visible(names).filter(snapshots.fleet()::follows).toList();
    }

    /** Returns whether one of the {@link #problems} was already reported before this proxy started, as far as its store tells. */
    public boolean wasReportedBefore(String name, Problem problem) {
        return ifVisible(name, () -> problems.wasReportedBefore(name, problem), false);
    }

    /** Returns the kinds of {@link #problems}, and those that metrics show for longer so that alerts can fire. */
    public List<Kind> exportedProblems(String name) {
        return ifVisible(name, () -> problems.exported(name), List.of());
    }

    /** Returns whether only the brokers' list names an application. It may never have used a proxy, so it must page nobody. */
    public boolean isOnlyListed(String name) {
        return ifVisible(name, () -> snapshots.offsets().isOnlyListed(name), false);
    }

    /** Returns the number of reported problems of each kind that occurs, without applications that are {@linkplain #isOnlyListed only listed}. */
    public Map<Kind, Integer> problemCounts() {
        return problems.counts(name -> groups.shows(name) && !isOnlyListed(name));
    }

    /** Returns the groups in which this proxy may answer for partitions. */
    public List<String> groupsWithOffsets() {
        return visible(snapshots.exportedNames()).toList();
    }

    /** Returns the groups that may have problems, without those that a sidecar only knows while someone looks. */
    public List<String> groupsWithProblems() {
        return visible(problems.applications())
                .filter(snapshots.fleet()::follows)
                .toList();
    }

    /** Returns the partitions of a group that this proxy answers for. No other proxy counts them. */
    public GroupOffsets offsetsHere(String name) {
        return ifVisible(name, () -> snapshots.exportedOffsets(name), GroupOffsets.NONE);
    }

    /** Returns the timeline of an application, which may outlive all else that is known about it. May block. */
    public Optional<ApplicationTimeline> timeline(String name) {
        return ifVisible(
                name,
                () -> Optional.of(diagnostician.timelines().of(snapshots.of(name), problems.reported(name), groups))
                        .filter(found -> !found.timeline().events().isEmpty()
                                || find(name).isPresent()),
                Optional.empty());
    }

    /** Returns why the clients of an application report no metrics, or empty if they do. */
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
