package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.streams.ThreadMetadata;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks at applications that connect directly to the broker. */
class DiscoveryIT {

    private static final Map<String, String> CLASSIC =
            Map.of("group.protocol", "classic", "session.timeout.ms", "6000", "heartbeat.interval.ms", "1000");

    private final int adminPort = FreePorts.one();

    @TempDir
    Path directory;

    private StreamsApp.Setup create(KafkaCluster cluster, String id) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(cluster.bootstrap(), id);
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        return setup;
    }

    private ProxyProcess startProxy(KafkaCluster cluster) {
        return ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve("proxy.log"),
                "--discover",
                "--admin-listen",
                "127.0.0.1:" + adminPort);
    }

    private static void await(ThrowingRunnable assertions) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(assertions);
    }

    @Test
    void applications_of_both_protocols_are_shown_until_they_connect_through_the_proxy() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        // One id is the prefix of the other.
        StreamsApp.Setup classic = create(cluster, "found").withSettings(CLASSIC);
        StreamsApp.Setup streams = create(cluster, "found-too");
        ShownApplication shown = new ShownApplication(adminPort, "found");
        try (StreamsApp first = StreamsApp.start(classic);
                StreamsApp second = StreamsApp.start(streams);
                ProxyProcess proxy = startProxy(cluster)) {
            first.produce(20);
            second.produce(20);
            await(() -> {
                assertDiscovered(first, "classic");
                assertDiscovered(second, "streams");
            });

            assertMarkedOnThePage(shown);

            first.close();
            StreamsApp.produce(classic, 30);
            await(() -> {
                assertThat(shown.members()).isEmpty();
                assertThat(shown.details().path("lag").asLong()).isGreaterThanOrEqualTo(30);
            });

            var connected =
                    new StreamsApp.Setup(proxy.bootstrap(), "found", classic.topics(), classic.topology(), CLASSIC);
            try (StreamsApp third = StreamsApp.start(connected)) {
                await(() -> {
                    assertThat(shown.details().has("discovered")).isFalse();
                    assertThat(shown.members().values()).containsExactly(tasks(third));
                });
                assertThat(shown.cluster("/applications?search=found")
                                .path("applications")
                                .findValuesAsText("application"))
                        .containsOnlyOnce("found", "found-too");
            }
        }
    }

    @Test
    void an_old_broker_passes_the_doctor_and_shows_its_applications() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V3_9);
        try (StreamsApp application = StreamsApp.start(create(cluster, "found").withSettings(CLASSIC));
                ProxyProcess proxy = startProxy(cluster)) {
            application.produce(20);
            List<String> options =
                    List.of("--bootstrap-servers", cluster.bootstrap(), "--listen", proxy.bootstrap(), "--discover");
            assertThat(Command.named("doctor")
                            .orElseThrow()
                            .run(options, Map.of())
                            .replaceAll(" +", " "))
                    .contains("note streams protocol", "yes login not required", "yes own queries")
                    .doesNotContain("\nno ", "kafka store");
            await(() -> assertDiscovered(application, "classic"));
        }
    }

    private void assertDiscovered(StreamsApp application, String protocol) throws Exception {
        String id = application.setup().applicationId();
        ShownApplication shown = new ShownApplication(adminPort, id);
        JsonNode details = shown.details();
        assertThat(details.at("/discovered/howToConnect").asText()).contains("bootstrap.servers");
        assertThat(details.path("protocol").asText()).isEqualTo(protocol);
        assertThat(details.path("status").asText()).isEqualTo("healthy");
        assertThat(details.path("lag").asLong(-1)).isZero();
        assertThat(details.path("problems")).isEmpty();
        assertThat(details.at("/instances/seen").asInt()).isEqualTo(1);
        assertThat(shown.members().values()).containsExactly(tasks(application));
        assertThat(shown.group("/drawing").toString())
                .contains(application.setup().topics().orders(), "orders-by-product", Topologies.TOTALS_STORE)
                .doesNotContain(id.equals("found") ? "too-" : "found-orders");
    }

    private void assertMarkedOnThePage(ShownApplication shown) throws IOException {
        Optional<Browser> installed = Browser.start(directory);
        if (installed.isPresent()) {
            try (Browser browser = installed.get()) {
                browser.open("http://" + shown.admin() + "/");
                browser.await("document.querySelector('tbody')?.innerText.includes('discovered')");
                browser.evaluate("location.hash = '#/main/applications/found'");
                browser.await("document.querySelector('.discovered')?.innerText.includes('bootstrap.servers')");
                assertThat(browser.errors()).isEmpty();
            }
        }
    }

    private static Set<String> tasks(StreamsApp application) {
        return application.streams().metadataForLocalThreads().stream()
                .map(ThreadMetadata::activeTasks)
                .flatMap(Set::stream)
                .map(task -> task.taskId().toString())
                .collect(Collectors.toSet());
    }
}
