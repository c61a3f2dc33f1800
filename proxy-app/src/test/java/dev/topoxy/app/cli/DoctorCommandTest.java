package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.wire.Messages;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.monitor.share.fleet.Mode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DoctorCommandTest {

    private static final String WITHOUT_MONITORING = "monitor.applications: false";

    private static CommandException failure(String... arguments) {
        return catchThrowableOfType(
                CommandException.class, () -> new DoctorCommand().run(List.of(arguments), Map.of()));
    }

    @Test
    void a_cluster_that_cannot_be_reached_ends_the_examination() {
        CommandException failure = failure("--bootstrap-servers", "127.0.0.1:" + FreePorts.consecutive(1));

        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.output()).hasLineCount(3).contains("does not respond", "Fix: check the address");
    }

    @Test
    void the_port_of_a_controller_is_named_even_after_a_broker_that_responds() throws Exception {
        var ofController = new ApiVersionsResponseData();
        ApiKeys.controllerApis().forEach(api -> ofController.apiKeys().add(new ApiVersion().setApiKey(api.id)));
        try (ServerSocket broker = respondingOnce(broker(30, 1));
                ServerSocket controller = respondingOnce(ofController)) {
            String address = "127.0.0.1:" + controller.getLocalPort();

            assertThat(failure("--bootstrap-servers", "127.0.0.1:" + broker.getLocalPort() + "," + address)
                            .output())
                    .contains(address + " is the port of a KRaft controller")
                    .doesNotContain("upgrade");
        }
    }

    private static ServerSocket respondingOnce(ApiVersionsResponseData response) throws IOException {
        var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        new Thread(() -> {
                    try (Socket client = server.accept()) {
                        var in = new DataInputStream(client.getInputStream());
                        RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                        ByteBuf frame = Messages.responseFrame(
                                UnpooledByteBufAllocator.DEFAULT,
                                header.apiKey(),
                                header.apiVersion(),
                                header.correlationId(),
                                response);
                        byte[] bytes = ByteBufUtil.getBytes(frame);
                        frame.release();
                        client.getOutputStream().write(bytes);
                    } catch (IOException e) {
                        // The test has ended.
                    }
                })
                .start();
        return server;
    }

    @Test
    void an_invalid_configuration_has_the_exit_code_of_check() {
        assertThat(failure("--command-config", "missing.properties").exitCode()).isEqualTo(2);
    }

    @Test
    void deployments_on_kafka_4_2_only_fail_if_they_are_enabled_without_a_stated_version() throws Exception {
        assertThat(failuresOn42("topology.changes: reject")).isEmpty();
        assertThat(failuresOn42("topology.changes: allow")).containsExactly("deployments");
        assertThat(failuresOn42("topology.changes: allow, topology.changes.min.broker.version: 4.2.1"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"27, upgrade the brokers to Kafka 4.2", "29, streams.version=1"})
    void the_streams_protocol_is_only_recommended_for_brokers_on_which_it_is_fit_for_production(short level, String fix)
            throws Exception {
        assertThat(new FeatureChecks(cluster("name: main"), broker(level, 0)).findings())
                .filteredOn(finding -> finding.subject().equals("streams protocol"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.fix()).contains(fix));
    }

    @ParameterizedTest
    @ValueSource(ints = {27, 29, 30})
    void brokers_without_the_streams_protocol_fail_a_proxy_that_only_serves_descriptions(int metadata)
            throws Exception {
        ApiVersionsResponseData broker = broker(metadata, 0);

        assertThat(failures(WITHOUT_MONITORING, broker)).containsExactly("streams protocol");
        assertThat(failures("name: main", broker)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {29, 30, 31})
    void nothing_is_said_about_features_that_are_turned_off(int metadata) throws Exception {
        for (String settings : List.of(WITHOUT_MONITORING, "telemetry.enabled: false")) {
            assertThat(screen(settings, broker(metadata, 1)).lines())
                    .hasSize(2)
                    .allMatch(line -> line.startsWith("yes"));
        }
    }

    @Test
    void what_is_missing_but_not_needed_is_a_note() throws Exception {
        assertThat(screen("name: main", broker(27, 0)))
                .containsPattern("note +streams protocol")
                .doesNotContainPattern("(?m)^no ");
    }

    @Test
    void a_team_needs_a_valid_name_and_the_kafka_store() {
        String[] invalid = {"--bootstrap-servers", "127.0.0.1:1", "--topology-plugin", "kafka", "--team", "a.b"};

        assertThat(failure(invalid)).hasMessageContaining("--team is invalid");
        assertThat(failure("--bootstrap-servers", "127.0.0.1:1", "--team", "orders"))
                .hasMessageContaining("--topology-plugin kafka");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "security.protocol=SSL\nssl.keystore.location=orders.p12",
                "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=orders\nsasl.password=secret"
            })
    void the_fix_for_a_rejected_certificate_names_the_file_with_the_credentials_of_clients(
            String properties, @TempDir Path home) throws Exception {
        Files.createFile(home.resolve("orders.p12"));
        ClusterConfig cluster = cluster("upstream: {tls: {ssl.keystore.location: '%s'}, client.credentials.file: '%s'}"
                .formatted(
                        Files.createFile(home.resolve("topoxy.p12")),
                        Files.writeString(home.resolve("client.properties"), properties)));

        assertThat(new AddressChecks(cluster).certificateFix()).contains("client.credentials.file");
    }

    /** With a PROXY header for the brokers, {@code doctor} opens no connection and no port. */
    @ParameterizedTest
    @CsvSource({
        "GATEWAY, 0.0.0.0,   NO",
        "SIDECAR, 0.0.0.0,   NO",
        "GATEWAY, 127.0.0.1, UNKNOWN",
        "SIDECAR, 127.0.0.1,",
        "VIEWER,  0.0.0.0,"
    })
    void acls_that_cannot_be_read_fail_only_a_listener_that_other_machines_can_reach(
            Mode mode, String host, DoctorFinding.Answer expected) throws Exception {
        ClusterConfig cluster = cluster("listen: '" + host + ":19092', advertised: '127.0.0.1:19092',"
                + " allow.hidden.addresses: true, upstream.proxy.protocol.send: true");

        assertThat(new Doctor(cluster, mode, Optional.empty()).examine())
                .filteredOn(finding -> finding.subject().equals("host ACLs"))
                .allMatch(DoctorFinding::isRequired)
                .extracting(DoctorFinding::answer)
                .isEqualTo(Stream.ofNullable(expected).toList());
    }

    @Test
    void doctor_does_not_advise_a_gateway_to_share_its_certificate(@TempDir Path home) throws Exception {
        Files.writeString(home.resolve("key.pem"), "");
        var cluster = new ConfigLoader(home, Map.of())
                .fromText("test", """
                clusters:
                  - bootstrap.servers: SSL://b:9093
                    listen: 192.0.2.1:19092
                    allow.hidden.addresses: true
                    tls.ssl.keystore.location: key.pem
                    upstream.ssl.keystore.location: key.pem
                """)
                .clusters()
                .get(0);

        assertThat(new AddressChecks(cluster).certificateFix())
                .contains("everyone who reaches", "sidecar")
                .doesNotContain("--client-login");
    }

    /** Kafka's client reports a timeout for these failures, as it does for a wrong advertised address. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\5hello"})
    void an_authentication_without_a_valid_response_is_not_blamed_on_the_advertised_addresses(String response)
            throws Exception {
        KafkaAccess access = cluster("upstream: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: PLAIN,"
                        + " sasl.username: orders, sasl.password: hunter2}")
                .access();
        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var failures =
                    new AuthenticationFailures("login", access, new HostPort("127.0.0.1", broker.getLocalPort()));
            var finding = CompletableFuture.supplyAsync(() -> failures.explain(new TimeoutException()));
            try (Socket connection = broker.accept()) {
                connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                connection.shutdownOutput();

                assertThat(finding.get().text()).contains("no valid response to SaslHandshake");
                assertThat(finding.get().fix()).doesNotContain("advertised.listeners");
            }
        }
    }

    private static ClusterConfig cluster(String settings) throws Exception {
        return new ConfigLoader(Path.of(""), Map.of())
                .fromText("test", "clusters: [{bootstrap.servers: 'b:9092', " + settings + "}]")
                .clusters()
                .get(0);
    }

    /** Returns the response of a broker with these levels of {@code metadata.version} and {@code streams.version}. */
    private static ApiVersionsResponseData broker(int metadata, int streams) {
        var broker = new ApiVersionsResponseData();
        broker.apiKeys().add(new ApiVersion().setApiKey(ApiKeys.STREAMS_GROUP_HEARTBEAT.id));
        broker.supportedFeatures()
                .add(new SupportedFeatureKey().setName("metadata.version").setMaxVersion((short) metadata));
        Map.of("streams.version", streams, "metadata.version", metadata)
                .forEach((name, level) -> broker.finalizedFeatures()
                        .add(new FinalizedFeatureKey().setName(name).setMaxVersionLevel(level.shortValue())));
        return broker;
    }

    private static String screen(String settings, ApiVersionsResponseData broker) throws Exception {
        return new FeatureChecks(cluster(settings), broker)
                .findings().stream().map(DoctorFinding::lines).collect(Collectors.joining());
    }

    private static List<String> failuresOn42(String settings) throws Exception {
        return failures(settings, broker(29, 1));
    }

    private static List<String> failures(String settings, ApiVersionsResponseData broker) throws Exception {
        return new FeatureChecks(cluster(settings), broker)
                .findings().stream()
                        .filter(DoctorFinding::isFailure)
                        .map(DoctorFinding::subject)
                        .toList();
    }
}
