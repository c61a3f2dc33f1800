package dev.topoxy.it.incidents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.testkit.WebhookReceiver;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.harness.ProxyApi;
import dev.topoxy.testkit.incident.Scene;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks with a running proxy what an operator sees of applications whose delays are normal. */
class NormalIT {

    private static final String GROUP = "nightly-report";
    private static final String TOPIC = "nightly-report-input";

    private final KafkaCluster brokers = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final ProxyApi api = new ProxyApi(admin);
    private final WebhookReceiver chat = new WebhookReceiver();

    @AfterEach
    void stopChat() {
        chat.close();
    }

    @Test
    void the_lines_of_an_alarm_end_it_without_a_restart(@TempDir Path directory) throws Exception {
        Path file = configure(directory);
        try (Admin direct = brokers.admin()) {
            NewTopics.create(
                    direct, List.of(new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("retention.ms", "7200000"))));
        }
        try (ProxyProcess proxy = ProxyProcess.withConfig(file, listen, directory.resolve("proxy.log"))) {
            write();
            runJob();
            write();
            JsonNode alarm = awaitDetails(
                    details -> details.at("/problems/0/kind").asText().equals("stopped")
                            && details.path("risks").size() == 1);
            await().atMost(Scene.PATIENCE)
                    .untilAsserted(() -> assertThat(chat.messages())
                            .anyMatch(message ->
                                    message.path("text").asText().contains(TOPIC + " can be deleted within")));
            assertThat(metrics()).containsPattern("topoxy_application_problem_active\\{.*loss_ahead");

            Files.writeString(
                    file,
                    alarm.at("/risks/0/ifIntended").asText()
                            + alarm.at("/problems/0/ifIntended").asText().replace("normal:\n", ""),
                    APPEND);

            JsonNode ignored = awaitDetails(details ->
                    details.has("ignoredProblems") && details.path("problems").isEmpty());
            assertThat(ignored.path("status").asText()).isEqualTo("healthy");

            assertThat(ignored.path("risks")).isEmpty();
            assertThat(ignored.at("/ignoredRisks/0/kind").asText()).isEqualTo("unread_records_expire");
            assertThat(ignored.at("/ignoredProblems/0/since")).isEqualTo(alarm.at("/problems/0/since"));
            assertThat(metrics())
                    .contains("topoxy_application_lag_normal{")
                    .doesNotContain("topoxy_application_problem_");

            Files.writeString(file, "    ignore: [stoped]\n", APPEND);

            await().atMost(Scene.PATIENCE)
                    .untilAsserted(() -> assertThat(proxy.jvm().log()).content().contains("did you mean stopped?"));
            assertThat(api.details(GROUP).path("ignoredProblems")).hasSize(1);
        }
    }

    @Test
    void a_consumer_without_a_member_is_in_the_lineage(@TempDir Path directory) throws Exception {
        TopicPartition partition = new TopicPartition("checkpointed-input", 0);
        brokers.createTopics(1, partition.topic());
        try (ProxyProcess proxy =
                        ProxyProcess.withConfig(configure(directory), listen, directory.resolve("proxy.log"));
                var consumer = consumer(proxy.bootstrap(), "checkpointed")) {
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(0)));

            await().atMost(Scene.PATIENCE)
                    .untilAsserted(() -> assertThat(get("/api/v1/clusters/main/lineage"))
                            .contains("{\"group\":\"checkpointed\",\"reads\":[\"checkpointed-input\"]"));
        }
    }

    private Path configure(Path directory) throws IOException {
        return Files.writeString(
                directory.resolve("topoxy.yaml"), """
            admin: {listen: "%s"}
            webhook: {url: "%s"}
            clusters:
              - {bootstrap.servers: "%s", listen: "%s"}
            """.formatted(admin, chat.url(), brokers.bootstrap(), listen));
    }

    private static KafkaConsumer<String, String> consumer(String servers, String group) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "group.id", group, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** Writes records that are near the end of their retention. */
    private void write() throws Exception {
        long written = Instant.now().minus(Duration.ofMinutes(100)).toEpochMilli();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", brokers.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, written, "key", "order"))
                        .get();
            }
        }
    }

    private void runJob() {
        try (var consumer = consumer(listen, GROUP)) {
            consumer.subscribe(List.of(TOPIC));
            await().atMost(Scene.PATIENCE)
                    .pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
            consumer.commitSync();
        }
    }

    private JsonNode awaitDetails(Predicate<JsonNode> condition) {
        return await().atMost(Scene.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> api.details(GROUP), condition);
    }

    /** Returns the samples of this application. The proxy may also list stopped groups of other tests. */
    private String metrics() throws IOException {
        return get("/metrics/applications")
                .lines()
                .filter(line -> line.contains(GROUP))
                .collect(Collectors.joining("\n"));
    }

    private String get(String path) throws IOException {
        try (InputStream in = URI.create("http://" + admin + path).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
