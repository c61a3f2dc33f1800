package dev.topoxy.monitor;

import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The applications of a cluster as one user of the page, the API or the metrics may see them. This view offers the
 * result of each application's last diagnosis (its {@link Verdict}), and the present topologies and deployments.
 *
 * <p>An application that the user may not see seems not to exist, and a view can only be restricted further.
 * Thread-safe; methods do not block unless they say so.
 */
public final class Applications {

    /** Why nothing is known about the state of applications that are not {@linkplain #isMonitored monitored}. */
    public static final String MONITORING_OFF =
            "Monitoring is off. For lag and problems, set monitor.applications to true.";

    private static final String NOT_SEEN =
            "No member is known to run. One that has just started appears within seconds.";

    /** A verdict with what it is sorted by, which is too costly to work out in each comparison. */
    private record Ranked(Status status, Urgency urgency, Verdict verdict) {
        static final Comparator<Ranked> MOST_URGENT_FIRST = Comparator.comparing(Ranked::status)
                .thenComparing(Ranked::urgency)
                .thenComparing(each -> each.verdict.name());
    }

    /** How an application is doing, most urgent first. */
    public enum Status {
        CRITICAL,
        WARNING,
        RESTORING,
        /** Nothing shows a problem, nor that records are processed or none wait. Or the diagnosis does not work. */
        UNKNOWN,
        HEALTHY
    }

    /** Also knows which applications this view shows. */
    private final GroupCatalog groups;

    private final LiveMetrics metrics;
    private final Optional<Diagnostician> diagnosis;
    private final Optional<Verdicts> verdicts;
    private final DescriptionSizes sizes;
    private final InstantSource clock;

    Applications(GroupCatalog groups, LiveMetrics metrics, Optional<Diagnostician> diagnosis, InstantSource clock) {
        this.groups = groups;
        this.metrics = metrics;
        this.diagnosis = diagnosis;
        this.clock = clock;
        verdicts = diagnosis.map(Diagnostician::verdicts);
        sizes = new DescriptionSizes(groups);
    }

    /** Returns a view for a cluster whose monitor is off. */
    public static Applications unmonitored(GroupCatalog groups, InstantSource clock) {
        return new Applications(groups, LiveMetrics.NONE, Optional.empty(), clock);
    }

    /** Returns a view of those of these applications whose name matches. */
    public Applications restrictedTo(Predicate<String> names) {
        return new Applications(groups.restrictedTo(names), metrics, diagnosis, clock);
    }

    /** Returns false if only topologies and deployments are known. */
    public boolean isMonitored() {
        return diagnosis.isPresent();
    }

    /** Returns the stored descriptions and the deployments of these applications. */
    public GroupCatalog groups() {
        return groups;
    }

    public DescriptionSizes sizes() {
        return sizes;
    }

    /** Returns the applications whose clients have reported metrics for the export. */
    public List<String> reporting() {
        return metrics.groupIdsForExport().stream().filter(groups::shows).toList();
    }

    /** Returns the metrics that the clients of an application have reported to this proxy. */
    public Optional<ApplicationMetrics> reportedHere(String name) {
        return groups.shows(name) ? metrics.receivedHere(name) : Optional.empty();
    }

    public List<ApplicationMetrics.Total> totals(String name) {
        return groups.shows(name) ? metrics.totals(name) : List.of();
    }

    /** Returns how the diagnosis itself is doing, or empty while monitoring is off. */
    public Optional<DiagnosisHealth> diagnosisHealth() {
        return diagnosis.map(Diagnostician::health);
    }

    /** Returns when this process began to diagnose the cluster. */
    public Instant startedAt() {
        return diagnosis.map(Diagnostician::startedAt).orElseGet(clock::instant);
    }

    /** Returns all applications, most urgent first. */
    public List<Verdict> list() {
        return Stream.concat(verdicts.stream().flatMap(Verdicts::names), groups.allIds().stream())
                .distinct()
                .flatMap(name -> find(name).stream())
                .map(verdict -> new Ranked(verdict.status(), Urgency.of(verdict.problems()), verdict))
                .sorted(Ranked.MOST_URGENT_FIRST)
                .map(Ranked::verdict)
                .toList();
    }

