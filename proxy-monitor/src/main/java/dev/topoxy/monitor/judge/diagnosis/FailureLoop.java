package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether repeated failures, such as restarts or aborted transactions, form a loop. Each failure is called a
 * round. Three rounds form a loop if each round follows soon after the previous one. The loop ends when the next round
 * is overdue, or when the application gets past the record at which it kept failing.
 *
 * <p>For example, transactions are aborted at 0 s, 30 s and 60 s, which is a loop. The next round is expected after the
 * longest recent pause, at 90 s, and is overdue 45 s later, at 135 s. For restarts, the expected pause is doubled,
 * because platforms such as Kubernetes back off between restarts.
 *
 * <p>If the application fetches but never commits, the problem names the first uncommitted offset, and a command that
 * reads the records there.
 */
final class FailureLoop {

    static final int ROUNDS = 3;

    /** Platforms such as Kubernetes double the time between restarts. */
    private static final int BACKOFF = 2;

    /** One failed attempt. A momentary event, such as an abort, is a round whose start and end are equal. */
    record Round(Instant start, Instant end) {

        Duration length() {
            return Duration.between(start, end);
        }
    }

    private final List<Round> rounds = new ArrayList<>();
    private final int pauseGrowth;

    private FailureLoop(int pauseGrowth) {
        this.pauseGrowth = pauseGrowth;
    }

    /**
     * Returns the latest series of events, such as aborts.
     *
     * @param times oldest first
     * @param apart two rounds that are at least this far apart are unrelated
     * @param stall the period in which the application has made no progress. If present, only the events in that period
     *     count.
     */
    static FailureLoop ofEvents(
            Application application, List<Instant> times, DiagnosisTimeouts apart, Optional<Stall> stall) {
        return new FailureLoop(1).follow(application, roundsOf(times), apart, stall);
    }

    /** Like {@link #ofEvents}, for the runs of a client. Each run must have begun after the previous run. */
    static FailureLoop ofRuns(Application application, List<Round> runs, Optional<Stall> stall) {
        return new FailureLoop(BACKOFF).follow(application, runs, DiagnosisTimeouts.SHORT_RUN, stall);
    }

    /**
     * Returns the latest series of failed attempts at a long piece of work, such as a restore. The attempts must be
     * given oldest first.
     */
    static FailureLoop ofAttempts(List<Round> attempts) {
        FailureLoop loop = new FailureLoop(BACKOFF);
        for (Round attempt : attempts) {
            if (loop.size() > 0 && DiagnosisTimeouts.SLOW_REPETITION.hasPassed(loop.end(), attempt.start)) {
                loop.rounds.clear();
            }
            loop.rounds.add(attempt);
        }
        return loop;
    }

    /**
     * Groups sorted events into rounds. Events that are close together form one round, because one failure causes
     * events in several threads.
     */
    static List<Round> roundsOf(List<Instant> times) {
        List<Round> rounds = new ArrayList<>();
        for (Instant time : times) {
            if (rounds.isEmpty() || DiagnosisTimeouts.SIMULTANEOUS.hasPassed(rounds.get(rounds.size() - 1).end, time)) {
                rounds.add(new Round(time, time));
            }
        }
        return rounds;
    }

    private FailureLoop follow(
            Application application, List<Round> all, DiagnosisTimeouts apart, Optional<Stall> stall) {
        Instant from = stall.map(Stall::since).orElseGet(() -> recovery(application, all));
        for (Round round : all) {
            if (round.end.isBefore(from)) {
                continue;
            }
            if (!rounds.isEmpty() && !isContinuedBy(round, apart, stall)) {
                rounds.clear();
            }
            rounds.add(round);
        }
        return this;
    }

    private boolean isContinuedBy(Round next, DiagnosisTimeouts apart, Optional<Stall> stall) {
        if (stall.isPresent()) {
            return !DiagnosisTimeouts.SLOW_REPETITION.hasPassed(end(), next.start);
        }
        return isLoop() ? !isOverdueAt(next.start) && !isOutlastedBy(next) : !apart.hasPassed(end(), next.start);
    }

    /**
     * Returns when the application last got past a record that had kept it in a loop. Only the last period without
     * progress is known. So a period that began after all rounds also counts as such a recovery.
     */
    private static Instant recovery(Application application, List<Round> all) {
        return application
                .offsets()
                .lastStall()
                .filter(stall -> {
                    Instant from = stall.from().minus(DiagnosisTimeouts.SIMULTANEOUS.duration());
                    List<Instant> ends =
                            all.stream().map(Round::end).filter(from::isBefore).toList();
                    return ends.isEmpty()
                            || ends.stream().filter(stall.to()::isAfter).count() >= ROUNDS;
                })
                .map(stall -> stall.to())
                .orElse(Instant.MIN);
    }

    int size() {
        return rounds.size();
    }

    boolean isLoop() {
        return rounds.size() >= ROUNDS;
    }

    /** Returns the start of the first round. This method and all methods below require at least one round. */
    Instant start() {
        return rounds.get(0).start;
    }

    Instant end() {
        return rounds.get(rounds.size() - 1).end;
    }

    /** Returns whether the next round is overdue at the given time, judging by the pauses between the last rounds. */
    boolean isOverdueAt(Instant time) {
        List<Round> last = lastRounds();
        Duration pause = longest(IntStream.range(1, last.size())
                .mapToObj(index -> Duration.between(last.get(index - 1).end, last.get(index).start)));
        return DiagnosisTimeouts.LOOP_END.hasPassed(end().plus(pause.multipliedBy(pauseGrowth)), time);
    }

    /** Returns whether a later attempt has lasted too long to be another round. */
    boolean isOutlastedBy(Round attempt) {
        return DiagnosisTimeouts.LOOP_END.isOverAfter(attempt.length().minus(longestRound()));
    }

    /** Returns the length of the longest of the last rounds. */
    Duration longestRound() {
        return longest(lastRounds().stream().map(Round::length));
    }

    private List<Round> lastRounds() {
        return rounds.subList(Math.max(0, rounds.size() - ROUNDS), rounds.size());
    }

    private static Duration longest(Stream<Duration> durations) {
        return durations.max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }
}
