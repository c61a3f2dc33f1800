package dev.topoxy.it.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a proxy with each store while it reports a plain consumer that has stopped. */
class ProblemsAfterRestartIT {

    private static final String TOPIC = "relearn.orders";
    private static final Duration WAITED = Duration.ofMinutes(35);
    private static final int READ = 10;
    private static final int RECORDS = 100;

    @TempDir
    Path directory;

    /** On a shared broker, the stopped groups of other tests could crowd out the one that is looked for. */
    private final KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);

    private final List<Gateway> gateways = new ArrayList<>();

    private record Gateway(String store, ProxyProcess process, ShownApplication shown) {

        String group() {
            return "relearn-" + store;
        }

        JsonNode problem() throws IOException, InterruptedException {
            return shown.details().path("problems").path(0);
        }

        Duration age() throws IOException, InterruptedException {
            Matcher line = Pattern.compile("topoxy_application_lag_seconds\\{[^}]*\"" + group() + "\"[^}]*} (\\S+)")
                    .matcher(shown.exported());
            assertThat(line.find()).as("the age is exported").isTrue();
            return Duration.ofSeconds((long) Double.parseDouble(line.group(1)));
        }
    }

    @AfterEach
    void stopAll() {
        gateways.forEach(gateway -> gateway.process.close());
        cluster.close();
    }

    @Test
    void a_stopped_consumer_is_still_stopped_and_its_records_have_waited_as_long() throws Exception {
        cluster.createTopics(1, TOPIC);
        produce();
        Gateway memory = start("memory", "");
        List<Gateway> withStore = List.of(
                start("file", "directory: " + directory.resolve("store")),
                start("kafka", "topic: relearn-topologies, fleet.topic: relearn-fleet"));
        gateways.forEach(ProblemsAfterRestartIT::readSomeAndStop);
        Map<Gateway, String> since = new HashMap<>();
        for (Gateway each : gateways) {
            await(() -> assertThat(each.problem().path("kind").asText()).isEqualTo("stopped"));
            since.put(each, each.problem().path("since").asText());
        }

        // Only the first one is killed, because the others may not have written their checkpoints yet.
        memory.process.kill9();
        withStore.forEach(each -> each.process.stop());
        gateways.forEach(each -> each.process.restart());

        for (Gateway each : withStore) {
            await(() -> assertThat(each.shown.details().has("problems")).isTrue());
            assertThat(each.problem().path("kind").asText()).as(each.store).isEqualTo("stopped");
            assertThat(each.problem().path("since").asText()).as(each.store).isEqualTo(since.get(each));
        }
        for (Gateway each : gateways) {
            await(() -> assertThat(each.problem().path("text").asText())
                    .contains("records wait")
                    .doesNotContain("last confirmed"));
            assertThat(each.problem().path("text").asText()).startsWith(RECORDS - READ + " records wait.");
        }
        assertThat(memory.age()).isBetween(WAITED, WAITED.plusMinutes(15));
        assertThat(memory.problem().path("beganEarlier").asBoolean()).isTrue();
        for (Gateway each : withStore) {
            assertThat(each.problem().path("text").asText()).contains("was the last to leave the group");
            assertThat(each.age()).as(each.store).isGreaterThan(Duration.ofMinutes(2));
            assertThat(each.problem().path("since").asText()).as(each.store).isEqualTo(since.get(each));
            assertThat(each.shown.exported()).as("the groups of other proxies").doesNotContain(memory.group());
            assertThat(each.problem().has("beganEarlier")).as(each.store).isFalse();
            await(() -> assertThat(each.shown
                            .cluster("/applications/" + each.group() + "/timeline")
                            .findValuesAsText("title"))
                    .as(each.store)
                    .anyMatch(title -> title.startsWith("Topoxy saw nothing for")));
        }
    }

    /** The first record that will not be read is 35 minutes old, and those before it are much older. */
    private void produce() {
        long now = System.currentTimeMillis();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int offset = 0; offset < RECORDS; offset++) {
                long age =
                        offset < READ ? Duration.ofHours(5).toMillis() : WAITED.toMillis() - (offset - READ) * 20_000L;
                var unused = producer.send(new ProducerRecord<>(TOPIC, 0, now - age, "key", "value"));
            }
        }
    }

    private Gateway start(String store, String config) throws IOException {
        int admin = FreePorts.one();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path file = Files.writeString(
                directory.resolve(store + ".yaml"), """
                admin: {listen: 127.0.0.1:%d}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: %s
                      plugin.config: {%s}
                """.formatted(admin, cluster.bootstrap(), listen, store, config));
        Gateway gateway = new Gateway(
                store,
                ProxyProcess.withConfig(file, listen, directory.resolve(store + ".log")),
                new ShownApplication(admin, "relearn-" + store));
        gateways.add(gateway);
        return gateway;
    }

    private static void readSomeAndStop(Gateway gateway) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                gateway.process.bootstrap(),
                "group.id",
                gateway.group(),
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            await(() -> assertThat(consumer.poll(Duration.ofSeconds(1))).isNotEmpty());
            consumer.commitSync(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(READ)));
        }
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
