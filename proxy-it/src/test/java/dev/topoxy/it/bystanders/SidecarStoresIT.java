package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Totals;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real applications behind sidecars whose store is refused, or that have a plugin. */
class SidecarStoresIT {

    /** Longer than the longest pause after a rejected login. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final int admin = FreePorts.one();

    @Test
    void an_application_works_with_a_wrong_store_password_and_is_described_once_that_is_corrected() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin().withPlainUser("topoxy", "rotated")));
        Map<String, String> environment =
                Map.of("TOPOXY_CONFIG", """
                mode: sidecar
                admin.listen: 127.0.0.1:%d
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    upstream.command.config: %s
                    topology.changes: allow-safe
                    topology.description.group.streams.topology.description.class: kafka
                """.formatted(admin, cluster.bootstrap(), listen, writeLogin("outdated")));
        grantPrintedAcls(cluster, environment);
        var setup = StreamsApp.Setup.of(listen, "wrong-password")
                .withSettings(BrokerSasl.plainClient("admin", "admin-secret"));
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        var shown = new ShownApplication(admin, setup.applicationId());
        Path log = directory.resolve("sidecar.log");

        try (ProxyProcess unused = ProxyProcess.start(List.of(), environment, listen, log);
                StreamsApp app = StreamsApp.start(setup)) {
            app.produce(10);
            Totals.await(cluster.bootstrap(KafkaBroker.INTERNAL), setup.topics().totals(), "product-9", "1");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(shown.get("/readyz")).contains("degraded", "rejected the login"));
            assertThat(log).content().contains("rejected the login").doesNotContain("outdated");
            assertThat(shown.get("/metrics")).contains("topoxy_store_available{cluster=\"main\"} 0");
            assertThat(shown.group("").toString()).contains("store or plugin is unavailable");

            writeLogin("rotated");

            awaitStored(shown);
            assertThat(shown.get("/metrics")).contains("topoxy_store_available{cluster=\"main\"} 1");
            assertThat(app.failure()).isEmpty();
        }
    }

    private Path writeLogin(String password) throws IOException {
        return Files.write(
                directory.resolve("client.properties"),
                BrokerSasl.plainClient("topoxy", password).entrySet().stream()
                        .map(Object::toString)
                        .toList());
    }

    /** Runs the script of {@code topoxy acls}, at the listener that needs no login. */
    private void grantPrintedAcls(KafkaCluster cluster, Map<String, String> environment)
            throws CommandException, IOException {
        String script = Command.named("acls").orElseThrow().run(List.of(), environment);
        new OperatorShell(directory, Map.of())
                .paste(script.replace(cluster.bootstrap(), cluster.bootstrap(KafkaBroker.INTERNAL)));
    }

    @Test
    void a_viewer_shows_the_members_and_the_topology_that_a_sidecar_with_a_plugin_sees() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        Files.copy(TestPluginJar.get(), directory.resolve("plugin.jar"));
        String clusters = """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: %s
                      plugins.directory: %s
                      kafka.copy: {topic: copied-topologies, fleet.topic: copied-fleet, fleet.partitions: 2}
                """.formatted(cluster.bootstrap(), listen, TestPluginJar.CLASS_NAME, directory);
        var setup = StreamsApp.Setup.of(listen, "copied");
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        var shown = new ShownApplication(admin, setup.applicationId());

        try (ProxyProcess sidecar = start("sidecar", clusters + "admin.listen: none", listen);
                ProxyProcess viewer = start("viewer", clusters + "admin.listen: " + shown.admin(), shown.admin());
                StreamsApp unused = StreamsApp.start(setup)) {
            NativeTopology.awaitAvailable(sidecar.bootstrap(), setup.applicationId());
            awaitStored(shown);
            assertThat(shown.drawing()).contains(setup.topics().totals());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(shown.members()).hasSize(1));
        }
    }

    @Test
    void a_copy_does_not_hide_that_the_plugin_fails() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        Files.copy(TestPluginJar.get(), directory.resolve("plugin.jar"));
        String group = "copied-before-outage";
        cluster.createTopics(1, group);
        var shown = new ShownApplication(admin, group);
        String config = """
        admin.listen: %s
        clusters:
          - bootstrap.servers: %s
            listen: %s
            monitor.applications: false
            topology.description:
              group.streams.topology.description.class: %s
              plugins.directory: %s
              kafka.copy: {topic: outage-topologies}
        """.formatted(shown.admin(), cluster.bootstrap(), listen, TestPluginJar.CLASS_NAME, directory);

        try (ProxyProcess unused = start("sidecar", config, listen);
                RawClient client = RawClient.connect(listen)) {
            RawMember member = RawMember.of(client, group, "member");
            assertThat(member.join(group).errorCode()).isZero();
            await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                member.heartbeat();
                member.push(group);
                assertThat(shown.group("").path("reason").asText()).isEqualTo(DescriptionState.STORED.text());
            });

            // The name of this group makes the plugin fail.
            RawMember failing = RawMember.of(client, "fail-transient-" + group, "other");
            assertThat(failing.join(group).errorCode()).isZero();
            assertThat(failing.push(group).errorCode()).isNotZero();

            String url = "http://" + shown.admin();
            StringWriter warnings = new StringWriter();
            assertThat(Command.named("groups").orElseThrow().run(List.of("--admin", url), Map.of()))
                    .contains("may be outdated", "temporary failure");
            assertThat(Command.named("describe")
                            .orElseThrow()
                            .withProgressTo(new PrintWriter(warnings))
                            .run(List.of(group, "--admin", url), Map.of()))
                    .contains(group);
            assertThat(warnings.toString()).contains("may be outdated");
        }
    }

    private ProxyProcess start(String mode, String config, String address) {
        return ProxyProcess.start(
                List.of(),
                Map.of("TOPOXY_CONFIG", "mode: " + mode + "\n" + config),
                address,
                directory.resolve(mode + ".log"));
    }

    private static void awaitStored(ShownApplication shown) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () -> assertThat(shown.group("").path("state").asText()).isEqualTo("stored"));
    }
}
