package dev.topoxy.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.monitor.testkit.WebhookReceiver;
import dev.topoxy.monitor.testkit.WebhookReceiver.Received;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the crash of the demo to a webhook, and through Prometheus and Alertmanager with the documented configurations
 * to a chat. The proxy has the {@code memory} store.
 */
class AlertsIT {

    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String LINK = "https://topoxy.example.com/#/main/applications/invoices";

    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final String prometheus = "127.0.0.1:" + FreePorts.one();
    private final WebhookReceiver team = new WebhookReceiver();
    private final WebhookReceiver others = new WebhookReceiver();
    private final WebhookReceiver chat = new WebhookReceiver();
    private Path home;
    private Shell shell;
    private SelfSigned certificate;

    @BeforeEach
    void openShell(@TempDir Path directory) {
        home = directory;
        shell = new Shell(home);
        shell.assumeInstalled("prometheus", "prometheus-alertmanager");
        certificate = SelfSigned.make(home, "topoxy", "CN=topoxy", "ip:127.0.0.1");
    }

    @AfterEach
    void stopServers() {
        shell.close();
        List.of(team, others, chat).forEach(WebhookReceiver::close);
    }

    @Test
    @Timeout(900)
    void a_crash_is_reported_with_its_fix_and_only_its_end_resolves_it() throws Exception {
        KafkaArtifacts.streamsClassPath(KafkaArtifacts.V3_9);
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);
                ProxyProcess proxy =
                        ProxyProcess.withConfig(configure(cluster, ""), listen, home.resolve("proxy.log"))) {
            startMonitoring();
            addWebhooks(cluster, proxy);

            Instant crash = crash();
            assertReported(crash);
            assertThat(Files.readString(proxy.jvm().log())).doesNotContain(WebhookReceiver.KEY);

            // From now on, the webhook limits the rate, which must not keep the application from starting.
            team.respond(429, "rate_limited");
            restart(proxy);
            assertThat(chatLines()).singleElement().asString().startsWith("firing: invoices");

            recover(cluster);
            assertThat(chatLines()).hasSize(2).last().asString().startsWith("resolved: invoices");
            assertThat(team.messages())
                    .map(message -> message.path("event").asText())
                    .containsExactly("started", "ended");
            assertThat(others.requests()).isZero();
            assertThat(Files.readString(proxy.jvm().log()))
                    .contains("webhook.routes[0].url returned HTTP status 429")
                    .doesNotContain(WebhookReceiver.KEY);
        }
    }

    private Path configure(KafkaCluster cluster, String more) throws IOException {
        String configuration =
                """
            admin:
              listen: "%s"
              url: "https://topoxy.example.com"
              tls: {ssl.keystore.location: "%s", ssl.keystore.password: "%s"}
            clusters: [{bootstrap.servers: "%s", listen: "%s"}]
            """.formatted(admin, certificate.keystore(), SelfSigned.PASSWORD, cluster.bootstrap(), listen);
        return Files.writeString(home.resolve("topoxy.yaml"), configuration + more);
    }

    private void addWebhooks(KafkaCluster cluster, ProxyProcess proxy) throws IOException {
        configure(
                cluster,
                "webhook: {url: '%s', routes: [{applications: inv*, url: '%s'}]}".formatted(others.url(), team.url()));
        await().atMost(PATIENCE).until(() -> Files.readString(proxy.jvm().log()).contains("Applied the configuration"));
    }

    private void startMonitoring() throws IOException {
        String alertmanager = "127.0.0.1:" + FreePorts.one();
        shell.replace("topoxy:9190", admin);
        shell.replace("alertmanager:9093", alertmanager);
        shell.replace("/etc/prometheus/", "");
        shell.replace("/etc/alertmanager/", "");
        shell.replace("scrape_interval: 30s", "scrape_interval: 5s");
        // Otherwise Alertmanager could miss an alert that is resolved for a moment.
        shell.replace("group_interval: 1m", "group_interval: 1s");
        shell.write("topoxy-token", "unused");
        shell.write("ca.pem", certificate.certificatePem());
        shell.write("slack-url", chat.url().toString());
        shell.write("prometheus.yml", Example.find("docs/alerts.md", "scrape_configs:"));
        shell.write("alertmanager.yml", ExampleKind.ALERTMANAGER.texts().get(0));
        Files.copy(
                Example.ROOT.resolve("docs/monitoring/prometheus-alerts.yaml"), home.resolve("prometheus-alerts.yaml"));
        shell.startServer(
                "prometheus-alertmanager --config.file alertmanager.yml --storage.path alerts --cluster.listen-address="
                        + " --web.listen-address " + alertmanager,
                "Listening on");
        shell.startServer("prometheus --web.listen-address " + prometheus, "Server is ready");
    }

    /** Returns when the application's only thread has failed. */
    private Instant crash() {
        try (ChildJvm customers = example("Customers")) {
            awaitLine(customers, "Sending orders.");
            try (ChildJvm invoices = example("Invoices")) {
                awaitLine(invoices, "invoices: PENDING_ERROR");
                Instant crash = Instant.now();
                await().atMost(PATIENCE).until(() -> !team.received().isEmpty());
                return crash;
            }
        }
    }

    private void assertReported(Instant crash) {
        Received message = team.received().get(0);
        JsonNode problem = message.json().at("/problems/0");
        String title = problem.path("title").asText();
        assertThat(problem.path("kind").asText()).isEqualTo("record_too_large");
        assertThat(message.json().path("text").asText()).contains(title, "max.message.bytes", LINK);

        await().atMost(PATIENCE).until(() -> !chat.received().isEmpty());
        Received alert = chat.received().get(0);
        assertThat(alert.json().at("/attachments/0/text").asText()).contains(title, "max.message.bytes", LINK);

        Duration toWebhook = Duration.between(crash, message.time());
        Duration toChat = Duration.between(crash, alert.time());
        System.out.println("From the crash to the webhook: " + toWebhook + ", through Alertmanager: " + toChat);
    }

    /** Returns when the rules have seen the proxy down, then without a verdict, and then with a verdict of its own. */
    private void restart(ProxyProcess proxy) {
        proxy.stop();
        awaitResult("absent(topoxy:known)");
        proxy.restart();
        awaitResult("topoxy:found{group=\"invoices\", kind=\"stopped\"}");
    }

    private void recover(KafkaCluster cluster) throws Exception {
        try (Admin client = cluster.admin()) {
            var changelog = new ConfigResource(ConfigResource.Type.TOPIC, "invoices-items-changelog");
            var raise = new AlterConfigOp(new ConfigEntry("max.message.bytes", "1000000"), AlterConfigOp.OpType.SET);
            client.incrementalAlterConfigs(Map.of(changelog, List.of(raise)))
                    .all()
                    .get();
        }
        try (ChildJvm invoices = example("Invoices")) {
            awaitLine(invoices, "invoices: RUNNING");
            await().atMost(PATIENCE).until(() -> team.requests() > 1);
            team.respond(200, "ok");
            await().atMost(PATIENCE).until(() -> chatLines().size() > 1);
            await().atMost(PATIENCE).until(() -> team.received().size() > 1);
        }
    }

    /** Returns the state and summary of each alert that the chat has got. */
    private List<String> chatLines() {
        return chat.messages().stream()
                .flatMap(message -> message.at("/attachments/0/text").asText().lines())
                .filter(line -> line.matches("(firing|resolved): .*"))
                .toList();
    }

    private void awaitResult(String query) {
        String command = "curl -sS http://" + prometheus + "/api/v1/query --data-urlencode 'query=" + query + "'";
        await(query)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> shell.run(command).contains("\"value\""));
    }

    private ChildJvm example(String name) {
        Path log = home.resolve(name + "-" + System.nanoTime() + ".log");
        return ChildJvm.start(new ChildJvm.Command(
                name,
                KafkaArtifacts.streamsClassPath(KafkaArtifacts.V3_9),
                ChildJvm.shortLived(
                        "-Xmx128m", "-Djava.io.tmpdir=" + home, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"),
                Example.ROOT.resolve("examples/shop/" + name + ".java").toString(),
                List.of(),
                log,
                log,
                Map.of("BOOTSTRAP_SERVERS", listen)));
    }

    private static void awaitLine(ChildJvm application, String line) {
        await(line)
                .atMost(PATIENCE)
                .until(() -> Files.readAllLines(application.log()).contains(line));
    }
}
