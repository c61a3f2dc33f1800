package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Grant;
import dev.topoxy.app.config.admin.AdminAccess.Publish;
import dev.topoxy.app.config.admin.AdminAccess.Rule;
import dev.topoxy.app.config.admin.AdminAccess.SingleSignOn;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import dev.topoxy.app.config.admin.AdminConfig.Open;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.core.handshake.ProxyProtocolPolicy.Subnet;
import dev.topoxy.core.tls.Secret;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests tokens with roles, single sign-on, large bodies and the log of changes. */
class RolesTest extends AbstractAdminServerTest {

    private static final Token VIEWER = token("viewer", Grant.forAll(Role.VIEW));
    private static final Token BUILD = token("build", new Grant(Role.PUBLISH, List.of("orders-*")));
    private static final String ANN = "X-Forwarded-User: ann";

    private static Token token(String name, Grant grant) {
        return new Token(name, Secret.of(TOKEN + name), grant);
    }

    private static String bearer(Token token) {
        return "Authorization: Bearer " + TOKEN + token.name();
    }

    private static String basic(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private static AdminAccess sso(String trusted) {
        return sso(trusted, Optional.empty());
    }

    private static AdminAccess sso(String trusted, Optional<Secret> password) {
        List<Rule> rules = List.of(
                new Rule(List.of("a*"), List.of(), Grant.forAll(Role.VIEW)),
                new Rule(List.of(), List.of("orders", "büro"), BUILD.grant()));
        return new AdminAccess(
                List.of(VIEWER),
                Optional.of(new SingleSignOn(
                        List.of(Subnet.parse(trusted)), password, "X-Forwarded-User", "X-Forwarded-Groups", rules)),
                Publish.AUTHORIZED,
                Optional.empty());
    }

    private void start(AdminAccess access) throws IOException {
        start(config(access, Open.HEALTH));
    }

    private void change(AdminAccess access) {
        server.orElseThrow().configure(config(access, Open.HEALTH));
    }

    private int status(String line, String... headers) throws IOException {
        return Integer.parseInt(request(line, headers).split(" ", 3)[1]);
    }

    @Test
    void a_port_without_a_login_allows_all_but_publishing_and_names_the_fix() throws Exception {
        start();
        assertThat(status("PUT /level")).isEqualTo(200);
        assertThat(request("POST /upload/orders-1")).startsWith("HTTP/1.1 403").contains("--admin-publish anyone");

        change(new AdminAccess(List.of(), Optional.empty(), Publish.ANYONE, Optional.empty()));
        assertThat(status("POST /upload/orders-1")).isEqualTo(200);
    }

    @Test
    void a_change_needs_the_role_for_its_application() throws Exception {
        start(AdminAccess.of(VIEWER, BUILD, Token.administrator(TOKEN)));

        assertThat(status("POST /upload/orders-1", bearer(BUILD))).isEqualTo(200);
        assertThat(status("POST /upload/bills", "Authorization: Bearer " + TOKEN))
                .isEqualTo(200);
        assertThat(request("POST /upload/bills", bearer(BUILD)))
                .startsWith("HTTP/1.1 403")
                .contains("only for orders-*");
        assertThat(request("POST /upload/orders-1", bearer(VIEWER)))
                .startsWith("HTTP/1.1 403")
                .contains("lacks the role publish");
        assertThat(status("PUT /level", bearer(BUILD))).isEqualTo(403);
        assertThat(status("GET /metrics", bearer(VIEWER))).isEqualTo(200);
        assertThat(request("GET /metrics", bearer(BUILD)))
                .startsWith("HTTP/1.1 403")
                .contains("/metrics/applications");
    }

    @Test
    void a_user_gets_each_role_only_for_the_applications_of_its_rule() throws Exception {
        start(sso("127.0.0.0/8"));
        String groups = "X-Forwarded-Groups: staff, orders";

        assertThat(status("GET /echo/x", ANN, "Authorization: Bearer of-the-identity-provider"))
                .isEqualTo(200);
        assertThat(status("POST /upload/orders-1", ANN)).isEqualTo(403);
        assertThat(status("POST /upload/orders-1", ANN, groups)).isEqualTo(200);
        assertThat(status("POST /upload/bills", ANN, groups)).isEqualTo(403);
        String utf8 = new String("büro".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertThat(status("POST /upload/orders-1", ANN, "X-Forwarded-Groups: x", "X-Forwarded-Groups: " + utf8))
                .isEqualTo(200);
        assertThat(request("GET /echo/x", "X-Forwarded-User: bob"))
                .startsWith("HTTP/1.1 403")
                .contains("admin.sso.roles");
        assertThat(status("GET /echo/x", bearer(VIEWER))).isEqualTo(200);
    }

    @Test
    void only_a_trusted_address_can_name_a_user_and_only_one() throws Exception {
        start(sso("127.0.0.1"));
        assertThat(status("GET /echo/x", ANN, "X-Forwarded-User: abe")).isEqualTo(401);
        assertThat(status("GET /echo/x", "X-Forwarded-User:", "X-Forwarded-Groups: orders"))
                .isEqualTo(401);

        change(sso("127.0.0.2"));
        assertThat(request("GET /echo/x", ANN, "X-Forwarded-For: 127.0.0.2"))
                .startsWith("HTTP/1.1 401")
                .contains("admin.sso.trusted");
    }

    @Test
    void with_a_password_a_trusted_address_alone_cannot_name_a_user() throws Exception {
        Optional<Secret> password = Optional.of(Secret.of(TOKEN));
        start(sso("127.0.0.1", password));
        assertThat(status("GET /echo/x", ANN, basic("ann:" + TOKEN))).isEqualTo(200);
        assertThat(status("GET /echo/x", ANN, basic("urn:user:ann:" + TOKEN))).isEqualTo(200);

        assertThat(request("GET /echo/x", ANN)).startsWith("HTTP/1.1 401").contains("admin.sso.password");
        for (String wrong : List.of(
                basic("ann:"),
                basic(TOKEN),
                basic("ann:x" + TOKEN),
                basic("ann:" + TOKEN + "x"),
                "Authorization: Basic %",
                "Authorization: Bearer " + TOKEN)) {
            assertThat(status("GET /echo/x", ANN, wrong)).as(wrong).isEqualTo(401);
        }

        change(sso("127.0.0.2", password));
        assertThat(status("GET /echo/x", ANN, basic("ann:" + TOKEN))).isEqualTo(401);
    }

    @Test
    void a_password_follows_its_file_and_an_empty_file_lets_nobody_in(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("password"), TOKEN + "\n");
        AdminAccess access = sso("127.0.0.1", Optional.of(Secret.fromFile(file)));
        start(access);
        assertThat(status("GET /echo/x", ANN, basic("ann:" + TOKEN))).isEqualTo(200);

        Files.writeString(file, "");
        change(access);
        assertThat(status("GET /echo/x", ANN, basic("ann:" + TOKEN))).isEqualTo(401);
        assertThat(status("GET /echo/x", ANN, basic("ann:"))).isEqualTo(401);
        assertThat(status("GET /echo/x", ANN)).isEqualTo(401);
    }

    @Test
    void other_web_sites_cannot_make_changes_with_any_login() throws Exception {
        start(sso("127.0.0.1"));
        String groups = "X-Forwarded-Groups: orders";
        for (String foreign : List.of("Origin: https://other.example", "Origin: null", "Sec-Fetch-Site: same-site")) {
            assertThat(status("POST /upload/orders-1", ANN, groups, foreign)).isEqualTo(403);
        }
        assertThat(status("POST /upload/orders-1", ANN, groups, "Host: rebound.example"))
                .isEqualTo(403);
        // The reverse proxy has replaced the host name.
        assertThat(status(
                        "POST /upload/orders-1",
                        ANN,
                        groups,
                        "Origin: https://proxy.example",
                        "Sec-Fetch-Site: same-origin"))
                .isEqualTo(200);

        change(AdminAccess.of(BUILD));
        assertThat(status("POST /upload/orders-1", bearer(BUILD), "Origin: https://other.example"))
                .isEqualTo(403);
    }

    @Test
    @Tag("long")
    void each_caller_gets_its_own_events_until_its_token_is_revoked() throws Exception {
        start(AdminAccess.of(VIEWER, BUILD));
        try (Socket one = events(VIEWER);
                Socket other = events(BUILD)) {
            BufferedReader ofViewer = reader(one);
            BufferedReader ofBuild = reader(other);
            assertThat(data(ofViewer, 2)).hasSize(2).allMatch(line -> line.contains("view"));
            assertThat(data(ofBuild, 2)).hasSize(2).allMatch(line -> line.contains("publish"));

            change(AdminAccess.of(VIEWER));

            assertThat(data(ofBuild, 30)).as("events until the stream ends").hasSizeLessThan(30);
            assertThat(status("GET /echo/x", bearer(BUILD))).isEqualTo(401);
            assertThat(data(ofViewer, 2)).hasSize(2);
        }
    }

    private Socket events(Token token) throws IOException {
        Socket socket = new Socket(listen.host(), listen.port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(head("GET /caller-events", bearer(token)).getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private String head(String line, String... headers) {
        return line + " HTTP/1.1\r\nHost: " + listen + "\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    private static List<String> data(BufferedReader events, int count) {
        return events.lines()
                .filter(line -> line.startsWith("data:"))
                .limit(count)
                .toList();
    }

    @Test
    void removing_the_last_token_does_not_open_the_port() throws Exception {
        start(AdminAccess.of(VIEWER));
        change(AdminAccess.NO_LOGIN);
        change(AdminAccess.NO_LOGIN);

        assertThat(status("GET /echo/x")).isEqualTo(401);
        assertThat(status("GET /echo/x", bearer(VIEWER))).isEqualTo(401);
    }

    @Test
    void a_token_follows_its_file(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), TOKEN + "viewer\n");
        AdminAccess access = AdminAccess.of(new Token("file", Secret.fromFile(file), VIEWER.grant()));
        start(access);
        assertThat(status("GET /echo/x", bearer(VIEWER))).isEqualTo(200);

        Files.writeString(file, TOKEN + "build");
        change(access);
        assertThat(status("GET /echo/x", bearer(VIEWER))).isEqualTo(401);
        assertThat(status("GET /echo/x", bearer(BUILD))).isEqualTo(200);

        Files.writeString(file, "x");
        change(access);
        assertThat(status("GET /echo/x", "Authorization: Bearer x")).isEqualTo(401);

        Files.delete(file);
        change(access);
        assertThat(status("GET /echo/x", bearer(BUILD))).isEqualTo(401);
    }

    @Test
    void a_large_body_is_only_awaited_from_a_caller_with_the_role() throws Exception {
        start(AdminAccess.of(VIEWER, BUILD));
        String length = "Content-Length: " + MAX_UPLOAD;

        assertThat(status("POST /upload/orders-1", length)).isEqualTo(401);
        assertThat(status("POST /upload/orders-1", length, bearer(VIEWER), "Expect: 100-continue"))
                .isEqualTo(403);
        assertThat(status("POST /upload/bills", length, bearer(BUILD))).isEqualTo(403);
        assertThat(request("POST /upload/orders-1", length + "0", bearer(BUILD)))
                .startsWith("HTTP/1.1 413")
                .contains("at most " + MAX_UPLOAD + " bytes");
    }

    @Test
    void a_client_that_sends_a_large_body_gets_the_response() throws Exception {
        start(AdminAccess.of(VIEWER, BUILD));
        HttpClient http = HttpClient.newHttpClient();
        for (boolean expectContinue : List.of(false, true)) {
            assertThat(upload(http, BUILD, MAX_UPLOAD, expectContinue).body()).contains(MAX_UPLOAD + " characters");
        }
        assertThat(upload(http, VIEWER, 8_000_000, false).statusCode()).isEqualTo(403);
        assertThat(upload(http, BUILD, 8_000_000, false).statusCode()).isEqualTo(413);
        assertThat(share.rejections()).isZero();
        await().untilAsserted(() -> assertThat(share.used()).isZero());
    }

    private HttpResponse<String> upload(HttpClient http, Token token, int bytes, boolean expectContinue)
            throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + listen + "/upload/orders-1"))
                        .header("Authorization", "Bearer " + TOKEN + token.name())
                        .expectContinue(expectContinue)
                        .POST(HttpRequest.BodyPublishers.ofString("x".repeat(bytes)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void a_body_in_chunks_is_charged_and_limited() throws Exception {
        start(AdminAccess.of(BUILD));
        String chunk = Integer.toHexString(MAX_UPLOAD) + "\r\n" + "x".repeat(MAX_UPLOAD) + "\r\n";
        try (Socket socket = new Socket(listen.host(), listen.port())) {
            socket.setSoTimeout(30_000);
            String head = head("POST /upload/orders-1", bearer(BUILD), "Transfer-Encoding: chunked");
            socket.getOutputStream().write((head + chunk).getBytes(StandardCharsets.US_ASCII));
            await().until(() -> share.used() > MAX_UPLOAD);

            socket.getOutputStream().write(chunk.getBytes(StandardCharsets.US_ASCII));

            assertThat(reader(socket).readLine()).startsWith("HTTP/1.1 413");
            await().untilAsserted(() -> assertThat(share.used()).isZero());
        }
    }

    @Test
    void changes_are_logged_with_their_caller_and_without_its_token() throws Throwable {
        Token auditor = token("auditor", BUILD.grant());
        start(AdminAccess.of(auditor));
        List<String> log = auditLog(() -> {
            request("GET /echo/x", bearer(auditor));
            raw(head("POST /upload/orders-%0A?digest=ab", bearer(auditor), "Content-Length: 2", "Connection: close")
                    + "{}");
            request("PUT /level", bearer(auditor));
        });

        assertThat(log)
                .containsExactly(
                        "Change by token 'auditor' from 127.0.0.1: 'POST /upload/orders-\\n?digest=ab' with '{}'",
                        "Refused a change by token 'auditor' from 127.0.0.1: 'PUT /level'");
    }

    @Test
    void failed_logins_are_logged_once_for_each_address_and_without_their_secrets() throws Throwable {
        Authenticator authenticator = new Authenticator(sso("192.0.2.0/24", Optional.of(Secret.of(TOKEN))));
        List<String> log = auditLog(() -> {
            for (int i = 0; i < 100; i++) {
                authenticator.identify(credentials("192.0.2.1", "Accept: */*"));
                authenticator.identify(credentials("192.0.2.2", bearer(VIEWER)));
                authenticator.identify(credentials("192.0.2.3", bearer(VIEWER) + i));
                authenticator.identify(credentials("192.0.2.4", ANN));
            }
        });

        assertThat(log)
                .containsExactly(
                        "Refused a login from 192.0.2.3: the token is invalid",
                        "Refused a login from 192.0.2.4: it names a user, but does not match admin.sso.trusted or"
                                + " admin.sso.password");
    }

    /** Tests share the loopback address, and with it the limit of the log. */
    private static RequestCredentials credentials(String address, String header) throws IOException {
        String[] parts = header.split(": ", 2);
        return new RequestCredentials(InetAddress.getByName(address), new DefaultHttpHeaders().add(parts[0], parts[1]));
    }

    private static List<String> auditLog(Executable requests) throws Throwable {
        Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        try {
            requests.execute();
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
    }
}
