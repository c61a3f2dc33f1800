package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Teams with topics of their own, and a viewer of all of them, on a broker with ACLs. */
class TeamsIT {

    private static final Uuid ID = new Uuid(1, 1);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The heap is that of a viewer with the default memory limit of the chart. */
    private static final String VIEWER_OPTIONS = "-Xmx538m -XX:TieredStopAtLevel=1";

    private static KafkaCluster cluster;

    /** The listener that needs no login, and allows everything. */
    private static String trusted;

    @TempDir
    Path directory;

    private final String admin = "127.0.0.1:" + FreePorts.one();

    @BeforeAll
    static void startBroker() {
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin().withPlainUser("red", "red").withPlainUser("viewer", "viewer")));
        trusted = cluster.bootstrap(KafkaBroker.INTERNAL);
    }

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    private static StoreUnderTest open(String topic, String team) {
        return StoreUnderTest.open(trusted, topic, patient("team", team));
    }

    private static StoreUnderTest openAs(String user, String topic, String team) {
        List<String> settings = new ArrayList<>(List.of("team", team));
        BrokerSasl.plainClient(user, user).forEach((name, value) -> settings.addAll(List.of("client." + name, value)));
        return StoreUnderTest.open(cluster.bootstrap(), topic, patient(settings.toArray(String[]::new)));
    }

    private static String config(String topic, String team) {
        return """
            clusters:
              - bootstrap.servers: %s
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: {topic: %s, fleet.topic: %s-fleet, team: '%s'}
            """.formatted(trusted, topic, topic, team);
    }

    private static String topoxy(String config, String command, String... options) throws CommandException {
        return Command.named(command).orElseThrow().run(List.of(options), Map.of("TOPOXY_CONFIG", config));
    }

    private void grantPrintedAcls(String user, String topic, String team) throws Exception {
        // Without a fleet topic and queries, the script starts Kafka's tool less often.
        String config = config(topic, "").replace(topic + "-fleet", "''") + "    broker.queries: false\n";
        new OperatorShell(directory, Map.of())
                .paste(topoxy(config, "acls", "--team", team, "--principal", "User:" + user));
    }

    @Test
    void the_printed_rights_keep_a_team_from_all_other_topics_and_let_the_viewer_read_them() throws Exception {
        grantPrintedAcls("red", "acl", "red");
        grantPrintedAcls("viewer", "acl", "*");
        try (StoreUnderTest red = openAs("red", "acl", "red");
                StoreUnderTest blue = open("acl", "blue");
                StoreUnderTest closed = open("acl", "closed");
                Admin kafka = cluster.admin()) {
            red.push("of-red", ID, description("red", 1));
            blue.push("of-blue", ID, description("blue", 1));
            closed.push("of-closed", ID, description("closed", 1));
            kafka.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "acl.team.closed", PatternType.LITERAL),
                            new AccessControlEntry("User:viewer", "*", AclOperation.READ, AclPermissionType.DENY))))
                    .all()
                    .get();
            assertThat(red.groups()).isEqualTo(1);
        }

        for (String other : List.of("blue", "")) {
            assertThatThrownBy(() -> openAs("red", "acl", other))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("not accessible");
        }
        try (StoreUnderTest viewer = openAs("viewer", "acl", "*")) {
            assertThat(viewer.get("of-red", ID)).contains(description("red", 1));
            assertThat(viewer.get("of-blue", ID)).contains(description("blue", 1));
            assertThat(viewer.knows("of-closed")).isFalse();
        }
    }

    @Test
    void a_team_moves_with_its_history_and_a_second_claim_is_reported_until_it_is_removed() throws Exception {
        String config = config("move", "");
        List<String> history;
        try (StoreUnderTest shared = open("move", "")) {
            shared.push("orders-eu", ID, description("first", 1));
            shared.push("orders-eu", new Uuid(2, 2), description("second", 1));
            shared.push("payments", ID, description("payments", 1));
            history = shared.history("orders-eu");
        }
        assertThat(topoxy(config, "move-groups", "--groups", "orders-*", "--to", "orders"))
                .contains("Copied 'orders-eu'");
        assertThatThrownBy(() -> topoxy(config, "move-groups", "--groups", "typo", "--to", "orders"))
                .hasMessageContaining("no group");

        try (StoreUnderTest orders = open("move", "orders");
                StoreUnderTest careless = open("move", "careless");
                StoreUnderTest viewer = open("move", "*")) {
            await().until(() -> orders.isLoaded() && viewer.isLoaded());
            assertThat(orders.history("orders-eu")).hasSize(2).isEqualTo(history);
            assertThat(orders.knows("payments")).isFalse();
            orders.push("orders-eu", ID, description("third", 1));
            assertThat(topoxy(config, "move-groups", "--groups", "orders-*", "--to", "orders"))
                    .contains("Kept");
            await().until(() -> viewer.versions("orders-eu") == 3);

            careless.push("orders-eu", ID, description("forged", 1));
            await().until(() -> viewer.conflicts().containsKey("orders-eu"));
            assertThat(viewer.get("orders-eu", ID)).isEmpty();

            careless.writeTimeline("orders-eu");
            assertThat(topoxy(
                            config,
                            "move-groups",
                            "--groups",
                            "orders-eu",
                            "--from",
                            "careless",
                            "--to",
                            "orders",
                            "--delete"))
                    .contains("Copied", "Deleted");
            await().untilAsserted(() -> assertThat(viewer.get("orders-eu", ID)).contains(description("third", 1)));
            assertThat(viewer.conflicts()).isEmpty();

            viewer.push("orders-eu", ID, description("published", 1));
            await().until(() -> orders.versions("orders-eu") == 5);
            assertThat(viewer.knows("payments")).isTrue();
        }
    }

    @Test
    void a_move_merges_with_what_an_early_pod_has_stored_and_deletes_only_what_it_has_copied() throws Exception {
        try (StoreUnderTest shared = open("early", "");
                StoreUnderTest team = open("early", "orders");
                StoreUnderTest otherCluster = StoreUnderTest.open(trusted, "early", patient("cluster.id", "other"));
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", trusted), new StringSerializer(), new StringSerializer())) {
            for (String version : List.of("v1", "v2", "v3")) {
                shared.push("orders", ID, description(version, 1));
                shared.push("newer", ID, description(version, 1));
            }
            List<String> history = shared.history("orders");
            team.push("orders", ID, description("v3", 1));
            otherCluster.push("elsewhere", ID, description("elsewhere", 1));
            otherCluster.push("orders", ID, description("elsewhere", 1));
            producer.send(new ProducerRecord<>("early.team.orders", "topology:newer", "{\"format\":2}"))
                    .get();

            assertThatThrownBy(() ->
                            topoxy(config("early", ""), "move-groups", "--groups", "*", "--to", "orders", "--delete"))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            failure -> assertThat(failure.output())
                                    .contains("Copied 'orders'", "Deleted 'orders'", "Left 'newer'")
                                    .doesNotContain("elsewhere"));

            await().untilAsserted(
                            () -> assertThat(team.history("orders")).hasSize(3).isEqualTo(history));
            // A store has read all earlier records when its own write completes.
            shared.push("marker", ID, description("marker", 1));
            otherCluster.push("other-marker", ID, description("marker", 1));
            await().until(() -> !shared.knows("orders"));
            assertThat(shared.versions("newer")).isEqualTo(3);
            assertThat(otherCluster.get("orders", ID)).contains(description("elsewhere", 1));
            assertThat(otherCluster.get("elsewhere", ID)).contains(description("elsewhere", 1));
        }
    }

    @Test
    void a_viewer_finds_a_hundred_teams_without_more_threads_or_connections_and_survives_their_end() throws Exception {
        var setup = StreamsApp.Setup.of("127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS), "running");
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        String ofSidecar = config("many", "real") + "    listen: " + setup.bootstrap() + "\nmode: sidecar\n";
        String ofViewer = config("many", "*") + "mode: viewer\n";
        try (ProxyProcess sidecar = start(Map.of("TOPOXY_CONFIG", ofSidecar), setup.bootstrap());
                StreamsApp app = StreamsApp.start(setup);
                ProxyProcess viewer = start(
                        Map.of(
                                "TOPOXY_CONFIG",
                                ofViewer,
                                "TOPOXY_ADMIN_LISTEN",
                                admin,
                                "TOPOXY_JVM_OPTS",
                                VIEWER_OPTIONS),
                        admin);
                Admin kafka = cluster.admin()) {
            awaitRunningApplication();
            long threads = count(viewer, "task");
            long descriptors = count(viewer, "fd");

            List<String> topics = IntStream.range(0, 100)
                    .mapToObj(team -> "many.team.t" + team)
                    .toList();
            cluster.createTopics(
                    1,
                    topics.stream()
                            .flatMap(topic -> Stream.of(topic, topic.replace("many", "many-fleet")))
                            .toArray(String[]::new));
            cloneDocument("many.team.real", topics);
            awaitGroups(301);
            assertThat(count(viewer, "task")).as("threads").isLessThan(threads + 20);
            assertThat(count(viewer, "fd")).as("sockets and files").isLessThan(descriptors + 20);

            kafka.deleteTopics(topics.stream()
                            .flatMap(topic -> Stream.of(topic, topic.replace("many", "many-fleet")))
                            .toList())
                    .all()
                    .get();
            await().pollInterval(Duration.ofSeconds(2))
                    .until(() -> get("/groups/t0-a0/history").path("status").asInt() == 404);
            awaitRunningApplication();
        }
    }

    private void awaitRunningApplication() {
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(get("/groups/running").path("state").asText()).isEqualTo("stored");
            assertThat(get("/applications/running").path("members")).hasSize(1);
        });
    }

    private void awaitGroups(int count) {
        await().pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(get("/groups?state=stored&limit=1")
                                .path("total")
                                .asInt())
                        .isEqualTo(count));
    }

    /** Gives each topic three groups with the document of the running application. */
    private static void cloneDocument(String source, List<String> topics) {
        Map<String, Object> client = Map.of("bootstrap.servers", trusted);
        try (var consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            consumer.assign(List.of(new TopicPartition(source, 0)));
            consumer.seekToBeginning(consumer.assignment());
            List<String> documents = new ArrayList<>();
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> {
                    if (record.key().equals("topology:running")) {
                        documents.add(record.value());
                    }
                });
                return !documents.isEmpty()
                        && consumer.currentLag(new TopicPartition(source, 0)).orElse(1) == 0;
            });
            for (int i = 0; i < 3 * topics.size(); i++) {
                String group = "t" + i / 3 + "-a" + i % 3;
                producer.send(new ProducerRecord<>(
                        topics.get(i / 3),
                        "topology:" + group,
                        documents.get(documents.size() - 1).replace("running", group)));
            }
        }
    }

    private ProxyProcess start(Map<String, String> environment, String address) {
        return ProxyProcess.start(
                List.of(),
                environment,
                address,
                Workspace.target("logs").resolve("teams-" + address.replace(':', '-') + ".log"));
    }

    /** Counts the entries of a directory in {@code /proc}. Other systems than Linux have none. */
    private static long count(ProxyProcess proxy, String entries) {
        String[] names = Path.of("/proc", Long.toString(proxy.jvm().pid()), entries)
                .toFile()
                .list();
        return names == null ? 0 : names.length;
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + admin + "/api/v1/clusters/main" + path))
                .build();
        return JSON.readTree(
                HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }
}
