package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a proxy that logs in with tokens, or whose credentials change. The user {@code visitor} has no ACL. */
class UpstreamTokenIT {

    private static final String TOPIC = "by-token";
    private static final String CLIENT_SECRET = "issuers-secret";

    /** The proxy may log in again as late as at 95 % of this. The rest must cover a pause of a busy machine. */
    private static final int TOKEN_SECONDS = 30;

    private static final String MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";

    @TempDir
    static Path directory;

    private static TokenIssuer issuer;
    private static KafkaCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TokenIssuer(CLIENT_SECRET, Duration.ofSeconds(TOKEN_SECONDS));
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(new BrokerSasl(Map.of("admin", "admin-secret"), Map.of(), Set.of("admin", "carol"))
                        .withPlainUser("visitor", "visitor-secret"))
                .withProperty("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER")
                .withProperty("listener.name.client.oauthbearer.sasl.jaas.config", MODULE + " required;")
                .withProperty(
                        "listener.name.client.oauthbearer.sasl.server.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")
                .withProperty("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
                .withProperty("connections.max.reauth.ms", "60000")
                .withJvmArgs(ChildJvm.shortLived(
                        "-Xmx256m", "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + issuer.keysUrl())));
        cluster.createTopics(1, TOPIC);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        issuer.close();
    }

    @Test
    void an_application_keeps_running_when_tokens_of_the_proxy_expire() throws Exception {
        int port = FreePorts.consecutive(2);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                clusters:
                  - name: token
                    bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    brokers: {ports: %d-%d}
                    upstream:
                      sasl:
                        sasl.mechanism: OAUTHBEARER
                        sasl.oauthbearer.token.endpoint.url: %s
                        sasl.oauthbearer.client.credentials.client.id: topoxy
                        sasl.oauthbearer.client.credentials.client.secret: %s
                """.formatted(
                        cluster.bootstrap(), port, port + 1, port + 1, issuer.tokenUrl(), CLIENT_SECRET));
        Path log = Workspace.target("logs").resolve("token-proxy.log");
        try (ProxyProcess proxy = ProxyProcess.start(
                List.of("--config", config.toString()),
                Map.of("TOPOXY_LOG_LEVEL", "TRACE"),
                "127.0.0.1:" + port,
                log)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", proxy.bootstrap(), "retries", "0"),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.send(new ProducerRecord<>(TOPIC, "first")).get(30, TimeUnit.SECONDS);
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TOKEN_SECONDS + 1);
                while (System.nanoTime() < end) {
                    sent.add(producer.send(new ProducerRecord<>(TOPIC, "next")));
                    TimeUnit.MILLISECONDS.sleep(20);
                }
                for (Future<RecordMetadata> each : sent) {
                    each.get(30, TimeUnit.SECONDS);
                }
            }
            assertThat(issuer.requests()).isGreaterThan(1);
            assertThat(Files.readString(log))
                    .contains("logged in to the broker again")
                    .doesNotContain(CLIENT_SECRET, TokenIssuer.TOKEN_HEADER);
        }
    }

    @Test
    void the_proxy_acts_as_the_user_in_its_file_also_after_the_broker_or_the_token_endpoint_has_failed()
            throws Exception {
        Path file = writeLogin(BrokerSasl.plainClient("visitor", "visitor-secret"));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.one();
        Path config = Files.writeString(
                directory.resolve("changing.yaml"), """
                admin: {listen: '%s'}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    upstream: {client.credentials.file: '%s'}
                    topology.description: {group.streams.topology.description.class: memory}
                """.formatted(admin, cluster.bootstrap(), listen, file));
        try (ProxyProcess unusedProxy =
                ProxyProcess.withConfig(config, listen, Workspace.target("logs").resolve("changing-login.log"))) {
            assertThat(topicsAt(listen)).isEmpty();

            cluster.broker().suspend();
            try {
                writeLogin(BrokerSasl.plainClient("admin", "admin-secret"));
                awaitFailedConnection(HostPort.parse(listen));
                writeLogin(BrokerSasl.plainClient("visitor", "visitor-secret"));
            } finally {
                cluster.broker().resume();
            }
            assertThat(topicsAt(listen))
                    .as("after a change that was taken back")
                    .isEmpty();

            issuer.accept("not yet");
            try {
                writeLogin(tokenClient());
                assertThat(topicsAt(listen)).isEmpty();
            } finally {
                issuer.accept(CLIENT_SECRET);
            }
            await().pollInterval(Duration.ofSeconds(2))
                    .until(() -> topicsAt(listen).contains(TOPIC));
            assertThat(Scrape.of(admin).sum("topoxy_credentials_renewal_failures_total"))
                    .isPositive();
        }
    }

    @Test
    void the_store_follows_its_file_although_the_previous_credentials_still_work() throws Exception {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("idle.yaml"), """
                admin: {listen: '127.0.0.1:%d'}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    upstream: {command.config: '%s'}
                    monitor.applications: false
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: of-idle-store}
                """.formatted(
                        FreePorts.one(),
                        cluster.bootstrap(),
                        listen,
                        writeLogin(BrokerSasl.plainClient("admin", "admin-secret"))));
        Path log = Workspace.target("logs").resolve("idle-store.log");
        try (ProxyProcess unusedProxy = ProxyProcess.withConfig(config, listen, log)) {
            await().until(() -> Files.readString(log).contains("Topic of-idle-store has been read"));

            writeLogin(tokenClient());

            await().until(() -> Files.readString(log).contains("Renewed the credentials"));
        }
    }

    @Test
    void commands_use_the_oauth_client_of_the_store() throws Exception {
        var store = new StringJoiner(", ", "{", "}");
        tokenClient().forEach((key, value) -> store.add("client." + key + ": '" + value + "'"));
        Path config = Files.writeString(directory.resolve("store.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    upstream: {command.config: '%s'}
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: %s
                """.formatted(
                        cluster.bootstrap(),
                        FreePorts.consecutive(ProxyProcess.PORTS),
                        writeLogin(BrokerSasl.plainClient("admin", "admin-secret")),
                        store));
        try (Admin admin = cluster.admin()) {
            var topic = new NewTopic("__topoxy_topologies", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(topic)).all().get();
        }

        assertThat(topoxy(1, "move-groups", "--config", config.toString(), "--groups", "*", "--to", "orders"))
                .contains("has no group of this cluster");
        topoxy(0, "doctor", "--config", config.toString());
    }

