package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.HumanReadable;
import dev.topoxy.filters.application.MemberHistory.Run;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Trigger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds instances that restart and threads that are replaced, again and again. In such a loop, new members end one after
 * the other. In a rolling restart or after scaling, they stay.
 */
final class RestartDiagnosis {

    private static final int REPETITIONS = 3;

    /** Nobody deploys an application again and again after such a short time. */
    private static final Duration SHORT_RUN = Duration.ofSeconds(90);

    /** A client that has run for this long is in no loop, however it ends. */
    private static final Duration LONG_RUN = Duration.ofMinutes(10);

    /** Time until a failed instance is a member again, before its platform backs off. Includes a session timeout. */
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(90);

    private static final Duration MAX_BACKOFF = Duration.ofMinutes(6);

    /** Time by which a run must outlast the failed ones to end a loop. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /** Longer than a heartbeat interval, plus the time until the summary of another proxy arrives. */
    private static final Duration SILENCE = Duration.ofSeconds(20);

    private final Application application;
    private final Set<String> members;
    private final List<Run> runs;

    private RestartDiagnosis(Application application) {
        this.application = application;
        members = application.membership().members().stream().map(Member::id).collect(Collectors.toSet());
        runs = application.memberHistory().runs().stream()
                .filter(run -> run.start().isAfter(application.memberHistory().settled()))
                .toList();
    }

    static List<Problem> of(Application application) {
        if (application.memberHistory().runs().size() < REPETITIONS) {
            return List.of();
        }
        RestartDiagnosis diagnosis = new RestartDiagnosis(application);
        return Stall.of(application).flatMap(diagnosis::withoutProgress).or(diagnosis::withProgress).stream()
                .toList();
    }

    /** A record that cannot be processed ends whichever instance gets its partition, so all runs count together. */
    private Optional<Problem> withoutProgress(Stall standstill) {
        List<Run> ended = inSuccession(runs.stream()
                .filter(run -> run.start().isAfter(standstill.since()) && (hasEndedSoon(run) || wasRestartedSoon(run)))
                .toList());
        if (ended.isEmpty()) {
            return Optional.empty();
        }
        Optional<Run> current = successor(ended, runs);
        // The first start of a new application is no restart.
        int restarts = ended.size() + (current.isPresent() ? 1 : 0) - (standstill.hasCommitted() ? 0 : 1);
        // Without a commit, a run must be much longer to show that the application now restores or waits for something.
        Duration enough = longest(ended).multipliedBy(2).plus(SHORT_RUN);
        if (restarts < REPETITIONS
                || current.filter(run -> run.length().compareTo(enough) > 0).isPresent()) {
            return Optional.empty();
        }
        boolean threads = areReplacedThreads(ended);
        return Optional.of(standstill.locate(
                Problem.of(
                        threads ? Kind.THREAD_LOOP : Kind.RESTART_LOOP,
                        "",
                        (threads ? "Threads were replaced " : "Restarted ") + restarts + " times without getting past "
                                + standstill.position(),
                        "Probably a record at or after this offset cannot be processed. The log of "
                                + last(ended).client().instance()
                                + " has the exception. Fix its cause, or skip the record with an exception handler."
                                + standstill.alternatives(),
                        ended.get(0).start()),
                application));
    }

