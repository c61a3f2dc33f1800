package dev.topoxy.it.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.NewTopics;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A Streams application in this JVM that connects through the proxy, with its topics and what the proxy says about it. */
final class EndangeredApp implements AutoCloseable {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    /**
     * What all applications of a test share.
     *
     * @param brokers an address that needs no login, and is not that of the proxy
     */
    record Surroundings(
            String brokers,
            Admin admin,
            Producer<String, String> producer,
            String proxy,
            int adminPort,
            Path directory) {}

    final String name;
    final String input;
    final String output;
    final Surroundings around;

    private final Map<String, Object> settings = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
    private final List<KafkaStreams> instances = new ArrayList<>();

    EndangeredApp(String name, Surroundings around) {
        this.name = name;
        this.around = around;
        input = "in-" + name;
        output = "out-" + name;
        settings.put("application.id", name);
        settings.put("bootstrap.servers", around.proxy);
        settings.put("state.dir", around.directory.resolve(name).toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        // Each start restores these stores, like that of an instance on a new machine.
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("commit.interval.ms", 1_000);
        settings.put("enable.metrics.push", false);
    }

    static ConditionFactory await(String what) {

        return Awaitility.await(what)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .ignoreExceptions();
    }

    EndangeredApp with(Map<String, ?> more) {
        settings.putAll(more);
        return this;
    }

    /** Creates topics with one partition, and the cluster's settings. */
    void create(String... topics) {
        for (String topic : topics) {
            create(topic, Map.of());
        }
    }

    void create(String topic, Map<String, String> config) {
        create(new NewTopic(topic, Optional.of(1), Optional.empty()).configs(config));
    }

    void create(NewTopic topic) {
        NewTopics.create(around.admin, List.of(topic));
    }

    void alter(String topic, Map<String, String> config) throws Exception {
        List<AlterConfigOp> changes = config.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        around.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                .all()
                .get();
    }

    /** Returns an instance that has not been started. */
    KafkaStreams prepare(Consumer<StreamsBuilder> topology) {
        Properties properties = new Properties();
        properties.putAll(settings);
        StreamsBuilder builder = new StreamsBuilder();
        topology.accept(builder);
        KafkaStreams instance = new KafkaStreams(builder.build(properties), properties);
        instances.add(instance);
        return instance;
    }

    /** Starts an instance, and waits until each of its threads has a task. */
    void start(Consumer<StreamsBuilder> topology) {
        KafkaStreams instance = prepare(topology);
        instance.start();
        await(name + " to run")
                .until(() -> instance.state() == KafkaStreams.State.RUNNING
                        && instance.metadataForLocalThreads().stream()
                                .noneMatch(thread -> thread.activeTasks().isEmpty()));
    }

    /** Stops all instances. They leave their group. */
    @Override
    public void close() {
        instances.forEach(instance ->
                instance.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                        .withTimeout(Duration.ofSeconds(30))));
        instances.clear();
    }

    void send(String topic, String key, String value, Instant time) throws Exception {
        around.producer
                .send(new ProducerRecord<>(topic, null, time.toEpochMilli(), key, value))
                .get();
    }

    void send(String value) throws Exception {
        send(input, "key", value, Instant.now());
    }

    /** Returns the values that a topic has now. */
    List<String> read(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        around.brokers,
                        "auto.offset.reset",
                        "earliest",
                        "enable.metrics.push",
                        false,
                        "fetch.max.wait.ms",
                        50),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            List<String> values = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    /** Waits until the output has a number of records, and returns all that it has. */
    List<String> awaitOutput(int records) {
        await("the output of " + name).until(() -> end(output) >= records);
        return read(output);
    }

    long start(String topic) throws Exception {
        return offset(topic, OffsetSpec.earliest());
    }

    long end(String topic) throws Exception {
        return offset(topic, OffsetSpec.latest());
    }

    private long offset(String topic, OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return around.admin
                .listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** Returns the committed offset, or -1. */
    long committed(String topic) throws Exception {
        OffsetAndMetadata commit = around.admin
                .listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
        return commit == null ? -1 : commit.offset();
    }

    void awaitCommit(long offset) {
        await("a commit of " + name).until(() -> committed(input) >= offset);
    }

    void awaitDeletion(String topic) {
        await("the broker to delete records of " + topic).until(() -> start(topic) > 0);
    }

    JsonNode shown() throws IOException {
        return get("applications/" + name);
    }

    /** Returns the number of versions that the proxy keeps. One that runs for a few seconds may be missed. */
    int versions() throws IOException {
        return get("groups/" + name + "/history").path("versions").size();
    }

    JsonNode get(String path) throws IOException {
        return MAPPER.readTree(URI.create("http://127.0.0.1:" + around.adminPort + "/api/v1/clusters/main/" + path)
                .toURL()
                .openStream());
    }

    List<String> risks() throws IOException {
        return shown().path("risks").findValuesAsText("kind");
    }

    /** Waits until the proxy shows a risk, and returns it. */
    JsonNode awaitWarning(Risk.Kind kind) {
        String word = JsonRecords.word(kind);
        List<JsonNode> found = new ArrayList<>();
        await("a warning of " + word).untilAsserted(() -> {
            JsonNode shown = shown();
            StreamSupport.stream(shown.path("risks").spliterator(), false)
                    .filter(risk -> risk.path("kind").asText().equals(word))
                    .forEach(found::add);
            assertThat(found)
                    .as("risks %s, not checked %s", shown.path("risks"), shown.path("notChecked"))
                    .isNotEmpty();
        });

        return found.get(0);
    }

    /** Like {@link #awaitWarning}, and checks that the application has no other risk. */
    JsonNode awaitOnly(Risk.Kind kind) throws IOException {
        JsonNode risk = awaitWarning(kind);
        assertThat(risks()).containsExactly(JsonRecords.word(kind));
        return risk;
    }
}
