package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.store.kafka.batch.UnreadableRecord;
import dev.topoxy.filters.support.KafkaAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;

/**
 * Copies the records of some groups from the shared topic of the {@code kafka} description store, or from a team's
 * topic, to the topic of a team. It never replaces what that topic has of a group, so it can be repeated. If that
 * topic has a history of the group, nothing is copied, so that the records of two teams do not mix.
 */
public final class GroupMove {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * What a move has done.
     *
     * @param copied the groups of which records were copied
     * @param kept the groups of which nothing was copied, because the target had its own records
     */
    public record Result(String source, String target, Set<String> copied, Set<String> kept) {}

    private final TopicSettings source;
    private final TopicSettings target;
    private final Predicate<String> isMoved;

    /**
     * Prepares a move.
     *
     * @param from a team, or {@link TeamTopics#NO_TEAM} for the shared topic
     * @param isMoved selects the groups by their ids
     */
    public GroupMove(
            Map<String, String> storeConfig, KafkaAccess cluster, String from, String to, Predicate<String> isMoved) {
        this.source = TopicSettings.of(KafkaTopologyStore.ofTeam(storeConfig, from), cluster);
        this.target = TopicSettings.of(KafkaTopologyStore.ofTeam(storeConfig, to), cluster);
        this.isMoved = isMoved;
    }

    /**
     * Creates the target if necessary, and copies the records. Blocks.
     *
     * @param deletesSource whether to delete the records in the source afterwards, also those of the kept groups
     * @throws IOException if a topic cannot be used; the message says why
     */
    public Result run(boolean deletesSource) throws IOException, InterruptedException {
        try (var setup = new TopicSetup(target);
                var writer = new TopicWriter(target)) {
            Collection<ConsumerRecord<String, byte[]>> records = latest(source).values();
            Uuid unused = setup.ensure();
            Result result = copy(records, writer);
            if (deletesSource) {
                for (ConsumerRecord<String, byte[]> record : records) {
                    writer.write(new ProducerRecord<>(source.topic(), record.partition(), record.key(), null))
                            .get();
                }
            }
            return result;
        } catch (TopicUnusableException e) {
            throw new IOException(e.getMessage(), e);
        } catch (ExecutionException e) {
            throw new IOException("cannot write (" + LogText.quotedCause(e) + ")", e);
        }
    }

    private Result copy(Collection<ConsumerRecord<String, byte[]>> records, TopicWriter writer)
            throws IOException, ExecutionException, InterruptedException {
        Set<String> existing = latest(target).keySet();
        Set<String> withHistory = existing.stream()
                .filter(RecordKey::isOfDocument)
                .map(GroupMove::groupOf)
                .collect(Collectors.toSet());
        var result = new Result(source.topic(), target.topic(), new TreeSet<>(), new TreeSet<>());
        // Timelines and checkpoints come first. A move that was interrupted then has no history yet, and is repeated.
        List<ConsumerRecord<String, byte[]>> ordered = records.stream()
                .sorted(Comparator.comparing(record -> RecordKey.isOfHistory(record.key())))
                .toList();
        for (ConsumerRecord<String, byte[]> record : ordered) {
            String group = groupOf(record.key());
            if (withHistory.contains(group) || existing.contains(record.key())) {
                result.kept.add(group);
            } else {
                writer.write(TopicRecord.copy(record, target.topic())).get();
                result.copied.add(group);
            }
        }
        result.kept.removeAll(result.copied);
        return result;
    }

    private static String groupOf(String key) {
        return GroupKey.of(key).orElseThrow().groupId();
    }

    /** Returns the latest record of each key of the groups, in the order in which they were written. */
    private Map<String, ConsumerRecord<String, byte[]>> latest(TopicSettings topic) throws IOException {
        Map<String, ConsumerRecord<String, byte[]>> records = new LinkedHashMap<>();
        boolean isComplete = TopicScan.read(topic, TIMEOUT, record -> {
            if (record.key() != null
                    && GroupKey.of(record.key())
                            .map(GroupKey::groupId)
                            .filter(isMoved)
                            .isPresent()
                    && UnreadableRecord.of(record).isEmpty()) {
                keepLater(records, record);
            }
        });
        if (!isComplete) {
            throw new IOException("topic " + topic.topic()
                    + " cannot be read: check that it exists, and that your login has Read on it");
        }
        return records;
    }

    /** A key has records in two partitions if partitions were added. The later one wins, as in the store. */
    private static void keepLater(
            Map<String, ConsumerRecord<String, byte[]>> records, ConsumerRecord<String, byte[]> record) {
        ConsumerRecord<String, byte[]> known = records.get(record.key());
        if (known == null
                || known.partition() == record.partition()
                || (record.value() != null && record.timestamp() > known.timestamp())) {
            records.remove(record.key());
            if (record.value() != null) {
                records.put(record.key(), record);
            }
        }
    }
}
