package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds what Topoxy says about topics and clients against real applications, on brokers that create missing topics. */
@SuppressWarnings("NullAway.Init") // set by startProxy
class WhatExistsIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster =
            SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withProperty("auto.create.topics.enable", "true"));
    private final int adminPort = FreePorts.one();
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final List<StreamsApp> started = new ArrayList<>();
    private ProxyProcess proxy;

    @BeforeEach
    void startProxy() throws IOException {
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                mode: gateway
                admin: {listen: "127.0.0.1:%d", publish: anyone}
                clusters:
                  - name: main
                    bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      {group.streams.topology.description.class: file, plugin.config: {directory: "%s"}}
                    telemetry: {interval.ms: 5000, accept.rocksdb.crash.risk: true}
                """.formatted(
                        adminPort, cluster.bootstrap(), listen, directory.resolve("store")));
        Path log = directory.resolve("topoxy.log");
        Files.deleteIfExists(log);
        proxy = ProxyProcess.withConfig(config, listen, log);
    }

    @AfterEach
    void stop() {
        started.forEach(app -> app.streams().close(Duration.ZERO));
        started.forEach(StreamsApp::close);
        proxy.close();
    }

    @Test
    void the_topics_of_an_earlier_version_are_known_after_a_restart() throws Exception {
        String id = "exists-former";
        String changelog = id + "-counts-changelog";
        cluster.createTopics(1, id + "-in", id + "-old", id + "-new");
        StreamsApp first = start(
                id,
                "streams",
                builder -> builder.stream(id + "-in")
                        .groupByKey()
                        .count(Materialized.as("counts"))
                        .toStream()
                        .mapValues(count -> count.toString())
                        .to(id + "-old"));
        send(id + "-in", 1);
        awaitAnswer(() ->
                assertThat(topic(id + "-old", "").at("/uses/0").has("lastSeen")).isTrue());
        var unused = first.streams()
                .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        try (Admin admin = cluster.admin()) {
            // Ends the group's topology, so that the next version is not reviewed. The history stays.
            admin.deleteStreamsGroups(List.of(id)).all().get();
        }
        start(id, "streams", builder -> builder.stream(id + "-in").to(id + "-new"));
        ThrowingRunnable knowsBoth = () -> {
            assertThat(topic(id + "-old", "").findValuesAsText("role")).containsExactly("former_output");
            assertThat(topic(id + "-old", "").path("hasUnknownWriter").asBoolean())
                    .isFalse();
            assertThat(topic(changelog, "?ifDeleted=true")
                            .at("/change/impacts/0/outcome")
                            .asText())
                    .isEqualTo("fine");
        };
        awaitAnswer(knowsBoth);

        proxy.stop();
        startProxy();

        awaitAnswer(knowsBoth);
    }

    @Test
    void an_application_with_a_pattern_runs_on_when_its_output_is_deleted() throws Exception {
        String id = "exists-pattern";
        cluster.createTopics(1, id + "-in-eu", id + "-out");
        Consumer<StreamsBuilder> copy =
                builder -> builder.stream(Pattern.compile(id + "-in-.*")).to(id + "-out");
        StreamsApp app = start(id, "classic", copy);
        send(id + "-in-eu", 1);
        awaitAnswer(() -> assertThat(topic(id + "-out", "").path("writers")).hasSize(1));
        Path file = Files.writeString(
                directory.resolve("topology.txt"), build(copy).describe().toString());
        Command.named("publish-topology")
                .orElseThrow()
                .run(List.of(id, "--running", "--topology=" + file, "--admin=http://127.0.0.1:" + adminPort), Map.of());

        assertThat(topic(id + "-out", "").findValuesAsText("source")).containsExactly("described");
        assertThat(topic(id + "-in-eu", "").findValuesAsText("role")).containsExactly("pattern_input");
        assertThat(topic(id + "-out", "?ifDeleted=true")
                        .at("/change/impacts/0/reason")
                        .asText())
                .contains("runs on");

        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of(id + "-out")).all().get();
            send(id + "-in-eu", 3);
            var output = new TopicPartition(id + "-out", 0);
            awaitAnswer(() -> assertThat(admin.listOffsets(Map.of(output, OffsetSpec.latest()))
                            .partitionResult(output)
                            .get()
                            .offset())
                    .isEqualTo(3));
        }
        assertThat(app.streams().state()).isEqualTo(KafkaStreams.State.RUNNING);
    }

    @Test
    void a_deleted_output_of_a_classic_application_is_missing_in_the_lineage_and_the_search() throws Exception {
        String id = "exists-deleted";
        cluster.createTopics(1, id + "-in", id + "-out");
        StreamsApp app =
                start(id, "classic", builder -> builder.stream(id + "-in").to(id + "-out"));
        send(id + "-in", 1);
        ShownApplication shown = new ShownApplication(adminPort, id);
        awaitAnswer(() -> assertThat(shown.cluster("/lineage").toString()).contains(id + "-out"));
        assertThat(shown.cluster("/lineage").path("missingTopics")).isEmpty();

        app.close();
        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of(id + "-out")).all().get();
        }

        awaitAnswer(() -> {
            assertThat(shown.cluster("/lineage").path("missingTopics"))
                    .extracting(JsonNode::asText)
                    .containsExactly(id + "-out");
            assertThat(shown.cluster("/search?query=" + id).findParents("missing"))
                    .extracting(result -> result.path("name").asText())
                    .containsExactly(id + "-out");
        });
    }

    @Test
    void out_includes_the_topics_that_a_sink_chooses_for_each_record() throws Exception {
        String id = "exists-routed";
        cluster.createTopics(1, id + "-in", id + "-fixed", id + "-chosen");
        start(id, "streams", builder -> {
            var input = builder.stream(id + "-in");
            input.to(id + "-fixed");
            input.to((key, value, context) -> id + "-chosen");
        });

        awaitAnswer(() -> {
            send(id + "-in", 20);
            JsonNode details = new ShownApplication(adminPort, id).details();
            assertThat(details.path("nodes").findValues("recordsPerSecond")).hasSizeGreaterThan(1);
            double fixed = details.path("topics").findParents("topic").stream()
                    .filter(each -> each.path("topic").asText().equals(id + "-fixed"))
                    .mapToDouble(each -> each.path("outPerSecond").asDouble())
                    .sum();
            assertThat(fixed).isPositive();
            assertThat(details.path("recordsOutPerSecond").asDouble())
                    .as(details.toString())
                    .isGreaterThan(1.5 * fixed);
        });
    }

    @ParameterizedTest
    @CsvSource({"streams, classic", "streams, consumer", "classic, classic", "classic, consumer"})
    void a_plain_consumer_that_the_group_of_an_application_refuses_is_listed(String ofApplication, String ofConsumer)
            throws Exception {
        String id = "exists-" + ofApplication + "-" + ofConsumer;
        cluster.createTopics(1, id + "-in");
        start(id, ofApplication, builder -> builder.stream(id + "-in").foreach((key, value) -> {}));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", proxy.bootstrap(), "group.id", id, "group.protocol", ofConsumer);

        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(id + "-in"));
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30))).isInstanceOf(KafkaException.class);
        }

        await().untilAsserted(() -> assertThat(new ShownApplication(adminPort, id)
                        .list()
                        .path("rejectedClients")
                        .toString())
                .contains("consumer-" + id, "Group " + id + " is in use"));
    }

    private static Topology build(Consumer<StreamsBuilder> steps) {
        StreamsBuilder builder = new StreamsBuilder();
        steps.accept(builder);
        return builder.build();
    }

    private StreamsApp start(String id, String protocol, Consumer<StreamsBuilder> steps) {
        String serde = Serdes.StringSerde.class.getName();
        StreamsApp app = StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), id)
                .withTopology(any -> build(steps))
                .withSettings(Map.of(
                        "group.protocol", protocol,
                        "default.key.serde", serde,
                        "default.value.serde", serde,
                        "commit.interval.ms", "1000")));
        started.add(app);
        app.awaitRunning();
        return app;
    }

    private void send(String topic, int records) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, "key", "value"));
            }
        }
    }

    private JsonNode topic(String name, String query) throws IOException, InterruptedException {
        return new ShownApplication(adminPort, "").cluster("/topics/" + name + query);
    }

    private static void awaitAnswer(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofSeconds(1)).ignoreExceptions().untilAsserted(assertion);
    }
}
