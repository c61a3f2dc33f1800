package dev.topoxy.it.docs;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes a new user's steps with a cluster that has TLS, logins, ACLs and a policy for topics. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManagedClusterIT {

    private static final String POLICY = "dev.topoxy.testplugin.ManagedTopicPolicy";
    private static final String MUTUAL_TLS = "MUTUAL";
    private static final String APPLICATION = "managed-orders";
    private static final String[] SECRETS = {"topoxy-s3cret", "orders-s3cret", "registry-s3cret", SelfSigned.PASSWORD};

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static String properties;
    private static SelfSigned key;

    @BeforeAll
    static void start() throws Exception {
        key = SelfSigned.make(directory, "broker", "CN=broker", "ip:127.0.0.1");
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJar(TestPluginJar.built(
                        POLICY,
                        Workspace.cache().resolve("managed-topic-policy.jar"),
                        KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_3)))
                .withSasl(BrokerSasl.withAdmin()
                        .withPlainUser("topoxy", "topoxy-s3cret")
                        .withPlainUser("nobody", "topoxy-s3cret")
                        .withPlainUser("watcher", "topoxy-s3cret")
                        .withPlainUser("auditor", "topoxy-s3cret")
                        .withPlainUser("describer", "topoxy-s3cret")
                        .withPlainUser("team", "topoxy-s3cret")
                        .withPlainUser("viewer", "topoxy-s3cret")
                        .withPlainUser("orders", "orders-s3cret"))
                .withListener(MUTUAL_TLS)
                .withProperty("create.topic.policy.class.name", POLICY)
                .withProperty(
                        "listener.security.protocol.map",
                        "CLIENT:SASL_SSL,MUTUAL:SASL_SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("listener.name.mutual.ssl.client.auth", "required")
                .withProperty("listener.name.mutual.sasl.enabled.mechanisms", "PLAIN")
                .withProperty(
                        "listener.name.mutual.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_topoxy=\"topoxy-s3cret\";")
                .withProperty("ssl.truststore.location", key.truststore().toString())
                .withProperty("ssl.truststore.password", SelfSigned.PASSWORD)
                .withProperty("ssl.keystore.location", key.keystore().toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD));
        try (Admin admin = cluster.admin()) {
            Grant.createAcls(
                    admin,
                    "topoxy",
                    List.of(
                            Grant.onTopics(ALL, "__topoxy"),
                            Grant.onTopics(DESCRIBE, APPLICATION),
                            Grant.onGroup(DESCRIBE, APPLICATION)));
            Grant.createAcls(
                    admin, "orders", List.of(Grant.onGroup(READ, APPLICATION), Grant.onTopics(ALL, APPLICATION)));
            Grant.createAcls(
                    admin,
                    "watcher",
                    List.of(Grant.onGroups(DESCRIBE, "watched"), Grant.onTopics(DESCRIBE, "watched")));
        }
        properties = """
            bootstrap.servers=%s
            security.protocol=SASL_SSL
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
              username='topoxy' password='topoxy-s3cret';
            ssl.truststore.location=%s
            ssl.truststore.password=%s
            basic.auth.user.info=key:registry-s3cret
            """.formatted(cluster.bootstrap(), key.truststore().getFileName(), SelfSigned.PASSWORD);
        warmUp();
    }

    /** The first TLS handshake of a JVM can take longer than the doctor waits for a broker. */
    private static void warmUp() throws Exception {
        Properties client = new Properties();
        client.load(new StringReader(properties));
        client.put("ssl.truststore.location", key.truststore().toString());
        try (Admin admin = Admin.create(client)) {
            admin.describeCluster().nodes().get();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "client", ".properties"), text);
    }

    private static List<String> loginAs(String user, String... options) throws IOException {
        Path file = file(properties.replace("username='topoxy'", "username='" + user + "'"));
        return Stream.concat(Stream.of("--command-config", file.toString()), Stream.of(options))
                .toList();
    }

    private static List<String> options(String text, String listen) throws IOException {
        Path file = file(text);
        List<String> documented = ExampleKind.MANAGED_CLUSTER.texts().stream()
                .map(command -> command.substring(command.indexOf("--")).strip())
                .distinct()
                .toList();
        assertThat(documented).hasSize(1);
        return Stream.concat(
                        Stream.of(documented.get(0).split(" ", -1))
                                .map(word -> word.equals("client.properties") ? file.toString() : word),
                        Stream.of("--listen", listen))
                .toList();
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    }

    /** Returns the screen, followed by the exit code. */
    private static String doctor(List<String> options) {
        String screen;
        try {
            screen = Command.named("doctor").orElseThrow().run(options, Map.of()) + "exit 0";
        } catch (CommandException e) {
            screen = e.output() + e.getMessage() + "\nexit " + e.exitCode();
        }
        assertThat(screen).doesNotContain(SECRETS);
        return screen.replaceAll(" +", " ");
    }

    /** Runs first, while the cluster has no topics. */
    @Test
    @Order(1)
    void one_command_leads_from_a_client_properties_to_a_live_application() throws Exception {
        String listen = freeAddress();
        List<String> options = new ArrayList<>(options(properties, listen));
        assertThat(doctor(options))
                .contains(
                        "yes broker version Kafka 4.3",
                        "yes streams protocol",
                        "yes client metrics",
                        "yes login",
                        "yes broker addresses",
                        "yes kafka store topic __topoxy_topologies can be created, without setting compression.type,"
                                + " segment.ms;",
                        "yes fleet topic topic __topoxy_fleet can be created, without setting compression.type,"
                                + " segment.ms;",
                        "yes proxy address")
                .endsWith("exit 0");
        List<String> ofSidecar = new ArrayList<>(options);
        ofSidecar.addAll(List.of("--mode", "sidecar"));
        assertThat(doctor(ofSidecar)).contains("__topoxy_fleet can be created with 25 of 50 partitions");
        try (Admin admin = cluster.admin()) {
            assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .isEmpty();
        }

        String adminAddress = "127.0.0.1:" + FreePorts.consecutive(1);
        options.addAll(List.of("--admin-listen", adminAddress));
        Path log = Workspace.target("logs").resolve("managed-cluster-proxy.log");
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, APPLICATION)
                .withSettings(BrokerSasl.plainClient("orders", "orders-s3cret"));
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (ProxyProcess proxy = ProxyProcess.start(options, Map.of("TOPOXY_LOG_LEVEL", "DEBUG"), listen, log);
                StreamsApp application = StreamsApp.start(setup)) {
            String api = "http://" + adminAddress + "/api/v1/clusters";
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> {
                JsonNode shown = json(api + "/main/applications/" + APPLICATION);
                assertThat(shown.path("members")).isNotEmpty();
                assertThat(shown.at("/version/number").asInt()).isPositive();
                assertThat(Scrape.of(adminAddress).sum("topoxy_telemetry_push_seconds_count"))
                        .as("stored metrics of the application's admin client")
                        .isPositive();
            });
            assertThat(application.failure()).isEmpty();
            assertThat(doctor(options))
                    .contains(
                            "yes own queries",
                            "__topoxy_topologies can be read and written",
                            "__topoxy_fleet can be read");
            assertThat(get(api)
                            + get(api + "/main/applications/" + APPLICATION)
                            + get("http://" + adminAddress + "/metrics"))
                    .doesNotContain(SECRETS);
            assertThat(Files.readString(proxy.jvm().log()))
                    .contains("security.protocol=SASL_PLAINTEXT, and log in with their own credentials")
                    .doesNotContain(SECRETS);
        }
    }

    @Test
    void describe_on_groups_and_topics_is_enough_for_lag_and_discovery_and_a_missing_right_is_named() throws Exception {
        String listen = freeAddress();
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        String api = "http://" + admin + "/api/v1/clusters/main/applications";
        List<String> options = loginAs("watcher", "--discover", "--listen", listen, "--admin-listen", admin);
        Path log = Workspace.target("logs").resolve("managed-cluster-queries.log");
        List<StreamsApp> direct = new ArrayList<>();
        try {
            for (String protocol : List.of("classic", "streams")) {
                direct.add(startWithoutProxy("watched-" + protocol, protocol, "watched-" + protocol + "-"));
                direct.add(startWithoutProxy("watched-blind-" + protocol, protocol, "hidden-" + protocol + "-"));
            }
            direct.forEach(StreamsApp::awaitRunning);
            direct.stream()
                    .filter(each -> !each.setup().applicationId().contains("blind"))
                    .forEach(each -> each.produce(10));
            cluster.createTopics(1, "watched-input", "hidden-input");
            try (ProxyProcess proxy = ProxyProcess.start(options, Map.of("TOPOXY_LOG_LEVEL", "DEBUG"), listen, log);
                    var producer = producer(Map.of())) {
                send(producer, 10, "watched-input", "hidden-input");
                consumeAndStop(listen, "watched-reader", "watched-input");
                consumeAndStop(listen, "hidden-reader", "watched-input");
                consumeAndStop(listen, "watched-blind-reader", "hidden-input");
                send(producer, 25, "watched-input", "hidden-input");

                await().atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(500))
                        .ignoreExceptions()
                        .untilAsserted(() -> {
                            assertThat(json(api + "/watched-reader").path("lag").asLong())
                                    .isEqualTo(25);
                            assertLagUnknown(json(api + "/hidden-reader"), "DESCRIBE the group");
                            assertLagUnknown(json(api + "/watched-blind-reader"), "DESCRIBE the topic hidden-input");
                            for (String discovered : List.of("watched-classic", "watched-streams")) {
                                JsonNode shown = json(api + "/" + discovered);
                                assertThat(shown.has("discovered")).isTrue();
                                assertThat(shown.at("/members/0/active")).isNotEmpty();
                                assertThat(shown.path("lag").asLong(-1)).isZero();
                            }
                            assertLagUnknown(json(api + "/watched-blind-classic"), "DESCRIBE the group and its topics");
                            // Brokers do not describe a streams group to a user who may not describe all its topics.
                            assertThat(get(api))
                                    .contains("may not describe some groups")
                                    .doesNotContain("watched-blind-streams");
                        });
                assertThat(get(api) + Files.readString(proxy.jvm().log())).doesNotContain(SECRETS);
                assertThat(doctor(options)).contains("yes own queries").endsWith("exit 0");
            }
        } finally {
            direct.forEach(StreamsApp::close);
        }
    }

    private static void assertLagUnknown(JsonNode application, String fix) {
        assertThat(application.hasNonNull("lag")).as(application.toString()).isFalse();
        assertThat(application.at("/lagUnknown/reason").asText())
                .as(application.toString())
                .contains(fix);
    }

    private static StreamsApp startWithoutProxy(String id, String protocol, String topicPrefix) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(cluster.bootstrap(KafkaBroker.INTERNAL), id)
                .withTopics(Topologies.Topics.withPrefix(topicPrefix))
                .withSetting("group.protocol", protocol);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        return StreamsApp.startWithoutWaiting(setup);
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, int records, String... topics) {
        for (String topic : topics) {
            for (int i = 0; i < records; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, "record"));
            }
        }
        producer.flush();
    }

    /** Reads the first ten records through the proxy, and commits them. */
    private static void consumeAndStop(String proxy, String group, String topic) {
        Map<String, Object> settings = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
        settings.putAll(Map.of("bootstrap.servers", proxy, "group.id", group, "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            List<Object> received = new ArrayList<>();
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(received::add);
                return received.size() == 10;
            });
            consumer.commitSync();
        }
    }

    /** Asks as the proxy does, which would first wait 45 s for the transaction to end. */
    @Test
    void an_open_transaction_is_only_named_with_read_on_its_topic_and_describe_on_its_id() throws Exception {
        Map<TopicPartition, Long> open = new HashMap<>();
        for (String topic : List.of("watched-open", "watched-unreadable", "watched-foreign")) {
            cluster.createTopics(1, topic);
            open.put(new TopicPartition(topic, 0), 0L);
        }
        try (Admin admin = cluster.admin()) {
            var id = new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "importer", PatternType.LITERAL);
            Grant.createAcls(
                    admin,
                    "watcher",
                    List.of(
                            Grant.onTopic(READ, "watched-open"),
                            Grant.onTopic(READ, "watched-foreign"),
                            new Grant(id, DESCRIBE, AclPermissionType.ALLOW, false)));
        }
        String yaml =
                "clusters: [{upstream.command.config: '" + loginAs("watcher").get(1) + "'}]";
        KafkaAccess access = new ConfigLoader(directory, Map.of())
                .fromText("test", yaml)
                .clusters()
                .get(0)
                .access();
        try (var importer = producer(Map.of("transactional.id", "importer", "transaction.timeout.ms", 600_000));
                var foreign = producer(Map.of("transactional.id", "foreign", "transaction.timeout.ms", 600_000));
                AdminConnection connection = new AdminConnection("main", System::nanoTime)) {
            for (var producer : List.of(importer, foreign)) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            send(importer, 1, "watched-open", "watched-unreadable");
            send(foreign, 1, "watched-foreign");
            connection.configure(Optional.of(access));
            AdminQueries queries = new AdminQueries(connection);

            await().untilAsserted(() -> {
                assertThat(queries.offsets(open.keySet(), Bound.LAST_STABLE).values())
                        .isEqualTo(open);
                assertThat(queries.transactions(open))
                        .isEqualTo(Map.of(new TopicPartition("watched-open", 0), "importer"));
            });
            assertThat(queries.whyUnavailable()).isEmpty();
        }
    }

    @Test
    void doctor_fails_if_discovery_lacks_a_login_or_the_right_to_one_of_the_listed_groups() throws Exception {
        cluster.createTopics(1, "audited");
        try (Admin admin = cluster.admin()) {
            for (String group : List.of("audited", "unaudited")) {
                admin.alterConsumerGroupOffsets(
                                group, Map.of(new TopicPartition("audited", 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
            var all = new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);
            Grant.createAcls(
                    admin,
                    "auditor",
                    List.of(
                            new Grant(all, DESCRIBE, AclPermissionType.ALLOW, false),
                            Grant.onTopic(DESCRIBE, "audited"),
                            Grant.onGroup(DESCRIBE, "*"),
                            Grant.onGroup(DESCRIBE, "unaudited").denied()));
        }

        assertThat(doctor(loginAs("auditor", "--listen", freeAddress())))
                .contains("may not read the offsets of 1 of")
                .endsWith("exit 0");
        assertThat(doctor(loginAs("auditor", "--listen", freeAddress(), "--discover")))
                .endsWith("exit 1");
        String withoutLogin = file(properties.replace("SASL_SSL", "SSL").replace("sasl.", "#"))
                .toString();
        assertThat(doctor(List.of("--command-config", withoutLogin, "--listen", freeAddress(), "--discover")))
                .contains("Topoxy has no credentials of its own")
                .endsWith("exit 1");
    }

    @Test
    void doctor_requires_the_fleet_topic_only_for_monitoring() throws Exception {
        try (Admin admin = cluster.admin()) {
            Grant.createAcls(admin, "describer", List.of(Grant.onTopic(ALL, "__topoxy_topologies")));
        }
        List<String> options =
                new ArrayList<>(loginAs("describer", "--listen", freeAddress(), "--topology-plugin", "kafka"));
        assertThat(doctor(options)).endsWith("exit 1");

        options.addAll(List.of("--monitor-applications", "false"));
        assertThat(doctor(options)).doesNotContain("fleet topic", "Fix:").endsWith("exit 0");
    }

    @Test
    void doctor_checks_no_listener_of_a_viewer() throws IOException {
        assertThat(doctor(loginAs("topoxy", "--mode", "viewer")))
                .contains("yes broker addresses")
                .doesNotContain("proxy address")
                .endsWith("exit 0");
    }

    @Test
    void doctor_checks_the_topics_of_a_team_and_the_rights_of_the_viewer_on_them() throws Exception {
        String topic = "__topoxy_topologies.team.orders";
        grant("team", Grant.onTopic(ALL, topic));
        grant("viewer", Grant.onTopic(ALL, "__topoxy_topologies"), Grant.onTopic(ALL, "__topoxy_fleet"));
        grant("viewer", Grant.onTopic(DESCRIBE, "*"));
        List<String> ofTeam = ofGuide("doctor --mode sidecar", "team");
        List<String> ofViewer = ofGuide("doctor --mode viewer", "viewer");

        assertThat(doctor(ofTeam))
                .contains("yes kafka store topic " + topic)
                .doesNotContain("\nno ", "Fix:")
                .endsWith("exit 0");
        assertThat(doctor(loginAs("team", "--topology-plugin", "kafka", "--listen", freeAddress())))
                .contains("--team")
                .endsWith("exit 1");
        assertThat(doctor(ofViewer)).contains("sees none yet").endsWith("exit 0");

        cluster.createTopics(1, topic);
        await().untilAsserted(() ->
                assertThat(doctor(ofViewer)).contains("no team topics", topic).endsWith("exit 1"));
        grant("viewer", Grant.onTopics(READ, "__topoxy_topologies.team."));
        assertThat(doctor(ofViewer)).contains("note team topics", topic).endsWith("exit 0");
        grant("viewer", Grant.onTopics(ALL, "__topoxy_topologies.team."));
        assertThat(doctor(ofViewer)).contains("yes team topics all 1").endsWith("exit 0");
    }

    @Test
    void for_a_certificate_and_a_login_doctor_advises_what_keeps_the_logins_of_applications() throws IOException {
        Path login = file(properties.replace(cluster.bootstrap(), cluster.bootstrap(MUTUAL_TLS))
                + "ssl.keystore.location=%s\nssl.keystore.password=%s\n"
                        .formatted(key.keystore().getFileName(), SelfSigned.PASSWORD));
        assertThat(doctor(List.of("--command-config", login.toString(), "--listen", freeAddress())))
                .contains("upstream.tls")
                .doesNotContain("--client-login")
                .endsWith("exit 1");

        Path onlyCertificate =
                file(Files.readString(login).replace("SASL_SSL", "SSL").replace("sasl.", "#"));
        assertThat(doctor(List.of("--command-config", onlyCertificate.toString(), "--listen", freeAddress())))
                .contains("not those of relayed connections", "Fix: let applications use the client certificate")
                .endsWith("exit 1");

        Path fixed = file("""
                clusters:
                  - listen: %s
                    upstream:
                      command.config: '%s'
                      tls:
                        ssl.truststore.location: '%s'
                        ssl.truststore.password: %5$s
                        ssl.keystore.location: '%s'
                        ssl.keystore.password: %5$s
                """.formatted(freeAddress(), login, key.truststore(), key.keystore(), SelfSigned.PASSWORD));
        assertThat(doctor(List.of("--config", fixed.toString()))).endsWith("exit 0");
    }

    @Test
    void doctor_asks_for_no_login_if_nothing_needs_one() throws IOException {
        Path withoutLogin = file(properties.replace("SASL_SSL", "SSL").replace("sasl.", "#"));

        assertThat(doctor(List.of(
                        "--command-config",
                        withoutLogin.toString(),
                        "--listen",
                        freeAddress(),
                        "--monitor-applications",
                        "false")))
                .contains("yes login")
                .doesNotContain("Fix:")
                .endsWith("exit 0");
    }

    private static void grant(String user, Grant... grants) throws Exception {
        try (Admin admin = cluster.admin()) {
            Grant.createAcls(admin, user, List.of(grants));
        }
    }

    /** Returns the options of a command in the guide for teams, with the login of a user. */
    private static List<String> ofGuide(String fragment, String user) throws IOException {
        String file = loginAs(user).get(1);
        String command = Example.find("docs/teams.md", fragment).replace("'", "");
        return Stream.of((command + (command.contains("viewer") ? "" : " --listen " + freeAddress())).split(" ", -1))
                .skip(2)
                .map(word -> word.endsWith("client.properties") ? file : word)
                .toList();
    }

    private static JsonNode json(String url) throws IOException {
        return new ObjectMapper().readTree(get(url));
    }

    private static String get(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topoxy-s3cret|topoxy-s3cret-old|no login the credentials for PLAIN were rejected",
                "username='topoxy'|username='nobody'|Fix: grant it Describe, DescribeConfigs, Read and Write",
                "SASL_SSL|SASL_PLAINTEXT|Fix: set security.protocol to SSL or SASL_SSL",
                "sasl.|#|the brokers require",
                "ssl.truststore|#|Fix: set ssl.truststore.location",
                "127.0.0.1|localhost|Fix: use a host name that it contains"
            })
    void doctor_names_the_fix_for_a_mistake(String right, String wrong, String expected) throws IOException {
        assertThat(doctor(options(properties.replace(right, wrong), freeAddress())))
                .contains(expected)
                .endsWith("exit 1");
    }
}
