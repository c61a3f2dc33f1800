package dev.topoxy.filters.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.filters.monitor.judge.diagnosis.Lineage;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem;
import dev.topoxy.filters.monitor.judge.diagnosis.ProblemTracker;
import dev.topoxy.filters.monitor.judge.risk.RiskChecks;
import dev.topoxy.filters.monitor.judge.risk.RiskReport;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.ClusterOffsets;
import dev.topoxy.filters.monitor.report.timeline.TimelineRecorder;
import dev.topoxy.filters.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.filters.monitor.share.fleet.Fleet;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the rules to all applications of a cluster, and keeps their problems and timelines. One thread at a time
 * diagnoses, while others read.
 */
final class Diagnostician {

    private final Snapshots snapshots;
    private final Fleet fleet;
    private final ClusterOffsets offsets;
    private final ProblemTracker problems;
    private final TimelineRecorder timelines;
    private final Checkpoints checkpoints;
    private final SteadyTexts texts;
    private final Instant startedAt;
    private final DiagnosisHealth health;

    /** Empty if nobody can look at the risks, so that the brokers are not asked. */
    private final Optional<RiskChecks> risks;

    /** A store may take seconds, which must not delay the diagnosis. */
    private final TaskQueue versionUpdates;

    Diagnostician(
            String cluster,
            Snapshots snapshots,
            Optional<RiskChecks> risks,
            Checkpoints checkpoints,
            HeapShare share,
            TaskRunner runner) {
        this.snapshots = snapshots;
        this.risks = risks;
        this.checkpoints = checkpoints;
        fleet = snapshots.fleet();
        offsets = snapshots.offsets();

        problems = new ProblemTracker(cluster, share, runner.clock()::nanoTime);
        timelines = new TimelineRecorder(share, runner);
        texts = new SteadyTexts(share, runner.clock()::nanoTime);
        startedAt = runner.clock().instant();
        health = new DiagnosisHealth(cluster, runner.clock()::nanoTime);
        versionUpdates = runner.newQueue("versions-" + cluster);
        problems.subscribe(timelines::record);
        problems.keepIn(checkpoints, runner.clock());
        offsets.keepIn(checkpoints);
    }

    ProblemTracker problems() {
        return problems;
    }

    RiskReport risks(Application application) {
        if (offsets.isOnlyListed(application.name())) {
            return RiskReport.ONLY_LISTED;
        }
        return risks.map(checks -> health.attempt(application.name(), () -> checks.report(application))
                        .orElse(RiskReport.FAILED))
                .orElse(RiskReport.NONE);
    }

    DiagnosisHealth health() {
        return health;
    }

    SteadyTexts texts() {
        return texts;
    }

    Instant startedAt() {
        return startedAt;
    }

    TimelineRecorder timelines() {
        return timelines;
    }

    /** Notes that the process runs, so that a pause can be noticed, and diagnoses. Called once per {@link Application#INTERVAL}. */
    void tick() {
        fleet.groups().pauses().tick();
        diagnoseAll();
    }

    /** Looks for problems in all applications. May block to read descriptions. */
    void diagnoseAll() {
        ApplicationSources sources = snapshots.sources();
        if (versionUpdates.isIdle() && sources.versions().needsUpdate()) {
            versionUpdates.execute(sources.versions()::update);
        }
        checkpoints.restore(snapshots.observedNames());
        Set<String> troubled = problems.applications().stream()
                .filter(name -> !problems.reported(name).isEmpty())
                .collect(Collectors.toSet());
        snapshots.alsoList(troubled);
        offsets.recall(sources.catalog(), checkpoints, snapshots::observedNames, troubled);
        Set<String> names = names();
        names.removeIf(checkpoints::isAwaited);
        Lineage lineage = new Lineage(sources.catalog(), sources.metrics(), names);

        Set<String> working = new HashSet<>();
        Set<String> failed = new HashSet<>();
        for (String name : names) {
            Optional<Boolean> works = health.attempt(name, () -> diagnose(name, lineage));
            if (works.isEmpty()) {
                failed.add(name);
            } else if (works.get()) {
                working.add(name);
            }
        }
        offsets.askBrokers();
        risks.ifPresent(RiskChecks::askBrokers);
        problems.working(working);
        health.completed(failed);
        timelines.save();
        checkpoints.save(names);
    }

    private Set<String> names() {
        Set<String> names = snapshots.observedNames();
        names.addAll(problems.applications());
        return names;
    }

    /** Updates the problems and the timeline of an application, and returns whether it evidently works. */
    private boolean diagnose(String name, Lineage lineage) {
        Application application = snapshots.advance(name);
        List<Problem> found = new ArrayList<>(Diagnosis.of(application, snapshots.knowsMembers(name)));
        found.addAll(Diagnosis.ofShorterChangelogs(
                application,
                gap -> risks.map(checks -> checks.provesLoss(application, gap)).orElse(gap.isHarmful())));
        if (offsets.isOnlyListed(name)) {
            found.replaceAll(problem -> problem.adding("Topoxy has not seen this group use a proxy since it started."));
        } else if (risks.isPresent()) {
            risks.get().note(application);
            found.addAll(risks.get().lossesAhead(application, found));
        }
        problems.update(application, found, lineage, offsets.isDeleted(name));
        keepEvidence(application);
        timelines.record(
                application, problems.reported(name), snapshots.sources().catalog());
        Map<String, Reason> restoring = new HashMap<>();
        application.restores().tasks().forEach(task -> restoring.put(task, Reason.RESTORING));
        application.restores().stuckTasks().forEach(task -> restoring.put(task, Reason.STUCK));
        fleet.groups().restoring(name, restoring);

        return problems.evidentlyWorks(application) && !fleet.awaitsFirstSummaries();
    }

    /** An application that is down does not repeat what has ended it, so only the summaries can tell the cause. */
    private void keepEvidence(Application application) {
        List<Problem> whileDown = application.hasLiveReaders() ? List.of() : problems.reported(application.name());
        checkpoints.includeSummaries(application.name(), !whileDown.isEmpty());
        if (whileDown.stream().anyMatch(problem -> problem.kind().isCause())) {
            fleet.renewRestored(application.name());
        }
    }

    Optional<Duration> inputRetention(Application application) {
        return risks.flatMap(checks -> checks.inputRetention(application));
    }

    /** Stores the checkpoints, and the latest events of all timelines. Blocks for a few seconds. */
    void close() {
        risks.ifPresent(RiskChecks::close);
        checkpoints.close(names());
        timelines.close(
                fleet.groups().groupIds(),
                name -> timelines.recordLast(
                        snapshots.of(name),
                        problems.reported(name),
                        snapshots.sources().catalog()));
    }
}
