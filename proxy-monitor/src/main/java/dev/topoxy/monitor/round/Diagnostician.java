package dev.topoxy.monitor.round;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.judge.diagnosis.AffectedTask;
import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.Lineage;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ProblemTracker;
import dev.topoxy.monitor.judge.diagnosis.StalledTaskDiagnosis;
import dev.topoxy.monitor.judge.diagnosis.UnknownStatusReason;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.judge.risk.RiskReport;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.report.timeline.TimelineRecorder;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic diagnosis of a cluster. For each application, it takes a snapshot, applies the rules for problems
 * and risks, updates the timeline, and publishes the result as a {@link Verdict}. One thread at a time diagnoses.
 */
public final class Diagnostician {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Diagnostician.class), Duration.ofMinutes(10));

    private static final String FAILED =
            "Topoxy's diagnosis of this application has failed, so what it shows may be out of date."
                    + " Look for an exception in Topoxy's log.";

    private static final String AWAITED = "Topoxy is reading what it knew about this application before it started.";

    private final ApplicationSnapshots snapshots;
    private final Fleet fleet;
    private final ClusterOffsets offsets;
    private final ProblemTracker problems;
    private final TimelineRecorder timelines;
    private final Checkpoints checkpoints;
    private final StableProblemTexts texts;
    private final DiagnosisHealth health;
    private final Verdicts verdicts;
    private final DiagnosisSchedule schedule = new DiagnosisSchedule();
    private final HeapShare share;
    private final HeapShare verdictsShare;
    private final InstantSource clock;

    /** Empty if the proxy shows the risks to nobody. The brokers are then spared the queries for risks. */
    private final Optional<RiskChecks> risks;

    private final BackgroundDescriptionTasks descriptions;

    public Diagnostician(
            String cluster,
            ApplicationSnapshots snapshots,
            Optional<RiskChecks> risks,
            Checkpoints checkpoints,
            Consumer<LineageExporter> updateLineage,
            HeapShare share,
            HeapShare verdictsShare,
            TaskRunner runner) {
        this.snapshots = snapshots;
        this.risks = risks;
        this.checkpoints = checkpoints;
        this.share = share;
        this.verdictsShare = verdictsShare;
        fleet = snapshots.fleet();
        offsets = snapshots.offsets();

        problems = new ProblemTracker(cluster, share, runner.clock()::nanoTime);
        timelines = new TimelineRecorder(share, runner);
        texts = new StableProblemTexts(share, runner.clock()::nanoTime);
        clock = runner.clock();
        health = new DiagnosisHealth(cluster, runner.clock()::nanoTime);
        verdicts = new Verdicts(verdictsShare, health);
        descriptions = new BackgroundDescriptionTasks(runner.newQueue("versions-" + cluster), updateLineage);
        problems.subscribe(timelines::record);
        problems.keepIn(checkpoints, runner.clock());
        offsets.keepIn(checkpoints);
        risks.ifPresent(checks -> checks.keepIn(checkpoints));
    }

    /** Says what the current sources cannot show, without waiting for the next diagnosis. */
    public void updateOverview() {
        verdicts.replace(snapshots.overview(checkpoints));
    }

    public ApplicationSources sources() {
        return snapshots.sources();
    }

    public Verdicts verdicts() {
        return verdicts;
    }

    public Fleet fleet() {
        return fleet;
    }

    public ProblemTracker problems() {
        return problems;
    }

    public Optional<RiskChecks> riskChecks() {
        return risks;
    }

    public DiagnosisHealth health() {
        return health;
    }

    public Instant startedAt() {
        return snapshots.startedAt();
    }

    public TimelineRecorder timelines() {
        return timelines;
    }

    /** Diagnoses the applications that are due. Called once per {@link Application#INTERVAL}. */
    public void diagnoseAll() {
        fleet.groups().sweep();
        Set<String> known = names();
        Set<String> skipped = schedule.startRun(known, fleet::observed);
        if (skipped.isEmpty() || !skipped.equals(known)) {
            descriptions.start(snapshots.sources(), known);
        }
        checkpoints.restore(known);
        checkpoints.betweenRestores(() -> replaceVerdicts(skipped));
    }

    private void replaceVerdicts(Set<String> skipped) {
        ApplicationSources sources = snapshots.sources();
        // The overview says whether the list of applications is complete. It is taken first and published last, so that
        // it never calls the list complete too early.
        Verdicts.Overview overview = snapshots.overview(checkpoints);
        offsets.recall(checkpoints, snapshots::observedNames);
        Set<String> names = names();
        TopicDirectory directory =
                TopicDirectory.inMemory(new DiagnosedTopics(sources.catalog(), names, verdicts, risks));
        Lineage lineage = new Lineage(directory::links);

        for (String name : names) {
            if (checkpoints.isAwaited(name)) {
                markUndiagnosed(name, AWAITED);
            } else if (skipped.contains(name)) {
                snapshots.skip(name);
            } else if (health.attempt(name, () -> diagnose(name, directory, lineage))
                    .isEmpty()) {
                markUndiagnosed(name, FAILED);
            }
        }
        verdicts.retain(names, offsets::deletion);
        verdicts.replace(overview);
        snapshots.traffic().setGroupsWithProblems(problems.applications());
        makeRoom(names);
        offsets.askBrokers();
        // The queries for risks are batches for all applications.
        if (skipped.isEmpty()) {
            risks.ifPresent(RiskChecks::askBrokers);
        }
        health.completed(!skipped.isEmpty());
        timelines.save();
        checkpoints.save(names);
    }

    /** Keeps stopped groups from crowding out running ones. The rest of a group's data follows once its name is gone. */
    private void makeRoom(Set<String> names) {
        // Right after a pause of this process, all groups look unused.
        if (!DiagnosisTimeouts.AFTER_PAUSE.hasPassed(fleet.groups().pauses().resumedAt(), clock.instant())) {
            return;
        }
        if (share.isCrowded() || verdictsShare.isNearlyFull()) {
            Map<String, GroupLifecycle> lives = new HashMap<>(verdicts.lives());
            boolean isStarved = lives.entrySet().stream().anyMatch(each -> lacksMemory(each.getKey(), each.getValue()));
            Set<String> own = new HashSet<>(offsets.groupIds());
            own.addAll(fleet.groups().groupIds());
            lives.keySet().retainAll(own);
            for (String name : DeadGroups.choose(lives, isStarved, clock.instant())) {
                snapshots.forget(name);
                log.warn(
                        "forgotten",
                        "The monitor is short of memory, and forgets stopped groups such as {}. To keep them, raise -Xmx.",
                        LogText.quoted(name));
            }
        }
        share.makeRoom(name -> !names.contains(name));
    }

    private boolean lacksMemory(String name, GroupLifecycle life) {
        return life.state() == GroupLifecycle.State.RUNNING
                && DiagnosisTimeouts.RESTART.isOverAfter(life.length())
                && (verdictsShare.isFull() || snapshots.shortage(name).isPresent());
    }

    private Set<String> names() {
        Set<String> names = snapshots.observedNames();
        names.addAll(problems.applications());
        return names;
    }

    /** Updates the problems and the timeline of an application, and publishes the result of its diagnosis. */
    private Verdict diagnose(String name, TopicDirectory directory, Lineage lineage) {
        Optional<GroupLifecycle> before = Optional.ofNullable(verdicts.lives().get(name));
        ApplicationSnapshots.Snapshot snapshot = snapshots.advance(
                name, before.filter(GroupLifecycle::isDeleted).isPresent(), checkpoints.downtime(name));
        Application application = snapshot.application();
        ApplicationTopics topics = directory.of(application);
        Optional<String> whyMembersUnknown = snapshots.whyMembersUnknown(name);
        List<Problem> found = new ArrayList<>(Diagnosis.of(application, whyMembersUnknown.isEmpty()));
        found.addAll(Diagnosis.ofShorterChangelogs(
                application,
                gap -> risks.map(checks -> checks.provesLoss(application, topics, gap))
                        .orElse(gap.isHarmful())));
        found.replaceAll(
                problem -> StalledTaskDiagnosis.withCause(problem, application, () -> flowOf(application, directory)));
        found.replaceAll(problem -> AffectedTask.addTo(problem, application, () -> flowOf(application, directory)));
        if (offsets.isOnlyListed(name)) {
            found.replaceAll(problem ->
                    problem.adding(FindingText.of("Topoxy has not seen this group use a proxy since it started.")));
        } else if (risks.isPresent()) {
            found.replaceAll(problem -> risks.get().withTopicSettings(application, problem));
            found.addAll(risks.get().inspect(application, topics, found));
        }
        List<Problem> open =
                Stream.concat(found.stream(), problems.reported(name).stream()).toList();
        GroupLifecycle life = before.orElseGet(() -> GroupLifecycle.of(application, startedAt()))
                .next(snapshot, open);
        verdicts.lives().put(name, life);
        problems.update(
                application,
                found,
                lineage,
                life.isDeleted(),
                snapshots.shortage(name).isPresent());
        List<Problem> reported = problems.reported(name);
        keepEvidence(application, application.hasLiveMembers() ? List.of() : reported);
        reported.stream()
                .filter(problem -> problem.kind() == Problem.Kind.FALLING_BEHIND)
                .flatMap(problem -> problem.topic().stream())
                .forEach(topic -> offsets.fallsBehind(name, topic));
        keepLearned(application);
        timelines.record(application, problems.open(name), snapshots.sources().catalog());
        Map<String, Reason> restoring = new HashMap<>();
        application.restores().tasks().forEach(task -> restoring.put(task, Reason.RESTORING));
        application.restores().stuckTasks().forEach(task -> restoring.put(task, Reason.STUCK));
        fleet.groups().restoring(name, restoring);
        if (Diagnosis.runsNowhere(application)) {
            fleet.groups().runsNowhere(name);
        }

        Optional<String> shortage = snapshots.shortage(name);
        Verdict verdict = new Verdict(
                Verdict.Snapshot.packed(application, topics),
                Optional.of(application.time()),
                // If the monitor has run out of memory, it may have dropped the evidence of a problem.
                shortage.or(() -> whyNotKnownToWork(application)),
                true,
                whyMembersUnknown.isEmpty() && Diagnosis.isStopped(application),
                findings(application, topics, problems.withCurrentLag(application)),
                snapshot.visibility());
        verdicts.put(verdict, !reported.isEmpty() || snapshots.exists(application));
        // Readers date the charts by the verdict, so these must not get ahead of it.
        snapshots.recordLag(application);
        if (found.isEmpty() && reported.isEmpty() && verdict.status() == Verdict.Status.HEALTHY) {
            schedule.foundHealthy(application);
        } else {
            schedule.reset(name);
        }
        if (life.isOver()) {
            snapshots.forget(name);
        }
        return verdict;
    }

    private Optional<TopicFlow> flowOf(Application application, TopicDirectory directory) {
        Optional<TopicFlow> flow = directory.flowOf(application);
        if (flow.isEmpty()) {
            descriptions.readSoon(application.name());
        }
        return flow;
    }

    /**
     * While an application is down with a problem, includes the proxies' last observations of it in the monitor's saved
     * state. The application no longer sends the requests that failed, so after a restart of this proxy only those
     * observations show the cause. Before its first commit, they are also the only record of what it reads.
     */
    private void keepEvidence(Application application, List<Problem> whileDown) {
        String name = application.name();
        boolean awaitsFirstCommit = !application.hasLiveMembers()
                && application.membership().kind().equals(Optional.of(GroupKind.STREAMS))
                && application.offsets().hasTopicWithoutCommits();
        checkpoints.includeSummaries(name, awaitsFirstCommit || !whileDown.isEmpty());
        if (awaitsFirstCommit) {
            fleet.renewKnownAt(name, application.offsets().lastRead());
        }
        if (whileDown.stream().anyMatch(problem -> problem.kind().isCause())) {
            fleet.renewRestored(name);
        }
    }

    /**
     * Saves the monitor's state soon after it has learned a normal duration for an application, such as a long commit
     * interval. Learning the duration may have caused an alarm, which would recur after a crash of the proxy.
     */
    private void keepLearned(Application application) {
        int learned = application.offsets().learned().size();
        Predicate<Verdict> knewAsMuch = last -> last.snapshot().learnedDurations() >= learned;
        if (learned > 0 && verdicts.find(application.name()).filter(knewAsMuch).isEmpty()) {
            checkpoints.saveSoon(application.name());
        }
    }

    private void markUndiagnosed(String name, String reason) {
        verdicts.put(withoutDiagnosis(name, reason), true);
        schedule.reset(name);
    }

    /**
     * Returns the last result of an application, marked as outdated for the given reason. If there is no earlier
     * result, returns one with the status "unknown".
     */
    private Verdict withoutDiagnosis(String name, String reason) {
        return verdicts.find(name).map(last -> last.outdated(reason)).orElseGet(() -> {
            Application blank = Application.blank(name, clock.instant());
            return Verdict.unknown(blank, reason, snapshots.visibility(blank, blank.offsets()));
        });
    }

    /** Returns why there is no evidence that an application works, or empty if there is such evidence. */
    private Optional<String> whyNotKnownToWork(Application application) {
        if (fleet.awaitsFirstSummaries()) {
            return fleet.whyMembersAreMissing(application.name())
                    .or(() -> Optional.of(UnknownStatusReason.reason(application)));
        }
        return Diagnosis.isWorking(application)
                ? Optional.empty()
                : Optional.of(UnknownStatusReason.reason(application));
    }

    private Verdict.Findings findings(Application application, ApplicationTopics topics, List<Problem> reported) {
        String name = application.name();
        return new Verdict.Findings(
                reported,
                problems.ignored(name),
                reported.stream()
                        .flatMap(problem -> texts.of(name, problem).stream())
                        .toList(),
                reported.stream()
                        .filter(problem -> problems.wasReportedBefore(name, problem))
                        .toList(),
                problems.exported(name),
                risks(application, topics),
                risks.flatMap(checks -> checks.inputRetention(application)));
    }

    private RiskReport risks(Application application, ApplicationTopics topics) {
        if (offsets.isOnlyListed(application.name())) {
            return RiskReport.ONLY_LISTED;
        }
        return risks.map(checks -> health.attempt(application.name(), () -> checks.report(application, topics))
                        .orElse(RiskReport.FAILED))
                .orElse(RiskReport.NONE);
    }

    /** Saves the monitor's state and the latest events of all timelines. Blocks for a few seconds. */
    public void close() {
        risks.ifPresent(RiskChecks::close);
        checkpoints.close(names());
        timelines.close(
                fleet.groups().groupIds(),
                name -> timelines.recordLast(
                        snapshots
                                .advance(name, verdicts.isDeleted(name), checkpoints.downtime(name))
                                .application(),
                        problems.open(name),
                        snapshots.sources().catalog()));
    }
}
