package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far an application has got in one input or changelog partition. When a consumer or a restore starts, its first
 * offset is compared with this position to find skipped, repeated or lost records. Unknown offsets are negative. The
 * monitor saves this record by its component names, so do not rename them.
 *
 * @param topicId the id of the topic that the offsets belong to; empty if the id is unknown
 * @param recreatedAt when the topic was last found to have a new id, or {@link Instant#EPOCH}
 * @param reached the committed offset of an input, or the end of a changelog
 * @param former the position before a commit that did not continue from that position. Another proxy may report later
 *     where the consumer started, and that start must be compared with the old position.
 * @param formerUntil the time of that commit
 * @param fetched how far a consumer has fetched without a commit
 * @param emptyTo the end of a range of offsets that starts at the committed offset and holds no records
 * @param deletedTo the offset up to which deleted records have already been recorded as a loss
 * @param end the last known end of an input
 * @param recordShare the fraction of the recent offsets that held records
 * @param judged the ids of the recent consumer starts that have already been checked
 * @param skippedAtStart the offsets that the application has skipped when it began to read this partition. Empty unless
 *     the partition was added to an input, and a proxy has seen that beginning.
 */
public record PartitionPosition(
        String topic,
        int partition,
        String topicId,
        Instant recreatedAt,
        Point reached,
        Point former,
        Instant formerUntil,
        Point fetched,
        long emptyTo,
        long deletedTo,
        long end,
        double recordShare,
        Set<Long> judged,
        PartitionTime time,
        OptionalLong skippedAtStart)
        implements PartitionScoped {

    public PartitionPosition {
        PartitionScoped.check(topic, partition);
        judged = Set.copyOf(judged);
    }

    /** Returns the position in a partition of which nothing is known. */
    public static PartitionPosition blank(TopicPartition name) {
        return new PartitionPosition(
                name.topic(),
                name.partition(),
                "",
                Instant.EPOCH,
                Point.NONE,
                Point.NONE,
                Instant.EPOCH,
                Point.NONE,
                -1,
                -1,
                -1,
                1,
                Set.of(),
                PartitionTime.UNKNOWN,
                OptionalLong.empty());
    }

    /** Returns the record that has moved the partition's time into the future, while that time is still ahead. */
    public Optional<PartitionTime.Jump> jumpAhead(Instant now) {
        return time.jumpAhead(now, reached.offset());
    }
}
