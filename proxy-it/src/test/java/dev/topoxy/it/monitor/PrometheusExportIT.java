package dev.topoxy.it.monitor;

import static dev.topoxy.testkit.client.RawReporter.encode;
import static dev.topoxy.testkit.client.RawReporter.metric;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The export of a proxy that only collects metrics, without topology descriptions. */
class PrometheusExportIT {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_export_can_be_disabled_without_the_api(boolean enabled, @TempDir Path directory) throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        String group = "exported-" + enabled;
        ShownApplication shown = new ShownApplication(FreePorts.one(), group);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"), """
                    admin: {listen: "%s"}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description: {group.streams.topology.description.class: none}
                        telemetry: {prometheus: %s, interval.ms: 600000}
                    """.formatted(shown.admin(), cluster.bootstrap(), listen, enabled));
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawReporter reporter = new RawReporter(client);
            RawMember.older(client, group, "member").join("missing");
            reporter.push(encode(group, "member", List.of(metric("stream.thread.thread.state", 4, List.of()))));

            Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(() -> {
                assertThat(shown.members()).containsOnlyKeys("member");
                assertThat(shown.details().hasNonNull("noMetrics")).isFalse();
            });
            assertThat(shown.exported().contains(group)).isEqualTo(enabled);
        }
    }
}
