package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.offset.LogSettings;
import java.time.Duration;
import java.util.List;

/**
 * The records that wait in a partition whose reader does not keep up with it.
 *
 * @param from the offset of the first one that the broker still has
 * @param end the end of the partition
 */
record UnreadRecords(PartitionOffsets partition, long from, long end) {

    /** Records that have used up this part of their topic's retention are at risk. */
    static final double USED_UP = 0.5;

    static List<UnreadRecords> of(Application application) {
        return application.offsets().partitions().stream()
                .filter(each ->
                        each.commit().filter(commit -> commit.offset() >= 0).isPresent() && !keepsUp(application, each))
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

    /** At the first look, nothing is overdue yet, however old it is. An audit gets no second one. */
    private static boolean keepsUp(Application application, PartitionOffsets partition) {
        boolean isRead = application.hasLiveMembers()
                || application.offsets().withoutMembers().isPresent();
        return isRead
                && partition
                        .minimumBacklog()
                        .filter(backlog -> backlog.overdue() == 0)
                        .isPresent()
                && (application.discovered().isEmpty()
                        || partition
                                .commit()
                                .filter(PartitionOffsets.Commit::advanced)
                                .isPresent());
    }

    String topic() {
        return partition.topic();
    }

    /** Returns whether these records would be at risk of a limit on the size, if each were as large as it may be. */
    boolean mayOutgrow(LogSettings settings) {
        double mostBytes = (double) (end - from) * settings.maxBatchBytes().orElse(Integer.MAX_VALUE);
        return settings.cleanup().retentionBytes().stream().anyMatch(limit -> mostBytes > limit * USED_UP);
    }

    /** Returns whether a record is among these before an offset. A single offset may be the marker of a transaction. */
    boolean hasRecordsBefore(long offset) {
        return offset > from + 1 || offset >= end;
    }

    /** Returns whether the lag shrinks, and the reader will get to an offset within a time. */
    boolean passes(long offset, Duration within) {
        return partition
                .trend()
                .filter(PartitionOffsets.Trend::shrinks)
                .filter(trend -> trend.consumedPerSecond() * within.toSeconds() > offset - from)
                .isPresent();
    }
}
