package dev.topoxy.app.cli;

import static dev.topoxy.filters.support.HumanReadable.plural;

import dev.topoxy.filters.description.store.kafka.batch.UnreadableRecord;
import dev.topoxy.filters.support.HumanReadable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Judges from some records of a topic whether an application keeps its state if it reads the topic through a copy,
 * {@code stream(topic, Consumed.with(ByteArray(), ByteArray())).to(copy)}. The copy must put each key into the partition
 * that has its state, and must be able to read and write each record.
 *
 * <p>It keeps only counts, offsets and hashes, so no result can contain a key, a value or a header. Not thread-safe.
 */
final class CopyCheck {

    /** Keys that fit are evidence once another partitioner would have placed all of them alike this rarely. */
    private static final double MAX_CHANCE = 0.001;

    /** In ascending precedence: one no outweighs all other findings. */
    enum Answer {
        YES,
        CANNOT_TELL,
        NO
    }

    record Finding(Answer answer, String text) {}

    record Result(List<Finding> findings) {
        Answer answer() {
            return findings.stream()
                    .map(Finding::answer)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    /**
     * How much of the topic was read.
     *
     * @param isWholeHistory whether every record that the topic has ever had was read
     * @param unreadPartitions the partitions whose most recent records did not arrive in time
     */
    record Coverage(boolean isWholeHistory, List<Integer> unreadPartitions) {}

    private final int topicPartitions;
    private final OptionalInt statePartitions;
    private final int maxRequestSize;

    private final BadRecords unreadable = new BadRecords();
    private final BadRecords misplaced = new BadRecords();
    private final BadRecords withoutTimestamp = new BadRecords();
    private final BadRecords tooLarge = new BadRecords();

    /** Keys with the same hash count as one, because they fit or fail together. */
    private final Set<Integer> keyHashes = new HashSet<>();

    private long records;
    private long withoutKey;
    private int largestSize;

    /** The probability that another partitioner would have made all keys so far fit. */
    private double chance = 1;

    /**
     * @param topicPartitions the number of partitions that the topic has now
     * @param statePartitions that of the state and the copy; empty if it does not matter where keys lie
     */
    CopyCheck(int topicPartitions, OptionalInt statePartitions, int maxRequestSize) {
        this.topicPartitions = topicPartitions;
        this.statePartitions = statePartitions;
        this.maxRequestSize = maxRequestSize;
    }

    /** Returns the size that {@code KafkaProducer} compares with {@code max.request.size}, whatever its compression. */
    static int sizeInProducer(ConsumerRecord<byte[], ByteBuffer> record) {
        return AbstractRecords.estimateSizeInBytesUpperBound(
                RecordBatch.CURRENT_MAGIC_VALUE,
                CompressionType.NONE,
                Utils.wrapNullable(record.key()),
                record.value(),
                record.headers().toArray());
    }

    void add(ConsumerRecord<byte[], ByteBuffer> record) {
        if (UnreadableRecord.isSubstitute(record)) {
            unreadable.add(record);
            return;
        }
        records++;
        if (record.timestamp() < 0) {
            withoutTimestamp.add(record);
        }
        int size = sizeInProducer(record);
        largestSize = Math.max(largestSize, size);
        if (size > maxRequestSize) {
            tooLarge.add(record);
        }
        if (record.key() == null) {
            withoutKey++;
        } else {
            statePartitions.ifPresent(partitions -> addKey(record, partitions));
        }
    }

    /** The topic may have changed its size already, so a record may have been written with either size. */
    private void addKey(ConsumerRecord<byte[], ByteBuffer> record, int partitions) {
        int now = BuiltInPartitioner.partitionForKey(record.key(), topicPartitions);
        int inCopy = BuiltInPartitioner.partitionForKey(record.key(), partitions);
        if (record.partition() != now && record.partition() != inCopy) {
            misplaced.add(record);
        }
        if (keyHashes.add(Utils.murmur2(record.key()))) {
            chance *= Math.max(chanceToHit(now, inCopy, topicPartitions), chanceToHit(now, inCopy, partitions));
        }
    }

    /** Returns the probability that a random one of so many partitions is one of the two that fit. */
    private static double chanceToHit(int one, int other, int partitions) {
        long fitting = IntStream.of(one, other)
                .distinct()
                .filter(partition -> partition < partitions)
                .count();
        return (double) fitting / partitions;
    }

    Result result(Coverage coverage) {
        List<Finding> gaps = gaps(coverage);
        List<Finding> findings = new ArrayList<>();
        if (records > 0) {
            findings.add(keys(coverage.isWholeHistory() && gaps.isEmpty(), !gaps.isEmpty()));
            findings.add(timestamps());
            findings.add(sizes());
            findings.add(new Finding(Answer.YES, extent(coverage)));
        } else if (gaps.isEmpty()) {
            findings.add(new Finding(
                    Answer.CANNOT_TELL,
                    "Read 0 records: the topic " + (coverage.isWholeHistory() ? "has never had any" : "has none left")
                            + ", so nothing shows what its producers write. Run this command again once they have"
                            + " written some."));
        }
        findings.addAll(gaps);
        return new Result(List.copyOf(findings));
    }

    private Finding keys(boolean hasSeenAll, boolean hasGaps) {
        if (statePartitions.isEmpty()) {
            return new Finding(Answer.YES, "Keys: not checked, because --partitions is not set.");
        }
        int partitions = statePartitions.getAsInt();
        String keyless = withoutKey == 0
                ? ""
                : " The copy spreads the " + plural(withoutKey, "record") + " without a key over its partitions.";
        if (misplaced.count > 0) {
            return new Finding(
                    Answer.NO,
                    "Keys: the copy would separate keys from their state, because it uses the Java producer's hash"
                            + " (murmur2). Found " + misplaced.describe("in another partition")
                            + " The usual causes are librdkafka's default partitioner (CRC32, as in the clients for"
                            + " Python, Go and .NET), windowed keys that Kafka Streams has written, and a custom"
                            + " partitioner.");
        }
        if (partitions == 1) {
            return new Finding(
                    Answer.YES,
                    "Keys: the state has one partition, which gets all records."
                            + (withoutKey == 0 ? "" : " Found " + plural(withoutKey, "record") + " without a key."));
        }
        if (keyHashes.isEmpty()) {
            return new Finding(
                    hasGaps ? Answer.CANNOT_TELL : Answer.NO,
                    "Keys: none of the records has a key, so the state cannot be by key." + keyless);
        }
        String fit = "Keys: each key lies where the copy's partitioner would put it ("
                + plural(keyHashes.size(), "distinct key") + ")";
        if (chance <= MAX_CHANCE || (hasSeenAll && topicPartitions == partitions)) {
            return new Finding(Answer.YES, fit + "." + keyless);
        }
        String doubt = topicPartitions == 1
                ? ", but a topic with one partition does not show how its producers place keys."
                : ", but with so few, that may be chance. Run this command again once more keys have been written.";
        return new Finding(Answer.CANNOT_TELL, fit + doubt + keyless);
    }

    private Finding timestamps() {
        return withoutTimestamp.count == 0
                ? new Finding(Answer.YES, "Timestamps: each record has one.")
                : new Finding(
                        Answer.NO,
                        "Timestamps: the copy would stop the application, because it uses FailOnInvalidTimestamp. Found "
                                + withoutTimestamp.describe("without a timestamp"));
    }

    private Finding sizes() {
        String largest = "largest record needs " + largestSize + " bytes before compression, and the limit is "
                + maxRequestSize + ".";
        return tooLarge.count == 0
                ? new Finding(Answer.YES, "Sizes: the " + largest)
                : new Finding(
                        Answer.NO,
                        "Sizes: the copy would stop the application with a RecordTooLargeException. Found "
                                + tooLarge.describe("above max.request.size") + " The " + largest);
    }

    private String extent(Coverage coverage) {
        return "Read " + plural(records, "record") + " from " + plural(topicPartitions, "partition")
                + (coverage.isWholeHistory() && unreadable.count == 0
                        ? ", which is all that the topic has ever had. Future records may differ."
                        : ", and only recent ones. Older and future records may differ.");
    }

    private List<Finding> gaps(Coverage coverage) {
        List<Finding> gaps = new ArrayList<>();
        List<String> unread =
                coverage.unreadPartitions().stream().map(String::valueOf).toList();
        if (!unread.isEmpty()) {
            gaps.add(new Finding(
                    Answer.CANNOT_TELL,
                    "The last records of " + (unread.size() == 1 ? "partition " : "the partitions ")
                            + HumanReadable.names(unread)
                            + " did not arrive in time. Check the brokers, and run this command again."));
        }
        if (unreadable.count > 0) {
            gaps.add(new Finding(
                    Answer.CANNOT_TELL,
                    "Skipped " + unreadable.describe("that this command cannot read")
                            + " Such a record is damaged, is older than the format of Kafka 0.11, has a huge key or very"
                            + " many headers, or needs more heap (-Xmx in TOPOXY_JVM_OPTS)."));
        }
        return gaps;
    }

    /** Counts the records that have one fault, and remembers the first in the lowest partition. */
    private static final class BadRecords {
        private long count;
        private int partition = Integer.MAX_VALUE;
        private long offset;

        void add(ConsumerRecord<?, ?> record) {
            count++;
            if (record.partition() < partition || (record.partition() == partition && record.offset() < offset)) {
                partition = record.partition();
                offset = record.offset();
            }
        }

        String describe(String fault) {
            return plural(count, "record") + " " + fault + ", first at offset " + offset + " of partition " + partition
                    + ".";
        }
    }
}
