package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.kafka.batch.BoundedConsumer;
import dev.topoxy.filters.description.store.kafka.batch.UnreadableRecord;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Reads all partitions of a topic from the beginning, and then keeps reading new records. Partitions that are added
 * later are read too. For a viewer of all teams, so are the topics that {@link TeamDiscovery} finds.
 */
final class TopicReader implements SharedTopicReader {

    private static final Duration POLL = Duration.ofSeconds(1);
    /**
     * The poll timeout while existing records are being read. It is short, because the poll of an empty topic returns
     * nothing and would only delay the start.
     */
    private static final Duration FIRST_POLLS = Duration.ofMillis(50);

    /** The records of a backlog that are read before the assignment is checked again, which costs more than a record. */
    private static final int RECORDS_PER_POLL = 100;

    /** The timeout for measuring the lag. The measurement then blocks no longer than a poll without new records. */
    private static final Duration LAG_TIMEOUT = POLL;

    /**
     * How long a broker may hold a fetch. A long wait delays no records, because the broker responds as soon as it has
     * a record. The wait must not be longer than the interval of {@link ReadingLag}.
     */
    private static final Duration FETCH_WAIT = Duration.ofSeconds(5);

    private final String topic;
    private final TeamTopics teams;
    private final RecordLookup lookup;
    private final TeamDiscovery discovery;

    private final KafkaConsumer<String, byte[]> consumer;
    private final EndOffsets endOffsets;
    private final Consumer<TopicRecord> sink;

    /** Partitions with a backlog, and the end offset that each had when it was first seen. */
    private final Map<TopicPartition, Long> unread = new LinkedHashMap<>();

    /** The partition whose backlog is being read. The others are paused. */
    private Optional<TopicPartition> reading = Optional.empty();

    TopicReader(TopicSettings settings, Consumer<TopicRecord> sink) {
        this.topic = settings.topic();
        this.teams = settings.teams();
        this.lookup = new RecordLookup(settings);
        this.discovery = new TeamDiscovery(settings, lookup);

        this.consumer = settings.access().create(settings.waitingConsumer(FETCH_WAIT), BoundedConsumer::create);
        this.endOffsets = new EndOffsets(consumer, any -> true);
        this.sink = sink;
    }

    /** Passes the next records to the sink. No record is lost if this method is called again after a failure. */
    @Override
    public boolean poll() {
        try {
            return pollAssigned();
        } catch (TopicAuthorizationException e) {
            discovery.skip(e);
            return false;
        }
    }

    private boolean pollAssigned() {
        updateAssignment();
        Duration timeout = unread.isEmpty() ? POLL : FIRST_POLLS;
        // Drop the finished partitions first. A fetch of only an empty partition would wait for new records, and delay
        // the backlog of the next partition.
        forgetReadBacklogs();
        readOneByOne();
        boolean hasBacklog = true;
        for (int i = 0; hasBacklog && i < RECORDS_PER_POLL; i++) {
            hasBacklog = passNext(timeout);
        }
        forgetReadBacklogs();
        return unread.isEmpty();
    }

    /** Passes the next record to the sink, if there is one. Returns whether its partition has a backlog after it. */
    private boolean passNext(Duration timeout) {
        boolean hasBacklog = false;
        for (ConsumerRecord<String, byte[]> record : consumer.poll(timeout)) {
            UnreadableRecord.of(record).ifPresent(UnreadableRecord::warn);
            // A record without a key belongs to no group.
            if (record.key() != null) {
                pass(record);
            }
            hasBacklog = record.offset() + 1
                    < unread.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
        }
        return hasBacklog;
    }

    private void forgetReadBacklogs() {
        unread.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private void pass(ConsumerRecord<String, byte[]> record) {
        try {
            sink.accept(teams.record(record));
        } catch (KafkaException e) {
            consumer.seek(new TopicPartition(record.topic(), record.partition()), record.offset());
            throw e;
        }
    }

    /**
     * Reads the backlog of one partition at a time, because the consumer keeps a fetch of each active partition in
     * memory. The many small topics of teams are read together at the end, which saves a round trip for each.
     */
    private void readOneByOne() {
        Optional<TopicPartition> first = unread.keySet().stream()
                .filter(partition -> partition.topic().equals(topic))
                .findFirst();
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

    private void updateAssignment() {
        Set<TopicPartition> wanted = new HashSet<>(discovery.partitions());
        if (discovery.hasLostTopic()) {
            throw new OffsetOutOfRangeException("the topic of a team was deleted", Map.of());
        }
        List<PartitionInfo> own = consumer.partitionsFor(topic);
        if (own.isEmpty()) {
            throw new UnknownTopicOrPartitionException("the topic no longer exists");
        }
        own.forEach(info -> wanted.add(new TopicPartition(topic, info.partition())));
        Set<TopicPartition> before = consumer.assignment();
        if (wanted.equals(before)) {
            return;
        }
        List<TopicPartition> added =
                wanted.stream().filter(partition -> !before.contains(partition)).toList();
        // Request the end offsets before changing the assignment, so that a failure leaves the state unchanged.
        Map<TopicPartition, Long> ends = consumer.endOffsets(added);
        consumer.assign(wanted);
        // An empty list would mean all partitions.
        if (!added.isEmpty()) {
            consumer.seekToBeginning(added);
        }
        unread.keySet().retainAll(wanted);
        unread.putAll(ends);
        consumer.resume(wanted);
        reading = Optional.empty();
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
        try (lookup) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
