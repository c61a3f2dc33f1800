package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.query.LogSettings;
import java.time.Duration;
import java.util.List;

/**
 * The records that wait in a partition whose consumer does not keep up.
 *
 * @param from the offset of the first unread record that the broker still has
 * @param end the end of the partition
 */
record UnreadRecords(PartitionOffsets partition, long from, long end) {

    /** Records are at risk when they have used up this fraction of their topic's retention time or size. */
    static final double USED_UP = 0.5;

    static List<UnreadRecords> of(Application application) {
        boolean isRead = application.hasLiveMembers()
                || application.offsets().withoutMembers().isPresent();
        return application.offsets().partitions().stream()
                .filter(each ->
                        each.commit().filter(commit -> commit.offset() >= 0).isPresent()
                                && !each.doubts().mayBeRetired()
                                && !(isRead && keepsUp(application, each)))
                .flatMap(each -> each
                        .minimumBacklog()
                        .filter(PartitionOffsets.Backlog::holdsRecords)
                        .flatMap(backlog -> each.log()
                                .map(log -> new UnreadRecords(
                                        each,
                                        Math.max(backlog.offset(), log.start().orElse(0)),
                                        log.end())))
                        .stream())
                .filter(unread -> unread.from < unread.end)
                .toList();
    }

    /**
     * Returns whether a running group keeps up with a partition. An application that uses no proxy must also have been seen
     * to advance. The reason is that no record is overdue at the first query, however old it is, and an audit only
     * queries once.
     */
    private static boolean keepsUp(Application application, PartitionOffsets partition) {
        boolean isOnTime = partition
                .minimumBacklog()
                .map(backlog -> backlog.overdue() == 0)
                .orElse(false);
        boolean advances =
                partition.commit().map(PartitionOffsets.Commit::advanced).orElse(false);
        return isOnTime && (application.discovered().isEmpty() || advances);
    }

    String topic() {
        return partition.topic();
    }

    /**
     * Returns whether the topic's size limit could put these records at risk, assuming that each record has the maximum
     * size.
     */
    boolean mayOutgrow(LogSettings settings) {
        double mostBytes = (double) (end - from) * settings.maxBatchBytes().orElse(Integer.MAX_VALUE);
        return settings.cleanup().retentionBytes().stream().anyMatch(limit -> mostBytes > limit * USED_UP);
    }

    /**
     * Returns whether any of these unread records lies before the given offset. A single offset is normally not enough,
     * because it may be a transaction marker.
     */
    boolean hasRecordsBefore(long offset) {
        return offset > from + 1 || offset >= end;
    }

    /** Returns whether the lag is shrinking, and the consumer will reach the given offset within the given time. */
    boolean passes(long offset, Duration within) {
        return partition
                .trend()
                .filter(PartitionOffsets.Trend::shrinks)
                .filter(trend -> trend.consumedPerSecond() * within.toSeconds() > offset - from)
                .isPresent();
    }
}
