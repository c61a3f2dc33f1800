package dev.topoxy.it.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.AuditRun;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Audits a broker with ACLs, and watches it with a viewer. {@code sound} has no risk, {@code risky} has a changelog that is
 * not compacted, and {@code parked} has stopped while records wait. Only {@code sound} connects through a proxy.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AuditIT {

    private static final String PASSWORD = "a-password";
    private static final String CHANGELOG = "risky-" + Topologies.TOTALS_STORE + "-changelog";
    private static final int WAITING = 30;

    private static final List<AutoCloseable> RUNNING = new ArrayList<>();

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static String open;
    private static int proxyAdmin;
    private static ProxyProcess proxy;

    private record Result(int exitCode, String text) {}

    @BeforeAll
    static void startApplications() throws Exception {
        BrokerSasl users = BrokerSasl.withAdmin();
        for (String user : List.of("nobody", "describer", "team", "inputs")) {
            users = users.withPlainUser(user, PASSWORD);
        }
        cluster = running(KafkaCluster.start(
                ClusterSpec.of(KafkaArtifacts.V4_3).withFastHeartbeats().withSasl(users)));
        open = cluster.bootstrap(KafkaBroker.INTERNAL);
        Coordinators.awaitReady(cluster);
        proxyAdmin = FreePorts.one();
        proxy = running(ProxyProcess.inFrontOf(
                open,
                directory.resolve("proxy.log"),
                "--topology-plugin",
                "kafka",
                "--admin-listen",
                "127.0.0.1:" + proxyAdmin));
        try (Admin admin = cluster.admin()) {
            NewTopics.create(admin, List.of(new NewTopic(CHANGELOG, 2, (short) 1)));
            grantRights(admin);
        }
        StreamsApp.Setup parked = create(open, "parked").withSetting("group.protocol", "streams");
        try (StreamsApp stopping = StreamsApp.start(parked)) {
            stopping.produce(20);
            running(StreamsApp.start(create(open, "risky"))).produce(20);
            running(StreamsApp.start(create(proxy.bootstrap(), "sound"))).produce(20);
            await(() -> assertThat(lags()).containsExactly("0", "0", "0"));
        }
        StreamsApp.produce(parked, WAITING);
        await(() -> assertThat(audit("--bootstrap-servers", open).text()).contains("offsets expire"));
    }

    private static <T extends AutoCloseable> T running(T part) {
        RUNNING.add(0, part);
        return part;
    }

    @AfterAll
    static void stopAll() throws Exception {
        for (AutoCloseable part : RUNNING) {
            part.close();
        }
    }

    private static StreamsApp.Setup create(String bootstrap, String id) {
        return create(bootstrap, id, 2);
    }

    private static StreamsApp.Setup create(String bootstrap, String id, int partitions) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(bootstrap, id).withSetting("group.protocol", "classic");
        // The topology has a global table, whose input must not expire.
        try (Admin admin = cluster.admin()) {
            NewTopics.create(
                    admin,
                    setup.topics().all().stream()
                            .map(name ->
                                    new NewTopic(name, partitions, (short) 1).configs(Map.of("retention.ms", "-1")))
                            .toList());
        }
        return setup;
    }

    private static void grantRights(Admin admin) throws Exception {
        String input = Topologies.Topics.withPrefix("risky-").orders();
        List<AclBinding> rights = List.of(
                allow("describer", AclOperation.DESCRIBE, ResourceType.GROUP, "*"),
                allow("describer", AclOperation.DESCRIBE, ResourceType.TOPIC, "*"),
                allow("team", AclOperation.DESCRIBE, ResourceType.GROUP, "sound"),
                allow("team", AclOperation.DESCRIBE, ResourceType.TOPIC, "sound"),
                allow("team", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "sound"),
                allow("inputs", AclOperation.DESCRIBE, ResourceType.GROUP, "*"),
                allow("inputs", AclOperation.DESCRIBE, ResourceType.TOPIC, input));
        admin.createAcls(rights).all().get();
        await(() -> assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .hasSameSizeAs(rights));
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(type, prefix, prefix.equals("*") ? PatternType.LITERAL : PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static void await(ThrowingRunnable assertions) {
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(3))
                .untilAsserted(assertions);
    }

    private static List<String> lags() throws Exception {
        try {
            return JsonRecords.parse(command().run(List.of("--bootstrap-servers", open, "--format", "json"), Map.of()))
                    .findValuesAsText("lag");
        } catch (CommandException e) {
            return JsonRecords.parse(e.output()).findValuesAsText("lag");
        }
    }

    private static Command command() {
        return Command.named("audit").orElseThrow();
    }

    /** Returns the exit code, and all text on one line. */
    private static Result audit(String... options) {
        try {
            return new Result(0, command().run(List.of(options), Map.of()).replaceAll("\\s+", " "));
        } catch (CommandException e) {
            return new Result(e.exitCode(), (e.output() + e.getMessage()).replaceAll("\\s+", " "));
        }
    }

    private static Result auditAs(String user, String password, String... options) throws IOException {
        return auditAs(cluster, user, password, options);
    }

    private static Result auditAs(KafkaCluster brokers, String user, String password, String... options)
            throws IOException {
        Properties settings = new Properties();
        settings.putAll(BrokerSasl.plainClient(user, password));
        settings.put("bootstrap.servers", brokers.bootstrap());
        Path file = directory.resolve(user + ".properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        return audit(Stream.concat(Stream.of("--command-config", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private static List<String> topicsAndGroups() throws Exception {
        try (Admin admin = cluster.admin()) {
            return Stream.concat(
                            admin.listTopics().names().get().stream(),
                            admin.listGroups().all().get().stream().map(GroupListing::groupId))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void the_worst_application_comes_first_and_nothing_is_created() throws Exception {
        List<String> before = topicsAndGroups();

        AuditRun run = AuditRun.of("--bootstrap-servers", open, "--format", "json");

        assertThat(run.exitCode()).as(run.err()).isEqualTo(4);
        assertThat(run.err())
                .containsSubsequence("Read the lag of 3 of 3", "topoxy: 2 of 3 applications may lose data\n");
        JsonNode report = run.json();
        assertThat(report.path("complete").asBoolean()).isTrue();
        assertThat(report.findValuesAsText("application")).containsExactly("parked", "risky", "sound");
        assertThat(report.findValuesAsText("lag")).containsExactly(Integer.toString(WAITING), "0", "0");
        assertThat(report.findValuesAsText("kind")).containsExactly("offsets_expire", "changelog_not_compacted");
        assertThat(topicsAndGroups()).isEqualTo(before).noneMatch(name -> name.contains("topoxy-audit"));
    }

    @Test
    void the_text_has_the_fix_and_says_what_only_a_proxy_would_see() throws IOException {
        Result result = auditAs("admin", "admin-secret");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.text())
                .containsSubsequence(
                        "parked stopped",
                        "Risk of data loss: Changelog " + CHANGELOG + " is not compacted",
                        "$ kafka-configs.sh",
                        "See docs/risks.md#changelog_not_compacted",
                        "Not checked Only the brokers were asked about the application",
                        "weak_acks");
    }

    @Test
    void a_pipeline_can_choose_its_applications_and_accept_risks() {
        assertThat(audit("--bootstrap-servers", open, "--applications", "sound").exitCode())
                .isZero();
        assertThat(audit("--bootstrap-servers", open, "--ignore", "offsets_expire")
                        .exitCode())
                .isEqualTo(4);
        assertThat(audit("--bootstrap-servers", open, "--ignore", "offsets_expire,changelog_not_compacted")
                        .exitCode())
                .isZero();
        assertFails(
                audit("--bootstrap-servers", open, "--applications", "sound,suond"), "no Streams application suond");
    }

    @Test
    void a_missing_or_wrong_login_is_named() throws IOException {
        assertFails(audit("--bootstrap-servers", cluster.bootstrap()), "the brokers require", "--command-config");
        assertFails(auditAs("nobody", "wrong"), "the credentials for PLAIN were rejected");
    }

    @Test
    void a_user_who_sees_nothing_does_not_get_an_empty_success() throws IOException {
        assertFails(auditAs("nobody", PASSWORD), "DESCRIBE all groups", "DESCRIBE all topics");
    }

    @Test
    void settings_that_may_not_be_read_are_listed_with_the_right() throws IOException {
        assertFails(
                auditAs("describer", PASSWORD),
                "DESCRIBE_CONFIGS on the topic",
                "changelog_not_compacted",
                "DESCRIBE_CONFIGS on the cluster");
    }

    @Test
    void a_changelog_that_the_brokers_hide_is_not_taken_for_none() throws IOException {
        assertFails(auditAs("inputs", PASSWORD, "--applications", "risky"), "may hide changelogs");
    }

    @Test
    void a_team_needs_rights_only_to_its_own_application() throws IOException {
        assertFails(auditAs("team", PASSWORD, "--ignore", "slow_failover"), "may hide applications", "--applications");

        Result own = auditAs("team", PASSWORD, "--ignore", "slow_failover", "--applications", "sound");

        assertThat(own.exitCode()).as(own.text()).isZero();
        assertThat(own.text()).contains("no risk of losing data in 1 application");
    }

    @Test
    void the_oldest_broker_can_be_audited_also_before_it_has_any_group() throws Exception {
        try (KafkaCluster old = KafkaCluster.start(KafkaArtifacts.V2_8);
                Admin admin = old.admin()) {
            Result empty = audit("--bootstrap-servers", old.bootstrap());
            assertThat(empty).isEqualTo(new Result(0, "Result: the cluster has no Streams applications. "));
            assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .isEmpty();

            StreamsApp.Setup setup =
                    StreamsApp.Setup.of(old.bootstrap(), "risky").withSetting("group.protocol", "classic");
            old.createTopics(2, setup.topics().all().toArray(String[]::new));
            old.createTopics(2, CHANGELOG);
            try (StreamsApp application = StreamsApp.start(setup)) {
                application.produce(20);
                await(() -> assertThat(
                                audit("--bootstrap-servers", old.bootstrap()).text())
                        .contains(CHANGELOG + " is not compacted", "Result: 1 of 1 application may lose data."));
            }
            assertAnswersForManyGroups(old);
        }
    }

    /** This broker needs a request for each group, and the admin client would only send 16 of them for one call. */
    private static void assertAnswersForManyGroups(KafkaCluster old) {
        Map<String, Set<TopicPartition>> groups =
                IntStream.range(0, 40).boxed().collect(Collectors.toMap(each -> "group-" + each, each -> Set.of()));
        try (AdminConnection connection = new AdminConnection("main", System::nanoTime)) {
            connection.configure(Optional.of(KafkaAccess.plain(old.bootstrap())));
            BrokerQueries queries = new AdminQueries(connection).within(Duration.ofSeconds(3));
            await(() -> assertThat(queries.commits(groups).values()).hasSameSizeAs(groups));
        }
    }

    @Test
    void brokers_that_allow_whatever_has_no_acl_give_no_false_all_clear() throws Exception {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin().withPlainUser("nobody", PASSWORD))
                .withProperty("allow.everyone.if.no.acl.found", "true");
        try (KafkaCluster lenient = KafkaCluster.start(spec);
                Admin admin = lenient.admin()) {
            await(() ->
                    assertThat(auditAs(lenient, "nobody", PASSWORD).exitCode()).isZero());

            admin.createAcls(List.of(allow("team", AclOperation.ALL, ResourceType.TOPIC, CHANGELOG)))
                    .all()
                    .get();
            await(() -> assertFails(auditAs(lenient, "nobody", PASSWORD), "may hide changelogs"));

            AclBinding groups = allow("team", AclOperation.ALL, ResourceType.GROUP, "risky");
            var whole = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
            admin.createAcls(List.of(groups, new AclBinding(whole, groups.entry())))
                    .all()
                    .get();
            await(() -> assertFails(auditAs(lenient, "nobody", PASSWORD), "may hide applications", "could not tell"));
        }
    }

    private static void assertFails(Result result, String... texts) {
        assertThat(result.text()).contains(texts).doesNotContain("no risk of losing data");
        assertThat(result.exitCode()).as(result.text()).isEqualTo(1);
    }

    @Test
    void a_viewer_shows_the_same_risks_and_exports_only_the_lag_that_no_proxy_does() throws Exception {
        int port = FreePorts.one();
        String address = "127.0.0.1:" + port;
        ShownApplication risky = new ShownApplication(port, "risky");
        List<String> options = List.of(
                "--mode",
                "viewer",
                "--bootstrap-servers",
                open,
                "--admin-listen",
                address,
                "--discover",
                "--export-discovered");
        try (ProxyProcess viewer = ProxyProcess.start(options, Map.of(), address, directory.resolve("viewer.log"))) {
            await(() -> {
                assertThat(risky.list().findValues("risks").stream()
                                .flatMap(risks -> risks.findValuesAsText("kind").stream()))
                        .containsExactlyInAnyOrder("offsets_expire", "changelog_not_compacted");
                assertThat(lagSeries(risky))
                        .anyMatch(line -> line.contains("\"parked\"") && line.endsWith(" " + WAITING + ".0"))
                        .anyMatch(line -> line.contains("\"risky\""));
            });
            assertThat(lagSeries(risky)).noneMatch(line -> line.contains("\"sound\""));
            assertThat(lagSeries(new ShownApplication(proxyAdmin, "sound")))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("\"sound\""));
            assertThat(explain("risky", address))
                    .containsSubsequence(
                            "\nRisk of data loss: Changelog",
                            "\n  $ kafka-configs.sh",
                            "\nRisks that were not checked\n");
            assertShownOnThePage(address);
            viewer.stop();
        }
    }

    /** Runs last, because it adds an application. */
    @Test
    @Order(Integer.MAX_VALUE)
    void an_application_that_is_behind_shows_when_it_will_have_caught_up() throws Exception {
        // A second partition might not be fetched for minutes, and so leave the time unknown.
        StreamsApp.Setup slow = create(proxy.bootstrap(), "slow", 1)
                .withTopology(topics -> {
                    StreamsBuilder builder = new StreamsBuilder();
                    builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                            .foreach((key, order) -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20)));
                    return builder.build();
                })
                .withSetting("max.poll.records", "20");
        StreamsApp.produce(slow, 30_000);
        running(StreamsApp.start(slow));
        ShownApplication shown = new ShownApplication(proxyAdmin, "slow");

        await(() -> {
            JsonNode details = shown.details();
            // It processes 50 records per second at most.
            assertThat(details.path("caughtUpInMs").asLong())
                    .as("time to catch up in %s", details)
                    .isPositive()
                    .isGreaterThan(details.path("lag").asLong() * 15);
            assertThat(explain("slow", shown.admin())).contains("it will have caught up in ");
        });
        Optional<Browser> installed = Browser.start(directory);
        if (installed.isPresent()) {
            try (Browser browser = installed.get()) {
                browser.open("http://" + shown.admin() + "/#/main/applications/slow");
                browser.await("/caught up in about \\d/.test(document.querySelector('.catch-up')?.innerText)");
                browser.screenshot(Workspace.target("risks").resolve("catch-up.png"));
            }
        }
    }

    private static String explain(String application, String admin) throws CommandException {
        return Command.named("explain").orElseThrow().run(List.of(application, "--admin", "http://" + admin), Map.of());
    }

    private static List<String> lagSeries(ShownApplication proxy) throws Exception {
        return proxy.exported()
                .lines()
                .filter(line -> line.startsWith("topoxy_application_lag_records{"))
                .toList();
    }

    private static void assertShownOnThePage(String address) throws IOException {
        Optional<Browser> installed = Browser.start(directory);
        if (installed.isEmpty()) {
            return;
        }
        try (Browser browser = installed.get()) {
            browser.open("http://" + address + "/");
            browser.await("document.querySelector('tbody')?.innerText.match(/1\\srisk/g)?.length === 2");
            browser.screenshot(Workspace.target("risks").resolve("overview.png"));
            browser.evaluate("location.hash = '#/main/applications/risky'");
            browser.await("document.querySelector('.risks .finding summary')");
            browser.evaluate("document.querySelector('.risks .finding summary').click()");
            browser.await("document.querySelector('.risks .command')?.innerText.includes('retention.ms=-1')");
            browser.evaluate("document.querySelector('.risks > details > summary').click()");
            browser.await("document.querySelector('.risks > details').innerText.includes('weak_acks')");
            browser.screenshot(Workspace.target("risks").resolve("summary.png"));
            browser.open(browser.evaluate("document.querySelector('.risks .manual-link').href")
                    .asText());
            browser.await("document.querySelector('.selected h2')?.innerText === 'changelog_not_compacted'");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
