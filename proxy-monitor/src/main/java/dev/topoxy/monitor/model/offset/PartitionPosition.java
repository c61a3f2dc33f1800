package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import java.time.Instant;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far an application has got in one input or changelog partition. The next start of a consumer or a restore is
 * compared with this position, to find skipped, repeated or lost records. Unknown offsets are negative. The component
 * names are the stored format of checkpoints, so do not rename them.
 *
 * @param topicId the topic that the offsets belong to; empty if that is unknown
 * @param recreatedAt when the topic was last found to have a new id, or {@link Instant#EPOCH}
 * @param reached the committed offset of an input, or the end of a changelog
 * @param former the position before a commit that did not follow from it. Another proxy may report later where the
 *     consumer started, and that start must be compared with the old position.
 * @param formerUntil the time of that commit
 * @param fetched how far a consumer has fetched without a commit
 * @param emptyTo the offsets from the committed one up to this one hold no records
 * @param deletedTo the deleted records up to this offset have been accounted for
 * @param end the last known end of an input
 * @param recordShare the part of the recent offsets that held records
 * @param judged the ids of the recent starts of consumers that have already been checked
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
        PartitionTime time)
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
                PartitionTime.UNKNOWN);
    }
}