    private Optional<Problem> withProgress() {
        return runs.stream()
                .collect(Collectors.groupingBy(run -> run.client().replica(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(atOnePlace -> withProgress(atOnePlace).stream())
                .findFirst();
    }

    private Optional<Problem> withProgress(List<Run> atOnePlace) {
        List<Run> failed = new ArrayList<>();
        for (Run run : inSuccession(atOnePlace.stream().filter(this::hasFailed).toList())) {
            Duration backoff = failed.size() < REPETITIONS ? FIRST_BACKOFF : MAX_BACKOFF;
            if (!failed.isEmpty() && last(failed).end().plus(backoff).isBefore(run.start())) {
                failed.clear();
            }
            failed.add(run);
        }
        if (failed.size() < REPETITIONS) {
            return Optional.empty();
        }
        Run last = last(failed);
        Duration longest = longest(failed.subList(failed.size() - REPETITIONS, failed.size()));
        // Platforms double the time between restarts.
        Duration backoff = Duration.between(failed.get(failed.size() - 2).end(), last.start());
        Instant expected = last.end().plus(backoff.multipliedBy(2)).plus(FIRST_BACKOFF);
        boolean isOver = successor(failed, atOnePlace)
                .map(run -> hasEndedSoon(run) || run.length().compareTo(longest.plus(MARGIN)) > 0)
                .orElse(application.time().isAfter(expected));
        if (isOver) {
            return Optional.empty();
        }
        boolean threads = areReplacedThreads(failed);
        Instant since = failed.get(0).start();
        return Optional.of(Problem.of(
                threads ? Kind.THREAD_LOOP : Kind.RESTART_LOOP,
                "",
                last.client().instance() + (threads ? " keeps replacing its threads" : " keeps restarting"),
                (threads ? "A thread" : "It") + " has ended " + failed.size() + " times in "
                        + HumanReadable.duration(Duration.between(since, last.end()))
                        + ", lately within " + HumanReadable.duration(longest) + " of its start. "
                        + (threads
                                ? "The log has the exception."
                                : "Look for an exception in its log, a memory limit or a failing liveness probe."),
                since));
    }

    private boolean hasEndedSoon(Run run) {
        // A client that was too slow leaves, but still runs.
        return run.left().map(trigger -> trigger != Trigger.POLL_TIMEOUT).orElse(!members.contains(run.member()))
                && run.length().compareTo(LONG_RUN) < 0;
    }

    /**
     * Returns whether a member has fallen silent, and another process has started in its place. It is still listed until
     * its session, or the last summary of its sidecar, expires.
     */
    private boolean wasRestartedSoon(Run run) {
        // With the classic protocol, a member is also silent while it waits for a rebalance.
        return application.membership().protocol().equals(Optional.of(Protocol.STREAMS))
                && run.length().compareTo(LONG_RUN) < 0
                && application.membership().members().stream()
                        .anyMatch(member -> member.id().equals(run.member())
                                && member.lastSeen().plus(SILENCE).isBefore(application.time()))
                && runs.stream()
                        .anyMatch(next -> next.follows(run)
                                && next.client().replica().equals(run.client().replica())
                                && !next.client().isInProcessOf(run.client()));
    }

    /** A plain consumer that leaves after a short time may be a job that has done its work. */
    private boolean hasFailed(Run run) {
        boolean killed = run.leavesOnClose() && run.left().isEmpty();
        boolean isShort = run.client().thread().isPresent() && run.length().compareTo(SHORT_RUN) < 0;
        return hasEndedSoon(run) && (killed || isShort || isReplacedThread(run));
    }

    private boolean areReplacedThreads(List<Run> ended) {
        return 2 * ended.stream().filter(this::isReplacedThread).count() >= ended.size();
    }

    /**
     * Returns whether the process has started one thread with another number after this one. A restart may keep the
     * process id, but it starts all threads together, and with the same numbers.
     */
    private boolean isReplacedThread(Run ended) {
        List<Run> later = runs.stream()
                .filter(run -> run.client().isInProcessOf(ended.client()) && run.follows(ended))
                .toList();
        if (later.isEmpty()) {
            return false;
        }
        Run next = later.get(0);
        return !next.client().thread().equals(ended.client().thread())
                && later.stream()
                        .skip(1)
                        .allMatch(run -> run.follows(next)
                                || run.start().isAfter(next.start().plus(MARGIN)));
    }

    /** Returns as many of the runs as possible, of which each follows the previous one. */
    private static List<Run> inSuccession(List<Run> ended) {
        List<Run> succession = new ArrayList<>();
        for (Run run : ended.stream().sorted(Comparator.comparing(Run::end)).toList()) {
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

    private static Duration longest(List<Run> ended) {
        return ended.stream().map(Run::length).max(Comparator.naturalOrder()).orElseThrow();
    }

    private static Run last(List<Run> runs) {
        return runs.get(runs.size() - 1);
    }
}
