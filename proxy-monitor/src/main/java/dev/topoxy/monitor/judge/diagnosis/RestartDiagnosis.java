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
 * Finds instances that restart and threads that are replaced, again and again. In such a loop, new members end one after
 * the other. In a rolling restart or after scaling, they stay.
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
        if (application.memberHistory().runs().size() < FailureLoop.ROUNDS) {
            return List.of();
        }
        RestartDiagnosis diagnosis = new RestartDiagnosis(application);
        return Stall.of(application).flatMap(diagnosis::withoutProgress).or(diagnosis::withProgress).stream()
                .toList();
    }

    /** A record that cannot be processed ends whichever instance gets its partition, so all runs count together. */
    private Optional<Problem> withoutProgress(Stall stall) {
        List<Run> ended = inSuccession(runs.stream().filter(run -> isRestartDuring(stall, run) && mayHaveFailed(run)));
        FailureLoop loop = FailureLoop.ofRuns(application, rounds(ended), Optional.of(stall));
        if (loop.size() == 0) {
            return Optional.empty();
        }
        Optional<Run> current = successor(ended, runs);
        int restarts = loop.size() + (current.isPresent() ? 1 : 0);
        // A longer run restores its state or waits for something. Without any, the record is still there.
        boolean isOver = current.filter(run -> loop.isOutlastedBy(round(run))).isPresent()
                || DiagnosisTimeouts.SLOW_REPETITION.hasPassed(
                        current.map(Run::end).orElse(loop.end()), application.time());
        if (restarts < FailureLoop.ROUNDS || isOver) {
            return Optional.empty();
        }
        boolean threads = areReplacedThreads(ended, loop);
        Kind kind = threads ? Kind.THREAD_LOOP : Kind.RESTART_LOOP;
        String title = (threads ? "Threads were replaced " : "Restarted ") + restarts + " times";
        // The former owner of a partition may still fetch during the first run.
        Instant firstEnd = ended.get(ended.size() - loop.size()).end();
        if (stall.partitions().stream()
                .flatMap(each -> each.fetchedAt().stream())
                .noneMatch(firstEnd::isBefore)) {
            String text = "Records wait, and Topoxy has not seen the last runs fetch them. "
                    + whereToLook(last(ended), threads);
            return Optional.of(Problem.of(kind, "", title, text, loop.start()));
        }
        String text = stall.alternatives() + " " + whereToLook(last(ended), threads) + " " + Advice.EXCEPTIONS;
        return Optional.of(stall.locate(
                Problem.of(kind, "", title + " without getting past " + stall.position(), text.strip(), loop.start()),
                application));
    }

    /**
     * The first start of a new application is no restart. If the last commit was lost together with a sidecar, the stall
     * is only noticed after the first restart.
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
                (threads ? "A thread" : "It") + " has ended " + loop.size() + " times in "
                        + HumanReadable.duration(Duration.between(loop.start(), loop.end()))
                        + ", lately within " + HumanReadable.duration(loop.longestRound()) + " of its start. "
                        + whereToLook(last(failed), threads),
                loop.start()));
    }

    /** Only an exception replaces a thread. A process is also ended by its platform. */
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

    /** A thread that {@code removeStreamThread} ends leaves like one that fails, but it first commits its work. */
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
        // A client that was too slow leaves, but still runs.
        return hasEnded(run)
                && !run.left().equals(Optional.of(RebalanceTrigger.POLL_TIMEOUT))
                && !DiagnosisTimeouts.SLOW_REPETITION.isOverAfter(run.length());
    }

    /**
     * Returns whether a member has fallen silent, and another process has started in its place. It is still listed until
     * its session expires.
     */
    private boolean wasRestartedSoon(Run run) {
        // A classic group accepts the next process only after that, so one that runs already is another instance.
        return application.membership().protocol().equals(Optional.of(Protocol.STREAMS))
                && application.stateOf(run.member()) == MemberState.SILENT
                && !DiagnosisTimeouts.SLOW_REPETITION.isOverAfter(run.length())
                && runs.stream()
                        .anyMatch(next -> next.follows(run)
                                && next.client().replica().equals(run.client().replica())
                                && !next.client().isInProcessOf(run.client()));
    }

    /** A plain consumer that leaves after a short time may be a job that has done its work. */
    private boolean hasFailed(Run run) {
        // A client that has outlived a membership before may have returned again, through another gateway.
        boolean killed =
                run.leavesOnClose() && run.left().isEmpty() && run.joined().equals(run.start());
        boolean isShort = run.client().thread().isPresent() && !DiagnosisTimeouts.SHORT_RUN.isOverAfter(run.length());
        return mayHaveFailed(run) && (killed || isShort || isReplacedThread(run));
    }

    /** The thread that has replaced one of the latest runs may only be known to another proxy so far. */
    private boolean areReplacedThreads(List<Run> ended, FailureLoop loop) {
        List<Run> rounds = ended.subList(ended.size() - loop.size(), ended.size());
        long replaced = rounds.stream().filter(this::isReplacedThread).count();
        long restarted = rounds.stream()
                .filter(run -> !isReplacedThread(run) && application.observed().includes(run.end()))
                .count();
        return replaced > 0 && replaced >= restarted;
    }

    /**
     * Returns whether the process has gone on, and has started another thread. A restart may keep the process id, but it
     * ends all threads, and starts them together, from number 1 on.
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

    /** Returns as many of the runs as possible, of which each follows the previous one. */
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
