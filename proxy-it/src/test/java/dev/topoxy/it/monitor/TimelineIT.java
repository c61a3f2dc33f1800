package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timelines in the {@code file} and {@code kafka} stores, as {@code topoxy explain} shows them. */
class TimelineIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    private ProxyProcess start(int admin, String store, String config) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path file = Files.writeString(
                directory.resolve(admin + ".yaml"), """
                    admin: {listen: 127.0.0.1:%d}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: %s
                          plugin.config: {%s}
                        telemetry: {interval.ms: 2000}
                    """.formatted(admin, cluster.bootstrap(), listen, store, config));
        return ProxyProcess.withConfig(file, listen, directory.resolve(admin + ".log"));
    }

    private static String explain(int admin, String application, String format) throws CommandException {
        return Command.named("explain")
                .orElseThrow()
                .run(List.of(application, "--admin", "http://127.0.0.1:" + admin, "--format", format), Map.of());
    }

    /** Returns the type, the state and the count of each event, except for errors. */
    private static List<String> events(int admin, String application) throws Exception {
        JsonNode events =
                new ObjectMapper().readTree(explain(admin, application, "json")).at("/timeline/events");
        return StreamSupport.stream(events.spliterator(), false)
                .filter(event -> !event.path("type").asText().equals("error"))
                .map(event ->
                        event.path("type").asText() + " " + event.path("state").asText("-") + " " + event.path("count"))
                .toList();
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(120))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(CommandException.class)
                .untilAsserted(assertion);
    }

    @Test
    void the_file_store_keeps_the_events_until_the_proxy_stops() throws Exception {
        String application = "timeline-file";
        cluster.createTopics(1, "timeline-in");
        int admin = FreePorts.one();
        try (ProxyProcess proxy = start(admin, "file", "directory: " + directory.resolve("store"))) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                RawMember member = RawMember.of(client, application, "m");
                member.join("timeline-in");
                member.push("timeline-in");
                await(() -> assertThat(events(admin, application)).contains("version - 1"));
                member.leave();
            }
            proxy.stop();
            proxy.restart();

            await(() ->
                    assertThat(events(admin, application)).containsExactly("joined - 1", "version - 1", "left - 1"));
        }
    }

    @Test
    void the_kafka_store_has_each_event_once_after_all_proxies_were_killed() throws Exception {
        String application = "timeline-kafka";
        String topics = "topic: timeline-topologies, fleet.topic: timeline-fleet";
        int admin = FreePorts.one();
        int otherAdmin = FreePorts.one();
        try (ProxyProcess proxy = start(admin, "kafka", topics);
                ProxyProcess other = start(otherAdmin, "kafka", topics);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, application, "m");
            // A proxy without the fleet's summaries only knows what the store has.
            int readerAdmin = FreePorts.one();
            try (ProxyProcess reader = start(readerAdmin, "kafka", "topic: timeline-topologies, fleet.topic: ''")) {
                // Join only now. On a busy machine, the session would expire while the reader starts.
                member.join("timeline-missing");
                await(() -> {
                    member.heartbeat();
                    for (int each : List.of(admin, otherAdmin)) {
                        assertThat(events(each, application)).containsExactlyInAnyOrder("joined - 1", "problem open 1");
                    }
                    assertThat(events(readerAdmin, application)).hasSize(2);
                });
                reader.stop();
            }
            proxy.kill9();
            other.kill9();
            other.restart();

            await(() -> assertThat(events(otherAdmin, application))
                    .containsExactlyInAnyOrder("joined - 1", "problem open 1"));
            assertThat(explain(otherAdmin, application, "text"))
                    .contains("timeline-missing")
                    .doesNotContain("No proxy saw its end.");
        }
    }
}
