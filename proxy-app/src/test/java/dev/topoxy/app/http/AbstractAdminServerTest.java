package dev.topoxy.app.http;

import dev.topoxy.app.api.Health;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;

/** Provides an admin server with stub endpoints, and sends raw HTTP requests to it. */
public abstract class AbstractAdminServerTest {

    static final String TOKEN = "0123456789abcdef";
    static final int MAX_UPLOAD = 500_000;

    protected final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(1));
    protected final Health health = new Health();
    private final CountDownLatch release = new CountDownLatch(1);
    final HeapShare share = AdminPorts.share();
    final AtomicInteger largeResponses = new AtomicInteger();
    Optional<AdminServer> server = Optional.empty();

    record Echo(String text) {}

    @AfterEach
    void close() {
        release.countDown();
        server.ifPresent(AdminServer::close);
    }

    protected void start(Optional<String> token, AdminConfig.Open open) throws IOException {
        start(config(
                token.map(text -> AdminAccess.of(Token.administrator(text))).orElse(AdminAccess.NO_LOGIN), open));
    }

    AdminConfig config(AdminAccess access, AdminConfig.Open open) {
        return new AdminConfig(Optional.of(listen), Optional.empty(), access, open, List.of("proxy.example"));
    }

    void start(AdminConfig config) throws IOException {
        List<Route> routes = new ArrayList<>(health.routes());
        routes.add(Route.get(
                "/echo/{text}",
                AccessControl.Access.DATA,
                request -> AdminResponse.json(new Echo(request.argument("text")))));
        routes.add(Route.get(
                "/metrics", AccessControl.Access.METRICS, request -> AdminResponse.ok(AdminResponse.TEXT, "m")));
        routes.add(
                Route.get("/page", AccessControl.Access.PAGE, request -> AdminResponse.ok(AdminResponse.TEXT, "page")));
        routes.add(Route.get("/broken", AccessControl.Access.DATA, request -> {
            throw new IllegalStateException("secret detail");
        }));
        routes.add(Route.get("/stuck", AccessControl.Access.DATA, request -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return AdminResponse.ok(AdminResponse.TEXT, "at last");
        }));
        routes.add(Route.get("/large", AccessControl.Access.DATA, request -> {
            largeResponses.incrementAndGet();
            return AdminResponse.ok(AdminResponse.TEXT, "x".repeat(2 << 20));
        }));
        routes.add(Route.get(
                "/huge",
                request -> AdminResponse.text(AdminResponse.TEXT, out -> {
                    for (long i = 0; i < Long.MAX_VALUE; i++) {
                        out.append("endless");
                    }
                })));
        routes.add(Route.post(
                        "/upload/{group}",
                        Role.PUBLISH,
                        request -> AdminResponse.json(new Echo(request.body().length() + " characters")))
                .accepting(MAX_UPLOAD));
        routes.add(Route.put("/level", Role.ADMINISTER, request -> AdminResponse.json(new Echo(request.body()))));
        routes.add(Route.get(
                "/caller-events",
                request -> AdminResponse.event(
                        "echo",
                        new Echo(request.caller().role().orElseThrow().word() + largeResponses.incrementAndGet()))));
        routes.add(Route.get("/events/{text}", request -> AdminResponse.event("echo", new Echo("x"))));
        routes.add(Route.get(
                "/large-events",
                request ->
                        AdminResponse.event("echo", new Echo(largeResponses.incrementAndGet() + "x".repeat(2 << 20)))));
        server = Optional.of(
                AdminServer.start(config, AdminPorts.plain(listen), share, routes, failure -> Optional.empty()));
    }

    protected void start() throws IOException {
        start(Optional.empty(), AdminConfig.Open.HEALTH);
    }

    /** Sends bytes and returns everything that the server sends until it closes the connection. */
    String raw(String request) throws IOException {
        try (Socket socket = new Socket(listen.host(), listen.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    protected String request(String line, String... headers) throws IOException {
        StringBuilder text = new StringBuilder(line).append(" HTTP/1.1\r\n");
        boolean host = false;
        for (String header : headers) {
            text.append(header).append("\r\n");
            host |= header.startsWith("Host:");
        }
        return raw(text + (host ? "" : "Host: " + listen + "\r\n") + "Connection: close\r\n\r\n");
    }

    protected static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    static String header(String response, String name) {
        return response.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + ": "))
                .map(line -> line.substring(name.length() + 2))
                .findFirst()
                .orElse("");
    }

    /** Sends a request on a new connection, which stays open after the response. */
    Socket keepAlive(String path) throws IOException {
        Socket socket = new Socket(listen.host(), listen.port());
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + listen + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
