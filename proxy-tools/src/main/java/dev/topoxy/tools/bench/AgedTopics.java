package dev.topoxy.tools.bench;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.testkit.proxy.StoreContents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Fills topics of the {@code kafka} store with the records of a week. The store creates each topic, and the broker's
 * cleaner compacts it, so what is left follows from the topic's real settings. Only the timestamps lie in the past.
 */
final class AgedTopics implements AutoCloseable {

    private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(5);

    /** A week, and so much more that the active segment is nearly full. A segment has 3 intervals. */
    private static final int INTERVALS = 3 * 672 + 2;

    /** Histories were last written a day ago, so they have not expired. */
    private static final int INTERVALS_SINCE_DEPLOYMENT = 288;

    private static final int INTERVALS_LEFT = 6;
    private static final int CHECKPOINT_BYTES = 1_000;

    /** Longer than two pauses of the cleaner. */
    private static final Duration CLEANER_IS_DONE = Duration.ofSeconds(35);

    private final Testbed testbed;
    private final Admin admin;
    private final KafkaProducer<String, byte[]> producer;
    private final Map<String, ConsumerRecord<String, byte[]>> histories = new HashMap<>();
    private final List<TopicPartition> aged = new ArrayList<>();

    /** Like a real one, it cannot be compressed. A sidecar only reads the checkpoints of its own applications. */
    private final byte[] checkpoint = new byte[CHECKPOINT_BYTES];

    /** Lets a real store write a history for each of the groups. */
    AgedTopics(Testbed testbed, List<String> groups) {
        this.testbed = testbed;
        new Random(1).nextBytes(checkpoint);
        admin = testbed.cluster().admin();
        Map<String, Object> client = Map.of("bootstrap.servers", testbed.direct());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", testbed.direct(), "batch.size", 256 * 1024),
                new StringSerializer(),
                new ByteArraySerializer());
        withStore(Map.of("topic", "histories"), store -> StoreContents.fillHistories(store, groups));
        try (var consumer = new KafkaConsumer<>(client, new StringDeserializer(), new ByteArrayDeserializer())) {
            var partition = new TopicPartition("histories", 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> histories.put(record.key(), record));
            }
        }
    }

    private void withStore(Map<String, String> config, Consumer<HistoryStore> action) {
        try (HistoryStore store = BuiltInStores.create(
                        BuiltInStores.KAFKA, KafkaAccess.plain(testbed.direct()), HeapShare.unlimited())
                .orElseThrow()) {
            store.configure(config);
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(store::isLoaded);
            action.accept(store);
        }
    }

    /** Creates the topic of a store with these settings, and writes the week of the groups to it. */
    void age(Map<String, String> store, String topic, List<String> groups) {
        withStore(store, created -> {});
        setTimestampType(topic, "CreateTime");
        String prefix = "checkpoint@" + join(admin.describeCluster().clusterId()) + ":";
        long now = System.currentTimeMillis();
        for (int ago = INTERVALS - 1; ago >= 0; ago--) {
            long time = now - ago * CHECKPOINT_INTERVAL.toMillis();
            for (String group : groups) {
                producer.send(new ProducerRecord<>(topic, 0, time, prefix + group, checkpoint));
                // Each sidecar writes batches of its own. That only matters for the records that will be left.
                if (ago < INTERVALS_LEFT) {
                    producer.flush();
                }
                if (ago == INTERVALS_SINCE_DEPLOYMENT) {
                    producer.flush();
                    writeHistory(topic, group, time);
                    producer.flush();
                }
            }
            // Otherwise a batch could span two segments.
            producer.flush();
        }
        setTimestampType(topic, "LogAppendTime");
        aged.add(new TopicPartition(topic, 0));
    }

    void writeHistory(String topic, String group, long timeMs) {
        ConsumerRecord<String, byte[]> history = Objects.requireNonNull(histories.get("topology:" + group));
        producer.send(new ProducerRecord<>(topic, 0, timeMs, history.key(), history.value(), history.headers()));
    }

    /** Writes a record of the size of a checkpoint. */
    void writeCheckpoint(String topic, String key) {
        producer.send(new ProducerRecord<>(topic, key, checkpoint));
    }

    private void setTimestampType(String topic, String type) {
        var change = new AlterConfigOp(new ConfigEntry("message.timestamp.type", type), AlterConfigOp.OpType.SET);
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        join(admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
        Awaitility.await()
                .until(() -> Objects.requireNonNull(
                                join(admin.describeConfigs(List.of(resource)).all())
                                        .get(resource))
                        .get("message.timestamp.type")
                        .value()
                        .equals(type));
    }

    /** Waits until the topics have stopped shrinking. */
    void awaitCompaction() {
        var last = new AtomicLong();
        Awaitility.await()
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .during(CLEANER_IS_DONE)
                .until(() -> {
                    long bytes = join(admin.describeLogDirs(
                                            List.of(testbed.cluster().broker().nodeId()))
                                    .allDescriptions())
                            .values()
                            .stream()
                            .flatMap(directories -> directories.values().stream())
                            .flatMap(directory -> aged.stream().map(directory.replicaInfos()::get))
                            .mapToLong(replica -> replica.size())
                            .sum();
                    return last.getAndSet(bytes) == bytes;
                });
    }

    private static <T> T join(KafkaFuture<T> result) {
        return result.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public void close() {
        producer.close();
        admin.close();
    }
}
