package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.MemberHistory.Rejoin;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Trigger;
import dev.topoxy.filters.traffic.Transactions.Abort;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds loops of clients that keep running: they leave and join again, abort transactions, or probe in vain. */
final class RepetitionDiagnosis {

    private static final int REPETITIONS = 3;

    /** One outage causes several events in several threads. Those within this time are one repetition. */
    private static final Duration ONE_ROUND = Duration.ofSeconds(10);

    /** While an application makes progress, events that are further apart are unrelated. */
    private static final Duration MAX_PERIOD = Duration.ofMinutes(2);

    /** The same for poll timeouts, each of which takes five minutes by default. */
    private static final Duration MAX_POLL_PERIOD = Duration.ofMinutes(10);

    /** The most by which the next round of a loop with progress may be late. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(15);

    /** Aborts of one producer in a row that are a loop, however quickly they follow each other. */
    private static final int MANY_ABORTS = 20;

    private final Application application;
    private final Optional<Stall> standstill;

    /**
     * Events that repeat.
     *
     * @param standstill present if the application has made no progress since the first of them
     */
    private record Loop(int times, Instant since, Optional<Stall> standstill) {}

    private RepetitionDiagnosis(Application application) {
        this.application = application;
        this.standstill = Stall.of(application);
    }

    static List<Problem> of(Application application) {
        RepetitionDiagnosis diagnosis = new RepetitionDiagnosis(application);
        return Stream.of(
                        diagnosis.slowProcessing().or(diagnosis::lostMembership),
                        diagnosis.abortedTransactions(),
                        diagnosis.futileProbing())
                .flatMap(Optional::stream)
                .toList();
    }

    private List<Rejoin> rejoins(Trigger... triggers) {
        return application.memberHistory().rejoins().stream()
                .filter(rejoin -> Set.of(triggers).contains(rejoin.trigger()))
                .toList();
    }

    private static List<Instant> times(List<Rejoin> rejoins) {
        return rejoins.stream().map(Rejoin::time).toList();
    }

    /** A slow record moves from thread to thread, so all of them count together. */
    private Optional<Problem> slowProcessing() {
        String who = application.membership().isPlainConsumer() ? "Consumers" : "Threads";
        return loop(times(rejoins(Trigger.POLL_TIMEOUT)), MAX_POLL_PERIOD)
                .map(loop -> problem(
                        Kind.SLOW_PROCESSING,
                        loop,
                        who + " left " + loop.times + " times because processing is too slow",
                        "The records of one poll take longer than max.poll.interval.ms, so they are processed again."
                                + " Raise it, lower max.poll.records, or speed up the processing."));
    }

