package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.FailureLoop.Round;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds instances that keep restarting, and threads that keep being replaced. In such a loop, each new member ends soon
 * after it has joined. That distinguishes a loop from a rolling restart or from scaling, where the new members stay.
 */
final class RestartDiagnosis {

    private final Application application;
    private final List<Run> runs;
    private final boolean hasSignsOfFailure;

    private RestartDiagnosis(Application application) {
        this.application = application;
        runs = application.memberHistory().runs();
        hasSignsOfFailure = hasSignsOfFailure(application);
    }

    static List<Problem> of(Application application) {
        List<Run> runs = application.memberHistory().runs();
        if (runs.size() < FailureLoop.ROUNDS
                || runs.stream()
                        .allMatch(run -> run.left().isEmpty()
                                && application.stateOf(run.member()).isAlive())) {
            return List.of();
        }
        RestartDiagnosis diagnosis = new RestartDiagnosis(application);
        return Stall.of(application).flatMap(diagnosis::withoutProgress).or(diagnosis::withProgress).stream()
                .toList();
    }

    /**
     * Finds a restart loop in which the application makes no progress. The runs of all instances count together,
     * because a record that cannot be processed crashes whichever instance gets its partition.
     */
    private Optional<Problem> withoutProgress(Stall stall) {
        List<Run> ended = inSuccession(runs.stream().filter(run -> isRestartDuring(stall, run) && mayHaveFailed(run)));
        FailureLoop loop = FailureLoop.ofRuns(application, rounds(ended), Optional.of(stall));
        if (loop.size() == 0) {
            return Optional.empty();
        }
        Optional<Run> current = successor(ended, runs);
        int restarts = loop.size() + (current.isPresent() ? 1 : 0);
        // The loop is over if the current run lasts longer, because that run is restoring state or waiting for
        // something. If there is no current run, the loop stays open for a while, because the failing record is still
        // there.
        boolean isOver = current.filter(run -> loop.isOutlastedBy(round(run))).isPresent()
                || DiagnosisTimeouts.SLOW_REPETITION.hasPassed(
                        current.map(Run::end).orElse(loop.end()), application.time());
        if (restarts < FailureLoop.ROUNDS || isOver) {
            return Optional.empty();
        }
        boolean threads = areReplacedThreads(ended, loop);
        Kind kind = threads ? Kind.THREAD_LOOP : Kind.RESTART_LOOP;
        String title = (threads ? "Threads were replaced " : "Restarted ") + restarts + " times";
        // Only fetches after the first run count, because the former owner of a partition may still fetch during that
        // run.
        Instant firstEnd = ended.get(ended.size() - loop.size()).end();
        if (stall.partitions().stream()
                .flatMap(each -> each.fetchedAt().stream())
                .noneMatch(firstEnd::isBefore)) {
            FindingText text = FindingText.of("Records wait, and Topoxy has not seen the last runs fetch them.")
                    .nextStep(whereToLook(last(ended), threads));
            return Optional.of(Problem.of(kind, "", title, text, loop.start()));
        }
        FindingText text = FindingText.of(stall.alternatives())
                .nextStep(whereToLook(last(ended), threads))
                .nextStep(Advice.EXCEPTIONS);
        return Optional.of(stall.locate(
                Problem.of(kind, "", title + " without getting past " + stall.position(), text, loop.start()),
                application));
    }

    /**
     * Returns whether a run is a restart during the period without progress. The first start of a new application is
     * not a restart. A run that began shortly before the period also counts: if the last commit was lost together with
     * a sidecar, the lack of progress is only noticed after the first restart.
     */
    private boolean isRestartDuring(Stall stall, Run run) {
        if (stall.hasCommitted() && run.start().isAfter(stall.since())) {
            return true;
        }
        return !DiagnosisTimeouts.COMMIT.hasPassed(run.start(), stall.since())
                && runs.stream().anyMatch(run::follows);
    }

