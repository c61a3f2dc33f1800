package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what Topoxy shows of plain consumers with their assignments, in both protocols. */
class PlainConsumersIT {

    private static final String TOPIC = "plain.orders";
    private static final int PARTITIONS = 4;

    /** The settings of each group. */
    private static final Map<String, Map<String, Object>> GROUPS = Map.of(
            "plain-eager", Map.of("heartbeat.interval.ms", 1000),
            "plain-cooperative",
                    Map.of(
                            "heartbeat.interval.ms",
                            1000,
                            "partition.assignment.strategy",
                            CooperativeStickyAssignor.class.getName()),
            "plain-consumer", Map.of("group.protocol", "consumer"));

    private record Reader(String group, String name, KafkaConsumer<String, String> consumer) {}

    private final int adminPort = FreePorts.one();
    private final List<Reader> readers = new ArrayList<>();

    @AfterEach
    void closeConsumers() {
        readers.forEach(reader -> reader.consumer.close(CloseOptions.timeout(Duration.ZERO)));
    }

    @Test
    void members_and_partitions_are_right_through_rebalances_and_a_restart_of_the_proxy(@TempDir Path directory)
            throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        cluster.createTopics(PARTITIONS, TOPIC);
        try (ProxyProcess proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(), directory.resolve("proxy.log"), "--admin-listen", "127.0.0.1:" + adminPort)) {
            start(proxy, "first");
            awaitSamePartitions();
            start(proxy, "second");
            awaitSamePartitions();
            for (String group : GROUPS.keySet()) {
                JsonNode details = details(group);
                assertThat(details.path("kind").asText()).isEqualTo("consumer");
                assertThat(details.path("protocol").asText())
                        .isEqualTo(group.equals("plain-consumer") ? "consumer" : "classic");
                assertThat(details.has("tasks")).isFalse();
                assertThat(details.path("rebalances").findValuesAsText("text"))
                        .as(group)
                        .anyMatch(text -> text.endsWith("second joined."));
                assertThat(details.path("rebalances").findValues("tasksMoved"))
                        .as(group)
                        .anyMatch(moved -> moved.asInt() >= PARTITIONS / 2);
            }

            proxy.restart();
            awaitSamePartitions();

            for (Reader reader : List.copyOf(readers)) {
                if (reader.name.equals("second")) {
                    readers.remove(reader);
                    reader.consumer.close();
                }
            }
            awaitSamePartitions();
            assertThat(details("plain-eager").path("rebalances").findValuesAsText("text"))
                    .contains("second left. It was closed.");
            assertThat(details("plain-consumer").path("rebalances").findValuesAsText("text"))
                    .contains("second left.");
        }
    }

    private void start(ProxyProcess proxy, String name) {
        GROUPS.forEach((group, own) -> {
            Map<String, Object> settings = new HashMap<>(own);
            settings.putAll(Map.of("bootstrap.servers", proxy.bootstrap(), "group.id", group, "client.id", name));
            Reader reader = new Reader(
                    group, name, new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
            reader.consumer.subscribe(List.of(TOPIC));
            readers.add(reader);
        });
    }

    private JsonNode details(String group) throws Exception {
        return new ShownApplication(adminPort, group).details();
    }

    private void awaitSamePartitions() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> {
                    readers.forEach(reader -> reader.consumer.poll(Duration.ofMillis(50)));
                    for (String group : GROUPS.keySet()) {
                        Map<String, List<String>> actual = readers.stream()
                                .filter(reader -> reader.group.equals(group))
                                .collect(Collectors.toMap(
                                        Reader::name,
                                        reader -> reader.consumer.assignment().stream()
                                                .map(TopicPartition::toString)
                                                .sorted()
                                                .toList()));
                        Map<String, List<String>> shown = new HashMap<>();
                        details(group)
                                .path("members")
                                .forEach(member -> shown.put(
                                        member.path("instance").asText(),
                                        member.path("partitions")
                                                .valueStream()
                                                .map(JsonNode::asText)
                                                .toList()));
                        assertThat(actual.values())
                                .as(group)
                                .allMatch(partitions -> partitions.size() == PARTITIONS / actual.size());
                        assertThat(shown).as(group).isEqualTo(actual);
                    }
                });
    }
}
