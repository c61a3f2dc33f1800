package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.topoxy.app.api.Health;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.ClientAuthentication;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.core.tls.KeySource;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.core.tls.ServerTls;
import dev.topoxy.core.tls.ServerTlsSettings;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.core.tls.TlsSettings;
import dev.topoxy.core.tls.TrustSource;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the admin port with TLS, also with clients that use another protocol. */
@Tag("long")
class AdminTlsTest {

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);
    private static final String HALF_A_REQUEST = "GET /livez HTTP/1.1\r\nHost: localhost\r\n";

    @TempDir
    static Path directory;

    private static SelfSigned first;
    private static SelfSigned second;

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.one());
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(AdminServer.class);
    private final AppenderBase<ILoggingEvent> capture = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };
    private final TlsReloader reloader = new TlsReloader();
    private Path keystore;
    private Optional<AdminServer> server = Optional.empty();

    @BeforeAll
    static void makeKeys() {
        first = SelfSigned.make(directory, "first", "CN=first", "dns:localhost");
        second = SelfSigned.make(directory, "second", "CN=second", "dns:localhost");
    }

    @BeforeEach
    void prepare() throws IOException {
        keystore = Files.copy(first.keystore(), directory.resolve("own.p12"), StandardCopyOption.REPLACE_EXISTING);
        capture.start();
        logger.addAppender(capture);
    }

    @AfterEach
    void close() {
        logger.detachAppender(capture);
        server.ifPresent(AdminServer::close);
        reloader.close();
    }

    private void start(Optional<ServerTls> tls, Duration timeout) throws IOException {
        AdminConfig config = new AdminConfig(
                Optional.of(listen), Optional.empty(), AdminAccess.NO_LOGIN, AdminConfig.Open.HEALTH, List.of());
        List<Route> routes = new ArrayList<>(new Health().routes());
        routes.add(Route.get(
                "/api/v1/clusters",
                AccessControl.Access.DATA,
                request -> AdminResponse.ok(AdminResponse.JSON, "{\"clusters\":[{\"cluster\":\"main\"}]}")));
        routes.add(Route.get(
                "/api/v1/clusters/{cluster}/groups",
                AccessControl.Access.DATA,
                request -> AdminResponse.ok(AdminResponse.JSON, "{\"total\":0,\"groups\":[]}")));
        server = Optional.of(AdminServer.start(
                config, new AdminPort(listen, tls, timeout), AdminPorts.share(), routes, failure -> Optional.empty()));
    }

    private void startSecured(Duration timeout) throws IOException {
        startSecured(timeout, ClientAuthentication.NONE);
    }

    private void startSecured(Duration timeout, ClientAuthentication auth) throws IOException {
        Optional<Secret> password = Optional.of(Secret.of(SelfSigned.PASSWORD));
        ServerTlsSettings settings = new ServerTlsSettings(
                new TlsSettings(
                        List.of(new KeySource.Store(keystore, password, Optional.empty())),
                        Optional.of(new TrustSource(second.truststore(), password)),
                        TlsSettings.DEFAULT_PROTOCOLS,
                        List.of()),
                auth,
                ServerTlsSettings.DEFAULT_PRINCIPAL_MAPPING_RULES);
        start(Optional.of(ServerTls.open("admin: tls", settings, reloader)), timeout);
    }

    private void startPlain(Duration timeout) throws IOException {
        start(Optional.empty(), timeout);
    }

    private static SSLContext trusting(SelfSigned key) throws IOException {
        return HttpClientTls.context(Optional.of(key.pem()), Optional.empty());
    }

    private HttpResponse<String> get(HttpClient client) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("https://localhost:" + listen.port() + "/livez"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Sends bytes and returns everything that the server sends until it closes the connection. */
    private String exchange(byte... bytes) throws IOException {
        try (Socket socket = new Socket(listen.host(), listen.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(bytes);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private void assertOneLine(String... parts) {
        await().untilAsserted(() -> assertThat(lines)
                .singleElement()
                .asString()
                .startsWith("Connection from /127.0.0.1:")
                .contains(" to the admin port closed: ")
                .contains(parts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void the_java_http_client_works_with_tls(String protocol) throws Exception {
        startSecured(LONG_TIMEOUT);
        SSLContext context = trusting(first);
        var parameters = context.getDefaultSSLParameters();
        parameters.setProtocols(new String[] {protocol});
        HttpClient client = HttpClient.newBuilder()
                .sslContext(context)
                .sslParameters(parameters)
                .build();

        assertThat(get(client).statusCode()).isEqualTo(200);
        assertThat(get(client).body()).contains("alive");
        assertThat(lines).isEmpty();
    }

    @Test
    void a_new_certificate_is_used_for_new_connections_and_closes_none() throws Exception {
        startSecured(LONG_TIMEOUT);
        try (SSLSocket before = connect(trusting(first))) {
            Files.move(
                    Files.copy(second.keystore(), directory.resolve("being-written.p12")),
                    keystore,
                    StandardCopyOption.ATOMIC_MOVE);
            SSLContext trustsSecond = trusting(second);
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                try (SSLSocket after = connect(trustsSecond)) {
                    return after.getSession().isValid();
                } catch (SSLException e) {
                    return false;
                }
            });
            before.getOutputStream()
                    .write((HALF_A_REQUEST + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(before.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 200");
        }
    }

    private SSLSocket connect(SSLContext context) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(listen.host(), listen.port());
        try {
            socket.setSoTimeout(20_000);
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Test
    void with_tls_requests_may_use_any_host_name_but_not_come_from_another_web_site() throws Exception {
        startSecured(LONG_TIMEOUT);
        assertThat(clusters("Origin: https://topoxy.example")).startsWith("HTTP/1.1 200");
        assertThat(clusters("Origin: https://evil.example")).startsWith("HTTP/1.1 403");
        assertThat(clusters("Sec-Fetch-Site: cross-site")).startsWith("HTTP/1.1 403");
    }

    /** Returns the response to a request with a host name that is not in the settings. */
    private String clusters(String header) throws IOException {
        String request =
                "GET /api/v1/clusters HTTP/1.1\r\nHost: topoxy.example\r\n" + header + "\r\nConnection: close\r\n\r\n";
        try (SSLSocket socket = connect(trusting(first))) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void clients_without_a_trusted_certificate_are_rejected_if_one_is_required() throws Exception {
        startSecured(LONG_TIMEOUT, ClientAuthentication.REQUIRED);
        SSLContext known = HttpClientTls.context(Optional.of(first.pem()), Optional.of(second.pem()));

        assertThat(get(HttpClient.newBuilder().sslContext(known).build()).statusCode())
                .isEqualTo(200);
        assertThatThrownBy(() ->
                        get(HttpClient.newBuilder().sslContext(trusting(first)).build()))
                .isInstanceOf(IOException.class);
        assertOneLine("TLS handshake failed");
    }

    @Test
    void http_on_the_tls_port_gets_a_hint_to_use_https() throws Exception {
        startSecured(LONG_TIMEOUT);

        assertThat(exchange((HALF_A_REQUEST + "\r\n").getBytes(StandardCharsets.US_ASCII)))
                .startsWith("HTTP/1.1 400")
                .contains("requires TLS. Use an https:// URL");
        assertOneLine("received a plain HTTP request, but this port requires TLS");
    }

    @Test
    void invalid_data_on_the_tls_port_is_logged_in_one_line() throws Exception {
        startSecured(LONG_TIMEOUT);

        assertThat(exchange(new byte[] {0, 0, 0, 9})).isEmpty();
        assertOneLine("received neither TLS nor HTTP");
    }

    @Test
    void a_failed_tls_handshake_is_logged_in_one_line() throws Exception {
        startSecured(LONG_TIMEOUT);

        exchange(new byte[] {22, 3, 1, 0, 5, 2, 0, 0, 1, 0});
        assertOneLine("TLS handshake failed");
    }

    @Test
    void a_tls_handshake_of_many_megabytes_is_rejected_and_logged_in_one_line() throws Exception {
        startSecured(LONG_TIMEOUT);

        exchange(Arrays.copyOf(new byte[] {22, 3, 1, 64, 0, 1, -1, -1, -1}, 5 + 16384));
        assertOneLine("TLS handshake failed", "exceeds");
    }

    @Test
    void an_incomplete_tls_handshake_times_out() throws Exception {
        startSecured(SHORT_TIMEOUT);

        assertThat(exchange((byte) 22)).isEmpty();
        assertOneLine("no complete TLS handshake within handshake.timeout.ms of 2000");
    }

    @Test
    void an_incomplete_request_times_out_with_and_without_tls() throws Exception {
        startSecured(SHORT_TIMEOUT);
        try (SSLSocket slow = connect(trusting(first))) {
            slow.getOutputStream().write(HALF_A_REQUEST.getBytes(StandardCharsets.US_ASCII));
            assertThat(slow.getInputStream().readAllBytes()).isEmpty();
        }
        assertOneLine("no complete request within handshake.timeout.ms of 2000");
        server.ifPresent(AdminServer::close);
        lines.clear();
        startPlain(SHORT_TIMEOUT);

        assertThat(exchange(HALF_A_REQUEST.getBytes(StandardCharsets.US_ASCII))).isEmpty();
        assertOneLine("no complete request");
    }

    @Test
    void an_incomplete_later_request_times_out() throws Exception {
        startPlain(SHORT_TIMEOUT);

        String whole = HALF_A_REQUEST + "\r\n";
        try (Socket socket = new Socket(listen.host(), listen.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(whole.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            socket.getOutputStream().write(HALF_A_REQUEST.getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .containsOnlyOnce("200 OK");
        }
        assertOneLine("no complete request");
    }

    @Test
    void connections_without_data_are_closed_without_a_log_line() throws Exception {
        startSecured(SHORT_TIMEOUT);

        assertThat(exchange()).isEmpty();
        assertThat(lines).isEmpty();
    }

    @Test
    void a_tls_handshake_on_the_plaintext_port_is_reported() throws Exception {
        startPlain(LONG_TIMEOUT);

        assertThatThrownBy(() -> connect(trusting(first))).isInstanceOf(IOException.class);
        assertOneLine("received a TLS handshake, but admin.tls is not set: use an http:// URL, or set admin.tls");
    }

    @Test
    void invalid_data_on_the_plaintext_port_is_reported() throws Exception {
        startPlain(LONG_TIMEOUT);

        assertThat(exchange("\u0001\u0002 nonsense\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1)))
                .startsWith("HTTP/1.1 400");
        assertOneLine("received an invalid or too large HTTP request");
    }

    private String runGroups(String... arguments) throws CommandException {
        return Command.named("groups").orElseThrow().run(List.of(arguments), Map.of());
    }

    private String groupsError(String... arguments) {
        try {
            return "printed " + runGroups(arguments);
        } catch (CommandException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void the_command_line_uses_tls_and_names_the_missing_option_if_it_fails() throws Exception {
        startSecured(LONG_TIMEOUT);
        String url = "https://localhost:" + listen.port();
        String ca = first.pem().toString();

        assertThat(runGroups("--admin", url, "--ca", ca)).contains("No Streams group");
        assertThat(groupsError("--admin", url)).contains("is not trusted: set --ca");
        assertThat(groupsError("--admin", url, "--ca", second.pem().toString())).contains("set --ca");
        assertThat(groupsError("--admin", url.replace("localhost", "127.0.0.1"), "--ca", ca))
                .contains("set --admin to a host name that its certificate contains");
        assertThat(groupsError("--admin", url.replace("https", "http"))).contains("requires TLS. Use an https:// URL");
        assertThat(groupsError(
                        "--admin", url, "--ca", directory.resolve("none.pem").toString()))
                .contains("none.pem: does not exist");
    }

    @Test
    void the_command_line_sends_a_required_client_certificate() throws Exception {
        startSecured(LONG_TIMEOUT, ClientAuthentication.REQUIRED);
        String url = "https://localhost:" + listen.port();
        String ca = first.pem().toString();

        assertThat(runGroups("--admin", url, "--ca", ca, "--cert", second.pem().toString()))
                .contains("No Streams group");
        assertThat(groupsError("--admin", url, "--ca", ca))
                .contains("the server requires a client certificate: set --cert");
    }

    @Test
    void the_command_line_reports_a_server_without_tls() throws Exception {
        startPlain(LONG_TIMEOUT);

        assertThat(groupsError("--admin", "https://localhost:" + listen.port()))
                .contains("if the server uses plain HTTP, start the value of --admin with http://");
    }
}
