package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.RecentReads.Beginning;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.TopicPartition;

/**
 * Records the offsets at which a group has begun to read or restore one partition in the last three minutes, and how
 * far the group has got. {@link RecentReads} is the immutable snapshot of this class. Recording progress allocates
 * nothing. Not thread-safe.
 */
final class TrackedReads {
    /**
     * How long entries are kept. That is long enough to reach all proxies, even a proxy that is cut off or restarting.
     */
    private static final long KEPT_MS = 180_000;

    private static final int MAX_BEGINNINGS = 4;

    private record Start(long id, long offset, long at, long rejected, long previous, long previousAt) {
        Beginning beginning(ClockReading now) {
            return new Beginning(id, offset, now.toInstant(at), rejected, point(previous, previousAt, now));
        }
    }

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
     * Records that reading or restoring begins at an offset.
     *
     * @param rejected the offset that was out of range before, or -1
     */
    void begin(long offset, long rejected, long now) {
        add(new Start(ThreadLocalRandom.current().nextLong(), offset, now, rejected, reached, reachedAt));
        reach(-1, ClockReading.NEVER);
    }

    /**
     * Adds a beginning. If the list is full, replaces its last entry, because the first entries are more informative.
     */
    private void add(Start start) {
        List<Start> more = new ArrayList<>(starts.subList(0, Math.min(starts.size(), MAX_BEGINNINGS - 1)));
        more.add(start);
        starts = List.copyOf(more);
    }

    /** Takes over the beginnings of a consumer whose group was not known yet. */
    void adopt(TrackedReads early) {
        early.starts.forEach(this::add);
    }

    /** Removes expired data. Returns whether a beginning was removed. */
    boolean tick(long now) {
        if (now - reachedAt > KEPT_MS) {
            reach(-1, ClockReading.NEVER);
        }
        if (starts.isEmpty() || now - starts.get(0).at <= KEPT_MS) {
            return false;
        }
        // Remember that no committed offset was found until the consumer begins to read. Its task may restore for hours
        // before that.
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
        List<Beginning> beginnings = starts.isEmpty()
                ? List.of()
                : starts.stream().map(each -> each.beginning(now)).toList();
        Point last = point(reached, reachedAt, now);
        return Optional.of(
                new RecentReads(name.topic(), name.partition(), last, now.toOptional(noCommitAt), beginnings));
    }

    private static Point point(long offset, long time, ClockReading now) {
        return offset < 0 ? Point.NONE : new Point(offset, now.toInstant(time));
    }
}
