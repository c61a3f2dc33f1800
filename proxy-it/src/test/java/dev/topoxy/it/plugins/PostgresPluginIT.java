package dev.topoxy.it.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Named;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the PostgreSQL plugin from the archive as docs/plugins.md says, and gives its database a bad day. Topoxy and the
 * plugin have their default timeouts and backoffs.
 */
@EnabledIf(value = "dev.topoxy.it.plugins.Postgres#isInstalled", disabledReason = "Needs PostgreSQL: set POSTGRES_BIN")
class PostgresPluginIT {

    private static final String PROJECT = "examples/postgres-plugin";
    private static final String SOURCE = PROJECT + "/src/main/java/com/example/PostgresPlugin.java";
    private static final String USES_THE_DRAFT = """
            abstract class OfTheDraft implements StreamsGroupTopologyDescriptionPlugin {
                abstract void check(StreamsGroupTopologyDescription description) throws TopologyDescriptionTooLargeException;
            }
            """;
    private static final String HIKARI = """
            <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version></dependency>
            """;
    private static final ClusterSpec WITH_ACLS =
            ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin().withPlainUser("red", "red-secret"));
    private static final Duration RECOVERY = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static Postgres database;
    private static UnpackedArchive archive;
    private static Path password;
    private static String example;
    private static KafkaCluster cluster;

    private final AtomicInteger processed = new AtomicInteger();
    private final List<Sidecar> sidecars = new ArrayList<>();
    private final List<StreamsApp> instances = new ArrayList<>();

    private record Sidecar(ProxyProcess process, String admin) {

        String get(String path) throws IOException, InterruptedException {
            var request =
                    HttpRequest.newBuilder(URI.create("http://" + admin + path)).build();
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** Builds the plugin from the guide's listings. The build runs the contract test against the database. */
    @BeforeAll
    static void buildAndInstallThePlugin() throws IOException {
        database = new Postgres();
        archive = UnpackedArchive.in(directory);
        password = Files.writeString(directory.resolve("password"), Postgres.PASSWORD + "\n");
        List<String> commands = ExampleKind.POSTGRES_PLUGIN.texts();
        assertThat(commands).hasSize(3);

        assertThat(commands.get(0)).matches("psql .* -f " + PROJECT + "/schema.sql");
        database.sql(Files.readString(archive.home().resolve(PROJECT + "/schema.sql")));
        assertThat(commands.get(1)).isEqualTo("mvn -f " + PROJECT + " package");
        Path source = archive.home().resolve(SOURCE);
        example = Files.readString(source);
        Files.writeString(source, String.join("\n", ExampleKind.PLUGIN_LISTING.texts()));
        Files.writeString(
                source.resolveSibling("OfTheDraft.java"),
                "package com.example;\n" + String.join("", ExampleKind.PLUGIN_IMPORTS.texts()) + USES_THE_DRAFT);
        archive.build(PROJECT, "package", "-Dpostgres.url=" + database.url(), "-Dpostgres.password.file=" + password);
        archive.run(commands.get(2), 0);
        cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withFastHeartbeats());
    }

    @AfterAll
    static void stopDatabase() throws IOException {
        database.close();
    }

    @AfterEach
    void stopPods() {
        instances.forEach(StreamsApp::close);
        sidecars.forEach(sidecar -> sidecar.process.close());
    }

    @Test
    void the_plugin_passes_the_contract_test_and_check_and_is_what_the_guide_shows() throws IOException {
        Path project = archive.home().resolve(PROJECT);
        assertThat(project.resolve("target/surefire-reports/TEST-com.example.PostgresPluginTest.xml"))
                .content()
                .contains("a_description_outlives_its_proxy", "errors=\"0\" skipped=\"0\" failures=\"0\"");

        Files.writeString(archive.home().resolve("topoxy.yaml"), configuration());
        assertThat(archive.run("bin/topoxy check --config topoxy.yaml", 0)).doesNotContain("does not start", "missing");

        assertThat(Files.readString(archive.home().resolve(SOURCE)))
                .isEqualToIgnoringWhitespace(example.replaceAll("(?ms)^ *(/\\*\\*.*?\\*/|//.*?$)", ""));
    }

    @Test
    void records_flow_during_each_fault_and_the_running_version_is_served_after_it() throws Throwable {
        String group = "bad-day";
        // The first sidecar has a pool, as many plugins do.
        installPooledPlugin();
        database.stop();
        startSidecar("one", configuration().replace("com.example.PostgresPlugin", "com.pooled.PooledPlugin"), Map.of());
        startSidecar("two", configuration(), Map.of());
        cluster.createTopics(2, StreamsApp.Setup.of("", group).topics().orders());

        deployDuringOutage(group, "after-a-late-start", "Connection refused", database::start);

        assertThat(connections("application_name = 'pool'")).isPositive();

        // The last sidecar must name the cause. This time, that is the one whose pool wraps it.
        Collections.reverse(sidecars);
        database.stop();
        deployDuringOutage(group, "after-a-restart", "Connection refused", database::start);
        Collections.reverse(sidecars);

        database.freeze();
        deployDuringOutage(group, "after-a-freeze", "timed out|did not respond", database::thaw);

        database.changePassword("another");
        deployDuringOutage(
                group,
                "after-a-wrong-password",
                "password authentication failed",
                () -> database.changePassword(Postgres.PASSWORD));
    }

    /** Builds a copy of the example with HikariCP, and with a subclass that takes its connections from a pool. */
    private static void installPooledPlugin() throws IOException {
        Path example = archive.home().resolve(PROJECT);
        Path copy = example.resolveSibling("pooled");
        Path sources = Files.createDirectories(copy.resolve("src/main/java/com/pooled"));
        Files.writeString(
                copy.resolve("pom.xml"),
                Files.readString(example.resolve("pom.xml")).replace("<dependencies>", "<dependencies>" + HIKARI));
        Files.writeString(
                sources.resolve("PostgresPlugin.java"),
                Files.readString(example.resolve("src/main/java/com/example/PostgresPlugin.java"))
                        .replace("com.example", "com.pooled")
                        .replace("final class", "abstract class")
                        .replace("DriverManager.getConnection", "connect")
                        .replaceFirst(
                                "}\\s*$",
                                "abstract Connection connect(String u, Properties p) throws SQLException; }"));
        try (var subclass = PostgresPluginIT.class.getResourceAsStream("PooledPlugin.java")) {
            Files.copy(subclass, sources.resolve("PooledPlugin.java"));
        }
        archive.build("examples/pooled", "package");
        Files.move(copy.resolve("target/postgres"), archive.home().resolve("plugins/pooled"));
    }

    /** Replaces both instances by a version with the same topics, so that only a new push can describe it. */
    private void deployDuringOutage(String group, String version, String cause, Executable repair) throws Throwable {
        instances.forEach(StreamsApp::close);
        instances.clear();
        sidecars.forEach(sidecar -> instances.add(start(sidecar, group, version)));

        Sidecar youngest = sidecars.get(1);
        await().atMost(RECOVERY).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(youngest.get("/readyz"))
                    .contains("degraded")
                    .containsPattern(cause)
                    .doesNotContain(Postgres.PASSWORD);
            assertThat(youngest.get("/metrics")).contains("topoxy_store_available{cluster=\"main\"} 0");
            assertThat(Command.named("groups")
                            .orElseThrow()
                            .run(List.of("--admin", "http://" + youngest.admin), Map.of()))
                    .containsPattern(cause);
        });
        assertThat(youngest.process.jvm().log())
                .content()
                .containsPattern(cause)
                .doesNotContain(Postgres.PASSWORD);
        assertRecordsFlow();

        repair.execute();
        await().atMost(RECOVERY).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            for (Sidecar sidecar : sidecars) {
                assertThat(sidecar.get("/api/v1/clusters/main/groups/" + group + "/topology.txt"))
                        .contains(version);
                assertThat(sidecar.get("/metrics")).contains("topoxy_store_available{cluster=\"main\"} 1");
            }
        });
        assertThat(NativeTopology.awaitAvailable(sidecars.get(0).process.bootstrap(), group)
                        .topologyDescription()
                        .toString())
                .contains(version);
        assertRecordsFlow();
    }

    private void assertRecordsFlow() {
        int before = processed.get();
        instances.get(0).produce(20);
        await().atMost(RECOVERY).until(() -> processed.get() >= before + 20);
        assertThat(instances)
                .allSatisfy(instance -> assertThat(instance.failure()).isEmpty());
    }

    @Test
    void the_sidecar_of_another_application_removes_a_retired_one_and_keeps_its_own() throws Exception {
        String expiry = configuration() + "        expiry.ms: 8000\n";
        Sidecar own = startSidecar("retired", expiry, Map.of());
        Sidecar other = startSidecar("staying", expiry, Map.of());
        for (String group : List.of("retired", "staying")) {
            cluster.createTopics(1, StreamsApp.Setup.of("", group).topics().orders());
        }
        database.sql("INSERT INTO topology_descriptions VALUES ('patient', 'id', '{}', now() + interval '1 day')");
        instances.add(start(other, "staying", "only"));
        try (StreamsApp retired = start(own, "retired", "only")) {
            NativeTopology.awaitAvailable(own.process.bootstrap(), "retired");
            NativeTopology.awaitAvailable(other.process.bootstrap(), "staying");
        }
        own.process.stop();

        await().atMost(RECOVERY)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(storedGroups())
                        .contains("staying", "patient")
                        .doesNotContain("retired"));
        assertThat(other.process.jvm().log()).content().doesNotContain("expired description of group 'staying'");
    }

    @Test
    void a_namespace_reaches_only_its_own_table_and_its_idle_sidecar_holds_no_connection() throws Exception {
        Path ofOrders = Files.writeString(directory.resolve("password of orders"), "it's $ecret\\\n");
        addTeam("orders-eu", directory.resolve("missing"), 3);
        addTeam("orders-eu", ofOrders, 0);
        addTeam("payments", password, 0);
        addTeam("orders-eu", password, 3);
        Sidecar sidecar = startSidecar(
                "team",
                configuration()
                        .replace("user: topoxy", "user: topoxy_${TOPOXY_NAMESPACE}")
                        .replace(password.toString(), ofOrders.toString()),
                Map.of("TOPOXY_NAMESPACE", "orders-eu"));
        cluster.createTopics(1, StreamsApp.Setup.of("", "of-a-team").topics().orders());
        instances.add(start(sidecar, "of-a-team", "only"));
        NativeTopology.awaitAvailable(sidecar.process.bootstrap(), "of-a-team");

        assertThat(database.log()).content().contains("topoxy_orders-eu").doesNotContain("$ecret");
        assertThat(archive.run(lastCheck(sidecar), 0)).contains("PostgresPlugin has started");
        assertThatNoSessionStaysBehindALock(sidecar);

        // A pool keeps an idle connection for at least ten seconds.
        await().atMost(Duration.ofSeconds(9)).until(() -> connections("usename = 'topoxy_orders-eu'") == 0);
        String groups = "SELECT group_id FROM topology_descriptions";
        assertThat(sqlAs("topoxy_orders-eu", groups, 0)).contains("of-a-team");
        assertThat(sqlAs("topoxy_payments", groups, 0)).doesNotContain("of-a-team");
        for (String schema : List.of("\"topoxy_orders-eu\"", "public")) {
            for (String verb : List.of("SELECT *", "DELETE")) {
                assertThat(sqlAs("topoxy_payments", verb + " FROM " + schema + ".topology_descriptions", 1))
                        .contains("permission denied");
            }
        }
    }

    /** The lock is still held at the end, so only a cancellation can have ended the sessions that waited for it. */
    private static void assertThatNoSessionStaysBehindALock(Sidecar sidecar) throws IOException {
        // Without the timeout of team.sql, as for a user that was created by hand.
        sqlAs("postgres", "ALTER USER \"topoxy_orders-eu\" RESET statement_timeout", 0);
        String lock = database.psqlCommand() + " -U postgres"
                + " -c 'BEGIN; LOCK \"topoxy_orders-eu\".topology_descriptions' -c 'SELECT pg_sleep(600)'";
        String holders = "SELECT count(*) FROM pg_locks WHERE mode = $$AccessExclusiveLock$$ AND granted";
        try (ChildJvm psql = ChildJvm.startScript(
                        "psql", List.of("sh", "-c", "exec " + lock), Map.of(), directory.resolve("lock.log"));
                RawClient client = RawClient.connect(sidecar.process.bootstrap())) {
            await().until(() -> !database.sql(holders).equals("0"));

            assertThat(client.describeGroup("of-a-team").topologyDescription()).isNull();

            await().until(() -> connections("usename = 'topoxy_orders-eu'") == 0);
            assertThat(database.sql(holders)).isNotEqualTo("0");
        } finally {
            sqlAs(
                    "postgres",
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = $$PgSleep$$",
                    0);
        }
    }

    /** Returns the last command of the guide, which reads this sidecar's log instead of a pod's. */
    private static String lastCheck(Sidecar sidecar) {
        return Example.find("docs/plugins.md", "has started'")
                .replaceFirst(
                        "kubectl [^|]*",
                        Matcher.quoteReplacement("cat '" + sidecar.process.jvm().log() + "' "));
    }

    @Test
    void the_last_check_of_the_guide_fails_if_the_class_is_misspelled() throws Exception {
        Sidecar sidecar =
                startSidecar("misspelled", configuration().replace("PostgresPlugin", "PostgersPlugin"), Map.of());

        await().untilAsserted(
                        () -> assertThat(sidecar.process.jvm().log()).content().contains("correct the name"));
        archive.run(lastCheck(sidecar), 1);
    }

    @Test
    void a_sidecar_without_wildcards_removes_only_the_groups_that_it_may_see_to_be_idle() throws Exception {
        KafkaCluster secured = SharedBrokers.of(WITH_ACLS);
        var describe = new AccessControlEntry("User:red", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
        try (Admin admin = secured.admin()) {
            admin.createAcls(Stream.of(ResourceType.GROUP, ResourceType.TOPIC)
                            .map(type ->
                                    new AclBinding(new ResourcePattern(type, "red-", PatternType.PREFIXED), describe))
                            .toList())
                    .all()
                    .get();
            secured.createTopics(1, "blue-input");
            // The brokers hide the members of both groups.
            for (String group : List.of("blue-running", "red-reads-blue")) {
                instances.add(StreamsApp.start(StreamsApp.Setup.of(secured.bootstrap(KafkaBroker.INTERNAL), group)
                        .withTopology(topics -> {
                            var builder = new StreamsBuilder();
                            builder.stream("blue-input", Consumed.with(Serdes.String(), Serdes.String()));
                            return builder.build();
                        })));
                await().ignoreExceptions()
                        .until(() -> admin.describeStreamsGroups(List.of(group)).all().get().values().stream()
                                .anyMatch(described -> !described.members().isEmpty()));
            }
        }
        insertExpired("blue-running", "blue-retired", "red-reads-blue");
        Sidecar sidecar = startAsRed("prefixed", "        expiry.ms: 8000\n");

        // The second removal shows that a whole sweep has finished.
        for (String retired : List.of("red-retired", "red-retired-later")) {
            insertExpired(retired);
            await().pollInterval(Duration.ofSeconds(1))
                    .until(() -> !storedGroups().contains(retired));
        }
        assertThat(storedGroups()).contains("blue-running", "blue-retired", "red-reads-blue");
        assertThat(sidecar.process.jvm().log())
                .content()
                .contains("keeps their descriptions", "--prefix")
                .doesNotContain("all groups", "all topics");
    }

    @Test
    void a_sidecar_whose_copy_lacks_its_team_names_that_setting() throws Exception {
        Sidecar sidecar = startAsRed("teamless", "      kafka.copy: {}\n");

        await().untilAsserted(() -> assertThat(sidecar.get("/readyz")).contains("is not accessible"));
        assertThat(sidecar.get("/readyz")).contains("grant nothing", "store.topicsPerNamespace, also with a plugin");
    }

    private Sidecar startAsRed(String name, String settings) throws IOException {
        Path login = Files.write(
                directory.resolve("red.properties"),
                BrokerSasl.plainClient("red", "red-secret").entrySet().stream()
                        .map(Object::toString)
                        .toList());
        return startSidecar(
                name,
                configuration()
                                .replace(
                                        cluster.bootstrap(),
                                        SharedBrokers.of(WITH_ACLS).bootstrap()) + settings
                        + "    upstream: {command.config: '" + login + "'}\n",
                Map.of());
    }

    private static void insertExpired(String... groups) throws IOException {
        for (String group : groups) {
            database.sql("INSERT INTO topology_descriptions VALUES ('" + group + "', 'id', '{}', now())");
        }
    }

    private static List<String> storedGroups() throws IOException {
        return database.sql("SELECT group_id FROM topology_descriptions")
                .lines()
                .toList();
    }

    private static void addTeam(String namespace, Path passwordFile, int exitCode) {
        archive.run(
                "%s -U postgres -v namespace=%s -v password_file='%s' -f %s/team.sql"
                        .formatted(database.psqlCommand(), namespace, passwordFile, PROJECT),
                exitCode);
    }

    private static String sqlAs(String user, String statement, int exitCode) {
        return archive.run("%s -U %s -c '%s'".formatted(database.psqlCommand(), user, statement), exitCode);
    }

    private static int connections(String condition) throws IOException {
        return Integer.parseInt(database.sql("SELECT count(*) FROM pg_stat_activity WHERE " + condition));
    }

    private StreamsApp start(Sidecar sidecar, String group, String version) {
        return StreamsApp.start(StreamsApp.Setup.of(sidecar.process.bootstrap(), group)
                .withTopology(topics -> {
                    var builder = new StreamsBuilder();
                    builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                            .foreach((customer, product) -> processed.incrementAndGet(), Named.as(version));
                    return builder.build();
                }));
    }

    private Sidecar startSidecar(String name, String configuration, Map<String, String> environment)
            throws IOException {
        String admin = "127.0.0.1:" + FreePorts.one();
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("TOPOXY_ADMIN_LISTEN", admin);
        var sidecar = new Sidecar(archive.startSidecar("postgres-" + name, configuration, variables), admin);
        sidecars.add(sidecar);
        return sidecar;
    }

    private static String configuration() {
        return Example.find("docs/plugins.md", "description.class: com.example.PostgresPlugin")
                .replace("broker1:9092", cluster.bootstrap())
                .replace("jdbc:postgresql://postgres.example.com:5432/topoxy", database.url())
                .replace(
                        "/etc/topoxy/plugin/postgres-ca.crt",
                        database.certificate().toString())
                .replace("/etc/topoxy/plugin/password", password.toString());
    }
}
