package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.LiveObjects;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes of the configuration file while the proxy runs. */
class ReloadIT {

    private static final String TOPIC = "reload";
    private static final String SUCCESSFUL = "topoxy_config_last_reload_successful";

    @TempDir
    private Path directory;

    private final KafkaCluster brokers = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int ports = FreePorts.consecutive(6);
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private Path file;
    private ProxyProcess proxy;

    @BeforeEach
    void start() throws IOException {
        // Like a mounted ConfigMap: topoxy.yaml -> ..data/topoxy.yaml, and ..data -> a directory.
        Path first = Files.createDirectory(directory.resolve("..1"));
        Files.writeString(first.resolve("topoxy.yaml"), yaml(cluster("steady", 0), cluster("leaving", 2)));
        Files.createSymbolicLink(directory.resolve("..data"), first.getFileName());
        file = Files.createSymbolicLink(directory.resolve("topoxy.yaml"), Path.of("..data", "topoxy.yaml"));
        proxy = ProxyProcess.withConfig(file, address(2), directory.resolve("proxy.log"));
        brokers.createTopics(1, TOPIC);
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        try (Admin direct = brokers.admin()) {
            direct.deleteTopics(List.of(TOPIC)).all().get(30, TimeUnit.SECONDS);
        }
    }

    private String yaml(String... clusters) {
        return "admin:\n  listen: " + admin + "\nclusters:\n" + String.join("", clusters);
    }

    private String cluster(String name, int port, String... settings) {
        return """
              - name: %s
                bootstrap.servers: %s
                listen: %s
                brokers: {ports: %d-%d}
            """.formatted(name, brokers.bootstrap(), address(port), ports + port + 1, ports + port + 1)
                + String.join("", settings);
    }

    private String address(int port) {
        return "127.0.0.1:" + (ports + port);
    }

