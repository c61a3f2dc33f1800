package dev.topoxy.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a gateway without clients leaves in the log of a broker that requires SASL. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IdleGatewayIT {

    /** Long enough for four queries for the cluster id. */
    private static final Duration IDLE = Duration.ofSeconds(12);

    private static final Duration SHORTEST_BACKOFF = Duration.ofSeconds(24);

    /** The first query, the check of the credentials, and the renewal that belongs to the first check. */
    private static final int FIRST_ATTEMPTS = 3;

    private final KafkaCluster cluster =
            KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin()));

    @AfterAll
    void stop() {
        cluster.close();
    }

    private ProxyProcess start(Path home, String store, String cluster) throws IOException {
        return start(home, store, "admin.listen: none", cluster);
    }

    private ProxyProcess start(Path home, String store, String adminSettings, String clusterSettings)
            throws IOException {
        ProxyProcess.install(Workspace.distribution(), home);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String config = "{%s, clusters: [{bootstrap.servers: '%s', listen: '%s'%s}]}"
                .formatted(adminSettings, cluster.bootstrap(), listen, clusterSettings);
        return ProxyProcess.start(
                Optional.of(home),
                List.of(),
                Map.of("TOPOXY_CONFIG", config, "TOPOXY_TOPOLOGY_PLUGIN", store),
                listen,
                home.resolve("log"));
    }

    private List<String> brokerLog(String... words) throws IOException {
        return Files.readAllLines(cluster.broker().log()).stream()
                .filter(line -> Stream.of(words).allMatch(line::contains))
                .toList();
    }

    private static String adminAt(int port) {
        return "admin: {listen: '127.0.0.1:" + port + "', publish: anyone}";
    }

    @Test
    void a_gateway_without_credentials_causes_no_warning(@TempDir Path homes) throws Exception {
        int admin = FreePorts.one();
        try (ProxyProcess withDefault = start(homes.resolve("default"), "", "");
                ProxyProcess withApplication =
                        start(homes.resolve("chosen"), "file", adminAt(admin), ", discover: true")) {
            Path topology = Files.writeString(homes.resolve("topology.txt"), """
                    Topologies:
                       Sub-topology: 0
                        Source: source (topics: [in])
                          --> none
                    """);
            Command.named("publish-topology")
                    .orElseThrow()
                    .run(
                            List.of(
                                    "--group=idle",
                                    "--topology=" + topology,
                                    "--running",
                                    "--admin=http://127.0.0.1:" + admin),
                            Map.of());

            await().during(IDLE)
                    .failFast(
                            () -> assertThat(brokerLog("WARN", "SocketServer")).isEmpty())
                    .until(() -> true);

            await().untilAsserted(() ->
                    assertThat(homes.resolve("default/log")).content().contains("require SASL", "--command-config"));
        }
    }

    @Test
    void a_rejected_password_waits_for_its_backoff_and_the_right_one_opens_the_store(@TempDir Path home)
            throws Exception {
        Path password = Files.writeString(home.resolve("password"), "wrong");
        long start = System.nanoTime();
        try (ProxyProcess proxy = start(
                home,
                "",
                ", upstream.sasl: {sasl.mechanism: PLAIN, sasl.username: admin, sasl.password.file: '" + password
                        + "'}")) {
            await().until(() -> !brokerLog("Invalid username or password").isEmpty());
            await().during(IDLE).until(() -> true);

            int attempts = brokerLog("Invalid username or password").size();
            long retries = Duration.ofNanos(System.nanoTime() - start).dividedBy(SHORTEST_BACKOFF);
            assertThat(attempts).isLessThanOrEqualTo(FIRST_ATTEMPTS + (int) retries);

            Files.writeString(password, "admin-secret");
            await().until(() -> Files.exists(home.resolve("data/main/.cluster-id")));
        }
    }
}
