package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * What a restore consumer or a global consumer has fetched on one connection. Proxies exchange and store this record by
 * its component names, so do not rename them.
 *
 * @param instance the name of its process, as far as this client shows it
 * @param gains how much closer to the ends of its partitions it has come, oldest first
 */
public record ChangelogReader(
        Owner owner, String instance, List<Read> reads, List<Gain> gains, Optional<Instant> closedAt) {

    public ChangelogReader {
        reads = List.copyOf(reads);
        gains = gains.stream().sorted(Comparator.comparing(Gain::at)).toList();
    }

    /**
     * The thread that a reader works for.
     *
     * @param process the client id of its process
     * @param thread the number of the stream thread, or 0 for the global thread
     * @param blocksThread whether the thread itself restores, and so processes nothing meanwhile. From Kafka Streams 3.8
     *     on, a state updater does.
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
     * The progress in one partition, since the reader last fell behind its end. Unknown offsets are negative.
     *
     * @param start the first offset of the log
     * @param from the offset at which the reader began
     * @param position the offset of its last request. A consumer asks for more when it has passed on all that it had.
     * @param delivered the offset up to which it has got records
     * @param askedAt when it last asked for another offset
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

        /** Returns whether the broker has records that the reader has not got. */
        public boolean isBehind() {
            return remaining() > 0 && delivered < end;
        }

        /** Returns whether the store was empty. */
        public boolean isFromStart() {
            return from >= 0 && from <= start;
        }

        /** Returns whether this read repeats the progress of another one from the start, as after a restart. */
        public boolean startsOver(Read earlier) {
            return name().equals(earlier.name()) && isFromStart() && earlier.position > start;
        }

        /** Returns whether this read begins where another one has ended, as after a lost connection. */
        public boolean continues(Read earlier) {
            return name().equals(earlier.name())
                    && since.isAfter(earlier.askedAt)
                    && !isFromStart()
                    && (from < 0
                            || (earlier.position <= from && from <= Math.max(earlier.position, earlier.delivered)));
        }
    }

    /** The offsets that a reader had passed at a time, less those by which its partitions had grown. */
    public record Gain(Instant at, long offsets) {}

    /** Returns the latest read of each partition on some connections, sorted. */
    public static List<Read> latestReads(List<ChangelogReader> readers) {
        return readers.stream()
                .flatMap(reader -> reader.reads.stream())
                .collect(Collectors.toMap(
                        Read::name, read -> read, BinaryOperator.maxBy(Comparator.comparing(Read::askedAt))))
                .values()
                .stream()
                .sorted(PartitionScoped.BY_NAME)
                .toList();
    }

    public boolean isOpen() {
        return closedAt.isEmpty();
    }

    /** Returns the reads that have not reached their ends. */
    public List<Read> unfinished() {
        return reads.stream().filter(read -> read.remaining() > 0).toList();
    }

    /** Returns what remains true when the reader's proxy is gone. */
    ChangelogReader withoutProxy() {
        Optional<Instant> lastSeen = reads.stream().map(Read::askedAt).max(Comparator.naturalOrder());
        return new ChangelogReader(owner, instance, reads, gains, closedAt.or(() -> lastSeen));
    }
}
