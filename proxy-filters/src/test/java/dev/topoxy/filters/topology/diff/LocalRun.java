package dev.topoxy.filters.topology.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Queue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.internals.ProcessorStateManager;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/**
 * Runs a topology in a {@code TopologyTestDriver}, with stores in memory. The driver cannot start with existing state,
 * so this class reaches into it, and restores changelogs with the code that a real instance uses.
 */
final class LocalRun {

    record Input(String topic, String key, String value, long timestamp) {}

    /** The records of changelog topics, by their names. */
    record Changelogs(Map<String, List<ProducerRecord<byte[], byte[]>>> topics) {
        static final Changelogs NONE = new Changelogs(Map.of());
    }

    private LocalRun() {}

    /**
     * Restores the stores, processes the input, and returns the complete changelogs of all stores.
     *
     * @throws InvocationTargetException if the topology fails, for example because it cannot read its state
     */
    static Changelogs run(Topology topology, Changelogs existing, List<Input> input, Path directory)
            throws ReflectiveOperationException {
        try (TopologyTestDriver driver = new TopologyTestDriver(topology, settings(directory))) {
            StreamTask task = (StreamTask) field(driver, "task");
            Map<String, List<ProducerRecord<byte[], byte[]>>> changelogs = new HashMap<>();
            for (TopicPartition changelog : task.changelogPartitions()) {
                var records = new ArrayList<>(existing.topics().getOrDefault(changelog.topic(), List.of()));
                restore(task.stateManager(), changelog, records);
                changelogs.put(changelog.topic(), records);
            }
            Method pipe = method(driver, "pipeRecord", String.class, long.class);
            for (Input each : input) {
                byte[] key = each.key().getBytes(UTF_8);
                pipe.invoke(
                        driver,
                        each.topic(),
                        each.timestamp(),
                        key,
                        each.value().getBytes(UTF_8),
                        new RecordHeaders());
            }
            @SuppressWarnings("unchecked")
            var written = (Map<String, Queue<ProducerRecord<byte[], byte[]>>>) field(driver, "outputRecordsByTopic");
            written.forEach((topic, records) ->
                    changelogs.getOrDefault(topic, new ArrayList<>()).addAll(records));
            return new Changelogs(changelogs);
        }
    }

    private static Properties settings(Path directory) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, Verdicts.APPLICATION);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        return settings;
    }

    private static void restore(
            ProcessorStateManager stores, TopicPartition changelog, List<ProducerRecord<byte[], byte[]>> records)
            throws ReflectiveOperationException {
        List<ConsumerRecord<byte[], byte[]>> fetched = new ArrayList<>();
        for (ProducerRecord<byte[], byte[]> each : records) {
            fetched.add(new ConsumerRecord<>(
                    changelog.topic(),
                    changelog.partition(),
                    fetched.size(),
                    each.timestamp(),
                    TimestampType.CREATE_TIME,
                    ConsumerRecord.NULL_SIZE,
                    ConsumerRecord.NULL_SIZE,
                    each.key(),
                    each.value(),
                    each.headers(),
                    Optional.empty()));
        }
        Object store = method(stores, "storeMetadata").invoke(stores, changelog);
        method(stores, "restore").invoke(stores, store, fetched, OptionalLong.empty());
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Returns the method whose parameters start with the given ones. */
    private static Method method(Object owner, String name, Class<?>... first) {
        Method method = Arrays.stream(owner.getClass().getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .filter(each -> Arrays.equals(Arrays.copyOf(each.getParameterTypes(), first.length), first))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The internals of Kafka Streams have changed: " + name));
        method.setAccessible(true);
        return method;
    }
}
