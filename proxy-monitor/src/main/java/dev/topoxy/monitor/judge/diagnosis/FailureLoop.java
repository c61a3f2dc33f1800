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
 * Decides whether repeated failures, such as restarts or aborted transactions, form a loop. Each failure is a round,
 * and three rounds are a loop if each follows soon after the previous one. The loop ends when its next round is
 * overdue, or when the application gets past the record at which it has failed.
 *
 * <p>For example, transactions are aborted at 0 s, 30 s and 60 s. That is a loop. The next round is expected after the
 * longest recent pause, at 90 s, and is overdue 45 s later, at 135 s. For restarts, twice the pause is expected,
 * because platforms back off.
 */
final class FailureLoop {

    static final int ROUNDS = 3;

    /** Platforms double the time between restarts. */
    private static final int BACKOFF = 2;

    /** One attempt that has failed. An event is a round without a length. */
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
     * @param apart time between two rounds that are unrelated
     * @param stall if present, only the events during it count
     */
    static FailureLoop ofEvents(
            Application application, List<Instant> times, DiagnosisTimeouts apart, Optional<Stall> stall) {
        return new FailureLoop(1).follow(application, roundsOf(times), apart, stall);
    }

    /** Like {@link #ofEvents}, for the runs of a client, of which each has begun after the previous one. */
    static FailureLoop ofRuns(Application application, List<Round> runs, Optional<Stall> stall) {
        return new FailureLoop(BACKOFF).follow(application, runs, DiagnosisTimeouts.SHORT_RUN, stall);
    }

    /** Returns the latest series of attempts at a long job, oldest first. None of them has made progress. */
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

    /** Returns the rounds of sorted events. One outage causes several events, in several threads. */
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
     * Returns when the application last got past a record that had kept it in a loop. Only its last stall is known, so
     * one that began after all rounds counts, too.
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

    /** Returns the start of the first round. There must be one, as for all methods below. */
    Instant start() {
        return rounds.get(0).start;
    }

    Instant end() {
        return rounds.get(rounds.size() - 1).end;
    }

    /** Returns whether the next round should have begun by some time, to judge by the pauses between the last ones. */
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
