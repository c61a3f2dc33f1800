package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.RecentReads.Beginning;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.TopicPartition;

/**
 * Records where a group has begun to read or restore one partition in the last three minutes, and how far it has got.
 * {@link RecentReads} is its immutable snapshot. Recording progress allocates nothing. Not thread-safe.
 */
final class TrackedReads {
    /** Long enough to reach all proxies, also one that is cut off or restarts. */
    private static final long KEPT_MS = 180_000;

    private static final int MAX_BEGINNINGS = 4;

    private record Start(long id, long offset, long at, long rejected, long previous, long previousAt) {}

    private long reached = -1;
    private long reachedAt = ClockReading.NEVER;
    private long noCommitAt = ClockReading.NEVER;
    private List<Start> starts = List.of();

    void reach(long offset, long now) {
        reached = offset;
        reachedAt = now;
    }

    void committed() {
        reach(-1, ClockReading.NEVER);
    }

    void foundNoCommit(long now) {
        noCommitAt = now;
    }

    /**
     * Records a beginning.
     *
     * @param rejected the offset that was out of range before, or -1
     */
    void begin(long offset, long rejected, long now) {
        add(new Start(ThreadLocalRandom.current().nextLong(), offset, now, rejected, reached, reachedAt));
        reach(-1, ClockReading.NEVER);
    }

    /** The first beginnings of a series say the most, so the last one gives way. */
    private void add(Start start) {
        List<Start> more = new ArrayList<>(starts.subList(0, Math.min(starts.size(), MAX_BEGINNINGS - 1)));
        more.add(start);
        starts = List.copyOf(more);
    }

    /** Takes over the beginnings of a consumer whose group was not known yet. */
    void adopt(TrackedReads early) {
        early.starts.forEach(this::add);
    }

    /** Forgets what is old. Returns whether any beginning was. */
    boolean tick(long now) {
        if (now - reachedAt > KEPT_MS) {
            reach(-1, ClockReading.NEVER);
        }
        if (starts.isEmpty() || now - starts.get(0).at <= KEPT_MS) {
            return false;
        }
        // A missing commit matters until the consumer begins. Its task may restore for hours before that.
        noCommitAt = noCommitAt <= starts.get(0).at ? ClockReading.NEVER : noCommitAt;
        starts = List.copyOf(starts.subList(1, starts.size()));
        return true;
    }

    boolean isEmpty() {
        return reached < 0 && noCommitAt == ClockReading.NEVER && starts.isEmpty();
    }

    Optional<RecentReads> snapshot(TopicPartition name, ClockReading now) {
        if (isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new RecentReads(
                name.topic(),
                name.partition(),
                point(reached, reachedAt, now),
                now.toOptional(noCommitAt),
                starts.stream()
                        .map(each -> new Beginning(
                                each.id,
                                each.offset,
                                now.toInstant(each.at),
                                each.rejected,
                                point(each.previous, each.previousAt, now)))
                        .toList()));
    }

    private static Point point(long offset, long time, ClockReading now) {
        return offset < 0 ? Point.NONE : new Point(offset, now.toInstant(time));
    }
}
