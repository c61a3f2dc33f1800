package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * What a restore consumer or a global consumer has fetched on one connection. Proxies exchange and store this record by
 * its component names, so do not rename them.
 *
 * @param instance the name of the consumer's application instance, as far as this client reveals it
 * @param gains samples of how much closer the consumer has come to the ends of its partitions, oldest first
 */
public record ChangelogReader(
        Owner owner, String instance, List<Read> reads, List<Gain> gains, Optional<Instant> closedAt) {

    public ChangelogReader {
        reads = List.copyOf(reads);
        gains = gains.stream().sorted(Comparator.comparing(Gain::at)).toList();
    }

    /**
     * The Streams thread that the consumer belongs to.
     *
     * @param process the client id of the thread's process
     * @param thread the number of the stream thread, or 0 for the global thread
     * @param blocksThread whether the stream thread does the restore itself, and so processes nothing meanwhile. From
     *     Kafka Streams 3.8 on, a separate state updater thread does the restore.
     */
    public record Owner(String process, int thread, boolean blocksThread, String address, String user) {

        public boolean isGlobal() {
            return thread == 0;
        }

        /** Returns the client id of the thread's member. */
        public String mainConsumer() {
            return process + "-StreamThread-" + thread + "-consumer";
        }
    }

    /**
     * The consumer's progress in one partition, since it last fell behind the end of that partition. Unknown offsets
     * are negative.
     *
     * @param start the first offset of the log
     * @param from the offset at which the consumer began
     * @param position the offset of the consumer's last fetch request. A consumer only fetches more after it has handed
     *     all earlier records to its thread.
     * @param delivered the offset up to which the broker has returned records
     * @param askedAt when the consumer last fetched from a new offset
     */
    public record Read(
            String topic,
            int partition,
            long start,
            long from,
            long position,
            long delivered,
            long end,
            Instant since,
            Instant askedAt)
            implements PartitionScoped {

        public long remaining() {
            return Math.max(0, end - Math.max(0, position));
        }

        /** Returns whether the broker has records that the consumer has not received yet. */
        public boolean isBehind() {
            return remaining() > 0 && delivered < end;
        }

        /** Returns whether the read began at the start of the log, which means that the state store was empty. */
        public boolean isFromStart() {
            return from >= 0 && from <= start;
        }

        /**
         * Returns whether this read goes back to the start of the log after an earlier read had made progress, as after
         * a restart.
         */
        public boolean startsOver(Read earlier) {
            return name().equals(earlier.name()) && isFromStart() && earlier.position > start;
        }

        /** Returns whether this read begins where an earlier read has ended, as after a lost connection. */
        public boolean continues(Read earlier) {
            return name().equals(earlier.name())
                    && since.isAfter(earlier.askedAt)
                    && !isFromStart()
                    && (from < 0
                            || (earlier.position <= from && from <= Math.max(earlier.position, earlier.delivered)));
        }
    }

    /**
     * A sample of the consumer's net progress: the offsets that it had read by that time, minus the growth of its
     * partitions.
     */
    public record Gain(Instant at, long offsets) {}

    /** Returns the latest read of each partition across the given connections, sorted. */
    public static List<Read> latestReads(List<ChangelogReader> readers) {
        Map<TopicPartition, Read> latest = new TreeMap<>(PartitionScoped.NAME_ORDER);
        BinaryOperator<Read> later = BinaryOperator.maxBy(Comparator.comparing(Read::askedAt));
        readers.forEach(reader -> reader.reads.forEach(read -> latest.merge(read.name(), read, later)));
        return List.copyOf(latest.values());
    }

    public boolean isOpen() {
        return closedAt.isEmpty();
    }

    /** Returns the reads that have not reached the end of their partition. */
    public List<Read> unfinished() {
        return reads.stream().filter(read -> read.remaining() > 0).toList();
    }

    /** Returns this connection as closed, for use when its proxy has gone. */
    ChangelogReader withoutProxy() {
        Optional<Instant> lastSeen = reads.stream().map(Read::askedAt).max(Comparator.naturalOrder());
        return new ChangelogReader(owner, instance, reads, gains, closedAt.or(() -> lastSeen));
    }
}