    private Optional<Problem> lostMembership() {
        return rejoins(Trigger.RETURNED, Trigger.TASKS_CORRUPTED).stream()
                .filter(rejoin ->
                        !application.waitedForSilentMember(rejoin.client().instance(), rejoin.time()))
                .collect(Collectors.groupingBy(
                        rejoin -> rejoin.client().id() + rejoin.client().address(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofOneClient -> loop(times(ofOneClient), MAX_PERIOD)
                        .map(loop -> lostMembership(loop, ofOneClient.get(ofOneClient.size() - 1)))
                        .stream())
                .findFirst();
    }

    private Problem lostMembership(Loop loop, Rejoin last) {
        String instance = last.client().instance();
        return last.trigger() == Trigger.TASKS_CORRUPTED
                ? problem(
                        Kind.REBALANCE_LOOP,
                        loop,
                        instance + " has rebuilt its tasks " + loop.times + " times",
                        "Commits time out, or a changelog no longer has the offsets that a restore needs. Its log has"
                                + " the reason.")
                : problem(
                        Kind.REBALANCE_LOOP,
                        loop,
                        instance + " has lost its membership " + loop.times + " times",
                        "Each time, the group rebalances. Look for pauses longer than session.timeout.ms or"
                                + " max.poll.interval.ms, and for fenced transactions in its log.");
    }

    /** Kafka Streams never aborts on purpose. Other applications may, so only a standstill makes that a problem. */
    private Optional<Problem> abortedTransactions() {
        List<Abort> aborts = application.errors().transactions().aborts().stream()
                .filter(abort -> !abort.timedOut()
                        && !application.waitedForSilentMember(application.nameOf(abort.instance()), abort.time()))
                .toList();
        return aborts.stream()
                .collect(Collectors.groupingBy(
                        Abort::transactionalId, TreeMap::new, Collectors.mapping(Abort::time, Collectors.toList())))
                .values()
                .stream()
                .flatMap(times -> loop(times, MAX_PERIOD).or(() -> rapidLoop(times)).stream())
                .filter(loop ->
                        loop.standstill.isPresent() || !application.membership().isPlainConsumer())
                .findFirst()
                .map(loop -> problem(
                        Kind.TRANSACTION_LOOP,
                        loop,
                        loop.times + " transactions were aborted",
                        "Their records are processed again. The log of "
                                + application.nameOf(
                                        aborts.get(aborts.size() - 1).instance()) + " has the exception."));
    }

    /** Only the last aborts are known, which may all be within one round. */
    private Optional<Loop> rapidLoop(List<Instant> aborts) {
        Instant now = application.time();
        return standstill
                .filter(stuck ->
                        stuck.since().plus(ONE_ROUND.multipliedBy(REPETITIONS)).isBefore(now))
                .filter(stuck -> aborts.stream()
                                .filter(now.minus(ONE_ROUND.multipliedBy(REPETITIONS))::isBefore)
                                .count()
                        >= MANY_ABORTS)
                .map(stuck -> new Loop(aborts.size(), stuck.since(), standstill));
    }

    /** After scaling, probing rebalances are normal as long as each moves a task. */
    private Optional<Problem> futileProbing() {
        List<Rebalance> rebalances = application.membership().rebalances();
        Instant scaled = newest(rebalances.stream().filter(each -> each.cause() != Cause.ASSIGNMENT));
        Instant moved = newest(rebalances.stream().filter(each -> each.tasksMoved() > 0));
        List<Instant> probes = times(rejoins(Trigger.PROBING)).stream()
                .filter(scaled::isBefore)
                .toList();
        long futile = probes.stream().filter(moved.plus(ONE_ROUND)::isBefore).count();
        boolean endless = probes.size() >= application.activeTasks().size() + REPETITIONS;
        if (application.membership().nextProbe().isEmpty() || (futile < REPETITIONS && !endless)) {
            return Optional.empty();
        }
        return Optional.of(Problem.of(
                Kind.REBALANCE_LOOP,
                "probing",
                probes.size() + " probing rebalances have not balanced the tasks",
                "Warm-up tasks do not catch up with their changelogs. Check the disks and the network of the new"
                        + " instances, or raise acceptable.recovery.lag.",
                probes.get(0)));
    }

    private static Instant newest(Stream<Rebalance> rebalances) {
        return rebalances.map(Rebalance::time).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    }

    /** Returns the loop that events form, if it goes on. Their times must be sorted. */
    private Optional<Loop> loop(List<Instant> events, Duration maxPeriod) {
        List<Instant> recent = events.stream()
                .filter(application.memberHistory().settled()::isBefore)
                .toList();
        return standstill
                .flatMap(stuck ->
                        loopOf(recent.stream().filter(stuck.since()::isBefore).toList(), standstill))
                .or(() -> loopOf(lastSeries(recent, maxPeriod), Optional.empty()));
    }

    /** Returns the last events, of which each is within a period of the previous one. */
    private static List<Instant> lastSeries(List<Instant> events, Duration maxPeriod) {
        int first = events.size() - 1;
        while (first > 0 && events.get(first - 1).plus(maxPeriod).isAfter(events.get(first))) {
            first--;
        }
        return events.subList(Math.max(0, first), events.size());
    }

    private Optional<Loop> loopOf(List<Instant> events, Optional<Stall> stuck) {
        List<Instant> rounds = new ArrayList<>();
        for (Instant event : events) {
            if (rounds.isEmpty()
                    || rounds.get(rounds.size() - 1).plus(ONE_ROUND).isBefore(event)) {
                rounds.add(event);
            }
        }
        if (rounds.size() < REPETITIONS) {
            return Optional.empty();
        }
        Instant last = events.get(events.size() - 1);
        Duration period = IntStream.range(rounds.size() - REPETITIONS + 1, rounds.size())
                .mapToObj(round -> Duration.between(rounds.get(round - 1), rounds.get(round)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        // A commit ends a standstill. With progress, the only sign of the end is that the next event is overdue.
        Duration patience = stuck.isPresent()
                ? period.multipliedBy(3).plus(MAX_PERIOD)
                : period.plus(Collections.min(List.of(period.dividedBy(4), MAX_DELAY)));
        return last.plus(patience).isBefore(application.time())
                ? Optional.empty()
                : Optional.of(new Loop(events.size(), events.get(0), stuck));
    }

    private Problem problem(Kind kind, Loop loop, String title, String text) {
        return loop.standstill
                .map(stuck -> stuck.locate(
                        Problem.of(
                                kind,
                                "",
                                title,
                                "The application does not get past " + stuck.position() + ". " + text
                                        + stuck.alternatives(),
                                loop.since),
                        application))
                .orElseGet(() -> Problem.of(kind, "", title, text, loop.since));
    }
}
