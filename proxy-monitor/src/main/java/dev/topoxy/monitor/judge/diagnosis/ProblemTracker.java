package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.ProblemHistory.Entry;
import dev.topoxy.monitor.judge.diagnosis.ProblemHistory.Origin;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Timeliness;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the {@link ProblemHistory} of each application of a cluster, and tells listeners when a problem starts or ends.
 * One thread updates the histories, while other threads read them.
 *
 * <p>A gap in the observations, such as a restart or a pause of a proxy, must look neither like a recovery nor like a
 * new problem. If the rules stop finding a reported problem and a gap may be the reason, the problem stays open until
 * evidence refutes it. In the minute after a gap, new problems are only reported for single events and for waiting
 * records.
 *
 * <p>For example, an application is reported as stopped, and then this proxy restarts. The problem is restored from the
 * monitor's saved state, and no new start is announced. The problem is refuted as soon as a member runs or the lag is
 * zero. If it is neither refuted nor found again, it is forgotten about an hour after it was last found. A
 * forgotten problem is no longer reported, but is not said to have ended.
 *
 * <p>A problem that has ended while no proxy was running ends in the timeline when it was last seen.
 */
public final class ProblemTracker {

    private final BoundedMap<String, ProblemHistory> histories;

    /** When each application last had a definite status: healthy, or with problems. */
    private final BoundedMap<String, Instant> lastVerdicts;

    /**
     * For each application that has problems and no longer runs, its last such time before that. A stop is reported a
     * minute late, and the problems that were shown meanwhile do not contradict it.
     */
    private final BoundedMap<String, Instant> lastVerdictsBeforeStop;

    /** For each application that still has problems in its history, the time since which it has been working again. */
    private final BoundedMap<String, Instant> workingSince;

    private final LongSupplier nanoTime;
    private final long startNanos;
    private final List<Consumer<ProblemEvent>> listeners = new CopyOnWriteArrayList<>();

    public ProblemTracker(String cluster, HeapShare share, LongSupplier nanoTime) {
        histories = BoundedMap.firstCome(share, RetentionPeriods.RECENT, nanoTime);
        lastVerdicts = BoundedMap.firstCome(share, RetentionPeriods.RECENT, nanoTime);
        lastVerdictsBeforeStop = BoundedMap.firstCome(share, RetentionPeriods.RECENT, nanoTime);
        workingSince = BoundedMap.firstCome(share, RetentionPeriods.RECENT, nanoTime);
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
        subscribe(new ProblemLog(cluster));
    }

    /** Saves the reported problems across a restart of the proxy. A restored problem causes no new start event. */
    public void keepIn(Checkpoints checkpoints, InstantSource clock) {
        checkpoints.register(
                "problems",
                SavedProblems.class,
                name -> Optional.of(history(name).toSave())
                        .filter(saved -> !saved.problems().isEmpty()),
                (name, saved, savedAt) -> histories.put(
                        name, history(name).with(saved, clock.instant().truncatedTo(ChronoUnit.SECONDS))));
        subscribe(event -> checkpoints.saveSoon(event.application()));
    }

    /**
     * Returns whether a problem was already reported before this proxy started, according to the monitor's saved state.
     */
    public boolean wasReportedBefore(String application, Problem problem) {
        return history(application)
                .find(problem)
                .filter(entry -> entry.origin() != Origin.NEW)
                .isPresent();
    }

    /**
     * Returns the reported problems for display beside the application's figures. A topic that is no longer found to
     * fall behind gets its current lag instead of its last text.
     */
    public List<Problem> withCurrentLag(Application application) {
        ProblemHistory history = history(application.name());
        return history.reported().stream()
                .map(problem -> history.find(problem)
                        .filter(entry -> entry.origin() != Origin.RESTORED
                                && entry.foundAt().isBefore(history.time()))
                        .flatMap(entry -> LagDiagnosis.withCurrentLag(problem, entry.foundAt(), application))
                        .orElse(problem))
                .toList();
    }

    /** Returns the reported problems for the timeline, the most important one first. */
    public List<OpenProblem> open(String application) {
        return history(application).open();
    }

    public void subscribe(Consumer<ProblemEvent> listener) {
        listeners.add(listener);
    }

