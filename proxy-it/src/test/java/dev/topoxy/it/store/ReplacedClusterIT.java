package dev.topoxy.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests proxies whose topics disappear, at a broker that creates missing topics for any client that lets it. */
class ReplacedClusterIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String STORE = "descriptions";
    private static final String COPY = "copies";
    private static final String FLEET = "fleet";

    @TempDir
    Path directory;

    private final int runningAdmin = FreePorts.one();
    private final int newAdmin = FreePorts.one();

    @Test
    void descriptions_and_members_come_back_after_the_cluster_is_replaced_and_after_the_topics_are_deleted()
            throws Exception {
        Files.copy(TestPluginJar.get(), directory.resolve("plugin.jar"));
        try (KafkaCluster cluster = KafkaCluster.start(
                        ClusterSpec.of(KafkaArtifacts.V4_3).withProperty("auto.create.topics.enable", "true"));
                ProxyProcess sidecar = start(cluster, "sidecar", "none", store(STORE));
                ProxyProcess copier = start(cluster, "sidecar", "none", pluginWithCopy());
                ProxyProcess gateway = start(cluster, "gateway", "127.0.0.1:" + runningAdmin, store(STORE))) {
            try (var member = connect(sidecar, "orders");
                    var other = connect(copier, "copied")) {
                awaitWhileRunning(member, other, () -> {
                    assertShown(gateway, runningAdmin, member);
                    assertStored(cluster);
                });
            }

            cluster.replace();

            try (var member = connect(sidecar, "orders");
                    var other = connect(copier, "copied")) {
                awaitWhileRunning(member, other, () -> {
                    assertShown(gateway, runningAdmin, member);
                    assertStored(cluster);
                });

                try (Admin admin = cluster.admin()) {
                    admin.deleteTopics(List.of(STORE, COPY, FLEET)).all().get();
                }
                awaitWhileRunning(member, other, () -> assertStored(cluster));
                try (ProxyProcess started = start(cluster, "gateway", "127.0.0.1:" + newAdmin, store(STORE))) {
                    awaitWhileRunning(member, other, () -> {
                        assertShown(gateway, runningAdmin, member);
                        assertShown(started, newAdmin, member);
                    });
                }
            }
        }
    }

    private static ReconnectingMember connect(ProxyProcess proxy, String group) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> new ReconnectingMember(proxy.bootstrap(), group), member -> true);
    }

    /** Lets two members send heartbeats, and push when they are asked, until the assertions hold. */
    private static void awaitWhileRunning(
            ReconnectingMember one, ReconnectingMember other, ThrowingRunnable assertions) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    pushIfAsked(one);
                    pushIfAsked(other);
                    assertions.run();
                });
    }

    private static void pushIfAsked(ReconnectingMember member) throws IOException {
        try {
            if (member.heartbeat()) {
                member.push("source");
            }
        } catch (IOException e) {
            member.reconnect();
            throw e;
        }
    }

    /** Asserts that the topics have the settings that only Topoxy asks for, and what a new store finds in them. */
    private static void assertStored(KafkaCluster cluster) throws ExecutionException, InterruptedException {
        try (Admin admin = cluster.admin()) {
            assertThat(setting(admin, STORE, "cleanup.policy")).isEqualTo("compact");
            assertThat(setting(admin, COPY, "cleanup.policy")).isEqualTo("compact");
            assertThat(setting(admin, FLEET, "retention.ms")).isEqualTo("600000");
        }
        Map.of(STORE, "orders", COPY, "copied").forEach((topic, group) -> {
            try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), topic, StoreUnderTest.patient())) {
                await().atMost(TIMEOUT).until(store::isLoaded);
                assertThat(store.history(group)).as(topic).isNotEmpty();
            }
        });
    }

    private static String setting(Admin admin, String topic, String name)
            throws ExecutionException, InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        return Objects.requireNonNull(config).get(name).value();
    }

    /** Asserts that a proxy has the description of a group at another proxy, and its member. */
    private static void assertShown(ProxyProcess proxy, int adminPort, ReconnectingMember member) throws IOException {
        try (var reader = new ReconnectingMember(proxy.bootstrap(), member.group())) {
            assertThat(reader.describedSource()).isEqualTo("source");
        }
        URI page = URI.create("http://127.0.0.1:" + adminPort + "/api/v1/clusters/main/applications/" + member.group());
        try (InputStream body = page.toURL().openStream()) {
            JsonNode members = new ObjectMapper().readTree(body).path("members");
            assertThat(members.findValuesAsText("member")).contains(member.id());
        }
    }

    private static String store(String topic) {
        return "{group.streams.topology.description.class: kafka, plugin.config: " + topics(topic) + "}";
    }

    private String pluginWithCopy() {
        return "{group.streams.topology.description.class: %s, plugins.directory: %s, kafka.copy: %s}"
                .formatted(TestPluginJar.CLASS_NAME, directory, topics(COPY));
    }

    private static String topics(String topic) {
        return "{topic: " + topic + ", fleet.topic: " + FLEET + ", fleet.partitions: 2}";
    }

    private ProxyProcess start(KafkaCluster cluster, String mode, String admin, String descriptions) {
        int port = FreePorts.consecutive(ProxyProcess.PORTS);
        String listen = "127.0.0.1:" + port;
        String config = """
                mode: %s
                admin.listen: %s
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description: %s
                """.formatted(mode, admin, cluster.bootstrap(), listen, descriptions);
        return ProxyProcess.start(
                List.of(), Map.of("TOPOXY_CONFIG", config), listen, directory.resolve(mode + port + ".log"));
    }
}
