package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.progress.LearnedBaseline.Kind;
import dev.topoxy.monitor.observe.offset.ClockReading;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Learns the normal timing of one group: how often it commits, how long the records of each topic wait, and how long
 * transactions stay open. These baselines decide when the group's records are overdue. A baseline is forgotten if the
 * group's behavior does not confirm it again within {@link DiagnosisTimeouts#LEARNED}. Times are milliseconds of the
 * monotonic clock. Not thread-safe.
 */
final class LearnedBaselines {

    /** Baselines are learned for at most this many topics. */
    private static final int MAX_TOPICS = 200;

    private final Map<String, UsualDelay> delays = new TreeMap<>();
    private final Map<String, UsualDuration> transactions = new TreeMap<>();
    private UsualDuration commitWaits = UsualDuration.UNKNOWN;
    private UsualDuration waitsWhileFetching = UsualDuration.UNKNOWN;

    CommitRhythm rhythm() {
        return CommitRhythm.of(commitWaits, waitsWhileFetching);
    }

    /** Returns how long the records of a topic may wait, if that was declared or has been learned. */
    Optional<Duration> normalDelay(String topic, DeclaredLimits declaredLimits) {
        return declaredLimits
                .maxDelay()
                .or(() -> Optional.ofNullable(delays.get(topic)).map(UsualDelay::normal));
    }

    /** Returns the age from which an open transaction counts as holding back the consumers of a topic. */
    Duration transactionAgeLimit(String topic) {
        UsualDuration learned = transactions.get(topic);
        return DiagnosisTimeouts.TRANSACTION.orLonger(
                learned == null ? Duration.ZERO : learned.usual().multipliedBy(2));
    }

    /**
     * Records how long records had waited for a commit. One time counts while a running member read the partition, and
     * the other while the partition was being fetched.
     */
    void committed(long whileReading, long whileFetching, boolean wasBlocked, long now) {
        // A long wait only counts as an incident once the commit interval is known. Before that, the wait may be the
        // normal interval.
        if (wasBlocked && commitWaits.isKnown()) {
            commitWaits = commitWaits.afterIncident(whileReading, now);
            waitsWhileFetching = waitsWhileFetching.afterIncident(whileFetching, now);
        } else {
            commitWaits = commitWaits.after(whileReading, now);
            waitsWhileFetching = waitsWhileFetching.after(whileFetching, now);
        }
    }

    void processed(String topic, long waited, long now) {
        UsualDelay usual = delays.get(topic);
        put(delays, topic, usual == null ? UsualDelay.of(waited, now) : usual.after(waited, now));
    }

    /**
     * Records that the group is reported to fall behind in a topic. Unless it had a steady delay before, no delay is normal
     * from now on. Otherwise the backlog would become normal as soon as it stopped growing, and end its own alarm.
     */
    void fallsBehind(String topic, long now) {
        if (!hasSteadyDelay(topic)) {
            put(delays, topic, UsualDelay.withNormal(Duration.ZERO, now));
        }
    }

    private boolean hasSteadyDelay(String topic) {
        UsualDelay usual = delays.get(topic);
        return usual != null && usual.isSteady();
    }

    /**
     * Records a committed transaction. A transaction that has written to several partitions of the topic counts once.
     */
    void transactionCommitted(String topic, long from, long to) {
        UsualDuration usual = transactions.getOrDefault(topic, UsualDuration.UNKNOWN);
        if (usual.confirmedAt() < (from + to) / 2) {
            put(transactions, topic, usual.after(to - from, to));
        }
    }

    private static <T> void put(Map<String, T> byTopic, String topic, T value) {
        if (byTopic.size() < MAX_TOPICS || byTopic.containsKey(topic)) {
            byTopic.put(topic, value);
        }
    }

    void expire(long now) {
        long oldest = now - DiagnosisTimeouts.LEARNED.duration().toMillis();
        delays.values().removeIf(each -> each.confirmedAt() < oldest);
        transactions.values().removeIf(each -> each.confirmedAt() < oldest);
        if (commitWaits.isKnown() && commitWaits.confirmedAt() < oldest) {
            commitWaits = UsualDuration.UNKNOWN;
            waitsWhileFetching = UsualDuration.UNKNOWN;
        }
    }

    /**
     * Returns the learned baselines. They are rounded, so that the monitor's saved state rarely needs to be written
     * again.
     */
    List<LearnedBaseline> list(ClockReading now) {
        LongFunction<Instant> day = time -> now.toInstant(time).truncatedTo(ChronoUnit.DAYS);
        List<LearnedBaseline> all = new ArrayList<>();
        CommitRhythm rhythm = rhythm();
        Duration interval = rhythm.isKnown() ? rounded(rhythm.interval()) : Duration.ZERO;
        Duration longest = rounded(rhythm.isKnown() ? rhythm.waitWhileFetching() : commitWaits.longest());
        if (rhythm.isKnown()) {
            all.add(new LearnedBaseline(Kind.COMMITS, "", interval, day.apply(commitWaits.confirmedAt())));
        }
        if (longest.compareTo(DiagnosisTimeouts.BLOCKED.orLonger(interval)) > 0) {
            all.add(new LearnedBaseline(Kind.RARE_COMMIT, "", longest, day.apply(commitWaits.confirmedAt())));
        }
        delays.forEach((topic, each) ->
                all.add(new LearnedBaseline(Kind.DELAY, topic, each.normal(), day.apply(each.confirmedAt()))));
        transactions.forEach((topic, each) -> all.add(
                new LearnedBaseline(Kind.TRANSACTIONS, topic, rounded(each.usual()), day.apply(each.confirmedAt()))));
        return all;
    }

    /** Returns a sentence for each baseline that gives the group more time than the defaults. */
    Stream<String> sentences(ClockReading now) {
        return list(now).stream()
                .filter(each -> each.isUnusual() && (each.kind() != Kind.DELAY || hasSteadyDelay(each.topic())))
                .map(LearnedBaseline::sentence);
    }

    private static Duration rounded(Duration length) {
        long step = DiagnosisTimeouts.COMMIT.duration().toMillis();
        return Duration.ofMillis((length.toMillis() + step / 2) / step * step);
    }

    void restore(LearnedBaseline baseline, ClockReading now) {
        long confirmedAt = now.toMillis(baseline.confirmedOn());
        UsualDuration usual = UsualDuration.known(baseline.length().toMillis(), confirmedAt);
        switch (baseline.kind()) {
            case COMMITS -> {
                commitWaits = usual;
                waitsWhileFetching = usual;
            }
            case RARE_COMMIT ->
                committed(baseline.length().toMillis(), baseline.length().toMillis(), false, confirmedAt);
            case DELAY -> put(delays, baseline.topic(), UsualDelay.withNormal(baseline.length(), confirmedAt));
            case TRANSACTIONS -> put(transactions, baseline.topic(), usual);
        }
    }
}
