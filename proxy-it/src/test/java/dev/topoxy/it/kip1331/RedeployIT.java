package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redeploys an application with other processors but the same topics. The broker does not notice such a change. */
class RedeployIT {

    private static final String APPLICATION = "redeployed";

    @TempDir
    Path directory;

    @Test
    void the_description_is_updated_after_a_redeployment_and_both_versions_are_stored() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: file
                      plugin.config: {directory: "%s"}
                """.formatted(
                        cluster.bootstrap(), listen, directory.resolve("store")));
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, APPLICATION);
        cluster.createTopics(1, setup.topics().orders() + "-0", setup.topics().totals());

        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", listen))) {
            try (StreamsApp before = StreamsApp.start(setup.withTopology(topics -> Topologies.wide(topics, 1, 1)))) {
                NativeTopology.awaitAvailable(listen, before.setup().applicationId());
            }
            proxy.kill9();
            proxy.restart();
            assertThat(described(admin)).contains("copy-0-step-0").doesNotContain("copy-0-step-1");

            try (StreamsApp after = StreamsApp.start(setup.withTopology(topics -> Topologies.wide(topics, 1, 2)))) {
                Awaitility.await().until(() -> described(admin).contains("copy-0-step-1"));
                assertThat(after.failure()).isEmpty();
            }
        }
        assertThat(stored()).singleElement().asString().contains("\"groupId\":\"" + APPLICATION + "\"");
        assertThat(stored().get(0).split("\"topologyDescriptionId\"", -1))
                .as("versions")
                .hasSize(3);
    }

    private static String described(Admin admin) {
        return NativeTopology.describe(admin, APPLICATION).topologyDescription().toString();
    }

    private List<String> stored() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("store"))) {
            List<Path> documents =
                    files.filter(file -> file.toString().endsWith(".json")).toList();
            assertThat(documents).hasSize(1);
            return List.of(Files.readString(documents.get(0)));
        }
    }
}