    /**
     * Records the problems that an application has now, and tells the listeners what has changed.
     *
     * @param isDeleted whether the brokers no longer have any offsets of the application's group
     * @param hasLostData whether data of the application has lately been dropped for lack of memory
     */
    public void update(
            Application application, List<Problem> found, Lineage lineage, boolean isDeleted, boolean hasLostData) {
        String name = application.name();
        ProblemHistory before = history(name);
        boolean recovers = !before.isEmpty() && Diagnosis.isWorking(application);
        // A gap in what this proxy sees does not undo a recovery.
        if (!found.isEmpty() || !application.hasRecentGap()) {
            workingSince.compute(
                    name, since -> recovers ? Objects.requireNonNullElse(since, application.time()) : null);
        }
        ProblemHistory after = before.after(
                credible(found, before, application).stream()
                        .map(problem -> withUnseenStart(problem, application))
                        .map(problem -> problem.kind().delaysOthers()
                                ? problem.affecting(before.find(problem)
                                        .map(entry -> entry.problem().affects())
                                        .orElseGet(() -> lineage.affectedBy(name)))
                                : problem)
                        .toList(),
                entry -> isStillBehind(entry, application, found)
                        || ((lacksObservations(entry, application) || lacksData(entry, application, hasLostData))
                                && !isRefuted(entry, application, found, isDeleted)),
                problem -> earliestStart(problem, application),
                application.declaredLimits(),
                application.time());
        noteVerdict(
                application,
                Stream.concat(before.reported().stream(), after.reported().stream())
                        .toList());
        List<ProblemEvent> changes = after.changesSince(
                before,
                name,
                entry ->
                        !isDeleted && isOutOfSight(entry, application) && !isRefuted(entry, application, found, false));
        if (after.isEmpty()) {
            histories.remove(name);
        } else if (changes.isEmpty() && !before.reported().isEmpty()) {
            // If longer texts do not fit, the problems stay with their previous texts.
            histories.tryPut(name, after);
        } else {
            histories.put(name, after);
        }
        changes.forEach(event -> listeners.forEach(listener -> listener.accept(event)));
    }

    /**
     * Leaves out the new problems that may only be caused by a gap in the observations. Single events are kept, and so
     * are records that wait according to the brokers' offsets, because a gap cannot cause those.
     */
    private static List<Problem> credible(List<Problem> found, ProblemHistory before, Application application) {
        boolean looksStopped = before.entries().stream().anyMatch(ProblemTracker::mayLookStopped);
        boolean hasCaughtUp =
                DiagnosisTimeouts.AFTER_PAUSE.hasPassed(application.observed().from(), application.time());
        List<Problem> credible = found.stream()
                .filter(problem -> !looksStopped || problem.kind() != Kind.STOPPED)
                .filter(problem -> hasCaughtUp
                        || problem.kind().isEvent()
                        || before.find(problem).isPresent())
                .collect(Collectors.toCollection(ArrayList::new));
        if (application.hasRecentGap()) {
            WaitingDiagnosis.of(
                            application,
                            Stream.concat(credible.stream(), before.explanations())
                                    .toList())
                    .ifPresent(credible::add);
        }
        // A stop that stays open while the lag is unknown already reports the records that were last seen to wait.
        if (before.reported().stream().anyMatch(each -> each.kind() == Kind.STOPPED)
                && cannotConfirmStop(application)) {
            credible.removeIf(problem ->
                    problem.kind() == Kind.NO_PROGRESS && before.find(problem).isEmpty());
        }
        return credible;
    }

    /**
     * Returns whether an application that was reported as falling behind has not begun to catch up. The rules find a
     * growing backlog sooner than one that only stays, so neither may be found for a while after the growth has ended.
     * They also find nothing while the partitions move to other members, whose speed is not known yet.
     */
    private static boolean isStillBehind(Entry entry, Application application, List<Problem> found) {
        boolean mayBeMoving = !DiagnosisTimeouts.TAKEOVER.isOverAfter(entry.missedFor());
        return entry.problem().kind() == Kind.FALLING_BEHIND
                && found.stream().noneMatch(other -> other.kind().delaysOthers())
                && application.offsets().partitions().stream()
                        .anyMatch(each -> each.timeliness() == Timeliness.LATE
                                || (mayBeMoving
                                        && !each.isKeepingUp()
                                        && each.trend().isEmpty()));
    }

