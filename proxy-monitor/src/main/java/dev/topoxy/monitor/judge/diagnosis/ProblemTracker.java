package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.ProblemHistory.Entry;
import dev.topoxy.monitor.judge.diagnosis.ProblemHistory.Origin;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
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
 * One thread updates it, while others read.
 *
 * <p>A gap in the observations, such as a restart or a pause of a proxy, must not look like a recovery or a new
 * problem. So a reported problem that the rules no longer find is kept if the gap may explain that, until evidence
 * refutes it. In the minute after a gap, only single events and waiting records become new problems.
 *
 * <p>For example, an application is reported as stopped, and this proxy restarts. The problem returns from the
 * checkpoint without starting again. It is refuted as soon as a member runs or the lag is zero. If it is neither
 * refuted nor found again, it ends about an hour after it was last found.
 */
public final class ProblemTracker {

    private final BoundedMap<String, ProblemHistory> histories;

    /** When each application was last shown as healthy or with problems, and not as unknown. */
    private final BoundedMap<String, Instant> lastVerdicts;

    /** Since when each application that still has problems has worked. */
    private final BoundedMap<String, Instant> workingSince;

    private final LongSupplier nanoTime;
    private final long startNanos;
    private final List<Consumer<ProblemEvent>> listeners = new CopyOnWriteArrayList<>();

    public ProblemTracker(String cluster, HeapShare share, LongSupplier nanoTime) {
        histories = new BoundedMap<>(share, RetentionPeriods.RECENT, nanoTime);
        lastVerdicts = new BoundedMap<>(share, RetentionPeriods.RECENT, nanoTime);
        workingSince = new BoundedMap<>(share, RetentionPeriods.RECENT, nanoTime);
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
        subscribe(new ProblemLog(cluster));
    }

    /** Keeps the reported problems across a restart. Those that are restored do not start again. */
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

    /** Returns whether a problem was already reported before this proxy started, as far as its store tells. */
    public boolean wasReportedBefore(String application, Problem problem) {
        return history(application)
                .find(problem)
                .filter(entry -> entry.origin() != Origin.NEW)
                .isPresent();
    }

    public void subscribe(Consumer<ProblemEvent> listener) {
        listeners.add(listener);
    }

    /**
     * Records the problems that an application has now, and tells the listeners what has changed.
     *
     * @param isDeleted whether the brokers have no offsets of its group any more
     */
    public void update(Application application, List<Problem> found, Lineage lineage, boolean isDeleted) {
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
                        .map(problem -> backdated(problem, application))
                        .map(problem -> problem.kind().delaysOthers()
                                ? problem.affecting(before.find(problem)
                                        .map(entry -> entry.problem().affects())
                                        .orElseGet(() -> lineage.affectedBy(name)))
                                : problem)
                        .toList(),
                entry -> lacksObservations(entry, application) && !isRefuted(entry, application, found, isDeleted),
                earliestStart(application),
                application.declaredLimits(),
                application.time());
        if (!before.reported().isEmpty() || !after.reported().isEmpty() || Diagnosis.isWorking(application)) {
            lastVerdicts.tryPut(name, application.time());
        }
        if (after.isEmpty()) {
            histories.remove(name);
        } else {
            histories.put(name, after);
        }
        after.changesSince(before, name).forEach(event -> listeners.forEach(listener -> listener.accept(event)));
    }

    /**
     * Leaves out new problems that a gap in the observations may have faked. A gap cannot fake single events, or
     * records that wait according to the brokers' offsets.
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
        return credible;
    }

    /** Returns whether the rules may only miss a problem because of a restart, a pause, or summaries that do not arrive. */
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

    /** The offsets show at once that records no longer wait. An error or a loop is only over if it does not come back. */
    private boolean isRefuted(Entry entry, Application application, List<Problem> found, boolean isDeleted) {
        Kind kind = entry.problem().kind();
        Instant works = workingSince.get(application.name());
        // The partitions of an instance that has not shown itself may be missing.
        boolean endsAtOnce = kind.showsInOffsets() && !application.instances().isPartial();
        if (found.stream().anyMatch(other -> other.kind() == kind) || (isDeleted && !kind.isCause())) {
            return true;
        } else if (endsAtOnce
                && entry.problem().isDelay()
                && application.offsets().isKeepingUp()) {
            return true;
        } else if (!application.observed().isComplete()) {
            return false;
        } else if (works != null && (endsAtOnce || DiagnosisTimeouts.TAKEOVER.hasPassed(works, application.time()))) {
            return true;
        }
        GroupOffsets offsets = application.offsets();
        boolean isStopped = found.stream().anyMatch(other -> other.kind() == Kind.STOPPED);
        // Beside its cause, an effect adds nothing. Beside other problems, a loop gets the time to repeat.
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
                !mayLookStopped(entry)
                        && (isStopped
                                || application
                                        .obstacles()
                                        .haveEndedSince(entry.problem().since()));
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

    /** An outage or a restore may have lasted until this proxy started. Clients then need a while to join. */
    private static boolean mayLookStopped(Entry entry) {
        return entry.origin() == Origin.RESTORED
                && List.of(Kind.BROKER_UNAVAILABLE, Kind.RESTORING)
                        .contains(entry.problem().kind())
                && !DiagnosisTimeouts.OUTAGE.isOverAfter(entry.missedFor());
    }

    /** If records have waited since before this proxy started, it has not seen their problem begin. */
    private Problem backdated(Problem problem, Application application) {

        return application
                .offsets()
                .age()
                .filter(age -> problem.kind().isAboutWaitingRecords() && age.compareTo(uptime()) > 0)
                .map(application.time()::minus)
                .filter(problem.since()::isAfter)
                .map(problem::startingAt)
                .orElse(problem);
    }

    private Duration uptime() {
        return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
    }

    /** Returns the time of the diagnosis after the last verdict. An earlier start would contradict that verdict. */
    private Instant earliestStart(Application application) {
        Instant verdict = lastVerdicts.get(application.name());
        return verdict == null
                ? Instant.EPOCH
                : Collections.min(List.of(verdict.plus(Application.INTERVAL), application.time()));
    }

    private ProblemHistory history(String application) {
        return Objects.requireNonNullElse(histories.get(application), ProblemHistory.NONE);
    }

    /** Returns the problems of an application, the leading one first. */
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
