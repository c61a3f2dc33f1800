package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a proxy between a broker and applications that have every API in one more version than it knows. */
class NextReleaseIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final KafkaCluster cluster =
            SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_4).withLinks().withFastHeartbeats());
    private final KafkaBroker broker = cluster.broker();
    private final int listen = FreePorts.consecutive(ProxyProcess.PORTS);
    private final int advertised = FreePorts.consecutive(ProxyProcess.PORTS);
    private final int admin = FreePorts.one();

    @Test
    void applications_are_shown_as_before_once_a_reload_has_turned_monitoring_on() throws Exception {
        Path log = directory.resolve("proxy.log");
        StreamsApp.Setup exactlyOnce = setup("next-eos").withSetting("processing.guarantee", "exactly_once_v2");
        StreamsApp.Setup classic = setup("next-classic").withSetting("group.protocol", "classic");
        try (var unusedBroker = NextReleaseLink.beforeBroker(broker.linkPort(), broker.port(KafkaBroker.LINKED));
                var unusedBootstrap = NextReleaseLink.behindClients(advertised, listen);
                var unusedNode = NextReleaseLink.behindClients(advertised + 1, listen + 1);
                var unusedProxy = ProxyProcess.withConfig(configure(false), "127.0.0.1:" + listen, log);
                StreamsApp one = StreamsApp.start(exactlyOnce);
                StreamsApp other = StreamsApp.start(classic)) {
            assertThat(newerVersions(ApiKeys.JOIN_GROUP)).isOne();
            assertThat(newerVersions(ApiKeys.FETCH)).isZero();

            configure(true);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> newerVersions(ApiKeys.JOIN_GROUP) == 0);
            assertThat(newerVersions(ApiKeys.DELETE_TOPICS)).isOne();

            awaitHealthy(one);
            awaitHealthy(other);
            assertThat(new ShownApplication(admin, "next-eos")
                            .group("")
                            .path("state")
                            .asText())
                    .isEqualTo("stored");
            assertThat(Files.readAllLines(log))
                    .filteredOn(line -> line.contains("JoinGroup v" + (ApiKeys.JOIN_GROUP.latestVersion() + 1)))
                    .singleElement()
                    .asString()
                    .contains("TxnOffsetCommit", "Upgrade Topoxy")
                    .doesNotContain("DeleteTopics");
        }
    }

    private StreamsApp.Setup setup(String name) {
        StreamsApp.Setup setup = StreamsApp.Setup.of("127.0.0.1:" + advertised, name);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        return setup;
    }

    private Path configure(boolean monitors) throws IOException {
        return Files.writeString(directory.resolve("topoxy.yaml"), """
                admin.listen: 127.0.0.1:%d
                clusters:
                  - bootstrap.servers: 127.0.0.1:%d
                    listen: 127.0.0.1:%d
                    advertised: 127.0.0.1:%d
                    monitor.applications: %s
                """.formatted(
                        admin, broker.linkPort(), listen, advertised, monitors));
    }

    /** Returns how many versions of an API the proxy offers that it does not know. */
    private int newerVersions(ApiKeys api) throws IOException {
        try (RawClient client = RawClient.connect("127.0.0.1:" + listen)) {
            var offered = client.apiVersions(3).as(ApiVersionsResponseData.class);
            return offered.apiKeys().find(api.id).maxVersion() - api.latestVersion();
        }
    }

    private void awaitHealthy(StreamsApp application) {
        var shown = new ShownApplication(admin, application.setup().applicationId());
        StreamsApp.produce(
                StreamsApp.Setup.of(cluster.bootstrap(), application.setup().applicationId()), 10);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            JsonNode details = shown.details();
            assertThat(details.path("status").asText()).as("%s", details).isEqualTo("healthy");
            assertThat(details.at("/instances/total").asInt()).as("%s", details).isOne();
            assertThat(details.has("lag")).as("%s", details).isTrue();
            assertThat(shown.members().values()).singleElement().matches(tasks -> !tasks.isEmpty());
        });
    }
}