    private Optional<Problem> withProgress() {
        return runs.stream()
                .collect(Collectors.groupingBy(run -> run.client().replica(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofReplica -> withProgress(ofReplica).stream())
                .findFirst();
    }

    private Optional<Problem> withProgress(List<Run> ofReplica) {
        List<Run> failed = inSuccession(ofReplica.stream().filter(this::hasFailed));
        FailureLoop loop = FailureLoop.ofRuns(application, rounds(failed), Optional.empty());
        if (!loop.isLoop()) {
            return Optional.empty();
        }
        boolean isOver = successor(failed, ofReplica)
                .map(run -> hasEnded(run) || loop.isOverdueAt(run.start()) || loop.isOutlastedBy(round(run)))
                .orElseGet(() -> loop.isOverdueAt(application.time()));
        if (isOver) {
            return Optional.empty();
        }
        boolean threads = areReplacedThreads(failed, loop);
        return Optional.of(Problem.of(
                threads ? Kind.THREAD_LOOP : Kind.RESTART_LOOP,
                "",
                last(failed).client().instance() + (threads ? " keeps replacing its threads" : " keeps restarting"),
                FindingText.of((threads ? "A thread" : "It") + " has ended " + loop.size() + " times in "
                                + HumanReadable.duration(Duration.between(loop.start(), loop.end()))
                                + ", lately within " + HumanReadable.duration(loop.longestRound()) + " of its start.")
                        .nextStep(whereToLook(last(failed), threads)),
                loop.start()));
    }

    /**
     * Returns where to look for the cause. A thread is only replaced after an exception, but a process can also be
     * killed by its platform.
     */
    private static String whereToLook(Run run, boolean threads) {
        return (threads ? "Look" : "Unless a memory limit or a liveness probe ends it, look")
                + " for an exception in the log of " + run.client().located() + ".";
    }

    private boolean hasEnded(Run run) {
        return run.left().isPresent() || application.stateOf(run.member()) == MemberState.GONE;
    }

    private boolean mayHaveFailed(Run run) {
        boolean mayBeRemoved = !hasSignsOfFailure && run.left().isPresent() && isReplacedThread(run);
        return (hasEndedSoon(run) || wasRestartedSoon(run)) && !mayBeRemoved;
    }

    /**
     * Returns whether there is evidence that threads have failed. A thread that is stopped with
     * {@code removeStreamThread} leaves the group just like a failed thread, but commits its work first.
     */
    private static boolean hasSignsOfFailure(Application application) {
        Instant blockedSince = application.time().minus(application.offsets().blockedAfter());
        return application.metrics().processes().stream()
                        .anyMatch(process -> process.failedThreads().orElse(0) > 0)
                || application.positionHistory().breaks().stream()
                        .anyMatch(each -> each.cause() == OffsetBreak.Cause.INTERRUPTED)
                || Stall.of(application)
                        .map(Stall::since)
                        .filter(blockedSince::isAfter)
                        .isPresent();
    }

    private boolean hasEndedSoon(Run run) {
        // A client that was too slow to poll leaves the group, but keeps running.
        return hasEnded(run)
                && !run.left().equals(Optional.of(RebalanceTrigger.POLL_TIMEOUT))
                && !DiagnosisTimeouts.SLOW_REPETITION.isOverAfter(run.length());
    }

    /**
     * Returns whether a member has stopped sending heartbeats, and another process has started in its place. The old
     * member stays listed until its session expires.
     */
    private boolean wasRestartedSoon(Run run) {
        // A classic group only accepts the next process after the old session has expired. So in a classic group, a
        // process that is already running must be another instance.
        return application.membership().protocol().equals(Optional.of(Protocol.STREAMS))
                && application.stateOf(run.member()) == MemberState.SILENT
                && !DiagnosisTimeouts.SLOW_REPETITION.isOverAfter(run.length())
                && runs.stream()
                        .anyMatch(next -> next.follows(run)
                                && next.client().replica().equals(run.client().replica())
                                && !next.client().isInProcessOf(run.client()));
    }

    /**
     * Returns whether a run has ended in a failure. A short run of a plain consumer is not enough evidence, because the
     * consumer may be a job that has finished its work.
     */
    private boolean hasFailed(Run run) {
        // A client that has rejoined before does not count as killed, because it may have rejoined once more through
        // another proxy.
        boolean killed =
                run.leavesOnClose() && run.left().isEmpty() && run.joined().equals(run.start());
        boolean isShort = run.client().thread().isPresent() && !DiagnosisTimeouts.SHORT_RUN.isOverAfter(run.length());
        return mayHaveFailed(run) && (killed || isShort || isReplacedThread(run));
    }

    /**
     * Returns whether the loop consists mainly of replaced threads, as opposed to restarted processes. The latest runs
     * do not count as restarts yet, because their replacement threads may so far only be known to another proxy.
     */
    private boolean areReplacedThreads(List<Run> ended, FailureLoop loop) {
        List<Run> rounds = ended.subList(ended.size() - loop.size(), ended.size());
        long replaced = rounds.stream().filter(this::isReplacedThread).count();
        long restarted = rounds.stream()
                .filter(run -> !isReplacedThread(run) && application.observed().includes(run.end()))
                .count();
        return replaced > 0 && replaced >= restarted;
    }

    /**
     * Returns whether the process has kept running, and has started another thread in place of the ended one. The
     * process id does not show that, because it may survive a restart. But a restart ends all threads, and then starts
     * them together, numbered from 1.
     */
    private boolean isReplacedThread(Run ended) {
        List<Run> ofProcess = runs.stream()
                .filter(run -> run.client().isInProcessOf(ended.client()))
                .toList();
        List<Run> later = ofProcess.stream().filter(run -> run.follows(ended)).toList();
        if (later.isEmpty()) {
            return false;
        }
        Run next = later.get(0);
        Instant othersEnd = ofProcess.stream()
                .filter(run -> run.start().isBefore(ended.end()))
                .map(Run::end)
                .max(Comparator.naturalOrder())
                .orElse(ended.end());
        return Stream.of(ended, next).anyMatch(run -> startsWithoutFirstThread(run, ofProcess))
                || later.stream()
                        .map(Run::start)
                        .anyMatch(start -> start.isAfter(ended.end()) && start.isBefore(othersEnd));
    }

    private static boolean startsWithoutFirstThread(Run run, List<Run> ofProcess) {
        return run.start().isAfter(Instant.EPOCH)
                && ofProcess.stream()
                        .filter(other -> !other.follows(run) && !run.follows(other))
                        .filter(other -> !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(other.start(), run.start()))
                        .noneMatch(other -> other.client().isFirstThread());
    }

    /** Returns the longest possible sequence of runs in which each run begins after the previous run has ended. */
    private static List<Run> inSuccession(Stream<Run> ended) {
        List<Run> succession = new ArrayList<>();
        for (Run run : ended.sorted(Comparator.comparing(Run::end)).toList()) {
            if (succession.isEmpty() || run.follows(last(succession))) {
                succession.add(run);
            }
        }
        return succession;
    }

    /** Returns the first of the candidates that began after the ended runs. */
    private static Optional<Run> successor(List<Run> ended, List<Run> candidates) {
        return candidates.stream().filter(run -> run.follows(last(ended))).findFirst();
    }

    private static List<Round> rounds(List<Run> runs) {
        return runs.stream().map(RestartDiagnosis::round).toList();
    }

    private static Round round(Run run) {
        return new Round(run.start(), run.end());
    }

    private static Run last(List<Run> runs) {
        return runs.get(runs.size() - 1);
    }
}