    /**
     * Returns whether the rules may have missed a problem only because observations are lacking: this proxy has
     * restarted, a proxy was paused, or the observations of another proxy do not arrive.
     */
    private static boolean lacksObservations(Entry entry, Application application) {
        ObservedPeriod observed = application.observed();
        if (!observed.isComplete()) {
            return true;
        } else if (entry.problem().kind().isEvent()) {
            return false;
        }
        return entry.origin() == Origin.RESTORED
                ? !DiagnosisTimeouts.BEFORE_START.isOverAfter(
                        Duration.between(entry.foundAt(), application.time()).abs())
                : entry.foundAt().isBefore(observed.from())
                        && !DiagnosisTimeouts.TAKEOVER.isOverAfter(observed.since(entry.foundAt()));
    }

    /**
     * Returns whether the rules may have missed a problem only because the monitor no longer has the data that showed it.
     * Returns false once the group's partitions are gone too, so that a forgotten group releases all its memory.
     */
    private static boolean lacksData(Entry entry, Application application, boolean hasLostData) {
        Kind kind = entry.problem().kind();
        if (kind.isEvent() || application.offsets().partitions().isEmpty()) {
            return false;
        }
        // An application that may hang counts as stopped once its lag is unknown, but no rule then finds a stop.
        boolean replacesStop = kind == Kind.NO_PROGRESS && ApplicationState.of(application) == ApplicationState.STOPPED;
        return hasLostData
                || ((kind == Kind.STOPPED || replacesStop)
                        && entry.origin() != Origin.RESTORED
                        && cannotConfirmStop(application));
    }

    /** Returns whether the lag of a stopped group is out of date, or its former members are no longer known. */
    private static boolean cannotConfirmStop(Application application) {
        return switch (ApplicationState.of(application)) {
            case STOPPED -> application.offsets().lag().isEmpty();
            case UNKNOWN -> application.membership().equals(Membership.NONE);
            default -> false;
        };
    }

    /**
     * Returns whether this proxy could not have seen a problem end. No member runs, and either the problem could not be
     * confirmed for a while, or the offsets that showed it are gone.
     */
    private static boolean isOutOfSight(Entry entry, Application application) {
        boolean lacksOffsets = entry.problem().kind().showsInOffsets()
                && application.offsets().partitions().isEmpty();
        return !application.hasLiveMembers() && (entry.foundAt().isBefore(entry.last()) || lacksOffsets);
    }

    /**
     * Returns whether evidence shows that a problem is over. For waiting records, the offsets show that at once. An
     * error or a loop is only over if it does not come back for a while.
     */
    private boolean isRefuted(Entry entry, Application application, List<Problem> found, boolean isDeleted) {
        Kind kind = entry.problem().kind();
        Instant since = entry.problem().since();
        Instant works = workingSince.get(application.name());
        GroupOffsets offsets = application.offsets();
        // The offsets are only proof if all instances are known. Otherwise the partitions of an unseen instance may be
        // missing.
        boolean endsAtOnce = kind.showsInOffsets() && !application.instances().isPartial();
        if (found.stream().anyMatch(other -> other.kind() == kind) || (isDeleted && !kind.isCause())) {
            return true;
        } else if (endsAtOnce && entry.problem().isDelay() && offsets.isKeepingUp()) {
            return true;
        } else if (!application.observed().isComplete()) {
            return false;
        } else if (works != null && (endsAtOnce || DiagnosisTimeouts.TAKEOVER.hasPassed(works, application.time()))) {
            return true;
        }
        boolean isStopped = found.stream().anyMatch(other -> other.kind() == Kind.STOPPED);
        // If the cause of this problem has been found, the problem adds nothing and expires sooner. If only other
        // problems were found, it stays long enough for a loop to repeat.
        boolean isOutdated = found.stream()
                .map(Problem::kind)
                .map(other -> other.isCause() && kind.isEffectOf(other)
                        ? DiagnosisTimeouts.TAKEOVER
                        : DiagnosisTimeouts.SLOW_REPETITION)
                .anyMatch(timeout -> timeout.isOverAfter(entry.missedFor()));
        return switch (kind) {
            case STOPPED ->
                application.hasLiveMembers()
                        || offsets.runsElsewhere()
                        || offsets.lag().orElse(-1) == 0;
            case NO_PROGRESS -> isStopped || isOutdated || hasAdvanced(entry, offsets);
            case BROKER_UNAVAILABLE ->
                !mayLookStopped(entry) && (isStopped || application.obstacles().haveEndedSince(since));
            default -> (isStopped && (kind.isSymptom() || kind.showsInOffsets())) || (isOutdated && !kind.isCause());
        };
    }

