package dev.topoxy.filters.application;

import dev.topoxy.filters.application.Problem.Kind;
import dev.topoxy.filters.telemetry.ApplicationMetrics;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.filters.telemetry.ApplicationMetrics.State;
import dev.topoxy.filters.telemetry.MetricsHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Finds records that wait too long in the input topics of an application. */
final class LagDiagnosis {

    /** Lag that is always acceptable, in records. */
    private static final int SMALL_LAG = 1_000;

    /** Lag that is always acceptable, in seconds of consumption. */
    private static final int SHORT_LAG = 30;

    /** Lag that is a problem even if it does not grow, in seconds of consumption. */
    private static final int LONG_LAG = 300;

    /** Minutes for which a lag must grow, or nothing must be consumed, before that is a problem. */
    private static final int MINUTES = 3;

    /** Growth of a lag in a minute that is a problem, as a part of the lag. */
    private static final double GROWTH = 0.02;

    /** Latency that is a problem if it grows. */
    private static final int LATE_MS = 60_000;

    /** Growth of the latency in a minute that is a problem. */
    private static final int LATENCY_GROWTH_MS = 5_000;

    /** Minutes for which a lag must be long before that is a problem. */
    private static final int MINUTES_LONG = 5;

    /** A lag that shrinks fast enough to be gone within this time is not a problem, in minutes. */
    private static final int CATCH_UP_MINUTES = 30;

    /**
     * Lag of a partition that can remain although nothing is left to read, because clients do not report transaction
     * markers as read.
     */
    private static final int UNREADABLE = 10;

    /** Part of the lag that counts as nearly all. */
    private static final double NEARLY_ALL = 0.8;

    private final Application application;
    private final ApplicationMetrics metrics;
    private final List<Problem> problems = new ArrayList<>();

    private LagDiagnosis(Application application) {
        this.application = application;
        this.metrics = application.metrics();
    }

    /** Returns the problems in no particular order. */
    static List<Problem> of(Application application) {
        LagDiagnosis diagnosis = new LagDiagnosis(application);
        if (!diagnosis.findNoProgress()) {
            diagnosis.findLags();
        }
        return diagnosis.problems;
    }

    private Instant minutesAgo(int minutes) {
        return application.time().minus(Duration.ofMinutes(minutes));
    }

    private boolean findNoProgress() {
        Optional<MetricsHistory> history = application.history();
        long waiting = metrics.lags().stream()
                .mapToLong(Lag::records)
                .filter(records -> records >= UNREADABLE)
                .sum();
        boolean running =
                metrics.threads().stream().allMatch(thread -> thread.state().orElse(State.RUNNING) == State.RUNNING);
        if (history.isEmpty()
                || waiting == 0
                || !running
                || !application.restoringTasks().isEmpty()
                // The history lacks internal topics.
                || application.consumedPerSecond().orElse(0) > 0) {
            return false;
        }
        Duration interval = history.get().interval();
        int minutes = Math.min(
                new Series(history.get().consumed(), interval).minutesWith(rate -> rate == 0),
                new Series(history.get().lag(), interval).minutesWith(lag -> lag >= UNREADABLE));
        if (minutes < MINUTES) {
            return false;
        }
        problems.add(Problem.of(
                Kind.NO_PROGRESS,
                "",
                "No records are processed",
                HumanReadable.plural(waiting, "record") + (waiting == 1 ? " waits" : " wait")
                        + ", but none was read for " + minutes
                        + " min, although all threads are running. Check whether a processor waits for another system.",
                minutesAgo(minutes)));
        return true;
    }

    private void findLags() {
        application.history().ifPresent(history -> {
            Series latency = new Series(history.latency(), history.interval());
            history.lagByTopic()
                    .forEach((topic, values) -> findLag(topic, new Series(values, history.interval()), latency));
        });
    }

    private void findLag(String topic, Series history, Series latency) {
        if (application.consumedPerSecond().isEmpty()) {
            // The application has stopped, or has just started.
            return;
        }
        List<Lag> lags =
                metrics.lags().stream().filter(lag -> lag.topic().equals(topic)).toList();
        if (lags.stream().mapToLong(Lag::records).sum() < SMALL_LAG) {
            // The application has caught up, even if the history does not show it yet.
            return;
        }
        // Consumers update their lag when they ask for records, and the first value after that may be low.
        double waiting = history.highest(MINUTES);
        double consumed = application.rate(topic, Direction.CONSUMED).orElse(0);
        if (waiting < SMALL_LAG || waiting < consumed * SHORT_LAG) {
            return;
        }
        double change = history.changePerMinute().orElse(0);
        int growing = history.growingMinutes();
        int behind = history.minutesWith(lag -> lag >= Math.max(SMALL_LAG, consumed * LONG_LAG));
        // A lag that regularly grows and shrinks, such as that of batches, is only a problem if it exceeds the usual
        // one.
        if (growing >= MINUTES && change > waiting * GROWTH && history.isHigherThanBefore(growing)) {
            report(topic, waiting, lags, HumanReadable.count(change) + " more each minute", minutesAgo(growing));
        } else if (latency.growingMinutes() >= MINUTES
                && latency.changePerMinute().orElse(0) >= LATENCY_GROWTH_MS
                && latency.highest(1) >= LATE_MS) {
            Duration age = Duration.ofMillis((long) latency.highest(1));
            report(
                    topic,
                    waiting,
                    lags,
                    "the oldest waiting for " + HumanReadable.duration(age),
                    minutesAgo(latency.growingMinutes()));
        } else if (behind >= MINUTES_LONG && change > -waiting / CATCH_UP_MINUTES) {
            report(topic, waiting, lags, "not shrinking for " + behind + " min", minutesAgo(behind));
        }
    }

    private void report(String topic, double records, List<Lag> lags, String trend, Instant since) {
        long waiting = lags.stream().mapToLong(Lag::records).sum();
        String text = HumanReadable.count(records) + " records, " + trend + ".";
        Optional<Lag> highest = lags.stream().max(Comparator.comparingLong(Lag::records));
        if (lags.size() > 1 && highest.isPresent() && highest.get().records() >= NEARLY_ALL * waiting) {
            int partition = highest.get().partition();
            problems.add(fallingBehind(topic, text + " Nearly all in partition " + partition + ".", since)
                    .inPartition(OptionalInt.of(partition))
                    .inTask(application.taskOf(topic, partition))
                    .atMember(Optional.of(highest.get().memberId())));
            return;
        }
        Map<String, Long> byMember =
                lags.stream().collect(Collectors.groupingBy(Lag::memberId, Collectors.summingLong(Lag::records)));
        Optional<String> member = byMember.size() < 2
                ? Optional.empty()
                : byMember.entrySet().stream()
                        .filter(each -> each.getValue() >= NEARLY_ALL * waiting)
                        .map(Map.Entry::getKey)
                        .findFirst();
        String where = member.flatMap(application::instanceOf)
                .map(instance -> " Nearly all at " + instance + ".")
                .orElse("");
        problems.add(fallingBehind(topic, text + where, since).atMember(member));
    }

    private static Problem fallingBehind(String topic, String text, Instant since) {
        return Problem.of(Kind.FALLING_BEHIND, topic, topic + " is falling behind", text, since)
                .inTopic(topic);
    }
}
