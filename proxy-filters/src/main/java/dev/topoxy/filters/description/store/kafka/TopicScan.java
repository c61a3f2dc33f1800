package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.kafka.TopicCheck.Flaw;
import dev.topoxy.filters.description.store.kafka.batch.BoundedConsumer;
import dev.topoxy.filters.description.store.kafka.batch.UnreadableRecord;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Reads the topic with the topology descriptions once, to find the records that proxies skip. */
final class TopicScan {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_REMEMBERED = 100;
    private static final int MAX_NAMED = 5;

    /** The unreadable records that no later record has replaced, by their partition and key. */
    private final Map<String, UnreadableRecord> unreadable = new LinkedHashMap<>();

    private TopicScan() {}

    /** Returns what is wrong with the records of an existing topic. Blocks for up to about 20 seconds. */
    static Optional<Flaw> of(TopicSettings topic) {
        var scan = new TopicScan();
        boolean isComplete = read(topic, TIMEOUT, scan::check);
        if (!scan.unreadable.isEmpty()) {
            String named = scan.unreadable.values().stream()
                    .limit(MAX_NAMED)
                    .map(UnreadableRecord::describe)
                    .collect(Collectors.joining(", "));
            return Optional.of(Flaw.certain(
                    "topic " + topic.topic() + " has records that proxies skip, such as " + named,
                    "write a tombstone for each key, and let only proxies write to the topic"));
        }
        return isComplete
                ? Optional.empty()
                : Optional.of(Flaw.possible(
                        "topic " + topic.topic() + " was not read to its end within " + TIMEOUT.toSeconds() + " s",
                        "look for skipped records in the log of a proxy"));
    }

    /** Passes each record of a topic to the reader. Returns whether the topic exists, and all records were read. */
    static boolean read(TopicSettings topic, Duration timeout, Consumer<ConsumerRecord<String, byte[]>> reader) {
        KafkaConsumer<String, byte[]> consumer = topic.access().create(topic.consumer(), BoundedConsumer::create);
        try {
            List<TopicPartition> partitions = consumer.partitionsFor(topic.topic()).stream()
                    .map(partition -> new TopicPartition(topic.topic(), partition.partition()))
                    .toList();
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long start = System.nanoTime();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() - start > timeout.toNanos()) {
                    return false;
                }
                consumer.poll(POLL).forEach(reader);
            }
            return !partitions.isEmpty();
        } catch (KafkaException e) {
            return false;
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void check(ConsumerRecord<String, byte[]> record) {
        String place = record.partition() + (record.key() == null ? "@" + record.offset() : ":" + record.key());
        unreadable.remove(place);
        if (unreadable.size() < MAX_REMEMBERED) {
            UnreadableRecord.of(record).or(() -> damage(record)).ifPresent(found -> unreadable.put(place, found));
        }
    }

    private static Optional<UnreadableRecord> damage(ConsumerRecord<String, byte[]> record) {
        try {
            if (record.key() != null && record.value() != null && RecordKey.isOfDocument(record.key())) {
                var unused = GroupDocumentJson.readSummary(record.value());
            }
            return Optional.empty();
        } catch (DamagedDocumentException e) {
            return Optional.of(new UnreadableRecord(
                    record.topic(),
                    record.partition(),
                    record.offset(),
                    Optional.of(record.key()),
                    String.valueOf(e.getMessage())));
        }
    }
}