    private static boolean hasAdvanced(Entry entry, GroupOffsets offsets) {
        Problem problem = entry.problem();
        return offsets.only(each -> problem.topic().equals(Optional.of(each.topic()))
                        && problem.partition().orElse(-1) == each.partition())
                .lastProgress()
                .filter(entry.foundAt()::isBefore)
                .isPresent();
    }

    /**
     * Returns whether a restored problem can make a running application look stopped. An outage or a restore may have
     * lasted until this proxy started, and the clients then need a while to join.
     */
    private static boolean mayLookStopped(Entry entry) {
        return entry.origin() == Origin.RESTORED
                && List.of(Kind.BROKER_UNAVAILABLE, Kind.RESTORING)
                        .contains(entry.problem().kind())
                && !DiagnosisTimeouts.OUTAGE.isOverAfter(entry.missedFor());
    }

    /**
     * Marks the start of a problem as unseen if its records began to wait before this proxy started. Their age does not
     * say when the problem began: an application with a backlog may have been working until a moment ago.
     */
    private Problem withUnseenStart(Problem problem, Application application) {
        if (!problem.kind().isAboutWaitingRecords()) {
            return problem;
        }
        Instant now = application.time();
        Instant proxyStart = now.minus(uptime());
        Instant arrival = now.minus(application.offsets().age().orElse(Duration.ZERO));
        Instant estimate =
                arrival.isBefore(proxyStart) && arrival.isBefore(problem.since()) ? arrival : problem.since();
        if (problem.kind() == Kind.STOPPED) {
            return new ApplicationAssessment(application).sawLastSignOfLife(proxyStart)
                    ? problem
                    : problem.foundAt(now, estimate);
        }
        return estimate.equals(problem.since()) ? problem : problem.foundAt(problem.since(), estimate);
    }

    private Duration uptime() {
        return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
    }

    /**
     * Returns the earliest start of a new problem, which is the first diagnosis after the application last had a
     * definite status. An earlier start would contradict the status that was shown. A new version waits while its
     * application is healthy, so its start contradicts nothing.
     */
    private Instant earliestStart(Problem problem, Application application) {
        if (problem.kind() == Kind.DEPLOYMENT_WAITING) {
            return Instant.EPOCH;
        }
        String name = application.name();
        return lastVerdictsBeforeStop
                .find(name)
                .filter(any -> problem.kind() == Kind.STOPPED)
                .or(() -> lastVerdicts.find(name))
                .map(verdict -> Collections.min(List.of(verdict.plus(Application.INTERVAL), application.time())))
                .orElse(Instant.EPOCH);
    }

    private void noteVerdict(Application application, List<Problem> shown) {
        String name = application.name();
        boolean isWorking = Diagnosis.isWorking(application);
        if (isWorking || application.hasLiveReaders() || shown.stream().anyMatch(each -> each.kind() == Kind.STOPPED)) {
            lastVerdictsBeforeStop.remove(name);
        } else if (!shown.isEmpty() && lastVerdictsBeforeStop.get(name) == null) {
            lastVerdictsBeforeStop.put(name, lastVerdicts.find(name).orElse(Instant.EPOCH));
        }
        if (isWorking || !shown.isEmpty()) {
            lastVerdicts.put(name, application.time());
        }
    }

    private ProblemHistory history(String application) {
        return Objects.requireNonNullElse(histories.get(application), ProblemHistory.NONE);
    }

    /** Returns the problems of an application, the most important one first. */
    public List<Problem> reported(String application) {
        return history(application).reported();
    }

    /** Returns the problems of an application that its operator has declared normal. They cause no events. */
    public List<Problem> ignored(String application) {
        return history(application).ignored();
    }

    public List<Kind> exported(String application) {
        return history(application).exported();
    }

    /** Returns the applications that have problems to export. */
    public List<String> applications() {
        return histories.keys();
    }
}
