package dev.topoxy.it.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.harness.ProxyApi;
import dev.topoxy.testkit.incident.ForeignConsumer;
import dev.topoxy.testkit.incident.ForeignConsumer.Library;
import dev.topoxy.testkit.incident.IncidentStage;
import dev.topoxy.testkit.incident.Scene;
import dev.topoxy.testkit.incident.Setup;
import dev.topoxy.testkit.process.Workspace;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks with real clients and a running proxy what an operator sees of consumers that are not Kafka Streams. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherConsumersIT {

    private final IncidentStage stage =
            new IncidentStage(ClusterSpec.of(KafkaArtifacts.V4_3), Map.of(), Workspace.target("other-consumers"));
    private final ProxyApi api = stage.proxies(Setup.Route.PROXY).get(0).api();

    @AfterAll
    void stop() {
        stage.close();
    }

    @Test
    void flink_is_alive_while_it_fetches_and_keeps_its_lag_and_lineage_when_it_has_died() throws Exception {
        try (Scene scene = new Scene(stage, "flink", Setup.CLASSIC)) {
            ForeignConsumer flink = ForeignConsumer.start(scene, 0, Library.FLINK, scene.input);
            scene.burst(100);
            awaitConsumer(scene, details -> {
                assertThat(details.path("status").asText()).isEqualTo("healthy");
                assertThat(details.path("lag").asLong(-1)).isZero();
            });

            flink.kill();
            scene.burst(40);

            awaitConsumer(
                    scene, details -> assertThat(details.path("lag").asLong()).isEqualTo(40));
        }
    }

    @Test
    void a_share_group_has_members_topics_and_lag() throws Exception {
        try (Scene scene = new Scene(stage, "sharing", Setup.SHARE)) {
            Properties settings = scene.clientSettings();
            settings.put("group.id", scene.name);
            try (var consumer =
                    new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(scene.input));
                Set<Integer> begun = new HashSet<>();
                await().atMost(Scene.PATIENCE).pollInSameThread().until(() -> {
                    scene.burst(2);
                    consumer.poll(Duration.ofSeconds(1)).forEach(record -> begun.add(record.partition()));
                    return begun.size() == 2;
                });
                consumer.commitSync();

                scene.burst(3_753);

                awaitConsumer(scene, details -> {
                    assertThat(details.path("protocol").asText()).isEqualTo("share");
                    assertThat(details.path("members")).hasSize(1);
                    assertThat(details.path("lag").asLong()).isBetween(3_753L, 3_800L);
                });
            }
        }
    }

    /** Waits until a plain consumer that reads the input of its scene meets some expectations. */
    private void awaitConsumer(Scene scene, Consumer<JsonNode> expectations) {
        await().atMost(Scene.PATIENCE).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            JsonNode details = api.details(scene.name);
            assertThat(details.path("kind").asText()).isEqualTo("consumer");
            assertThat(details.at("/topics/0/topic").asText()).isEqualTo(scene.input);
            assertThat(api.lineage().toString())
                    .contains("{\"group\":\"%s\",\"reads\":[\"%s\"]".formatted(scene.name, scene.input));
            expectations.accept(details);
        });
    }
}
