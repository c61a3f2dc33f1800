package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Kerberos with a KDC and a broker. Proxies run on the Java of the image, and know the broker as broker1. */
class KerberosIT {

    /** A listener that was added for clients that authenticate through a sidecar. The other listener is unchanged. */
    private static final String PROXIED = "PROXIED";

    private static final String PROXY_PRINCIPAL = "kafka/localhost";
    private static final String BROKER_PRINCIPAL = "kafka/broker1";
    private static final String SUPER_USER = "topoxy";

    /** The id and the principal of the application. */
    private static final String ORDERS = "orders";

    private static final Duration TICKET_LIFETIME = Duration.ofSeconds(10);

    @TempDir
    static Path directory;

    private static KerberosRealm realm;
    private static KafkaCluster cluster;

    private final int port = FreePorts.consecutive(ProxyProcess.PORTS);
    private final String listen = "127.0.0.1:" + port;
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final Path log = Workspace.target("logs").resolve("kerberos-" + port + ".log");

    @BeforeAll
    static void start() throws Exception {
        realm = new KerberosRealm(directory, PROXY_PRINCIPAL, BROKER_PRINCIPAL, SUPER_USER, ORDERS, "gone", "rekeyed");
        realm.addKey(PROXY_PRINCIPAL, BROKER_PRINCIPAL);
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 broker1 localhost alias\n");
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withFastHeartbeats()
                .withListener(PROXIED)
                .withSasl(new BrokerSasl(Map.of(), Map.of(), Set.of(SUPER_USER)))
                .withProperty(
                        "listener.security.protocol.map",
                        "CLIENT:SASL_PLAINTEXT,PROXIED:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("sasl.enabled.mechanisms", "GSSAPI")
                .withProperty("sasl.kerberos.service.name", "kafka")
                .withProperty("connections.max.reauth.ms", "15000")
                .withProperty("listener.name.client.gssapi.sasl.jaas.config", realm.jaasEntry(BROKER_PRINCIPAL))
                .withProperty("listener.name.proxied.gssapi.sasl.jaas.config", realm.jaasEntry(PROXY_PRINCIPAL))
                .withJvmArgs(ChildJvm.shortLived("-Xmx256m", "-Djava.security.krb5.conf=" + realm.krb5Conf())));
        cluster.createTopics(1, "kerberos");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        realm.close();
    }

