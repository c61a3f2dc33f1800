package dev.topoxy.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.Topology;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the mistakes of a new user of docs/sidecars.md, with a broker that has TLS, logins and ACLs. */
class SidecarMistakesIT {

    private static final String MUTUAL_TLS = "MUTUAL";

    /** On a busy machine, a handshake can take longer than the default. */
    private static final String PATIENT = "startup.tls.check.timeout.ms: 60000";

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static String login;

    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final ShownApplication shown = new ShownApplication(FreePorts.one(), "orders");

    @BeforeAll
    static void startBroker() throws IOException {
        SelfSigned key = SelfSigned.make(directory, "broker", "CN=broker", "ip:127.0.0.1");
        Files.copy(key.pem(), directory.resolve("right-ca.pem"));
        Files.copy(
                SelfSigned.make(directory, "other", "CN=other", "ip:127.0.0.1").pem(),
                directory.resolve("wrong-ca.pem"));
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin().withPlainUser("nobody", "nobody-secret"))
                .withListener(MUTUAL_TLS)
                .withProperty(
                        "listener.security.protocol.map",
                        "CLIENT:SASL_SSL,MUTUAL:SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("listener.name.mutual.ssl.client.auth", "required")
                .withProperty("ssl.keystore.location", key.keystore().toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD));
        login = """
            bootstrap.servers=%s
            security.protocol=SASL_SSL
            ssl.truststore.location=right-ca.pem
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret";
            """.formatted(cluster.bootstrap());
    }

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    @Test
    void a_misspelled_truststore_ends_the_process_with_the_reason_until_it_is_corrected() throws Exception {
        Path config = configure(login.replace("truststore.location", "truststore.locaton"), PATIENT);
        Path log = directory.resolve("misspelled.log");

        assertThatThrownBy(() ->
                        ProxyProcess.withConfig(config, shown.admin(), log).close())
                .hasMessageContaining("has ended");
        // Kubernetes shows the last 2,048 bytes of the log.
        assertThat(log)
                .content()
                .hasSizeLessThan(2048)
                .contains("client.properties:3", "ssl.truststore.locaton", "did you mean ssl.truststore.location")
                .doesNotContain("admin-secret");

        try (ProxyProcess unused = ProxyProcess.withConfig(configure(login, PATIENT), listen, log)) {
            awaitOutput("health", "\"ready\"", "exit 0");
        }
    }

    @Test
    void a_wrong_ca_a_missing_client_certificate_and_a_port_without_tls_stop_the_start() {
        Map.of(
                        login.replace("right-ca", "wrong-ca"), "not signed by a CA",
                        login.replace(cluster.bootstrap(), cluster.bootstrap(MUTUAL_TLS)), "client certificate",
                        login.replace(cluster.bootstrap(), cluster.bootstrap(KafkaBroker.INTERNAL)), "does not use TLS")
                .forEach((mistake, reason) -> assertThatThrownBy(
                                () -> start(mistake, PATIENT).close(), reason)
                        .hasMessageContaining(reason));
    }

    @Test
    void without_the_check_a_sidecar_starts_with_a_wrong_ca_and_blames_no_credentials() throws Exception {
        try (RunningProxy unused = start(login.replace("right-ca", "wrong-ca"), "startup.tls.check.timeout.ms: 0")) {
            awaitOutput("health", "not ready", "not signed by a CA", "exit 1");
            awaitOutput("groups", "ssl.truststore.location");
            assertThat(run("groups")).doesNotContain("credentials");
        }
    }

    @Test
    void a_sidecar_that_lacks_the_brokers_tls_starts_but_is_not_ready() throws Exception {
        try (RunningProxy unused = start(login.replace("SASL_SSL", "SASL_PLAINTEXT"), PATIENT)) {
            awaitOutput("health", "not ready", "its port uses TLS", "security.protocol", "exit 1");
        }
    }

    @Test
    void a_sidecar_starts_while_the_brokers_are_down() throws Exception {
        try (RunningProxy unused = start(login.replace(cluster.bootstrap(), "127.0.0.1:" + FreePorts.one()), PATIENT)) {
            awaitOutput("health", "not ready", "accepts connections", "exit 1");
        }
    }

    @Test
    void a_sidecar_starts_with_a_wrong_password_of_its_own() throws Exception {
        try (RunningProxy unused = start(login.replace("admin-secret", "outdated"), PATIENT)) {
            awaitOutput("health", "degraded", "rejected the login", "exit 0");
        }
    }

    @Test
    void the_doctor_of_the_guide_accepts_the_login_and_finds_a_wrong_port() throws Exception {
        await().untilAsserted(() -> assertThat(doctor(login))
                .containsPattern("yes +kafka store")
                .doesNotContain("\nno ", "Fix:")
                .endsWith("exit 0"));
        assertThat(doctor(login.replace(cluster.bootstrap(), "127.0.0.1:" + FreePorts.one())))
                .contains("the port", "exit 1");
    }

    @Test
    void commands_and_the_list_of_the_page_say_why_there_is_no_description() throws Exception {
        var setup = application("SASL_PLAINTEXT");
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (RunningProxy unused = start(login, PATIENT)) {
            awaitReason("No client has connected", listen);
            assertThat(shown.get("/metrics")).contains("topoxy_sidecar_unused{cluster=\"main\"} 1");

            awaitReason(setup.withSetting("security.protocol", "SASL_SSL"), "tried TLS", "SASL_PLAINTEXT");
            awaitReason(setup.withSetting("security.protocol", "PLAINTEXT"), "had not logged in", "SASL_PLAINTEXT");
            awaitReason(setup.withSettings(BrokerSasl.plainClient("nobody", "wrong")), "SASL_AUTHENTICATION_FAILED");
            awaitReason(setup.withSettings(BrokerSasl.plainClient("nobody", "nobody-secret")), "Read on the group");
            awaitReason(setup.withSetting("group.instance.id", "first"), "INVALID_REQUEST", "group.instance.id");
            awaitReason(setup.withSetting("group.protocol", "classic"), "classic protocol", "group.protocol=streams");
            assertThat(shown.get("/metrics")).contains("topoxy_sidecar_unused{cluster=\"main\"} 0");

            try (RawClient client = RawClient.connect(listen)) {
                client.login("admin", "admin-secret");
                await().until(() -> RawMember.older(client, "old", "member")
                                .join(setup.topics().orders())
                                .errorCode()
                        == 0);
                awaitOutput("groups", "older than 4.4");
                assertThat(List.of(run("describe old"), shown.list().toString()))
                        .allMatch(text -> text.contains("older than 4.4"));
            }
        }
    }

    @Test
    void a_port_with_tls_is_named_with_and_without_monitoring_while_the_store_cannot_be_read() throws Exception {
        String withoutTls = "bootstrap.servers=" + cluster.bootstrap();
        for (boolean monitors : List.of(false, true)) {
            try (RunningProxy unused = start(configure(withoutTls, PATIENT, monitors))) {
                awaitReason(application("PLAINTEXT"), cluster.bootstrap(), "its port uses TLS", "security.protocol");
            }
        }
    }

    @Test
    void a_login_at_a_port_without_sasl_is_named() throws Exception {
        String withoutSasl = "bootstrap.servers=" + cluster.bootstrap(KafkaBroker.INTERNAL);
        try (RunningProxy unused = start(configure(withoutSasl, PATIENT, true))) {
            awaitReason(application("SASL_PLAINTEXT"), "a port without SASL", "`PLAINTEXT`");
        }
    }

    private StreamsApp.Setup application(String securityProtocol) {
        return StreamsApp.Setup.of(listen, "orders")
                .withTopology(SidecarMistakesIT::onlyReads)
                .withSettings(BrokerSasl.plainClient("admin", "admin-secret"))
                .withSetting("security.protocol", securityProtocol);
    }

    @Test
    void the_page_shows_the_reason(@TempDir Path profile) throws Exception {
        Optional<Browser> started = Browser.start(profile);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        try (Browser browser = started.get();
                RunningProxy unused = start(login, PATIENT)) {
            browser.open("http://" + shown.admin() + "/");
            browser.await("document.querySelector('.obstacles')");
            browser.screenshot(Workspace.target("sidecar-mistakes").resolve("overview.png"));
            assertThat(browser.evaluate("document.body.textContent").textValue())
                    .contains("No client has connected", listen);
            assertThat(browser.errors()).isEmpty();
        }
    }

    /** Has no global store, with which the start of an application would wait for the brokers. */
    private static Topology onlyReads(Topologies.Topics topics) {
        return new Topology().addSource("source", new StringDeserializer(), new StringDeserializer(), topics.orders());
    }

    private void awaitReason(StreamsApp.Setup mistake, String... parts) {
        try (StreamsApp unused = StreamsApp.startWithoutWaiting(mistake)) {
            awaitReason(parts);
        }
    }

    private void awaitReason(String... parts) {
        await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            String reason = withoutAge(shown.list().at("/obstacles/0").asText());
            assertThat(reason).contains(parts);
            assertThat(withoutAge(run("groups"))).contains(reason);
            assertThat(withoutAge(run("describe orders")))
                    .contains(reason, "exit 1")
                    .doesNotContain("Try again");
        });
    }

    private static String withoutAge(String text) {
        return text.replaceAll("\\d[\\d.]* \\w+( \\d+ \\w+)? ago", "some time ago");
    }

    private String doctor(String properties) throws IOException {
        String file = write(properties).toString();
        String line = Example.find("docs/sidecars.md", "topoxy doctor").strip() + " --listen " + listen;
        return run(Stream.of(line.split(" ", -1))
                .skip(1)
                .map(word -> word.replace("login/client.properties", file))
                .toList());
    }

    private static Path write(String properties) throws IOException {
        return Files.writeString(directory.resolve("client.properties"), properties);
    }

    private Path configure(String properties, String setting) throws IOException {
        return configure(properties, setting, false);
    }

    /** Writes what the chart makes of the guide's values. */
    private Path configure(String properties, String setting, boolean monitors) throws IOException {
        return Files.writeString(directory.resolve("topoxy.yaml"), """
            mode: sidecar
            %s
            admin: {listen: '%s', applications: own}
            clusters:
              - listen: %s
                monitor.applications: %s
                upstream.command.config: %s
                topology.description.group.streams.topology.description.class: kafka
            """.formatted(
                        setting, shown.admin(), listen, monitors, write(properties)));
    }

    private RunningProxy start(String properties, String setting) throws Exception {
        return start(configure(properties, setting));
    }

    private static RunningProxy start(Path config) throws Exception {
        return RunningProxy.start(new ConfigLoader(directory, Map.of()).fromFile(config));
    }

    private void awaitOutput(String command, String... parts) {
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(run(command)).contains(parts));
    }

    private String run(String command) {
        return run(List.of((command + " --admin http://" + shown.admin()).split(" ", -1)));
    }

    /** Returns all output of a command, followed by its exit code. */
    private static String run(List<String> words) {
        try {
            return Command.named(words.get(0)).orElseThrow().run(words.subList(1, words.size()), Map.of()) + "exit 0";
        } catch (CommandException e) {
            return e.output() + e.getMessage() + "\nexit " + e.exitCode();
        }
    }
}
