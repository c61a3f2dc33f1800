package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import dev.topoxy.testkit.streams.Totals;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests all combinations of broker and client versions in the table of {@code docs/concepts.md}. */
class CompatibilityIT {

    private static final List<String> CLIENTS = List.of(KafkaArtifacts.V4_2, KafkaArtifacts.V4_3, KafkaArtifacts.V4_4);

    private enum Broker {
        WITHOUT_STREAMS(KafkaArtifacts.V4_1, ", with the classic protocol", "classic"),
        OLDEST(KafkaArtifacts.V4_2, "", "streams"),
        OLDER(KafkaArtifacts.V4_3, "", "streams"),
        NATIVE(KafkaArtifacts.V4_4, " without a plugin", "streams"),
        NATIVE_WITH_PLUGIN(KafkaArtifacts.V4_4, " with a plugin", "streams");

        private final String version;
        private final String text;
        private final String groupProtocol;

        Broker(String version, String labelSuffix, String groupProtocol) {
            this.version = version;
            this.text = version + labelSuffix;
            this.groupProtocol = groupProtocol;
        }

        private KafkaCluster cluster() {
            return this == NATIVE_WITH_PLUGIN ? SharedBrokers.nativeWithPlugin() : SharedBrokers.of(version);
        }
    }

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    /** Returns the documented client columns for each broker. */
    private static Map<String, List<String>> documented() throws IOException {
        Path document = Workspace.root().resolve("docs").resolve("concepts.md");
        Map<String, List<String>> table = new LinkedHashMap<>();
        Files.readAllLines(document).stream()
                .dropWhile(line -> !line.startsWith("| broker |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Arrays.stream(line.substring(1).split("\\|", -1))
                        .map(String::strip)
                        .toList())
                .filter(cells -> !cells.get(0).startsWith("---"))
                .forEach(cells -> table.put(cells.get(0), cells.subList(1, cells.size() - 1)));
        return table;
    }

    @Test
    void the_table_contains_all_tested_versions() throws IOException {
        Map<String, List<String>> table = documented();
        assertThat(table.remove("broker"))
                .isEqualTo(CLIENTS.stream().map(client -> "Streams " + client).toList());
        assertThat(table.keySet())
                .containsExactlyElementsOf(Arrays.stream(Broker.values())
                        .map(broker -> broker.text)
                        .toList());
    }

    @Test
    void the_oldest_broker_with_the_streams_protocol_returns_the_same_topology_as_a_native_broker() {
        MainJobIT.assertSameTopology(KafkaArtifacts.V4_2);
    }

    @ParameterizedTest
    @EnumSource
    void applications_of_all_versions_behave_as_documented(Broker broker) throws Exception {
        List<String> expected = documented().getOrDefault(broker.text, List.of());
        KafkaCluster cluster = broker.cluster();
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(
                cluster.bootstrap(), "compatibility-" + broker.name(), "--admin-listen", admin)) {
            CompletableFuture<?>[] cells = CLIENTS.stream()
                    .map(client -> CompletableFuture.runAsync(() -> assertShown(
                            broker, cluster, proxy.bootstrap(), admin, client, expected.get(CLIENTS.indexOf(client)))))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(cells).join();
        }
    }

    /** Runs an application of this version and checks its state on the page. */
    private void assertShown(
            Broker broker, KafkaCluster cluster, String bootstrap, String admin, String client, String expected) {
        String group = "compatible-" + client + "-" + broker.name().toLowerCase(Locale.ROOT);
        StreamsApp.Setup setup = StreamsApp.Setup.of(bootstrap, group);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (StreamsAppProcess app = StreamsAppProcess.start(
                        client,
                        bootstrap,
                        group,
                        Map.of("group.protocol", broker.groupProtocol),
                        directory.resolve(group + ".log"));
                Admin tool = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            StreamsApp.produce(setup, 10);
            Totals.await(bootstrap, setup.topics().totals(), "product-9", "1");
            assertThat(app.jvm().isAlive()).isTrue();
            Awaitility.await("a " + client + " client before " + broker.text)
                    .untilAsserted(
                            () -> assertThat(shown(broker, tool, admin, group)).isEqualTo(expected));
        }
    }

    private String shown(Broker broker, Admin tool, String admin, String group) throws Exception {
        String state = state(admin, group);
        boolean toolSupported = broker.groupProtocol.equals("streams")
                && NativeTopology.describe(tool, group).topologyDescriptionStatus()
                        == StreamsGroupTopologyDescriptionStatus.AVAILABLE;
        return toolSupported && state.equals("stored") ? "description" : state;
    }

    /** Returns the state of a group on the page, or an empty string if the group is unknown. */
    private String state(String admin, String group) throws Exception {
        URI address = URI.create("http://" + admin + "/api/v1/clusters/main/groups/" + group);
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 404
                ? ""
                : new ObjectMapper().readTree(response.body()).path("state").asText();
    }
}
