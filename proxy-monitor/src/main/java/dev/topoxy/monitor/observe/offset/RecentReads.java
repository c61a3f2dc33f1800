package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets at which a group has recently begun to read a partition, and how far it has got. Comparing them with its
 * earlier position shows whether records were skipped or read again. The partition is an input, or the changelog of a
 * state store. Proxies exchange this record, so do not rename its components.
 *
 * @param reached how far an input was fetched since its last commit, or how far a changelog was written at least
 * @param noCommitAt when a broker last told a member that the group has no committed offset
 * @param beginnings oldest first
 */
public record RecentReads(
        String topic, int partition, Point reached, Optional<Instant> noCommitAt, List<Beginning> beginnings)
        implements PartitionScoped {

    public RecentReads {
        PartitionScoped.check(topic, partition);
        beginnings = beginnings.stream()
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
     * The first fetch of a consumer that a broker has served, or a bound between which a store is about to be restored.
     *
     * @param id a random number. Unlike {@code at}, it is the same at all proxies.
     * @param rejected the offset that the consumer had tried first, and that was out of range; or a negative
     *     number. In a changelog, it is 0 for the start and negative for the end.
     * @param previous what had been reached through the same proxy until then
     */
    public record Beginning(long id, long offset, Instant at, long rejected, Point previous) {}

    /** Returns the empty reads of a partition in which nothing was seen. */
    public static RecentReads none(TopicPartition name) {
        return new RecentReads(name.topic(), name.partition(), Point.NONE, Optional.empty(), List.of());
    }

    /** Combines what two proxies have seen of a partition. Their order does not matter, and neither do repeats. */
    RecentReads and(RecentReads other) {
        return new RecentReads(
                topic,
                partition,
                reached.orLater(other.reached),
                Stream.concat(noCommitAt.stream(), other.noCommitAt.stream()).max(Comparator.naturalOrder()),
                Stream.concat(beginnings.stream(), other.beginnings.stream())
                        .distinct()
                        .toList());
    }
}