    /** Runs a command in its own JVM, because the token endpoints that Kafka may open are a system property. */
    private static String topoxy(int exitCode, String... arguments) throws IOException {
        Path program = Workspace.distribution().resolve("bin/topoxy");
        List<String> line = new ArrayList<>(List.of(program.toString()));
        line.addAll(List.of(arguments));
        Path log = directory.resolve(arguments[0] + ".log");
        try (ChildJvm command =
                ChildJvm.startScript(arguments[0], line, Map.of("JAVA_HOME", System.getProperty("java.home")), log)) {
            assertThat(command.exitCode(120)).as(command::logTail).isEqualTo(exitCode);
            return Files.readString(log);
        }
    }

    private static Map<String, String> tokenClient() {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.jaas.config",
                MODULE + " required;",
                "sasl.oauthbearer.token.endpoint.url",
                issuer.tokenUrl(),
                "sasl.oauthbearer.client.credentials.client.id",
                "topoxy",
                "sasl.oauthbearer.client.credentials.client.secret",
                CLIENT_SECRET);
    }

    private static Path writeLogin(Map<String, String> settings) throws IOException {
        return Files.write(
                directory.resolve("client.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
    }

    private static Set<String> topicsAt(String address) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            return admin.listTopics().names().get();
        }
    }

    /** Sends an ApiVersions request, and waits until the proxy has given up on the broker. */
    private static void awaitFailedConnection(HostPort proxy) throws IOException {
        try (var client = new Socket(proxy.host(), proxy.port())) {
            client.setSoTimeout(120_000);
            client.getOutputStream().write(new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1});
            assertThat(client.getInputStream().read()).isNegative();
        } catch (SocketException reset) {
            // The proxy has closed the connection without reading the request.
        }
    }
}