    /** Returns an application, if it is known. A deleted one exists as long as its description is stored. */
    public Optional<Verdict> find(String name) {
        if (verdicts.filter(all -> all.isGone(name)).isPresent()
                && groups.summary(name).isEmpty()) {
            return Optional.empty();
        }
        return lastVerdict(name).or(() -> groups.group(name).map(group -> verdictOn(name)));
    }

    /** Like {@link #find}, but any other name gets the status "unknown". */
    public Verdict verdictOn(String name) {
        return lastVerdict(name)
                .orElseGet(() -> Verdict.unknown(Application.blank(name, clock.instant()), whyNoVerdict()));
    }

    private String whyNoVerdict() {
        return diagnosisHealth()
                .map(health -> health.whyOverdue().or(this::whyIncomplete).orElse(NOT_SEEN))
                .orElse(MONITORING_OFF);
    }

    /** Returns the verdicts of the last diagnosis, including those on applications that have just been deleted. */
    public List<Verdict> diagnosed() {
        return verdicts.stream()
                .flatMap(Verdicts::names)
                .flatMap(name -> lastVerdict(name).stream())
                .toList();
    }

    /** Returns what this view may show of the last verdict on an application. */
    private Optional<Verdict> lastVerdict(String name) {
        return verdicts.flatMap(all -> all.find(name))
                .filter(verdict -> groups.shows(verdict.name()))
                .map(verdict -> groups.isRestricted() ? verdict.restrictedTo(groups::shows) : verdict);
    }

    /** Returns the number of exported problems of each kind that occurs, without groups never seen at a proxy. */
    public Map<Kind, Integer> problemCounts() {
        return diagnosed().stream()
                .filter(verdict -> !verdict.visibility().isOnlyListed())
                .flatMap(verdict -> verdict.findings().exported().stream())
                .collect(Collectors.toMap(kind -> kind, kind -> 1, Integer::sum));
    }

    /** Returns the timeline of an application, which may outlive all else that is known about it. May block. */
    public Optional<ApplicationTimeline> timeline(String name) {
        if (!groups.shows(name)) {
            return Optional.empty();
        }
        Verdict verdict = verdicts.flatMap(all -> all.find(name)).orElseGet(() -> verdictOn(name));
        return diagnosis
                .map(running -> running.timelines().of(verdict.application(), verdict.problems(), groups))
                .filter(found ->
                        !found.timeline().events().isEmpty() || find(name).isPresent());
    }

    /** Asks for the applications of other proxies, which a sidecar only reads while someone looks. */
    public void demandAll() {
        diagnosis.ifPresent(running -> running.fleet().demandAll());
    }

    /** Like {@link #demandAll}, for one application. */
    public void demand(String name) {
        if (!groups.shows(name)) {
            demandAll();
        } else if (!verdictOn(name).visibility().isFollowed()) {
            diagnosis.ifPresent(running -> running.fleet().demand(name));
        }
    }

    /** Returns why applications of other proxies may be missing. */
    public Optional<String> whyIncomplete() {
        return overview().whyIncomplete();
    }

    /** Returns why the instances of an application at other proxies may be missing. */
    public Optional<String> whyIncomplete(String name) {
        return lastVerdict(name)
                .map(verdict -> verdict.visibility().whyIncomplete())
                .orElseGet(this::whyIncomplete);
    }

    /** Returns why discovered applications may be missing, each with its fix. Empty while discovery is off. */
    public List<String> discoveryGaps() {
        return overview().discoveryGaps();
    }

    /** Returns the latest clients that brokers have kept out, unless this view is restricted to some applications. */
    public List<RejectedClient> rejectedClients() {
        return groups.isRestricted() ? List.of() : overview().rejectedClients();
    }

    private Verdicts.Overview overview() {
        return verdicts.map(Verdicts::overview).orElse(Verdicts.Overview.NONE);
    }
}
