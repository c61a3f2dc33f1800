package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.CommandScreen;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests ACLs that name a host. The broker sees the gateway at 127.0.0.1, and alice connects from 127.0.0.2. The gateway
 * binds only the loopback interface, and counts as reachable because it declares a load balancer. That name is missing from
 * the gateway's hosts file, so {@code doctor} cannot connect to it, and no DNS server is asked.
 */
class HostAclsIT {

    private static final String TOPIC = "orders";
    private static final String PASSWORD = "secret";
    private static final String ALICES_HOST = "127.0.0.2";
    private static final String EXPOSED = "proxy.protocol: allowed, advertised: 'balancer.invalid:19092'";
    private static final String ACCEPTED = "allow.hidden.addresses: true";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static int brokerPort;
    private static Admin admin;
    private static Map<String, String> withoutDns;

    private final int port = FreePorts.consecutive(2);
    private final List<AclBinding> created = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        withoutDns = Map.of("TOPOXY_JVM_OPTS", "-Djdk.net.hosts.file=" + hosts);
        BrokerSasl users = BrokerSasl.withAdmin();
        for (String user : List.of("topoxy", "alice", "bob")) {
            users = users.withPlainUser(user, PASSWORD);
        }
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_4)
                .withSasl(users)
                .withProperty("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER")
                .withProperty("listener.name.client.oauthbearer.sasl.jaas.config", OAUTH));
        cluster.createTopics(1, TOPIC);
        brokerPort = HostPort.parse(cluster.bootstrap()).port();
        admin = cluster.admin();
        createAndAwait(new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:topoxy", "*", DESCRIBE, ALLOW)));
    }

    @AfterEach
    void deleteAcls() throws Exception {
        for (AclBinding acl : created) {
            admin.deleteAcls(List.of(acl.toFilter())).all().get();
            await().until(() ->
                    admin.describeAcls(acl.toFilter()).values().get().isEmpty());
        }
    }

    @AfterAll
    static void stop() {
        try (KafkaCluster brokers = cluster) {
            admin.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"*, unrelated, PLAIN", "eve, orders, OAUTHBEARER"})
    void a_deny_acl_that_does_not_concern_a_client_does_not_stop_it(String user, String topic, String mechanism)
            throws Exception {
        create(ALLOW, "alice", "*", TOPIC);
        create(DENY, user, ALICES_HOST, topic);

        assertThat(describeTopic(brokerPort, mechanism)).as("directly").isEqualTo(Errors.NONE);
        try (ProxyProcess unused = start(EXPOSED, ACCEPTED, login("topoxy"))) {
            assertThat(describeTopic(port, mechanism)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void clients_with_their_own_passwords_do_not_wait_for_topoxys_token() throws Exception {
        create(ALLOW, "alice", "*", TOPIC);
        assertThat(describeTopic(brokerPort, "PLAIN")).as("directly").isEqualTo(Errors.NONE);

        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Path credentials = Files.writeString(
                    directory.resolve("silent.properties"), """
                    security.protocol=SASL_PLAINTEXT
                    sasl.mechanism=OAUTHBEARER
                    sasl.jaas.config=%s
                    sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
                    sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:%d/token
                    sasl.oauthbearer.client.credentials.client.id=topoxy
                    sasl.oauthbearer.client.credentials.client.secret=secret
                    sasl.login.read.timeout.ms=900000
                    """.formatted(OAUTH, silent.getLocalPort()));
            try (ProxyProcess proxy = start("upstream.command.config: '" + credentials + "'")) {
                assertThat(describeTopic(port, "PLAIN")).isEqualTo(Errors.NONE);

                Map<String, Object> alice = new HashMap<>(BrokerSasl.plainClient("alice", PASSWORD));
                alice.put("bootstrap.servers", proxy.bootstrap());
                try (var producer = new KafkaProducer<>(alice, new StringSerializer(), new StringSerializer())) {
                    assertThat(producer.send(new ProducerRecord<>(TOPIC, "first"))
                                    .get()
                                    .hasOffset())
                            .isTrue();
                }
            }
        }
    }

    @Test
    void a_gateway_that_would_evade_a_deny_acl_does_not_start_whatever_its_credentials() throws Exception {
        create(ALLOW, "alice", "*", TOPIC);
        create(DENY, "alice", ALICES_HOST, TOPIC);

        assertThat(describeTopic(brokerPort, "PLAIN")).as("directly").isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertRefused(EXPOSED);
        assertRefused(EXPOSED, login("bob"));
        assertThat(doctor(login("topoxy")))
                .containsPattern("no host ACLs .*DENY .*User:alice .*" + ALICES_HOST)
                .endsWith("exit 1");
        assertThat(doctorOfExposedGateway(login("bob"))).containsPattern("(?m)^no +host ACLs .*may not read");
        assertThat(doctorOfExposedGateway("")).containsPattern("(?m)^no +host ACLs .*no credentials");
        assertThat(doctor()).containsPattern("unknown host ACLs .*Describe on the cluster");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1", "127.0.0.0/31"})
    void a_gateway_that_would_lend_an_allow_acl_for_its_host_does_not_start(String host) throws Exception {
        create(ALLOW, "alice", host, TOPIC);

        assertThat(describeTopic(brokerPort, "PLAIN")).as("directly").isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertRefused(EXPOSED, login("topoxy"));
        assertThat(doctor(login("topoxy")))
                .containsPattern("no host ACLs .*ALLOW .*User:alice .*" + host)
                .endsWith("exit 1");
    }

    @Test
    void doctor_passes_if_no_acl_names_a_host() throws Exception {
        create(DENY, "alice", "*", TOPIC);

        assertThat(doctor(login("topoxy"))).contains("yes host ACLs").endsWith("exit 0");
    }

    @Test
    void doctor_passes_for_a_sidecar_on_the_loopback_interface() throws Exception {
        create(DENY, "alice", ALICES_HOST, TOPIC);

        assertThat(doctor(config("sidecar", login("topoxy"))))
                .doesNotContain("host ACLs")
                .endsWith("exit 0");
    }

    private static String login(String user) {
        return "upstream: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: PLAIN, sasl.username: %s, sasl.password: %s}"
                .formatted(user, PASSWORD);
    }

    private Path config(String mode, String... settings) throws IOException {
        return Files.writeString(
                directory.resolve(port + ".yaml"),
                "mode: %s\nclusters: [{bootstrap.servers: '%s', listen: '127.0.0.1:%d', brokers.ports: {0: %d}, %s}]"
                        .formatted(mode, cluster.bootstrap(), port, port + 1, String.join(", ", settings)));
    }

    private ProxyProcess start(String... settings) throws IOException {
        return ProxyProcess.start(
                List.of("--config", config("gateway", settings).toString()),
                withoutDns,
                "127.0.0.1:" + port,
                Workspace.target("logs").resolve("host-acls-" + port + ".log"));
    }

    private void assertRefused(String... settings) {
        assertThatThrownBy(() -> start(settings).close())
                .hasMessageContainingAll("can be reached from other machines", "'" + ACCEPTED + "'");
    }

    private String doctor(String... settings) throws IOException {
        return doctor(config("gateway", settings));
    }

    private String doctorOfExposedGateway(String login) throws IOException {
        Path config = config("gateway", EXPOSED, ACCEPTED, login);
        return ImageRuntime.run("doctor", List.of("--config", config.toString()), withoutDns);
    }

    private static String doctor(Path config) {
        return CommandScreen.of("doctor", "--config", config.toString());
    }

    /** Describes the topic as alice, from her host. */
    private static Errors describeTopic(int port, String mechanism) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(ALICES_HOST), 0);
        try (RawClient client = RawClient.over(socket, "host-acls")) {
            var login = mechanism.equals("PLAIN") ? client.login("alice", PASSWORD) : loginWithToken(client);
            assertThat(login.errorCode()).isZero();
            var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(TOPIC)));
            MetadataResponseData response = client.call(request, 12).as(MetadataResponseData.class);
            return Errors.forCode(response.topics().find(TOPIC).errorCode());
        }
    }

    /** Sends an unsigned token, which the broker's default validator accepts. */
    private static SaslAuthenticateResponseData loginWithToken(RawClient client) throws IOException {
        String claims = "{\"sub\":\"alice\",\"exp\":%d}".formatted(Instant.now().getEpochSecond() + 3600);
        String message = "n,,\1auth=Bearer %s.%s.\1\1".formatted(base64("{\"alg\":\"none\"}"), base64(claims));
        client.call(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
        return client.call(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8)), 2)
                .as(SaslAuthenticateResponseData.class);
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private void create(AclPermissionType permission, String user, String host, String topic) throws Exception {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, ALL, permission));
        created.add(acl);
        createAndAwait(acl);
    }

    private static void createAndAwait(AclBinding acl) throws Exception {
        admin.createAcls(List.of(acl)).all().get();
        await().until(() -> admin.describeAcls(acl.toFilter()).values().get().contains(acl));
    }
}
