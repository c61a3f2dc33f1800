package dev.topoxy.monitor.view;

import dev.topoxy.filters.coordinator.version.DescriptionSizes;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.BrokerTopic;
import dev.topoxy.monitor.model.topic.MissingTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.report.timeline.ApplicationTimeline;
import dev.topoxy.monitor.round.ApplicationSources;
import dev.topoxy.monitor.round.DiagnosisHealth;
import dev.topoxy.monitor.round.Diagnostician;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.round.Verdicts;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A read-only view of a cluster's applications, for one user of the web page, the API or the metrics. The view returns
 * the result of each application's last diagnosis (a {@link Verdict}), and the current topologies and deployments.
 *
 * <p>A view can be restricted to the applications that its user may see. It then behaves as if the other applications
 * did not exist, and the restriction cannot be lifted. Thread-safe; methods do not block unless they say so.
 */
public final class Applications implements TopicDirectory.Sources {

    /**
     * The message that explains why the state of applications is unknown while they are not
     * {@linkplain #isMonitored monitored}.
     */
    public static final String MONITORING_OFF =
            "Monitoring is off. For lag and problems, set monitor.applications to true.";

    private static final String NOT_SEEN =
            "No member is known to run. One that has just started appears within seconds.";

    /** A diagnosis result with its sort keys, which are too costly to compute in each comparison. */
    private record Ranked(Status status, Urgency urgency, Verdict verdict) {
        static final Comparator<Ranked> MOST_URGENT_FIRST = Comparator.comparing(Ranked::status)
                .thenComparing(Ranked::urgency)
                .thenComparing(each -> each.verdict.name());
    }

    /** The catalog also decides which applications this view shows. */
    private final GroupCatalog groups;

    private final LiveMetrics metrics;
    private final Optional<Diagnostician> diagnosis;
    private final Optional<Verdicts> verdicts;
    private final Optional<BrokerQueries> brokers;
    private final Optional<MissingTopics> missingTopics;
    private final DescriptionSizes sizes;
    private final InstantSource clock;
    private final Runnable stopIfCancelled;

    private Applications(
            GroupCatalog groups,
            LiveMetrics metrics,
            Optional<Diagnostician> diagnosis,
            Optional<BrokerQueries> brokers,
            Optional<MissingTopics> missingTopics,
            InstantSource clock,
            Runnable stopIfCancelled) {
        this.stopIfCancelled = stopIfCancelled;
        this.brokers = brokers;
        this.missingTopics = missingTopics;
        this.groups = groups;
        this.metrics = metrics;
        this.diagnosis = diagnosis;
        this.clock = clock;
        verdicts = diagnosis.map(Diagnostician::verdicts);
        sizes = new DescriptionSizes(groups);
    }

    /**
     * Returns a view of all applications. It is valid until the sources of the diagnosis are replaced.
     *
     * @param brokers the queries that a user's request may send
     */
    public static Applications of(Diagnostician diagnosis, Optional<BrokerQueries> brokers, InstantSource clock) {
        ApplicationSources sources = diagnosis.sources();
        return new Applications(
                sources.catalog(),
                sources.metrics(),
                Optional.of(diagnosis),
                brokers,
                Optional.empty(),
                clock,
                () -> {});
    }

    /** Returns a view for a cluster whose monitor is off. */
    public static Applications unmonitored(GroupCatalog groups, InstantSource clock) {
        return new Applications(
                groups, LiveMetrics.NONE, Optional.empty(), Optional.empty(), Optional.empty(), clock, () -> {});
    }

    /** Returns the same view, which also tells which topics the brokers do not have. */
    public Applications with(MissingTopics missing) {
        return new Applications(groups, metrics, diagnosis, brokers, Optional.of(missing), clock, stopIfCancelled);
    }

    /** Returns a narrower view that only shows the applications whose names match. */
    public Applications restrictedTo(Predicate<String> names) {
        return new Applications(
                groups.restrictedTo(names), metrics, diagnosis, brokers, missingTopics, clock, stopIfCancelled);
    }

    /** Returns the same view for one request, with a check that throws once nobody waits for the response. */
    public Applications cancellable(Runnable check) {
        return new Applications(groups, metrics, diagnosis, brokers, missingTopics, clock, check);
    }

    /** Throws if the request of this view has been cancelled. Call it before each step that may block. */
    @Override
    public void stopIfCancelled() {
        stopIfCancelled.run();
    }

    /** Returns false if monitoring is off, so that only topologies and deployments are known. */
    public boolean isMonitored() {
        return diagnosis.isPresent();
    }

    /** Returns the stored descriptions and the deployments of these applications. */
    @Override
    public GroupCatalog groups() {
        return groups;
    }

    /** Returns the queries that a user's request may send, or empty while monitoring is off. They are not restricted. */
    public Optional<BrokerQueries> brokers() {
        return brokers;
    }

    /** Returns those of some topics that the brokers are known not to have, sorted. Blocks for a second at most. */
    public Set<String> missingAmong(Collection<String> topics) {
        return missingTopics.<Set<String>>map(known -> known.among(topics)).orElse(Set.of());
    }

    /** Asks the brokers about a topic, and lets the other views agree with the answer. Blocks. */
    public Optional<BrokerTopic> askBrokers(String topic) {
        Optional<BrokerTopic> answer = brokers.map(queries -> BrokerTopic.ask(queries, topic, stopIfCancelled));
        answer.ifPresent(found -> missingTopics.ifPresent(known -> known.record(topic, found.isMissing())));
        return answer;
    }

