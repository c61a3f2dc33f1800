package dev.topoxy.filters.description.store.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Reads all partitions of a topic from the beginning, and then keeps reading new records. Partitions that are added
 * later are read too.
 */
final class TopicReader implements SharedTopicReader {

    private static final Duration POLL = Duration.ofSeconds(1);
    /**
     * The poll timeout while existing records are being read. It is short, because the poll of an empty topic returns
     * nothing and would only delay the start.
     */
    private static final Duration FIRST_POLLS = Duration.ofMillis(50);

    /** The timeout for measuring the lag. The measurement then blocks no longer than a poll without new records. */
    private static final Duration LAG_TIMEOUT = POLL;

    /**
     * How long a broker may hold a fetch. A long wait delays no records, because the broker responds as soon as it has
     * a record. The wait must not be longer than the interval of {@link ReadingLag}.
     */
    private static final Duration FETCH_WAIT = Duration.ofSeconds(5);

    private final String topic;

    private final KafkaConsumer<String, byte[]> consumer;
    private final EndOffsets endOffsets;
    private final Consumer<TopicRecord> sink;

    /** Partitions with a backlog, and the end offset that each had when it was first seen. */
    private final Map<TopicPartition, Long> unread = new LinkedHashMap<>();

    /** The partition whose backlog is being read. The others are paused. */
    private Optional<TopicPartition> reading = Optional.empty();

    TopicReader(TopicSettings settings, Consumer<TopicRecord> sink) {
        this.topic = settings.topic();

        this.consumer = settings.access().create(settings.waitingConsumer(FETCH_WAIT), KafkaConsumer::new);
        this.endOffsets = new EndOffsets(consumer, topic);
        this.sink = sink;
    }

    /** Passes the next record to the sink. No record is lost if this method is called again after a failure. */
    @Override
    public boolean poll() {
        assignNewPartitions();
        Duration timeout = unread.isEmpty() ? POLL : FIRST_POLLS;
        // Drop the finished partitions first. A fetch of only an empty partition would wait for new records, and delay
        // the backlog of the next partition.
        forgetReadBacklogs();
        readOneByOne();
        for (ConsumerRecord<String, byte[]> record : consumer.poll(timeout)) {
            // A record without a key belongs to no group.
            if (record.key() != null) {
                pass(record);
            }
        }
        forgetReadBacklogs();
        return unread.isEmpty();
    }

    private void forgetReadBacklogs() {
        unread.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private void pass(ConsumerRecord<String, byte[]> record) {
        try {
            sink.accept(TopicRecord.of(record));
        } catch (KafkaException e) {
            consumer.seek(new TopicPartition(topic, record.partition()), record.offset());
            throw e;
        }
    }

    /**
     * Reads the backlog of one partition at a time, because the consumer keeps a fetch of each active partition in
     * memory.
     */
    private void readOneByOne() {
        Optional<TopicPartition> first = unread.keySet().stream().findFirst();
        if (!first.equals(reading)) {
            reading = first;
            consumer.resume(consumer.assignment());
            first.ifPresent(partition -> consumer.pause(consumer.assignment().stream()
                    .filter(other -> !other.equals(partition))
                    .toList()));
        }
    }

    /** Reads all partitions again from their first record. */
    @Override
    public void startOver() {
        unread.putAll(consumer.endOffsets(consumer.assignment()));
        consumer.seekToBeginning(consumer.assignment());
    }

    private void assignNewPartitions() {
        List<TopicPartition> added = new ArrayList<>();
        List<PartitionInfo> partitions = consumer.partitionsFor(topic);
        if (partitions.isEmpty()) {
            throw new UnknownTopicOrPartitionException("the topic no longer exists");
        }
        for (PartitionInfo info : partitions) {
            var partition = new TopicPartition(topic, info.partition());
            if (!consumer.assignment().contains(partition)) {
                added.add(partition);
            }
        }
        if (!added.isEmpty()) {
            // Request the end offsets before changing the assignment, so that a failure leaves the state unchanged.
            Map<TopicPartition, Long> ends = consumer.endOffsets(added);
            List<TopicPartition> all = new ArrayList<>(consumer.assignment());
            all.addAll(added);
            consumer.assign(all);
            consumer.seekToBeginning(added);
            unread.putAll(ends);
            reading = Optional.empty();
        }
    }

    /** Returns the number of unread records in all partitions. Empty if the partition leaders cannot be reached. */
    @Override
    public OptionalLong unread() {
        try {
            Map<TopicPartition, Long> ends = endOffsets.current(LAG_TIMEOUT);
            long unread = 0;
            for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
                unread += Math.max(0, end.getValue() - consumer.position(end.getKey(), LAG_TIMEOUT));
            }
            return OptionalLong.of(unread);
        } catch (TimeoutException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void wakeUp() {
        consumer.wakeup();
    }

    /** Closes the consumer without waiting for the fetch in progress. */
    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
