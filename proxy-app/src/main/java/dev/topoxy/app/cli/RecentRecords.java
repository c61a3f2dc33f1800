package dev.topoxy.app.cli;

import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.batch.BoundedConsumer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * Reads the most recent records of each partition of a topic. It joins no group, commits nothing and creates no topic.
 *
 * <p>Offsets say little about how many records and bytes a range holds. So each partition is read from its end
 * backwards, in ranges that grow, until it has used up its share of the limits. For a partition that ends at 100, the
 * ranges are 96 to 99, 80 to 95, 16 to 79, and 0 to 15. The partitions take turns, so if the time runs out, only older
 * records are missing.
 *
 * <p>The records of open and aborted transactions are included, because an application reads them too unless it uses
 * {@code read_committed}. Not thread-safe.
 */
final class RecentRecords implements AutoCloseable {

    /** The limits for the whole topic. Each partition may exceed its share by one record. */
    private static final int MAX_RECORDS = 100_000;

    private static final long MAX_BYTES = 256L << 20;
    private static final Duration MAX_TIME = Duration.ofMinutes(1);

    private static final int FIRST_RANGE = 4;
    private static final int RANGE_GROWTH = 4;
    private static final Duration POLL = Duration.ofMillis(200);

    /** Each poll returns only a few records, and takes time for each assigned partition. */
    private static final int MAX_ASSIGNED = 32;

    private static final Map<String, Object> SETTINGS = Map.ofEntries(
            Map.entry(ConsumerConfig.CLIENT_ID_CONFIG, "topoxy-check-copy"),
            Map.entry(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class),
            Map.entry(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteBufferDeserializer.class),
            Map.entry(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false),
            Map.entry(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false),
            Map.entry(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted"),
            // Retention may delete a range while it is read.
            Map.entry(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest"),
            // Each record may unpack to a tenth of the heap.
            Map.entry(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 4),
            // What is fetched beyond the end of a range is wasted, and a fetch that waits there delays the next range.
            Map.entry(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, 256 << 10),
            Map.entry(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 4 << 20),
            Map.entry(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 20));

    private final String topic;
    private final KafkaConsumer<byte[], ByteBuffer> consumer;
    private final Map<Integer, PartitionScan> scans = new HashMap<>();

    /** The partitions with an unread range: those that are being read, and those that wait for their turn. */
    private final Set<TopicPartition> assigned = new HashSet<>();

    private final Queue<TopicPartition> waiting = new ArrayDeque<>();

    RecentRecords(KafkaAccess access, String topic) {
        this.topic = topic;
        this.consumer = access.create(SETTINGS, settings -> BoundedConsumer.reportingMarkers(settings, this::onMarker));
    }

    /** Returns 0 if the topic does not exist. */
    int countPartitions() {
        return consumer.partitionsFor(topic, BrokerOptions.TIMEOUT).size();
    }

    /** Passes each record once to the reader, in no particular order. Ignores records that arrive in the meantime. */
    CopyCheck.Coverage read(int partitions, Consumer<ConsumerRecord<byte[], ByteBuffer>> reader) {
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(all, BrokerOptions.TIMEOUT);
        Map<TopicPartition, Long> ends = consumer.endOffsets(all, BrokerOptions.TIMEOUT);
        for (TopicPartition partition : all) {
            var scan = new PartitionScan(
                    Objects.requireNonNull(starts.get(partition)),
                    Objects.requireNonNull(ends.get(partition)),
                    partitions);
            scans.put(partition.partition(), scan);
            if (scan.nextRange()) {
                waiting.add(partition);
            }
        }

        long deadline = System.nanoTime() + MAX_TIME.toNanos();
        assignWaiting();
        while (!assigned.isEmpty() && System.nanoTime() - deadline < 0) {
            if (poll(reader)) {
                assignWaiting();
            }
        }
        return new CopyCheck.Coverage(
                scans.values().stream().allMatch(PartitionScan::hasSeenEveryOffset),
                Stream.concat(assigned.stream(), waiting.stream())
                        .map(TopicPartition::partition)
                        .filter(partition -> scan(partition).isInFirstRange())
                        .sorted()
                        .toList());
    }

    private void assignWaiting() {
        List<TopicPartition> added = new ArrayList<>();
        while (assigned.size() + added.size() < MAX_ASSIGNED && !waiting.isEmpty()) {
            added.add(waiting.remove());
        }
        assigned.addAll(added);
        consumer.assign(assigned);
        added.forEach(partition -> consumer.seek(partition, scan(partition.partition()).rangeStart));
    }

    /** Reads the next records. Returns whether that has ended the range of a partition. */
    private boolean poll(Consumer<ConsumerRecord<byte[], ByteBuffer>> reader) {
        int before = assigned.size();
        ConsumerRecords<byte[], ByteBuffer> records = consumer.poll(POLL);
        // Unlike the records, the next offsets also advance over transaction markers and compacted batches.
        records.nextOffsets().forEach((partition, next) -> {
            PartitionScan scan = scan(partition.partition());
            for (ConsumerRecord<byte[], ByteBuffer> record : records.records(partition)) {
                if (scan.take(record)) {
                    reader.accept(record);
                }
            }
            if (next.offset() >= scan.rangeEnd || !scan.isWithinLimits()) {
                assigned.remove(partition);
                if (scan.nextRange()) {
                    waiting.add(partition);
                }
            }
        });
        return assigned.size() < before;
    }

    private void onMarker(int partition, long offset) {
        scan(partition).addMarker(offset);
    }

    private PartitionScan scan(int partition) {
        return Objects.requireNonNull(scans.get(partition));
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    /** How far one partition has been read. The ends of the log and of a range are exclusive. */
    private static final class PartitionScan {
        private final long logStart;
        private final long logEnd;
        private final int partitionsOfTopic;

        /** The offsets of transaction markers. With them, a gap that remains proves that a record was deleted. */
        private final Set<Long> markers = new HashSet<>();

        private long rangeStart;
        private long rangeEnd;
        private long records;
        private long bytes;

        PartitionScan(long logStart, long logEnd, int partitionsOfTopic) {
            this.logStart = logStart;
            this.logEnd = logEnd;
            this.partitionsOfTopic = partitionsOfTopic;
            this.rangeStart = logEnd;
            this.rangeEnd = logEnd;
        }

        /** Moves on to the offsets before the current range. Returns false if the scan is finished. */
        boolean nextRange() {
            if (rangeStart <= logStart || !isWithinLimits()) {
                return false;
            }
            long length = Math.max(FIRST_RANGE, RANGE_GROWTH * (rangeEnd - rangeStart));
            rangeEnd = rangeStart;
            rangeStart = Math.max(logStart, rangeEnd - length);
            return true;
        }

        /** Counts the record and returns true, if it belongs to the range and the limits allow it. */
        boolean take(ConsumerRecord<byte[], ByteBuffer> record) {
            if (record.offset() >= rangeEnd || !isWithinLimits()) {
                return false;
            }
            records++;
            bytes += CopyCheck.sizeInProducer(record);
            return true;
        }

        void addMarker(long offset) {
            if (offset < logEnd && markers.size() * (long) partitionsOfTopic < MAX_RECORDS) {
                markers.add(offset);
            }
        }

        boolean isWithinLimits() {
            return records * partitionsOfTopic < MAX_RECORDS && bytes * partitionsOfTopic < MAX_BYTES;
        }

        boolean isInFirstRange() {
            return rangeEnd == logEnd;
        }

        boolean hasSeenEveryOffset() {
            return records + markers.size() == logEnd;
        }
    }
}