    /** Replaces the file as Kubernetes does. */
    private void mount(String yaml) throws IOException {
        Path next = Files.createTempDirectory(directory, "..");
        Files.writeString(next.resolve("topoxy.yaml"), yaml);
        Path link = Files.createSymbolicLink(directory.resolve("..data_tmp"), next.getFileName());
        Files.move(link, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void sighup() throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-HUP", Long.toString(proxy.jvm().pid()))
                .start()
                .waitFor();
    }

    private void awaitLog(String text) {
        await().untilAsserted(() -> assertThat(log()).contains(text));
    }

    private String log() throws IOException {
        return Files.readString(proxy.jvm().log());
    }

    private static void assertServes(String address) throws Exception {
        try (Admin client = Admin.create(Map.of("bootstrap.servers", address))) {
            assertThat(client.describeTopics(List.of(TOPIC)).allTopicNames().get(30, TimeUnit.SECONDS))
                    .containsKey(TOPIC);
        }
    }

    private static double connections(KafkaProducer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(entry -> entry.getKey().name().equals("connection-creation-total"))
                .mapToDouble(entry -> (double) entry.getValue().metricValue())
                .sum();
    }

    /** Without retries, a producer reports every lost connection as an error. */
    @Test
    void a_producer_is_not_affected_by_changes_to_other_clusters() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address(0), "retries", "0", "enable.idempotence", "false"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "first")).get(30, TimeUnit.SECONDS);
            double connections = connections(producer);
            Thread sending = new Thread(() -> {
                while (!done.get()) {
                    sent.add(producer.send(new ProducerRecord<>(TOPIC, "next")));
                    Thread.onSpinWait();
                    producer.flush();
                }
            });
            sending.start();

            mount(yaml(cluster("steady", 0), cluster("joining", 4)));
            awaitLog("is not applied, because it removes cluster 'leaving'");
            assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isZero();
            assertServes(address(2));
            sighup();
            awaitLog("cluster 'leaving': removed");
            assertServes(address(4));
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), ports + 2))
                    .isInstanceOf(IOException.class);

            mount(yaml(cluster("steady", 0), "clusters: twice\n"));
            awaitLog("Rejected the changed configuration");
            assertServes(address(4));
            assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isZero();

            done.set(true);
            sending.join();
            for (Future<RecordMetadata> each : sent) {
                each.get(30, TimeUnit.SECONDS);
            }
            assertThat(connections(producer)).isEqualTo(connections);
        }
    }

    @Test
    void a_faulty_file_is_reported_with_line_and_column_until_it_is_corrected() throws Exception {
        mount(yaml(cluster("steady", 0, "    max.connection: 5\n")));
        awaitLog("topoxy.yaml:8:5: clusters[0].max.connection: ");
        awaitLog("Rejected the changed configuration");
        assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isZero();
        assertServes(address(2));

        mount(yaml(cluster("steady", 0, "    max.connections: 5\n"), cluster("leaving", 2)));
        awaitLog("Applied the configuration");
        assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isEqualTo(1);
        assertServes(address(0));
    }

    /** Kubernetes updates a ConfigMap and a Secret at different times. */
    @Test
    void a_configuration_is_applied_when_the_keystore_that_it_names_appears() throws Exception {
        Path keystore = directory.resolve("mounted.p12");
        String tls = "    tls: {ssl.keystore.location: " + keystore + ", ssl.keystore.password: " + SelfSigned.PASSWORD
                + "}\n";
        mount(yaml(cluster("steady", 0), cluster("leaving", 2, tls)));
        awaitLog("Rejected the changed configuration");
        Files.copy(SelfSigned.make(directory, "late", "CN=late", "ip:127.0.0.1").keystore(), keystore);
        awaitLog("Applied the configuration");
        assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isEqualTo(1);
        assertServes(address(0));
    }

    @Test
    void the_log_names_the_new_error_if_the_keystore_that_appears_is_damaged() throws Exception {
        Path keystore = directory.resolve("mounted.p12");
        mount(yaml(cluster("leaving", 2, "    tls: {ssl.keystore.location: " + keystore + "}\n")));
        awaitLog("'" + keystore + "' is not a readable file");
        Files.writeString(keystore, "damaged");
        awaitLog(keystore + ": cannot be opened");
        assertServes(address(2));
    }

    @Test
    void the_previous_plugin_runs_again_if_the_new_one_does_not_start() throws Exception {
        String sameDirectory = """
                topology.description:
                  group.streams.topology.description.class: file
                  plugin.config: {directory: %s}
            """.formatted(directory.resolve("store"));
        mount(yaml(cluster("steady", 0, sameDirectory), cluster("leaving", 2, sameDirectory)));
        awaitLog("Rejected the changed configuration");
        assertServes(address(0));
        assertServes(address(2));
        assertThat(directory.resolve("store")).isDirectory();
        assertThat(Scrape.of(admin).sum("topoxy_store_loaded")).isEqualTo(2);
    }

    @Test
    void descriptions_and_connections_survive_changes_that_are_rejected() throws Exception {
        String fileStore =
                "    topology.description: {group.streams.topology.description.class: file, plugin.config: {directory: "
                        + directory.resolve("store") + "}}\n";
        try (RawClient client = RawClient.connect(address(0));
                ServerSocket occupied = new ServerSocket(ports + 4, 1, InetAddress.getLoopbackAddress())) {
            String group = joinAndPush(client);

            mount(yaml(cluster("steady", 0, fileStore), cluster("leaving", 2), cluster("blocked", 4)));
            awaitLog("cannot listen on " + address(4));
            assertThat(client.describeGroup(group).topologyDescription()).isNotNull();

            mount(yaml(cluster("steady", 0, fileStore), cluster("leaving", 2, fileStore)));
            awaitLog("is used by another cluster");
            assertThat(client.describeGroup(group).topologyDescription()).isNotNull();
        }
    }

    @Test
    void descriptions_and_counters_survive_changes_of_other_settings() throws Exception {
        String group;
        try (RawClient client = RawClient.connect(address(0))) {
            group = joinAndPush(client);
        }
        String settings = """
                telemetry: {interval.ms: 5000}
                topology.description: {plugin.timeout.ms: 9000, refresh: never, plugin.config: {history: 3}}
            """;
        String twoServers = brokers.bootstrap() + "," + brokers.bootstrap().replace("127.0.0.1", "localhost");

        mount(yaml(cluster("steady", 0, settings).replace(brokers.bootstrap(), twoServers), cluster("leaving", 2)));
        awaitLog("Applied the configuration");

        try (RawClient client = RawClient.connect(address(0))) {
            assertThat(client.describeGroup(group).topologyDescription()).isNotNull();
        }
        assertThat(Scrape.of(admin).sum("topoxy_pushes_received_total")).isEqualTo(1);
    }

    private static String joinAndPush(RawClient client) throws IOException {
        RawMember member = RawMember.of(client, "reload-" + Uuid.randomUuid(), "member");
        assertThat(member.join(TOPIC).errorCode()).isZero();
        assertThat(member.push(TOPIC).errorCode()).isZero();
        return member.group();
    }

    /** Each change replaces the filters, while clients are connected. */
    @Test
    void replaced_filters_leave_nothing_behind() throws Exception {
        try (Admin client = Admin.create(Map.of("bootstrap.servers", address(0)))) {
            for (int i = 1; i <= 5; i++) {
                assertThat(client.describeTopics(List.of(TOPIC)).allTopicNames().get(30, TimeUnit.SECONDS))
                        .containsKey(TOPIC);
                String topology = "    topology.description: {group.streams.topology.description.max.bytes: "
                        + (100_000 + i) + "}\n";
                mount(yaml(cluster("steady", 0, topology), cluster("leaving", 2, topology)));
                int changes = i;
                await().until(() -> log().split("Applied the configuration", -1).length == changes + 1);
            }
        }
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(LiveObjects.count(proxy.jvm())
                                .of("dev.topoxy.filters.description.TopologyDescriptionFilters"))
                        .isEqualTo(2));
        assertThat(Scrape.of(admin).lines()).doesNotHaveDuplicates();
    }

    /** An editor may remove the file before it writes the new one. */
    @Test
    void a_missing_file_changes_nothing_until_it_is_back() throws Exception {
        Path away = directory.resolve("away");
        Files.move(file, away);
        awaitLog("Rejected the changed configuration");
        assertServes(address(2));
        Files.move(away, file);
        awaitLog("Applied the configuration");
        assertThat(Scrape.of(admin).sum(SUCCESSFUL)).isEqualTo(1);
        assertServes(address(2));
    }

    @Test
    void sighup_reloads_and_settings_that_need_a_restart_are_named() throws Exception {
        mount("event.loop.threads: 3\n" + yaml(cluster("steady", 0)));
        sighup();
        awaitLog("Restart the proxy to apply the changes to event.loop.threads");
        awaitLog("Received SIGHUP");
        assertServes(address(0));
    }
}
