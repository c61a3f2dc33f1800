package dev.topoxy.core.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodeNames;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestCa;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.TlsFixture;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.tls.ClientAuthentication;
import dev.topoxy.core.tls.KeySource;
import dev.topoxy.core.tls.ServerTlsSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ClientHandshakeTest {

    private static final int API = Frames.UNKNOWN_API;
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    static Path directory;

    private TlsFixture fixture;
    private KeySource.Pem key;
    private ScriptedBroker broker;

    @BeforeEach
    void prepare() throws Exception {
        fixture = new TlsFixture(directory);
        key = fixture.pem("proxy", fixture.ca.issue("CN=proxy", "localhost", "*.example.com"));
        broker = ScriptedBroker.responding(request -> Frames.opaqueResponse(request.correlationId(), 5));
    }

    @AfterEach
    void end() throws Exception {
        broker.close();
    }

    private TestProxy plain(Duration timeout, ProxyProtocolPolicy headers) throws Exception {
        return TestProxy.with(broker.address(), timeout, (cluster, ports) -> {
            ListenSettings listen = cluster.listen();
            return listening(cluster, new ListenSettings(listen.address(), listen.access(), Optional.empty(), headers));
        });
    }

    private TestProxy secured(Duration timeout, ServerTlsSettings tls, ProxyProtocolPolicy headers) throws Exception {
        return TestProxy.with(broker.address(), timeout, (cluster, ports) -> {
            ListenSettings listen = cluster.listen();
            return listening(cluster, new ListenSettings(listen.address(), listen.access(), Optional.of(tls), headers));
        });
    }

    private TestProxy secured(Duration timeout) throws Exception {
        return secured(timeout, fixture.server(key, ClientAuthentication.NONE, "DEFAULT"), ProxyProtocolPolicy.OFF);
    }

    private TestProxy byName() throws Exception {
        ServerTlsSettings tls = fixture.server(key, ClientAuthentication.NONE, "DEFAULT");
        return TestProxy.with(broker.address(), LONG_TIMEOUT, (cluster, ports) -> {
            ListenSettings listen = cluster.listen();
            return listening(
                    cluster,
                    new ListenSettings(
                            listen.address(),
                            new BrokerAddressing.ByName(
                                    NodeNames.of("broker-$(nodeId).example.com"),
                                    new HostPort("kafka.example.com", 9093)),
                            Optional.of(tls),
                            ProxyProtocolPolicy.OFF));
        });
    }

    private static ClusterSettings listening(ClusterSettings cluster, ListenSettings listen) {
        return new ClusterSettings(
                cluster.name(),
                listen,
                cluster.upstream(),
                cluster.maxConnections(),
                cluster.features(),
                cluster.listener());
    }

    private static void assertServes(Wire client) throws Exception {
        client.send(Frames.opaqueRequest(API, 0, 1, 1));
        assertThat(client.read()).isEqualTo(Frames.opaqueResponse(1, 5));
    }

    /** Checks the only warning of a proxy. Repeated warnings of the same kind are suppressed. */
    private static void assertWarning(LogCapture log, String... parts) {
        await().untilAsserted(() -> assertThat(log.lines())
                .filteredOn(line -> line.startsWith("WARN"))
                .singleElement()
                .asString()
                .contains(parts));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static Stream<Arguments> clientsWithoutTls() {
        return Stream.of(
                Arguments.of("plain Kafka", Frames.opaqueRequest(API, 0, 1, 1), "sent a plain Kafka request"),
                Arguments.of("HTTP", ascii("GET / HTTP/1.1\r\n\r\n"), "sent a plain HTTP request"),
                Arguments.of("noise", new byte[] {99, 1, 2, 3, 4}, "neither TLS nor Kafka"),
                Arguments.of("one byte", new byte[] {99}, "neither TLS nor Kafka"),
                Arguments.of(
                        "a handshake of 16 MB",
                        Arrays.copyOf(new byte[] {22, 3, 1, 64, 0, 1, -1, -1, -1}, 5 + 16384),
                        "begins with a message of more than 16384 bytes"),
                Arguments.of("broken TLS", new byte[] {22, 3, 1, 0, 4, 1, 0, 0, 1}, "TLS handshake"),
                Arguments.of("PROXY", ascii("PROXY TCP4 1.2.3.4 1.2.3.4 1 2\r\n"), "set proxy.protocol"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clientsWithoutTls")
    void a_client_without_tls_is_rejected_with_one_warning_before_a_broker_is_connected(
            String name, byte[] bytes, String expected) throws Exception {
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = secured(SHORT_TIMEOUT);
                Wire client = proxy.connect()) {
            client.send(bytes);
            while (client.socket().getInputStream().read() >= 0) {
                // The proxy may send a TLS alert first.
            }
            await().untilAsserted(() -> assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN Connection from /127.0.0.1")
                    .contains("rejected: ", expected));
            assertThat(broker.accepted()).isZero();
        }
    }

    @Test
    void an_incomplete_tls_handshake_times_out() throws Exception {
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = secured(SHORT_TIMEOUT);
                Wire silent = proxy.connect();
                Wire slow = proxy.connect()) {
            slow.send(new byte[] {22});
            assertThat(silent.ended()).isTrue();
            assertThat(slow.ended()).isTrue();
            assertWarning(log, "its TLS handshake did not complete within handshake.timeout.ms of 2000");
            assertThat(broker.accepted()).isZero();
        }
    }

    private TestProxy withOneConnectionPerAddress(ProxyProtocolPolicy policy) throws Exception {
        ServerTlsSettings tls = fixture.server(key, ClientAuthentication.NONE, "DEFAULT");
        return TestProxy.limited(
                broker,
                new ClientLimits(TestProxy.MAX_REQUEST_BYTES, 0, 1, 64 << 20, 1000, LONG_TIMEOUT, Duration.ZERO),
                (cluster, ports) -> listening(
                        cluster,
                        new ListenSettings(
                                cluster.listen().address(), cluster.listen().access(), Optional.of(tls), policy)));
    }

    @Test
    void connections_count_towards_the_limit_of_their_address_during_the_handshake() throws Exception {
        try (TestProxy proxy = withOneConnectionPerAddress(ProxyProtocolPolicy.OFF);
                Wire silent = proxy.connect()) {
            silent.send(new byte[] {22});
            try (Wire next = proxy.connect()) {
                assertThat(next.ended()).isTrue();
            }
        }
    }

    @Test
    void a_client_that_connects_and_disconnects_causes_no_warning() throws Exception {
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = secured(LONG_TIMEOUT);
                Wire probe = proxy.connect()) {
            probe.shutdownOutput();
            assertThat(probe.ended()).isTrue();
            assertThat(log.lines()).noneMatch(line -> line.startsWith("WARN"));
        }
    }

    @Test
    void an_incomplete_first_request_times_out_without_tls() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = plain(SHORT_TIMEOUT, ProxyProtocolPolicy.OFF);
                Wire slow = proxy.connect();
                Wire quick = proxy.connect()) {
            byte[] request = Frames.opaqueRequest(API, 0, 1, 1);
            slow.send(Arrays.copyOf(request, request.length - 1));
            assertServes(quick);
            assertThat(slow.ended()).isTrue();
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARN"))
                    .singleElement()
                    .asString()
                    .contains("no complete request within handshake.timeout.ms of 2000");
            assertServes(quick);
        }
    }

    @Test
    void a_tls_handshake_on_a_plaintext_port_is_logged() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = plain(LONG_TIMEOUT, ProxyProtocolPolicy.OFF)) {
            assertThatThrownBy(() -> TlsFixture.connect(fixture.context(), proxy.port(), ""))
                    .isInstanceOf(IOException.class);
            assertWarning(log, "sent a TLS handshake, but this port does not use TLS");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /metrics HTTP/1.1\r\n\r\n", "GET /me"})
    void an_http_request_on_a_plaintext_port_is_logged_even_if_only_its_start_has_arrived(String start)
            throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = plain(LONG_TIMEOUT, ProxyProtocolPolicy.OFF);
                Wire http = proxy.connect()) {
            http.send(ascii(start));
            assertThat(http.ended()).isTrue();
            assertWarning(log, "sent an HTTP request");
        }
    }

    @Test
    void a_kerberos_token_outside_of_a_kafka_request_is_logged() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = plain(LONG_TIMEOUT, ProxyProtocolPolicy.OFF);
                Wire old = proxy.connect()) {
            old.send(new byte[] {0, 0, 2, 0, 0x60, (byte) 0x82, 1, (byte) 0xfc, 6, 9, 42, (byte) 0x86, 72});
            assertThat(old.ended()).isTrue();
            assertWarning(log, "sent a Kerberos token outside of a Kafka request", "Kafka 1.0 or later");
        }
    }

    @Test
    void a_new_certificate_is_used_for_new_tls_connections() throws Exception {
        try (TestProxy proxy = secured(LONG_TIMEOUT);
                SSLSocket before = TlsFixture.connect(fixture.context(), proxy.port(), "localhost");
                Wire old = new Wire(before)) {
            assertServes(old);
            TestCa.Issued next = fixture.ca.issue("CN=next", "localhost");
            fixture.pem("proxy", next);
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                try (SSLSocket after = TlsFixture.connect(fixture.context(), proxy.port(), "localhost")) {
                    return ((X509Certificate) after.getSession().getPeerCertificates()[0]).equals(next.certificate());
                }
            });
            assertServes(old);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka.example.com", "broker-7.example.com", "BROKER-0.example.com"})
    void a_client_reaches_a_broker_by_sni_host_name(String name) throws Exception {
        try (TestProxy proxy = byName();
                Wire client = new Wire(TlsFixture.connect(fixture.context(), proxy.port(), name))) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            await().until(() -> broker.accepted() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "broker-07.example.com", "other.example.com"})
    void a_client_with_an_unknown_sni_host_name_gets_a_tls_alert(String name) throws Exception {
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = byName()) {
            assertThatThrownBy(() -> TlsFixture.connect(fixture.context(), proxy.port(), name))
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("unrecognized_name");
            assertWarning(
                    log,
                    name.isEmpty() ? "the client sent no SNI host name" : "'" + name + "'",
                    "connect to kafka.example.com or broker-$(nodeId).example.com");
            assertThat(broker.accepted()).isZero();
        }
    }

    @Test
    void clients_without_a_trusted_certificate_are_rejected_if_one_is_required() throws Exception {
        ServerTlsSettings tls = fixture.server(key, ClientAuthentication.REQUIRED, "DEFAULT");
        TestCa unknownCa = TestCa.create();
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = secured(LONG_TIMEOUT, tls, ProxyProtocolPolicy.OFF)) {
            try (Wire known =
                    new Wire(TlsFixture.connect(fixture.context(fixture.ca.issue("CN=app")), proxy.port(), ""))) {
                assertServes(known);
            }
            for (SSLContext context : List.of(fixture.context(), fixture.context(unknownCa.issue("CN=app")))) {
                assertThatThrownBy(() -> {
                            try (Wire rejected = new Wire(TlsFixture.connect(context, proxy.port(), ""))) {
                                assertServes(rejected);
                            }
                        })
                        .isInstanceOf(IOException.class);
            }
            assertWarning(log, "its TLS handshake failed");
            assertThat(broker.accepted()).isOne();
        }
    }

    @Test
    void the_log_explains_why_the_certificate_of_a_client_is_rejected() throws Exception {
        ServerTlsSettings tls = fixture.server(key, ClientAuthentication.REQUIRED, "DEFAULT");
        SSLContext expired =
                fixture.context(fixture.ca.issue("CN=app", Instant.now().minus(Duration.ofDays(1))));
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = secured(LONG_TIMEOUT, tls, ProxyProtocolPolicy.OFF)) {
            assertThatThrownBy(() -> {
                        try (Wire rejected = new Wire(TlsFixture.connect(expired, proxy.port(), ""))) {
                            assertServes(rejected);
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertWarning(log, "its TLS handshake failed", "CertificateExpiredException: NotAfter: ");
        }
    }

    @Test
    void a_proxy_protocol_header_can_be_split_anywhere() throws Exception {
        ProxyProtocolPolicy allowed = new ProxyProtocolPolicy(ProxyProtocolPolicy.Mode.ALLOWED, List.of());
        byte[] first = ascii("PROXY TCP4 192.0.2.7 198.51.100.1 4711 9092\r\n");
        byte[] second = Frames.concat(ascii("\r\n\r\n\0\r\nQUIT\n"), new byte[] {0x21, 0x11, 0, 12}, new byte[] {
            (byte) 192, 0, 2, 7, (byte) 198, 51, 100, 1, 18, 103, 35, (byte) 132
        });
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = plain(LONG_TIMEOUT, allowed)) {
            for (byte[] header : List.of(first, second)) {
                for (int cut = 1; cut <= header.length; cut++) {
                    try (Wire client = proxy.connect()) {
                        client.send(Arrays.copyOf(header, cut));
                        client.socket().getOutputStream().flush();
                        client.send(Arrays.copyOfRange(header, cut, header.length));
                        assertServes(client);
                    }
                }
            }
            try (Wire direct = proxy.connect()) {
                assertServes(direct);
            }
            try (Wire malformed = proxy.connect()) {
                malformed.send(first, new byte[] {-1, -1, -1, -1, 0, 0, 0, 0, 0, 0, 0, 0});
                assertThat(malformed.ended()).isTrue();
            }
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARN"))
                    .singleElement()
                    .asString()
                    .contains("/192.0.2.7:4711");
        }
    }

    static Stream<Arguments> badHeaders() {
        return Stream.of(
                Arguments.of("127.0.0.0/8", Frames.opaqueRequest(API, 0, 1, 1), "sent no PROXY protocol header"),
                Arguments.of("127.0.0.1", ascii("PROXY TCP4 nonsense\r\n"), "its PROXY protocol header is malformed"),
                Arguments.of("10.0.0.0/8", new byte[0], "not in proxy.protocol.trusted"));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource("badHeaders")
    void a_missing_malformed_or_untrusted_proxy_protocol_header_closes_the_connection(
            String trusted, byte[] bytes, String expected) throws Exception {
        ProxyProtocolPolicy required = new ProxyProtocolPolicy(
                ProxyProtocolPolicy.Mode.REQUIRED, List.of(ProxyProtocolPolicy.Subnet.parse(trusted)));
        try (LogCapture log = LogCapture.of(ClientHandshake.class);
                TestProxy proxy = plain(LONG_TIMEOUT, required);
                Wire client = proxy.connect()) {
            client.send(bytes);
            assertThat(client.ended()).isTrue();
            assertWarning(log, expected);
            assertThat(broker.accepted()).isZero();
        }
    }

    @Test
    void a_proxy_protocol_header_can_precede_the_tls_handshake() throws Exception {
        ProxyProtocolPolicy required = new ProxyProtocolPolicy(ProxyProtocolPolicy.Mode.REQUIRED, List.of());
        ServerTlsSettings tls = fixture.server(key, ClientAuthentication.NONE, "DEFAULT");
        try (TestProxy proxy = secured(LONG_TIMEOUT, tls, required);
                Wire raw = proxy.connect()) {
            raw.send(ascii("PROXY TCP4 192.0.2.7 198.51.100.1 4711 9092\r\n"));
            SSLSocket wrapped = (SSLSocket)
                    fixture.context().getSocketFactory().createSocket(raw.socket(), "localhost", proxy.port(), true);
            try (Wire client = new Wire(wrapped)) {
                assertServes(client);
            }
        }
    }

    @Test
    void the_limit_per_address_applies_to_addresses_in_proxy_headers_before_the_tls_handshake() throws Exception {
        ProxyProtocolPolicy required = new ProxyProtocolPolicy(ProxyProtocolPolicy.Mode.REQUIRED, List.of());
        try (TestProxy proxy = withOneConnectionPerAddress(required);
                Wire silent = proxy.connect()) {
            silent.send(ascii("PROXY TCP4 192.0.2.7 198.51.100.1 4711 9092\r\n"));
            try (Wire next = proxy.connect()) {
                next.send(ascii("PROXY TCP4 192.0.2.7 198.51.100.1 4712 9092\r\n"));
                assertThat(next.ended()).isTrue();
            }
        }
    }
}
