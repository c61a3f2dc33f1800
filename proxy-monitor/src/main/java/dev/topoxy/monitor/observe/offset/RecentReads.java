package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets at which a group has recently begun to read a partition, and how far it has got. Comparing these offsets
 * with the group's earlier position shows whether records were skipped or read again. The partition belongs to an input
 * topic, or the changelog of a state store. Proxies exchange this record, so do not rename its components.
 *
 * @param reached for an input, the offset up to which it was fetched since its last commit; for a changelog, an offset
 *     up to which it is known to have been written
 * @param noCommitAt when a broker last told a member that the group has no committed offset
 * @param beginnings the places at which reading or restoring began, oldest first
 */
public record RecentReads(
        String topic, int partition, Point reached, Optional<Instant> noCommitAt, List<Beginning> beginnings)
        implements PartitionScoped {

    public RecentReads {
        PartitionScoped.check(topic, partition);
        beginnings = beginnings.size() < 2
                ? List.copyOf(beginnings)
                : beginnings.stream()
                        .sorted(Comparator.comparing(Beginning::at).thenComparingLong(Beginning::id))
                        .toList();
    }

    /** An offset, and when it was reached. */
    public record Point(long offset, Instant at) {
        public static final Point NONE = new Point(-1, Instant.EPOCH);

        public boolean isKnown() {
            return offset >= 0;
        }

        /** Returns the later one of two points. */
        public Point orLater(Point other) {
            int order = at.compareTo(other.at);
            return order > 0 || (order == 0 && offset >= other.offset) ? this : other;
        }
    }

    /**
     * A place at which reading began. For an input, this is the offset of a consumer's first successful fetch. For a
     * changelog, it is the log start offset or the end offset that Kafka Streams looked up before a restore.
     *
     * @param id a random number that identifies this beginning. Unlike {@code at}, it is the same at all proxies.
     * @param rejected for an input, the out-of-range offset that the consumer had tried first, or a negative number.
     *     For a changelog, 0 if {@code offset} is the log start offset, and negative if it is the end offset.
     * @param previous the offset that the group had reached through the same proxy before this beginning
     */
    public record Beginning(long id, long offset, Instant at, long rejected, Point previous) {}

    /** Returns the empty reads of a partition in which nothing was seen. */
    public static RecentReads none(TopicPartition name) {
        return new RecentReads(name.topic(), name.partition(), Point.NONE, Optional.empty(), List.of());
    }

    /** Combines what two proxies have seen of a partition. Their order does not matter, and neither do repeats. */
    RecentReads and(RecentReads other) {
        Optional<Instant> noCommit =
                Stream.concat(noCommitAt.stream(), other.noCommitAt.stream()).max(Comparator.naturalOrder());
        Stream<Beginning> all =
                Stream.concat(beginnings.stream(), other.beginnings.stream()).distinct();
        return new RecentReads(topic, partition, reached.orLater(other.reached), noCommit, all.toList());
    }
}
