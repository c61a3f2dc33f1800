package dev.topoxy.it.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes topics directly at the brokers, checks the cause that Topoxy names, and follows its advice. */
@SuppressWarnings("NullAway.Init") // set by startProxy
class AfterTopicChangesIT {

    private static final int KEYS = 24;

    @TempDir
    Path directory;

    private final int adminPort = FreePorts.one();
    private final List<StreamsApp> started = new ArrayList<>();

    /** The latest result for each key, of all applications of a test. */
    private final Map<String, String> results = new ConcurrentHashMap<>();

    private KafkaCluster cluster;
    private Admin admin;
    private Supplier<ProxyProcess> newProxy;
    private ProxyProcess proxy;

    @BeforeEach
    void startProxy() throws IOException {
        // The same settings as in TopicChangesIT, so that both can share a broker.
        cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty("auto.create.topics.enable", "false")
                .withProperty("log.index.size.max.bytes", "4096"));
        admin = cluster.admin();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"), """
                mode: gateway
                admin: {listen: "127.0.0.1:%d"}
                clusters:
                  - name: main
                    bootstrap.servers: %s
                    listen: %s
                    topology.description: {group.streams.topology.description.class: memory}
                """.formatted(adminPort, cluster.bootstrap(), listen));
        newProxy = () -> ProxyProcess.withConfig(config, listen, directory.resolve("topoxy.log"));
        proxy = newProxy.get();
    }

    @AfterEach
    void stop() {
        started.forEach(app -> app.streams().close(Duration.ZERO));
        started.forEach(StreamsApp::close);
        admin.close();
        proxy.close();
    }

    @Test
    void a_global_table_misses_new_partitions_until_a_restart() throws Exception {
        String id = "after-global";
        String table = id + "-table";
        cluster.createTopics(2, id + "-in", table);
        send(table, "old");
        Consumer<StreamsBuilder> lookUp = lookUp(id, table);
        StreamsApp first = start(id, "streams", lookUp);
        send(id + "-in", "first");
        awaitResults("first old");
        awaitStatus(id, "healthy");

        grow(table, 4);
        send(table, "new");
        awaitProblem(id, "falling_behind", "partitions that were added to " + table, "Restart each instance");
        send(id + "-in", "second");
        await().untilAsserted(() -> assertThat(results.values()).containsOnly("second old", "second new"));

        var unused = first.streams()
                .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        start(id, "streams", lookUp);
        send(id + "-in", "third");
        awaitResults("third new");
        await().untilAsserted(() ->
                assertThat(application(id).path("problems").toString()).doesNotContain(table));
    }

    @Test
    void a_global_table_that_has_grown_while_the_proxy_was_down_is_not_healthy() throws Exception {
        String grown = "after-unseen";
        String idle = "after-idle";
        for (String id : List.of(grown, idle)) {
            cluster.createTopics(2, id + "-in", id + "-table");
            start(id, "streams", lookUp(id, id + "-table"));
            send(id + "-in", "any");
        }
        awaitStatus(grown, "healthy");
        awaitStatus(idle, "healthy");

        proxy.close();
        grow(grown + "-table", 4);
        proxy = newProxy.get();

        awaitStatus(idle, "healthy");
        await().untilAsserted(() -> assertThat(application(grown).toString())
                .contains("not seen to read the last partition of " + grown + "-table"));
        assertThat(application(grown).path("status").asText()).isEqualTo("unknown");
        assertThat(application(idle).path("status").asText()).isEqualTo("healthy");
    }

    @Test
    void a_global_table_whose_topic_was_created_again_is_named() throws Exception {
        String id = "after-recreation";
        String table = id + "-table";
        cluster.createTopics(2, id + "-in", table);
        send(table, "old");
        StreamsApp app = start(id, "streams", lookUp(id, table));
        send(id + "-in", "first");
        awaitStatus(id, "healthy");

        admin.deleteTopics(List.of(table)).all().get();
        await().ignoreExceptions().untilAsserted(() -> cluster.createTopics(2, table));
        await().until(() -> app.streams().state() == KafkaStreams.State.ERROR);
        send(id + "-in", "second");

        // Whether Topoxy is certain depends on whether the client has asked for the new topic before it failed.
        awaitProblem(id, table, "deleted and created again");
    }

    @Test
    void a_global_store_keeps_the_rows_of_its_former_topic() throws Exception {
        String id = "after-move";
        cluster.createTopics(2, id + "-in", id + "-old", id + "-empty");
        send(id + "-old", "old");
        StreamsApp first = start(id, "streams", lookUp(id, id + "-old"));
        first.awaitRunning();
        first.close();

        start(id, "streams", lookUp(id, id + "-empty"));
        send(id + "-in", "joins");

        awaitResults("joins old");
    }

    private Consumer<StreamsBuilder> lookUp(String id, String table) {
        return builder -> builder.<String, String>stream(id + "-in")
                .join(
                        builder.<String, String>globalTable(table, Materialized.as("rows")),
                        (key, value) -> key,
                        (value, row) -> value + " " + row)
                .foreach(results::put);
    }

    @Test
    void a_table_that_is_restored_from_a_smaller_input_is_named() throws Exception {
        String id = "after-tables";
        cluster.createTopics(2, id + "-in", id + "-other");
        StreamsApp app = start(
                id,
                "classic",
                builder -> builder.<String, String>table(id + "-in")
                        .join(builder.<String, String>table(id + "-other"), (one, other) -> one + " " + other)
                        .toStream()
                        .foreach(results::put));
        send(id + "-in", "one");
        send(id + "-other", "other");
        awaitResults("one other");

        grow(id + "-in", 4);

        awaitProblem(
                id,
                "partition_mismatch",
                id + "-other has 2 partitions for 4 tasks",
                "topoxy topic " + id + "-in --partitions 4",
                "#an-input-has-grown");
        assertThat(app.streams().state()).isEqualTo(KafkaStreams.State.REBALANCING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void a_changelog_that_was_created_too_small_can_get_more_partitions(String protocol) throws Exception {
        String id = "after-small-" + protocol;
        String changelog = id + "-counts-changelog";
        cluster.createTopics(4, id + "-in");
        cluster.createTopics(2, changelog);
        send(id + "-in", "any");
        StreamsApp failing = start(id, protocol, builder -> count(builder, id));
        await().until(() -> failing.streams().state() == KafkaStreams.State.ERROR);
        awaitProblem(id, "partition_mismatch", "first start", "raise it to 4 partitions");

        grow(changelog, 4);
        start(id, protocol, builder -> count(builder, id));

        awaitResults("1");
    }

    @Test
    void an_application_that_has_died_of_new_partitions_has_no_lag_of_zero_while_records_wait_there() throws Exception {
        String id = "after-lag";
        cluster.createTopics(2, id + "-in");
        StreamsApp app = start(id, "streams", builder -> count(builder, id));
        send(id + "-in", "any");
        awaitResults("1");
        await().ignoreExceptions().until(() -> application(id).path("lag").asLong(-1) == 0);

        grow(id + "-in", 4);
        await().until(() -> app.failure().isPresent());
        try (KafkaProducer<String, String> producer = producer()) {
            for (int i = 0; i < 7; i++) {
                producer.send(new ProducerRecord<>(id + "-in", 3, "key", "value"))
                        .get();
            }
        }

        await().untilAsserted(() -> {
            assertThat(application(id).toString()).contains("not committed an offset in some partitions");
            assertThat(application(id).has("lag")).isFalse();
        });
    }

    private void count(StreamsBuilder builder, String id) {
        builder.<String, String>stream(id + "-in")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .foreach((key, count) -> results.put(key, count.toString()));
    }

    /** Starts an instance that keeps its local state for the next one. */
    private StreamsApp start(String id, String protocol, Consumer<StreamsBuilder> steps) {
        StreamsBuilder builder = new StreamsBuilder();
        steps.accept(builder);
        Properties optimized = new Properties();
        optimized.put("topology.optimization", "all");
        StreamsApp app = StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), id)
                .withTopology(any -> builder.build(optimized))
                .withSettings(Map.of(
                        "group.protocol",
                        protocol,
                        "default.key.serde",
                        Serdes.StringSerde.class.getName(),
                        "default.value.serde",
                        Serdes.StringSerde.class.getName(),
                        "state.dir",
                        directory.resolve("state").toString(),
                        "consumer.session.timeout.ms",
                        "10000",
                        // The main consumer of the streams protocol must not learn of new partitions before it dies.
                        "main.consumer.metadata.max.age.ms",
                        protocol.equals("classic") ? "5000" : "300000")));
        started.add(app);
        return app;
    }

    private void grow(String topic, int partitions) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all()
                .get();
        var last = Map.of(new TopicPartition(topic, partitions - 1), OffsetSpec.latest());
        await().ignoreExceptions()
                .until(() -> admin.listOffsets(last).all().get().size() == 1);
    }

    /** Sends each key once. A new producer knows the topic's current partitions. */
    private void send(String topic, String value) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            for (int key = 0; key < KEYS; key++) {
                producer.send(new ProducerRecord<>(topic, "key-" + key, value)).get();
            }
        }
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    private void awaitResults(String expected) {
        await().untilAsserted(() -> assertThat(results.values()).hasSize(KEYS).containsOnly(expected));
    }

    private void awaitStatus(String id, String status) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(application(id).path("status").asText())
                        .as("%s", application(id))
                        .isEqualTo(status));
    }

    private void awaitProblem(String id, String... words) {
        await().atMost(Duration.ofMinutes(3))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() ->
                        assertThat(application(id).path("problems").toString()).contains(words));
    }

    private JsonNode application(String id) throws IOException {
        URI address = URI.create("http://127.0.0.1:%d/api/v1/clusters/main/applications/%s".formatted(adminPort, id));
        try (InputStream body = address.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