    @Override
    public Optional<Application> lastSnapshot(String name) {
        return lastVerdict(name).map(Verdict::application);
    }

    @Override
    public Set<String> seenTopics(String name) {
        return lastVerdict(name).map(verdict -> verdict.snapshot().topics()).orElse(Set.of());
    }

    @Override
    public Optional<RequestedTopics> requestedTopics(String name, Instant since) {
        return diagnosis
                .filter(any -> groups.shows(name))
                .flatMap(Diagnostician::riskChecks)
                .flatMap(checks -> checks.requestedTopics(name, since));
    }

    /** Returns whether this proxy learns what other proxies see. */
    public boolean isShared() {
        return diagnosis.filter(running -> running.fleet().isShared()).isPresent();
    }

    public DescriptionSizes sizes() {
        return sizes;
    }

    /** Returns the applications whose clients have reported metrics that this proxy can export. */
    public List<String> reporting() {
        return metrics.groupIdsForExport().stream().filter(groups::shows).toList();
    }

    /** Returns the metrics that the clients of an application have reported to this proxy, and that are still valid. */
    public Optional<ApplicationMetrics> reportedHere(Application application) {
        String name = application.name();
        return groups.shows(name) ? metrics.receivedHere(name, application::isStillValid) : Optional.empty();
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

    /** Returns the sorted ids of all known groups, including plain consumers. */
    @Override
    public List<String> names() {
        return Stream.concat(groups.allIds().stream(), diagnosed().stream().map(Verdict::name))
                .distinct()
                .sorted()
                .toList();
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

    /**
     * Returns the diagnosis result of an application, if the application is known. A deleted application is still
     * returned for as long as its topology description is stored.
     */
    public Optional<Verdict> find(String name) {
        if (verdicts.filter(all -> all.isGone(name)).isPresent()
                && groups.summary(name).isEmpty()) {
            return Optional.empty();
        }
        return lastVerdict(name).or(() -> groups.group(name).map(group -> verdictOn(name)));
    }

    /** Like {@link #find}, but returns a result with the status "unknown" for a name that has not been diagnosed. */
    public Verdict verdictOn(String name) {
        return lastVerdict(name)
                .orElseGet(() -> Verdict.unknown(Application.blank(name, clock.instant()), whyNoVerdict()));
    }

    /** Returns whether an application has recently lost all its committed offsets, and has no members or problems. */
    public boolean isDeleted(String name) {
        return groups.shows(name) && verdicts.filter(all -> all.isDeleted(name)).isPresent();
    }

    private String whyNoVerdict() {
        return diagnosisHealth()
                .map(health -> health.whyOverdue().or(this::whyIncomplete).orElse(NOT_SEEN))
                .orElse(MONITORING_OFF);
    }

    /** Returns the results of the last diagnosis, including those of applications that have just been deleted. */
    public List<Verdict> diagnosed() {
        return verdicts.stream()
                .flatMap(Verdicts::names)
                .flatMap(name -> lastVerdict(name).stream())
                .toList();
    }

    /** Returns the last diagnosis result of an application, without the parts that this view must not show. */
    public Optional<Verdict> lastVerdict(String name) {
        return verdicts.flatMap(all -> all.find(name))
                .filter(verdict -> groups.shows(verdict.name()))
                .map(verdict -> groups.isRestricted() ? verdict.restrictedTo(groups::shows) : verdict);
    }

    /**
     * Returns the number of problems of each kind, for the exported metrics. Groups that have never been seen at a
     * proxy are not counted.
     */
    public Map<Kind, Integer> problemCounts() {
        return diagnosed().stream()
                .filter(verdict -> !verdict.visibility().isOnlyListed())
                .flatMap(verdict -> verdict.findings().exported().stream())
                .collect(Collectors.toMap(kind -> kind, kind -> 1, Integer::sum));
    }

    /**
     * Returns the recent events of an application. They may still exist when nothing else is known about the
     * application. May block.
     */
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

    /**
     * Requests the data of all applications at other proxies. A sidecar only reads that data while a user is looking at
     * it.
     */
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

    /** Returns why applications that had stopped before this proxy started may be missing. */
    public Optional<String> whyStoppedAreMissing() {
        return overview().whyStoppedAreMissing();
    }

    /** Returns whether the {@link #list} is known to have all applications. */
    public boolean isComplete() {
        return groups.isLoaded()
                && whyIncomplete().isEmpty()
                && whyStoppedAreMissing().isEmpty()
                && discoveryGaps().isEmpty();
    }

    /** Returns why instances of an application may be missing if they use other proxies. */
    public Optional<String> whyIncomplete(String name) {
        return lastVerdict(name)
                .map(verdict -> verdict.visibility().whyIncomplete())
                .orElseGet(this::whyIncomplete);
    }

    /**
     * Returns why applications that use no proxy may be missing, each reason with its fix. The list is empty while the
     * discovery of such applications is off.
     */
    public List<String> discoveryGaps() {
        return overview().discoveryGaps();
    }

    /**
     * Returns the latest clients that the brokers have rejected. The list is empty if this view is restricted to some
     * applications.
     */
    public List<RejectedClient> rejectedClients() {
        return groups.isRestricted() ? List.of() : overview().rejectedClients();
    }

    private Verdicts.Overview overview() {
        return verdicts.map(Verdicts::overview).orElse(Verdicts.Overview.NONE);
    }
}
