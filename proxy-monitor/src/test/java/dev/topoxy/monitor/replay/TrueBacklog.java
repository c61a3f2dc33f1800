package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.Truth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Which records really wait for the application of a recording, by the brokers' truth alone. It shares no code with the
 * monitor. Times are in milliseconds.
 */
final class TrueBacklog {

    /** A record is overdue after one and a half times its usual wait. This one is the default of Kafka Streams. */
    private static final long COMMIT_INTERVAL = 30_000;

    /** Kafka's default, for which a transaction may hold back records in addition. */
    private static final long TRANSACTION_TIMEOUT = 60_000;

    /** This many offsets at the end of a partition may be markers of transactions. */
    static final long MARKERS = 2;

    private static final int SECOND = 1_000;

    private record Offsets(long committed, long lastStable, long end) {}

    /** The offsets of a partition in each second. */
    private record Input(List<Offsets> seconds) {

        Offsets at(long time) {
            return seconds.get((int) Math.max(0, Math.min(time / SECOND, seconds.size() - 1)));
        }

        long lag(long time) {
            return at(time).end - at(time).committed;
        }

        /** Returns how many offsets have waited for some time. */
        long olderThan(long age, long time) {
            return Math.min(at(time - age).end, at(time).end) - at(time).committed;
        }

        boolean hasOverdue(long limit, long time) {
            long readable = Math.min(at(time - limit).lastStable, at(time).end) - at(time).committed;
            return Math.max(readable, olderThan(limit + TRANSACTION_TIMEOUT, time)) > MARKERS;
        }
    }

    private final List<Input> inputs;
    private final long length;
    private final long overdueAfter;

    TrueBacklog(Recording recording) {
        length = recording.length();
        inputs = recording.truths().stream()
                .flatMap(truth -> truth.commits().orElse(Map.of()).keySet().stream())
                .distinct()
                .map(partition -> follow(partition, recording))
                .toList();
        overdueAfter = Stream.concat(
                        recording.marks(Mark.Job.class).stream().map(Mark.Job::maxStopped),
                        recording.marks(Mark.Rhythm.class).stream().map(rhythm -> rhythm.usualWait() * 3 / 2))
                .findFirst()
                .orElse(COMMIT_INTERVAL * 3 / 2);
    }

    /** Offsets stay as they were while the brokers do not answer. Without a commit, all records wait. */
    private static Input follow(TopicPartition partition, Recording recording) {
        List<Offsets> seconds = new ArrayList<>(List.of(new Offsets(0, 0, 0)));
        Truth.Log log = new Truth.Log(0, 0, 0);
        long committed = 0;
        for (long time = SECOND; time <= recording.length(); time += SECOND) {
            Truth truth = recording.truthAt(time);
            log = truth.logs().getOrDefault(partition, log);
            if (truth.commits().isPresent()) {
                var commit = truth.commits().get().get(partition);
                committed = commit == null ? 0 : commit.offset();
            }
            seconds.add(new Offsets(Math.max(committed, log.start()), log.lastStable(), log.end()));
        }
        return new Input(seconds);
    }

    /** Returns whether records were overdue, and were not being caught up, during a whole period. */
    boolean isNeglected(long from, long until) {
        return IntStream.rangeClosed(0, (int) (until - from) / SECOND)
                .allMatch(second -> isNeglected(from + (long) second * SECOND));
    }

    private boolean isNeglected(long time) {
        return inputs.stream()
                .filter(input -> input.hasOverdue(overdueAfter, time))
                .map(input -> input.lag(time) - input.lag(time - overdueAfter))
                .reduce(Long::sum)
                .filter(growth -> growth >= 0)
                .isPresent();
    }

    /** Returns whether anything has waited for longer than a default commit interval, even if that is usual here. */
    boolean hasWaited(long time) {
        return inputs.stream().anyMatch(input -> input.olderThan(COMMIT_INTERVAL, time) > 0);
    }

    /** Returns whether more waits than markers. */
    boolean exists(long time) {
        return inputs.stream().anyMatch(input -> input.lag(time) > MARKERS);
    }

    /** Returns when a record that arrives after some time is first committed, which shows how long records wait. */
    OptionalLong firstPassage(long from) {
        return Stream.iterate(from, time -> time <= length, time -> time + SECOND)
                .mapToLong(Long::longValue)
                .filter(time -> inputs.stream().anyMatch(input -> input.at(time).committed > input.at(from).end))
                .findFirst();
    }
}
