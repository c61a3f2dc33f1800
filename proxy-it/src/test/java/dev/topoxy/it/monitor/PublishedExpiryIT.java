package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes the topology of a real application with the classic protocol, and watches when the description expires. */
class PublishedExpiryIT {

    private static final Duration EXPIRY = Duration.ofSeconds(20);
    private static final Map<String, String> CLASSIC =
            Map.of("group.protocol", "classic", "session.timeout.ms", "6000", "heartbeat.interval.ms", "1000");

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @TempDir
    Path directory;

    @Test
    void a_sidecar_without_monitoring_keeps_the_description_until_the_application_is_retired() throws Exception {
        String id = "expiry-sidecar";
        try (ProxyProcess sidecar = startProxy(id, "sidecar", "monitor.applications: false")) {
            assertKeptWhileRunning(id, listen);
        }
    }

    @Test
    void the_description_of_a_discovered_application_stays_until_it_is_retired() throws Exception {
        String id = "expiry-discovered";
        try (ProxyProcess gateway = startProxy(id, "gateway", "discover: true")) {
            assertKeptWhileRunning(id, cluster.bootstrap());
        }
    }

    private void assertKeptWhileRunning(String id, String bootstrap) throws Exception {
        StreamsApp.Setup setup = StreamsApp.Setup.of(bootstrap, id).withSettings(CLASSIC);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        Path text = Files.writeString(
                directory.resolve("topology.txt"),
                setup.topology().apply(setup.topics()).describe().toString());
        try (StreamsApp application = StreamsApp.start(setup)) {
            // The discovery lists the groups every half minute, which is longer than the expiry.
            await().pollInterval(Duration.ofSeconds(1))
                    .ignoreException(CommandException.class)
                    .until(() -> bootstrap.equals(listen) || run("groups").contains(id));
            await().pollInterval(Duration.ofSeconds(1))
                    .ignoreException(CommandException.class)
                    .until(() -> run("publish-topology", id, "--running", "--topology=" + text)
                            .contains("It is shown as the running topology"));
            assertThat(run("groups")).doesNotContain("sends no description");

            // A lease lasts an eighth longer than the expiry, and a sweep follows within another quarter.
            await().pollDelay(EXPIRY.multipliedBy(2)).until(() -> true);

            assertThat(run("describe", id)).contains("Processor: count-orders");
            assertThat(run("check-topology", id, "--topology=" + text)).isNotEmpty();
            assertThat(Files.readString(log())).doesNotContain("Deleted the topology descriptions");
        }
        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> Files.readString(log()).contains("Deleted the topology descriptions"));
        assertThatThrownBy(() -> run("check-topology", id, "--topology=" + text))
                .isInstanceOf(CommandException.class);
    }

    private ProxyProcess startProxy(String id, String mode, String setting) throws IOException {
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                mode: %s
                admin: {listen: "%s", publish: anyone}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: %s-descriptions, expiry.ms: %d}
                """.formatted(
                        mode, admin, cluster.bootstrap(), listen, setting, id, EXPIRY.toMillis()));
        return ProxyProcess.withConfig(config, listen, log());
    }

    private Path log() {
        return directory.resolve("topoxy.log");
    }

    private String run(String command, String... arguments) throws CommandException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--admin=http://" + admin);
        return Command.named(command).orElseThrow().run(all, Map.of());
    }
}
