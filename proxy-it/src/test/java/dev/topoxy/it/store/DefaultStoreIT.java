package dev.topoxy.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a freshly installed proxy keeps if nobody has chosen its description store. */
class DefaultStoreIT {

    private static final String TOPOLOGY = """
            Topologies:
               Sub-topology: 0
                Source: source (topics: [published-in])
                  --> sink
                Sink: sink (topic: published-out)
                  <-- source
            """;

    private static final String STORE_WORKS = "\"store of main\",\"ok\":true";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int admin = FreePorts.one();

    @TempDir
    Path home;

    @BeforeEach
    void install() throws IOException {
        ProxyProcess.install(Workspace.distribution(), home);
        Files.writeString(home.resolve("topology.txt"), TOPOLOGY);
    }

    private ProxyProcess start(int adminPort, String... more) {
        return start(cluster.bootstrap(), adminPort, more);
    }

    private ProxyProcess start(String servers, int adminPort, String... more) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Stream<String> options = Stream.of(
                "--bootstrap-servers=" + servers,
                "--listen=" + listen,
                "--admin-listen=127.0.0.1:" + adminPort,
                "--admin-publish=anyone");
        return ProxyProcess.start(
                Optional.of(home),
                Stream.concat(options, Stream.of(more)).toList(),
                Map.of("TOPOXY_TOPOLOGY_PLUGIN", ""),
                listen,
                home.resolve(adminPort + ".log"));
    }

    private String run(String command, String... arguments) throws CommandException {
        List<String> line = Stream.concat(Stream.of(arguments), Stream.of("--admin", "http://127.0.0.1:" + admin))
                .toList();
        return Command.named(command).orElseThrow().run(line, Map.of());
    }

    private String publish(String group) throws CommandException {
        return run(
                "publish-topology",
                "--group",
                group,
                "--topology",
                home.resolve("topology.txt").toString(),
                "--running");
    }

    private List<String> events(String group) throws Exception {
        return new ObjectMapper()
                .readTree(run("explain", group, "--format", "json"))
                .at("/timeline/events")
                .findValuesAsText("type");
    }

    /** Returns the body of a response of the admin port. */
    private static String get(int adminPort, String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                .timeout(Duration.ofMinutes(1));
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private static void awaitStore(int adminPort) {
        await().ignoreExceptions().until(() -> get(adminPort, "/readyz").contains(STORE_WORKS));
    }

    private void awaitDescription(String group, String topic) {
        await().ignoreException(CommandException.class)
                .until(() -> run("describe", group).contains(topic));
    }

    private void awaitOnly(String shown, String old) {
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(get(admin, "/readyz")).contains(STORE_WORKS);
            assertThat(get(admin, "/api/v1/clusters/main/applications") + run("groups"))
                    .contains(shown)
                    .doesNotContain(old);
        });
    }

    private RawMember joinAndPush(RawClient client, String group) throws IOException {
        return joinAndPush(cluster, client, group);
    }

    private RawMember joinAndPush(KafkaCluster cluster, RawClient client, String group) throws IOException {
        awaitStore(admin);
        Coordinators.awaitReady(cluster);
        cluster.createTopics(1, group + "-in");
        RawMember member = RawMember.of(client, group, "m");
        member.join(group + "-in");
        member.push(group + "-in");
        return member;
    }

    @Test
    void a_gateway_keeps_pushed_and_published_topologies_after_a_crash() throws Exception {
        try (ProxyProcess proxy = start(admin)) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                joinAndPush(client, "default-pushed").leave();
            }
            publish("default-published");
            proxy.kill9();
            proxy.restart();

            awaitDescription("default-pushed", "default-pushed-in");
            assertThat(run("describe", "default-published")).contains("published-out");
        }
    }

    /** The gateway has no credentials for these brokers, so the client's own request reveals the cluster id. */
    @Test
    void the_first_requests_after_a_start_wait_for_the_store() throws Exception {
        String group = "default-first";
        KafkaCluster secured =
                SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin()));
        try (ProxyProcess proxy = start(secured.bootstrap(), admin)) {
            try (RawClient client = logIn(proxy)) {
                client.call(new MetadataRequestData(), 12);
                joinAndPush(secured, client, group).leave();
            }

            proxy.stop();
            proxy.restart();
            try (RawClient client = logIn(proxy)) {
                assertThat(String.valueOf(client.describeGroup(group).topologyDescription()))
                        .contains(group + "-in");
            }

            proxy.stop();
            proxy.restart();
            try (RawClient client = logIn(proxy)) {
                client.call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)), 2);
                awaitStore(admin);
                await().untilAsserted(() ->
                        assertThat(home.resolve("data/main")).isDirectoryNotContaining("glob:**/" + group + "-*.json"));
            }
        }
    }

    private static RawClient logIn(ProxyProcess proxy) throws IOException {
        RawClient client = RawClient.connect(proxy.bootstrap());
        client.apiVersions(3);
        assertThat(client.login("admin", "admin-secret").errorCode()).isZero();
        return client;
    }

    @Test
    void an_upgraded_directory_is_served_although_its_cluster_id_cannot_be_written() throws Exception {
        Path directory = home.resolve("data/main");
        try (ProxyProcess proxy = start(admin)) {
            awaitStore(admin);
            publish("default-full");
            proxy.stop();
            // Release 0.9.0 recorded no id. As on a full disk, it can be written neither in place nor by a rename.
            Files.delete(directory.resolve(".cluster-id"));
            Files.createSymbolicLink(directory.resolve(".cluster-id"), home.resolve("missing/id"));
            Files.createDirectories(directory.resolve(".cluster-id.tmp/obstacle"));
            proxy.restart();

            awaitDescription("default-full", "published-out");
            assertThat(get(admin, "/readyz")).contains("degraded", "writes fail");
        }
    }

    @Test
    void sighup_without_a_configuration_file_loses_no_event() throws Exception {
        String group = "default-hangup";
        try (ProxyProcess proxy = start(admin, "--topology-plugin", "file")) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                RawMember member = joinAndPush(client, group);
                await().ignoreException(CommandException.class)
                        .until(() -> events(group).contains("version"));
                member.leave();
            }
            new ProcessBuilder("kill", "-HUP", Long.toString(proxy.jvm().pid()))
                    .start()
                    .waitFor();
            int exitCode = proxy.jvm().exitCode(Duration.ofMinutes(1).toSeconds());
            proxy.restart();

            await().ignoreException(CommandException.class)
                    .untilAsserted(() -> assertThat(events(group)).contains("joined", "version", "left"));
            assertThat(exitCode).isZero();
        }
    }

    @Test
    void another_name_of_the_same_broker_leads_to_the_same_store() throws Exception {
        String port = cluster.bootstrap().replaceFirst(".*:", "");
        try (ProxyProcess proxy = start("127.0.0.1:" + port, admin)) {
            awaitStore(admin);
            publish("default-renamed");
        }
        try (ProxyProcess proxy = start("localhost:" + port, admin)) {
            awaitStore(admin);
            assertThat(run("describe", "default-renamed")).contains("published-out");
        }
    }

    @Test
    void a_broker_that_is_created_again_shows_no_old_applications() throws Exception {
        try (KafkaCluster laptop = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3));
                ProxyProcess proxy = start(laptop.bootstrap(), admin)) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                joinAndPush(laptop, client, "first-life");
                awaitOnly("first-life", "second-life");
            }

            laptop.replace();
            awaitOnly("", "first-life");
            // The relay closes the first connections that reach a new cluster, and a raw client does not retry.
            try (Admin client = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
                client.describeCluster().clusterId().get();
            }
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                joinAndPush(laptop, client, "second-life").leave();
            }
            awaitOnly("second-life", "first-life");

            proxy.stop();
            laptop.replace();
            proxy.restart();
            awaitOnly("", "-life");
        }
    }

    @Test
    void a_client_that_reaches_a_new_cluster_gets_a_new_store() throws Exception {
        try (KafkaCluster laptop = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3));
                ProxyProcess proxy = start(laptop.bootstrap(), admin);
                Admin client = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            awaitStore(admin);
            publish("published-before");
            String before = client.describeCluster().clusterId().get();

            laptop.replace();

            await().ignoreExceptions()
                    .until(() -> !client.describeCluster().clusterId().get().equals(before));
            awaitOnly("", "published-before");
            try (RawClient member = RawClient.connect(proxy.bootstrap())) {
                joinAndPush(laptop, member, "pushed-after");
                awaitDescription("pushed-after", "pushed-after-in");
            }
        }
    }

    @Test
    void a_gateway_relays_while_its_directory_is_unusable_and_then_opens_it() throws Exception {
        Path obstacle = Files.createFile(home.resolve("data"));
        try (ProxyProcess proxy = start(admin);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            cluster.createTopics(1, "default-unusable-in");
            RawMember.of(client, "default-unusable", "m").join("default-unusable-in");
            await().untilAsserted(() -> {
                assertThat(get(admin, "/readyz")).contains("degraded", obstacle.toString(), "--topology-plugin");
                assertThat(get(admin, "/metrics")).contains("topoxy_store_available{cluster=\"main\"} 0");
            });

            Files.delete(obstacle);
            joinAndPush(client, "default-usable");
            awaitDescription("default-usable", "default-usable-in");
        }
    }

    /** Opening a named pipe blocks, as any call does on a disk that hangs. */
    @Test
    void a_disk_that_hangs_degrades_the_gateway_and_leaves_no_request_unanswered() throws Exception {
        try (ProxyProcess proxy = start(admin);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            joinAndPush(client, "default-hangs");
            Path pipe = home.resolve("pipe");
            assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0, "needs a named pipe");
            try (var files = Files.newDirectoryStream(home.resolve("data/main"), "default-hangs-*.json")) {
                Files.move(pipe, files.iterator().next(), StandardCopyOption.ATOMIC_MOVE);
            }

            assertThat(get(admin, "/api/v1/clusters/main/groups/default-hangs/history"))
                    .containsAnyOf("does not respond", "not responding");

            assertThat(get(admin, "/readyz")).contains("degraded", "the disk does not respond");
            assertThat(get(admin, "/metrics")).contains("topoxy_store_available{cluster=\"main\"} 0");
            for (String view : List.of("lineage", "topics/default-hangs-in")) {
                assertThat(get(admin, "/api/v1/clusters/main/" + view))
                        .containsAnyOf("default-hangs-in", "does not respond");
            }
            cluster.createTopics(1, "default-bystander-in");
            RawMember.of(client, "default-bystander", "m").join("default-bystander-in");
        }
    }

    @Test
    void a_second_gateway_starts_and_takes_over_the_directory_when_the_first_stops() throws Exception {
        int firstAdmin = FreePorts.one();
        try (ProxyProcess first = start(firstAdmin)) {
            awaitStore(firstAdmin);
            try (ProxyProcess second = start(admin)) {
                await().untilAsserted(() ->
                        assertThat(get(admin, "/readyz")).contains("degraded", "is used by another process"));

                first.stop();
                awaitStore(admin);
                assertThat(home.resolve("data/main@2")).doesNotExist();
            }
        }
    }

    @Test
    void a_sidecar_accepts_pushes_but_no_topology_that_it_could_not_get_again() throws Exception {
        String group = "default-sidecar";
        try (ProxyProcess proxy = start(admin, "--profile", "sidecar");
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            joinAndPush(client, group);

            await().ignoreException(CommandException.class)
                    .until(() -> run("describe", group).contains(group + "-in"));
            assertThatThrownBy(() -> publish(group)).hasMessageContainingAll("restart", "kafka");
            assertThat(home.resolve("data")).doesNotExist();
        }
    }
}
