package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a plugin only receives names of clients that the broker has authenticated. */
class IdentityIT {

    private static final String INPUT = "input";
    private static final String GROUP = "identified";
    static final int REAUTHENTICATE_AFTER_MS = 2_000;

    /** A listener whose logins last, for raw clients. They do not log in again when their session expires. */
    static final String LASTING = "LASTING";

    private static KafkaCluster cluster;
    private static RecordingPluginProxy proxy;
    private static RecordingPluginProxy reauthenticating;

    @BeforeAll
    static void start() throws Exception {
        cluster = SharedBrokers.of(spec());
        cluster.createTopics(2, INPUT);
        proxy = RecordingPluginProxy.inFrontOf(cluster.bootstrap(LASTING), Map.of());
        reauthenticating = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of());
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            client.login("admin", "admin-secret");
            assertThat(RawMember.of(client, GROUP, "member").join(INPUT).errorCode())
                    .isZero();
        }
    }

    /** Returns a broker on which all users have all permissions, because these tests are about authentication only. */
    static ClusterSpec spec() {
        BrokerSasl sasl = new BrokerSasl(
                Map.of("admin", "admin-secret", "alice", "alice-secret"),
                Map.of("admin", "admin-secret", "alice", "alice-secret"),
                Set.of("admin", "alice", "carol"));
        String plain = "org.apache.kafka.common.security.plain.PlainLoginModule required"
                + " user_admin=\"admin-secret\" user_alice=\"alice-secret\";";
        String scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;";
        String bearer = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                + " unsecuredLoginStringClaim_sub=\"broker\";";
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(sasl)
                .withProperty("allow.everyone.if.no.acl.found", "true")
                .withProperty("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER")
                .withProperty("listener.name.client.oauthbearer.sasl.jaas.config", bearer)
                .withProperty("connections.max.reauth.ms", Integer.toString(REAUTHENTICATE_AFTER_MS))
                .withListener(LASTING)
                .withProperty(
                        "listener.security.protocol.map",
                        "CLIENT:SASL_PLAINTEXT,LASTING:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("listener.name.lasting.plain.sasl.jaas.config", plain)
                .withProperty("listener.name.lasting.scram-sha-256.sasl.jaas.config", scram)
                .withProperty("listener.name.lasting.scram-sha-512.sasl.jaas.config", scram)
                .withProperty("listener.name.lasting.oauthbearer.sasl.jaas.config", bearer)
                .withProperty("listener.name.lasting.connections.max.reauth.ms", "600000");
    }

    @AfterAll
    static void stop() {
        proxy.close();
        reauthenticating.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void a_plugin_receives_the_name_of_the_authenticated_user(String mechanism) {
        String line = describedBy(login(mechanism, "alice", "alice-secret"), "client-of-" + mechanism);

        assertThat(line)
                .contains(
                        " principal=User:alice ",
                        " address=127.0.0.1 ",
                        " listener=recorded ",
                        " protocol=SASL_PLAINTEXT ",
                        " client=client-of-" + mechanism + " ",
                        " api=89 ",
                        " version=1 ");
    }

    @Test
    void the_name_of_an_OAUTHBEARER_client_is_the_subject_of_its_token() {
        assertThat(describedBy(login("OAUTHBEARER", "carol", ""), "bearer"))
                .contains(" principal=User:carol ", " protocol=SASL_PLAINTEXT ");
    }

    @Test
    void clients_without_a_login_are_anonymous() {
        try (RecordingPluginProxy open =
                RecordingPluginProxy.inFrontOf(cluster.bootstrap(KafkaBroker.INTERNAL), Map.of())) {
            Map<String, Object> settings = Map.of("bootstrap.servers", open.bootstrap(), "client.id", "nobody");
            describe(settings);

            assertThat(open.record("get", GROUP).get(0))
                    .contains(" principal=User:ANONYMOUS ", " protocol=PLAINTEXT ", " client=nobody ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
    void a_plugin_never_receives_the_name_of_a_rejected_login(String mechanism) {
        Map<String, Object> settings = new HashMap<>(login(mechanism, "mallory", "guessed"));
        settings.put("bootstrap.servers", proxy.bootstrap());

        assertThatThrownBy(() -> describe(settings)).hasRootCauseInstanceOf(SaslAuthenticationException.class);
        assertThat(proxy.record()).noneMatch(line -> line.contains("mallory"));
    }

    @Test
    void a_request_before_the_login_is_not_passed_to_the_plugin() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            client.send(RawMember.of(client, "before-login", "member").pushRequest(RawMember.describing(INPUT)), 0);

            assertThat(client.isClosedByPeer()).isTrue();
        }
        assertThat(proxy.record()).noneMatch(line -> line.contains("before-login"));
    }

    @Test
    void a_plugin_receives_the_version_and_correlation_id_of_the_request() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            client.login("alice", "alice-secret");
            RawMember member = RawMember.of(client, "numbered", "member");
            member.join(INPUT);
            int correlationId = client.send(member.pushRequest(RawMember.describing(INPUT)), 0);
            assertThat(member.readPush().errorCode()).isZero();

            assertThat(proxy.record("set", "numbered"))
                    .singleElement()
                    .asString()
                    .contains(" client=raw-client ", " api=93 ")
                    .endsWith(" version=0 correlation=" + correlationId);
            assertThat(proxy.record("requires", "numbered").get(0)).contains(" api=88 ", " version=1 ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"})
    void a_client_keeps_its_name_after_reauthentication(String mechanism) throws Exception {
        String clientId = "again-and-again-by-" + mechanism;
        Map<String, Object> settings = new HashMap<>(login(mechanism, "alice", "alice-secret"));
        settings.put("bootstrap.servers", reauthenticating.bootstrap());
        settings.put("client.id", clientId);
        try (Admin admin = Admin.create(settings)) {
            await().until(() -> {
                NativeTopology.describe(admin, GROUP);
                return hasReauthenticated(admin);
            });
            NativeTopology.describe(admin, GROUP);
        }
        assertThat(reauthenticating.record("get", GROUP))
                .filteredOn(line -> line.contains(" client=" + clientId + " "))
                .hasSizeGreaterThan(1)
                .allMatch(line -> line.contains(" principal=User:alice "));
    }

    private static boolean hasReauthenticated(Admin admin) {
        return admin.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                .anyMatch(metric -> (Double) metric.getValue().metricValue() > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512", "OAUTHBEARER"})
    void reauthentication_with_another_name_is_rejected_and_not_passed_to_the_plugin(String mechanism)
            throws Exception {
        String clientId = "renamed-by-" + mechanism;
        try (RawClient client = RawClient.connect(proxy.bootstrap(), clientId)) {
            RawLogin login = new RawLogin(client, mechanism);
            assertThat(login.as("alice", "alice-secret").errorCode()).isZero();
            client.call(describeRequest(), 1);

            SaslAuthenticateResponseData rejection = login.as("admin", "admin-secret");

            assertThat(Errors.forCode(rejection.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(rejection.errorMessage()).contains("Cannot change principals");
            assertThat(client.isClosedByPeer()).isTrue();
        }
        assertThat(proxy.record("get", GROUP))
                .filteredOn(line -> line.contains(" client=" + clientId + " "))
                .singleElement()
                .asString()
                .contains(" principal=User:alice ");
    }

    private static StreamsGroupDescribeRequestData describeRequest() {
        return new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP)).setIncludeTopologyDescription(true);
    }

    private static Map<String, String> login(String mechanism, String user, String password) {
        return switch (mechanism) {
            case "PLAIN" -> BrokerSasl.plainClient(user, password);
            case "OAUTHBEARER" -> BrokerSasl.unsecuredBearerClient(user);
            default -> BrokerSasl.scramClient(mechanism, user, password);
        };
    }

    /** Describes the group with these client settings, and returns the recorded call of the plugin. */
    private static String describedBy(Map<String, String> login, String clientId) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("bootstrap.servers", proxy.bootstrap());
        settings.put("client.id", clientId);
        describe(settings);
        List<String> lines = proxy.record("get", GROUP).stream()
                .filter(line -> line.contains(" client=" + clientId + " "))
                .toList();
        assertThat(lines).hasSize(1);
        return lines.get(0);
    }

    private static void describe(Map<String, Object> settings) {
        try (Admin admin = Admin.create(settings)) {
            NativeTopology.describe(admin, GROUP);
        }
    }
}