    @Test
    void an_application_and_its_description_outlast_several_tickets_and_an_outage_of_the_kdc() throws Exception {
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, ORDERS);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (Admin direct = cluster.admin()) {
            Grant.createAcls(direct, ORDERS, List.of(Grant.onGroup(READ, ORDERS), Grant.onTopics(ALL, ORDERS)));
        }
        try (FaultyLink kdc = realm.link();
                ProxyProcess proxy =
                        start(sidecarWithStore(), environment(realm.krb5Conf(kdc.address(), TICKET_LIFETIME)));
                StreamsApp app = StreamsApp.start(setup)) {
            app.produce(10);
            awaitProcessed(setup, 10);
            assertThat(visibleTopics())
                    .as("the topics of the application's ACLs")
                    .isNotEmpty()
                    .allMatch(topic -> topic.startsWith(ORDERS));

            kdc.set(new FaultyLink.CutAfter(0));
            await().untilAsserted(() -> {
                assertThatThrownBy(this::listTopicsOnce).isInstanceOf(IOException.class);
                assertThat(log).content().contains("Error when trying to re-Login", "check the KDC");
            });
            kdc.set(new FaultyLink.Clear());

            app.produce(10);
            long renewed = System.nanoTime();
            awaitProcessed(setup, 20);
            NativeTopology.awaitStatus(
                    Map.of("bootstrap.servers", listen), ORDERS, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
            await().until(() -> System.nanoTime() - renewed > TICKET_LIFETIME.toNanos());
            assertThat(visibleTopics()).isNotEmpty();
            assertThat(app.failure()).isEmpty();
            // These are from the text of the JDK's tickets and keys.
            assertThat(log).content().doesNotContain("Ticket (hex)", "Session Key", "keyBytes");

            proxy.restart();
            KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_4);
            await().untilAsserted(() -> assertThat(
                            tools.describeTopology(listen, ORDERS).out())
                    .contains("Sub-topology", setup.topics().orders()));
        }
    }

    private List<String> sidecarWithStore() throws IOException {
        // Kafka stops renewing tickets that are shorter than this time, which is a minute by default.
        String properties = properties(KafkaBroker.CLIENT, ORDERS) + "sasl.kerberos.min.time.before.relogin=500";
        return List.of("--config", write(".yaml", """
            mode: sidecar
            admin: {listen: '%s'}
            clusters:
              - listen: %s
                upstream: {command.config: '%s', client.login: shared}
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config:
                    push.backoff.ms: 1000
                    client.security.protocol: SASL_PLAINTEXT
                    client.sasl.mechanism: GSSAPI
                    client.sasl.kerberos.service.name: kafka
                    client.sasl.kerberos.min.time.before.relogin: 500
                    client.sasl.jaas.config: '%s'
            """.formatted(
                        admin, listen, write(".properties", properties), realm.jaasEntry(SUPER_USER))));
    }

    private static void awaitProcessed(StreamsApp.Setup setup, long records) {
        try (Admin direct = cluster.admin()) {
            await().untilAsserted(() -> assertThat(direct.listConsumerGroupOffsets(ORDERS)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .hasEntrySatisfying(
                            new TopicPartition(setup.topics().orders(), 0),
                            committed -> assertThat(committed.offset()).isEqualTo(records)));
        }
    }

    @Test
    void a_jaas_file_and_an_alias_as_bootstrap_server_work_as_in_kafkas_client() throws Exception {
        String entry = realm.jaasEntry(SUPER_USER).replace(";", " serviceName=kafka;");
        String jaasFile = write(".conf", "KafkaClient { " + entry + " };");
        String properties = """
            bootstrap.servers=%s
            security.protocol=SASL_PLAINTEXT
            client.dns.lookup=resolve_canonical_bootstrap_servers_only
            """.formatted(cluster.bootstrap().replace("127.0.0.1", "alias"));

        try (ProxyProcess proxy = start(
                options(properties, "shared"),
                environment(realm.krb5Conf(), "-Djava.security.auth.login.config=" + jaasFile))) {
            assertThat(listTopicsOnce()).contains("kerberos");
        }
    }

    @Test
    void a_silent_kdc_is_named_and_blocks_no_event_loop() throws Exception {
        List<String> options = List.of("--config", write(".yaml", """
            handshake.timeout.ms: 3000
            clusters:
              - listen: %s
                monitor.applications: false
                upstream: {command.config: '%s', client.login: shared}
            """.formatted(
                        listen, write(".properties", properties(KafkaBroker.CLIENT, SUPER_USER)))));
        try (FaultyLink kdc = realm.link();
                ProxyProcess proxy = start(options, environment(realm.krb5Conf(kdc.address(), Duration.ofHours(1))))) {
            kdc.set(new FaultyLink.Lost());
            int before = kdc.connections();
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                clients.add(RawClient.connect(listen));
                clients.get(i).send(new MetadataRequestData(), 12);
            }

            // Only its event loop can close a connection, and the JDK waits 90 seconds for the KDC.
            for (RawClient client : clients) {
                try (client) {
                    assertThat(client.isClosedByPeer()).isTrue();
                }
            }
            assertThat(kdc.connections() - before)
                    .as("threads that wait for the KDC")
                    .isLessThanOrEqualTo(2);
            await().untilAsserted(() -> assertThat(log).content().contains("handshake.timeout.ms", "check the KDC"));

            kdc.set(new FaultyLink.Clear());
            kdc.reset();
            assertThat(visibleTopics()).contains("kerberos");
        }
    }

    @Test
    void a_wrong_keytab_or_principal_stops_the_start_with_its_cause() throws Exception {
        realm.delete("gone");
        realm.changeKey("rekeyed");
        String right = properties(KafkaBroker.CLIENT, ORDERS);

        assertCause(right.replace("orders.keytab", "missing.keytab"), "missing.keytab is not a readable file");
        assertCause(right.replace("\"orders\"", "\"order\""), "orders.keytab has no usable key for principal order");
        assertCause(right.replace("orders", "gone"), "the KDC does not know principal gone");
        assertCause(right.replace("orders", "rekeyed"), "differs from the KDC's");
        assertCause(right.replace("sasl.kerberos.service", "#"), "set sasl.kerberos.service.name");
    }

    private void assertCause(String properties, String cause) throws Exception {
        String yaml = "clusters: [{listen: '%s', upstream: {command.config: '%s', client.login: shared}}]"
                .formatted(listen, write(".properties", properties.replace("broker1", "127.0.0.1")));
        ProxyConfig config = new ConfigLoader(directory, Map.of()).fromText("test", yaml);
        assertThatThrownBy(() -> RunningProxy.start(config).close()).hasMessageContaining(cause);
    }

    @Test
    void a_wrong_krb5_conf_stops_the_start_with_its_cause() throws Exception {
        List<String> options = options(properties(KafkaBroker.CLIENT, ORDERS), "shared");
        Path wrongPort = realm.krb5Conf("127.0.0.1:" + FreePorts.one(), TICKET_LIFETIME);
        Path unclosed = Path.of(write(".conf", Files.readString(wrongPort).replace("}", "")));
        Path withoutRealm = Path.of(write(".conf", "[libdefaults]\ndns_fallback = false\n"));

        assertThatThrownBy(() -> start(options, environment(wrongPort)).close())
                .hasMessageContainingAll("the KDC does not respond", wrongPort.toString());
        assertThatThrownBy(() -> start(options, environment(withoutRealm)).close())
                .hasMessageContaining(withoutRealm + " is missing or invalid");
        assertThatThrownBy(() -> start(options, environment(unclosed)).close())
                .hasMessageContaining(unclosed + " is missing or invalid");
    }

    @Test
    void a_client_authenticates_itself_at_a_listener_with_the_principal_of_the_proxy() throws Exception {
        try (ProxyProcess proxy = start(options(withoutCredentials(PROXIED), "own"), Map.of());
                KafkaProducer<String, String> producer = producerFor("kafka")) {
            RecordMetadata written =
                    producer.send(new ProducerRecord<>("kerberos", "value")).get();
            assertThat(written.offset()).isZero();
        }
    }

    @Test
    void a_client_that_cannot_authenticate_at_an_unchanged_listener_is_reported_with_the_fix() throws Exception {
        List<String> options =
                List.of("--mode", "sidecar", "--bootstrap-servers", cluster.bootstrap(), "--listen", listen);
        try (ProxyProcess proxy = start(options, Map.of())) {
            // The listener's keytab even has the key of kafka/localhost.
            assertReported("kafka", "SASL_AUTHENTICATION_FAILED");
            assertReported("unknown-to-the-kdc", "without sending its credentials");
        }
    }

    private void assertReported(String service, String symptom) {
        try (KafkaProducer<String, String> connecting = producerFor(service)) {
            await().untilAsserted(
                            () -> assertThat(List.of(Files.readString(log), ask("groups"), ask("describe", ORDERS)))
                                    .allSatisfy(text -> assertThat(text)
                                            .contains(symptom, "host name", "upstream.client.credentials.file")));
        }
    }

    private String ask(String command, String... arguments) {
        List<String> words = Stream.concat(Stream.of(arguments), Stream.of("--admin", "http://" + admin))
                .toList();
        try {
            return Command.named(command).orElseThrow().run(words, Map.of());
        } catch (CommandException e) {
            return e.output() + e.getMessage();
        }
    }

    @Test
    void doctor_fails_for_an_unchanged_listener_until_topoxy_has_valid_credentials_for_its_clients() throws Exception {
        String properties = properties(KafkaBroker.CLIENT, SUPER_USER);

        assertThat(doctor(options(properties, "own")))
                .containsPattern("no +client login .*localhost")
                .contains("upstream.client.credentials.file")
                .endsWith("exit 1");
        String ofClients = properties(KafkaBroker.CLIENT, ORDERS);
        assertThat(doctor(withClientCredentials(properties, ofClients.replace(".keytab", ".typo"))))
                .containsPattern("no +client login .*orders.typo is not a readable file")
                .endsWith("exit 1");
        assertThat(doctor(withClientCredentials(properties, ofClients)))
                .containsPattern("yes +client login")
                .endsWith("exit 0");
    }

    private List<String> withClientCredentials(String own, String ofClients) throws IOException {
        String yaml = "clusters: [{listen: '%s', upstream: {command.config: '%s', client.credentials.file: '%s'}}]"
                .formatted(listen, write(".properties", own), write(".properties", ofClients));
        return List.of("--config", write(".yaml", yaml));
    }

    @Test
    void doctor_passes_where_clients_can_authenticate_themselves() throws Exception {
        List<String> withHostOfPrincipal = new ArrayList<>(options(properties(KafkaBroker.CLIENT, SUPER_USER), "own"));
        withHostOfPrincipal.replaceAll(word -> word.replace("localhost", "broker1"));

        assertThat(doctor(withHostOfPrincipal))
                .containsPattern("yes +client login")
                .endsWith("exit 0");
        assertThat(doctor(options(withoutCredentials(PROXIED), "own")))
                .containsPattern("unknown +client login")
                .endsWith("exit 0");
    }

    @Test
    void doctor_tells_a_wrong_service_name_from_a_listener_with_the_principal_of_the_proxy() throws Exception {
        String properties = properties(PROXIED, SUPER_USER);

        assertThat(doctor(options(properties, "own")))
                .contains("usual listener", "plugin.config")
                .doesNotContain("correct the credentials");
        assertThat(doctor(options(properties.replace("name=kafka", "name=kafak"), "own")))
                .contains("no service principal", "sasl.kerberos.service.name");
    }

    @Test
    void the_store_names_the_fix_at_a_listener_with_the_principal_of_the_proxy() throws Exception {
        String properties = write(".properties", properties(PROXIED, SUPER_USER));
        List<String> options = List.of(
                "--mode", "sidecar", "--command-config", properties, "--listen", listen, "--topology-plugin", "kafka");

        try (ProxyProcess proxy = start(options, environment(realm.krb5Conf()))) {
            await().untilAsserted(() -> assertThat(List.of(Files.readString(log), ask("groups")))
                    .allSatisfy(text -> assertThat(text).contains("usual listener")));
        }
    }

    private static String doctor(List<String> options) throws IOException {
        return ImageRuntime.run("doctor", options, environment(realm.krb5Conf()));
    }

    /** Returns a client that requests a ticket for a service at localhost. */
    private KafkaProducer<String, String> producerFor(String service) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "localhost:" + port,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "GSSAPI",
                        "sasl.kerberos.service.name",
                        service,
                        "sasl.jaas.config",
                        realm.jaasEntry(SUPER_USER)),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Retries like a client, because Kafka's code drops the old ticket just before it requests the next. */
    private List<String> visibleTopics() {
        return await().ignoreExceptionsInstanceOf(IOException.class).until(this::listTopicsOnce, topics -> true);
    }

    private List<String> listTopicsOnce() throws IOException {
        try (RawClient client = RawClient.connect(listen)) {
            return client
                    .call(new MetadataRequestData().setTopics(null), 12)
                    .as(MetadataResponseData.class)
                    .topics()
                    .stream()
                    .map(MetadataResponseData.MetadataResponseTopic::name)
                    .toList();
        }
    }

    private static String withoutCredentials(String listener) {
        return "bootstrap.servers=" + cluster.bootstrap(listener);
    }

    private static String properties(String listener, String principal) {
        return """
            bootstrap.servers=%s
            security.protocol=SASL_PLAINTEXT
            sasl.kerberos.service.name=kafka
            sasl.jaas.config=%s
            """.formatted(cluster.bootstrap(listener).replace("127.0.0.1", "broker1"), realm.jaasEntry(principal));
    }

    private List<String> options(String properties, String clientLogin) throws IOException {
        return List.of(
                "--command-config",
                write(".properties", properties),
                "--client-login",
                clientLogin,
                "--listen",
                listen,
                "--advertised",
                "localhost:" + port);
    }

    private static Map<String, String> environment(Path krb5Conf, String... others) {
        String options = Stream.concat(
                        Stream.of(
                                "-Djava.security.krb5.conf=" + krb5Conf,
                                "-Djdk.net.hosts.file=" + directory.resolve("hosts")),
                        Stream.of(others))
                .collect(Collectors.joining(" "));
        return Map.of("TOPOXY_JVM_OPTS", options);
    }

    private ProxyProcess start(List<String> options, Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("TOPOXY_ADMIN_LISTEN", admin);
        return ImageRuntime.start(options, variables, listen, log);
    }

    private static String write(String suffix, String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "topoxy", suffix), text)
                .toString();
    }
}
