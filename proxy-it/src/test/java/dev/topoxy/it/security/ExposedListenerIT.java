package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a gateway admits no client that the broker keeps out. The gateway binds only the loopback interface, and
 * declares a load balancer that other machines reach.
 */
class ExposedListenerIT {

    private static final String MUTUAL = "MUTUAL";
    private static final String TOPIC = "secret";
    private static final String EXPOSED =
            "proxy.protocol: allowed, advertised: '192.0.2.1:19092', allow.hidden.addresses: true, ";
    private static final String DISABLED_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    private static final String OTHER_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

    @TempDir
    static Path directory;

    /** The key of the broker and of the gateway's listener, and the CA of all clients. */
    private static SelfSigned ca;

    private static Path ofTopoxy;
    private static Path ofStranger;
    private static String disablesSuite;
    private static KafkaCluster cluster;

    private final int port = FreePorts.consecutive(2);
    private final String listen = "127.0.0.1:" + port;

    @BeforeAll
    static void start() throws Exception {
        ca = SelfSigned.make(directory, "ca", "CN=ca", "ip:127.0.0.1", List.of("-keyalg", "EC", "-ext", "bc:c"));
        ofTopoxy = ca.issue("topoxy", "CN=topoxy", "dns:topoxy");
        ofStranger = ca.issue("stranger", "CN=stranger", "dns:stranger");
        disablesSuite = disabling(DISABLED_SUITE);
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin())
                .withListener(MUTUAL)
                .withJvmArgs(List.of(disablesSuite))
                .withProperty(
                        "listener.security.protocol.map",
                        "CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,CLIENT:SASL_SSL,MUTUAL:SSL")
                .withProperty("super.users", "User:ANONYMOUS;User:admin;User:CN=topoxy")
                .withProperty("listener.name.mutual.ssl.client.auth", "required")
                .withProperty("ssl.keystore.location", ca.keystore().toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD)
                .withProperty("ssl.truststore.location", ca.truststore().toString())
                .withProperty("ssl.truststore.password", SelfSigned.PASSWORD));
        cluster.createTopics(1, TOPIC);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void a_client_without_a_certificate_gets_topoxys_only_if_a_setting_says_so() throws Exception {
        String gateway = listenerTls("") + ", " + lendsCertificate();

        assertThatThrownBy(() -> describe(cluster.bootstrap(MUTUAL), tlsClient()))
                .isInstanceOf(ExecutionException.class);
        assertRefused(EXPOSED + gateway, "'upstream.client.login: shared-certificate'");

        try (ProxyProcess proxy = start(gateway + ", upstream.client.login: shared-certificate", "")) {
            describe(proxy.bootstrap(), tlsClient());
        }
    }

    @Test
    void a_trusted_certificate_without_acls_does_not_get_topoxys_principal() {
        Map<String, Object> stranger = tlsClient();
        stranger.put("ssl.keystore.location", ofStranger.toString());
        stranger.put("ssl.keystore.password", SelfSigned.PASSWORD);
        String requiresCertificates = ", ssl.client.auth: required, ssl.truststore.location: '" + ca.pem() + "'";

        assertThatThrownBy(() -> describe(cluster.bootstrap(MUTUAL), stranger))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        assertRefused(EXPOSED + listenerTls(requiresCertificates) + ", " + lendsCertificate(), "trusted certificate");
    }

    @Test
    void a_password_needs_tls_as_it_does_at_the_broker() throws Exception {
        Map<String, Object> plaintext = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
        Map<String, Object> encrypted = new HashMap<>(plaintext);
        encrypted.putAll(tlsClient());
        encrypted.put("security.protocol", "SASL_SSL");
        plaintext.put("default.api.timeout.ms", "3000");
        plaintext.put("request.timeout.ms", "3000");

        describe(cluster.bootstrap(), encrypted);
        assertThatThrownBy(() -> describe(cluster.bootstrap(), plaintext)).isInstanceOf(ExecutionException.class);
        assertRefused(
                EXPOSED
                        + "bootstrap.servers: '%s', upstream.tls: {ssl.truststore.location: '%s'}"
                                .formatted(cluster.bootstrap(), ca.pem()),
                "'allow.plaintext: true'");
    }

    @Test
    void a_cipher_suite_that_java_has_disabled_is_refused_as_by_the_broker() throws Exception {
        try (ProxyProcess proxy = start(listenerTls("") + ", " + lendsCertificate(), disablesSuite)) {
            for (String server : List.of(cluster.bootstrap(), proxy.bootstrap())) {
                handshake(server, "TLSv1.2", OTHER_SUITE);
                assertThatThrownBy(() -> handshake(server, "TLSv1.2", DISABLED_SUITE), server)
                        .isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void a_version_of_tls_that_java_has_disabled_is_refused() throws Exception {
        try (ProxyProcess proxy = start(listenerTls("") + ", " + lendsCertificate(), disabling("TLSv1.2"))) {
            handshake(proxy.bootstrap(), "TLSv1.3", "TLS_AES_128_GCM_SHA256");
            assertThatThrownBy(() -> handshake(proxy.bootstrap(), "TLSv1.2", OTHER_SUITE))
                    .isInstanceOf(SSLException.class);
        }
    }

    /** Returns the Java option that disables an algorithm. */
    private static String disabling(String algorithm) throws IOException {
        return "-Djava.security.properties="
                + Files.writeString(
                        directory.resolve(algorithm + ".security"), "jdk.tls.disabledAlgorithms=" + algorithm);
    }

    private static String listenerTls(String more) {
        return "tls: {ssl.keystore.location: '%s', ssl.keystore.password: %s%s}"
                .formatted(ca.keystore(), SelfSigned.PASSWORD, more);
    }

    private static String lendsCertificate() {
        return "bootstrap.servers: '%s', upstream.tls: {ssl.truststore.location: '%s', ssl.keystore.location: '%s', ssl.keystore.password: %s}"
                .formatted(cluster.bootstrap(MUTUAL), ca.pem(), ofTopoxy, SelfSigned.PASSWORD);
    }

    private ProxyProcess start(String settings, String javaOption) throws IOException {
        Path config = Files.writeString(
                directory.resolve(port + ".yaml"),
                "admin.listen: none\nclusters: [{listen: '%s', brokers.ports: %d-%<d, %s}]"
                        .formatted(listen, port + 1, settings));
        return ProxyProcess.start(
                List.of("--config", config.toString()),
                Map.of("TOPOXY_JVM_OPTS", javaOption),
                listen,
                Workspace.target("logs").resolve("exposed-listener-" + port + ".log"));
    }

    private void assertRefused(String settings, String reason) {
        assertThatThrownBy(() -> start(settings, "").close())
                .hasMessageContainingAll("can be reached from other machines", reason);
    }

    private static Map<String, Object> tlsClient() {
        return new HashMap<>(Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.location",
                ca.truststore().toString(),
                "ssl.truststore.password",
                SelfSigned.PASSWORD));
    }

    /** Describes the topic, which needs an ACL. */
    private static void describe(String bootstrap, Map<String, Object> settings) throws Exception {
        settings.put("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(settings)) {
            assertThat(admin.describeTopics(List.of(TOPIC)).allTopicNames().get())
                    .containsOnlyKeys(TOPIC);
        }
    }

    private static void handshake(String server, String protocol, String suite) throws Exception {
        try (SSLSocket socket = (SSLSocket) HttpClientTls.context(Optional.of(ca.pem()), Optional.empty())
                .getSocketFactory()
                .createSocket("127.0.0.1", Integer.parseInt(server.substring(server.lastIndexOf(':') + 1)))) {
            socket.setEnabledProtocols(new String[] {protocol});
            socket.setEnabledCipherSuites(new String[] {suite});
            socket.startHandshake();
        }
    }
}
