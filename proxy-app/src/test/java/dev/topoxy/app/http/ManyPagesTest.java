package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many users share the admin port. All connections come from one address, as they do behind a reverse proxy. */
@Tag("long")
class ManyPagesTest {

    private static final int PAGES = 500;

    /** The heap shares with {@code -Xmx256m} and {@code -Xmx64m}. */
    private static final int LARGE_SHARE = 15 << 20;

    private static final int SMALL_SHARE = 15 << 18;

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.one());
    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicInteger revision = new AtomicInteger();
    private final AtomicInteger sharedEvents = new AtomicInteger();
    private final Semaphore slowRequests = new Semaphore(0);
    private final List<String> started = new CopyOnWriteArrayList<>();
    private HeapShare share = HeapShare.unlimited();
    private Optional<AdminServer> server = Optional.empty();

    record Data(String text) {}

    /** A connection on which a request has been sent. */
    private record Call(Socket socket, BufferedReader in) {

        int status() throws IOException {
            return Integer.parseInt(lineWith("HTTP/1.1 ").substring(9, 12));
        }

        String lineWith(String text) {
            return in.lines().filter(line -> line.contains(text)).findFirst().orElseThrow();
        }
    }

    private void start(int shareBytes) throws Exception {
        share = HeapShare.ofBytes(shareBytes);
        AdminConfig config =
                new ConfigLoader(Path.of(""), Map.of()).fromText("test", """
                    clusters: [{bootstrap.servers: "b:9092"}]
                    admin:
                      sso: {trusted: [127.0.0.1], roles: [{role: view, groups: [staff]}]}
                    """).admin();
        List<Route> routes = List.of(
                Route.get("/events", request -> {
                    sharedEvents.addAndGet(request.caller().name().isEmpty() ? 1 : 0);
                    return AdminResponse.event("data", new Data("revision " + revision));
                }),
                Route.get("/data", request -> text(10_000)),
                Route.get("/large", request -> text(shareBytes / 3)),
                Route.get("/file", AccessControl.Access.PAGE, request -> text(10_000)),
                Route.get("/slow", this::slowly),
                Route.querying("/topic", this::slowly),
                Route.heavy("/drawing", request -> text(1)));
        server = Optional.of(
                AdminServer.start(config, AdminPorts.plain(listen), share, routes, failure -> Optional.empty()));
    }

    private AdminResponse slowly(AdminRequest request) {
        started.add(request.caller().name());
        slowRequests.acquireUninterruptibly();
        return text(1);
    }

    private static AdminResponse text(int bytes) {
        return AdminResponse.ok(AdminResponse.TEXT, "x".repeat(bytes));
    }

    @AfterEach
    void stop() throws IOException {
        slowRequests.release(10_000);
        for (Socket socket : sockets) {
            socket.close();
        }
        server.ifPresent(AdminServer::close);
        assertThat(share.used()).isZero();
    }

    private Call send(String text) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(new InetSocketAddress(listen.host(), listen.port()));
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return new Call(
                socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
    }

    private Call get(String path, String user) throws IOException {
        return get(path, user, 0);
    }

    private Call get(String path, String user, int cookieBytes) throws IOException {
        return send("GET " + path + " HTTP/1.1\r\nHost: " + listen + "\r\nX-Forwarded-User: " + user
                + "\r\nX-Forwarded-Groups: staff\r\nCookie: " + "c".repeat(cookieBytes) + "\r\n\r\n");
    }

    private void assertThatAnotherUserCanOpenThePage() throws IOException {
        assertThat(send("GET /file HTTP/1.1\r\nHost: " + listen + "\r\n\r\n").status())
                .isEqualTo(200);
        assertThat(get("/data", "ann", 4_000).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void all_pages_that_open_at_once_get_their_events(boolean oneUser) throws Exception {
        start(LARGE_SHARE);
        List<Call> pages = new ArrayList<>();
        for (int i = 0; i < PAGES; i++) {
            pages.add(get("/events", oneUser ? "wall" : "user" + i));
        }
        for (Call page : pages) {
            assertThat(page.status()).isEqualTo(200);
            assertThat(page.lineWith("revision")).contains("revision 0");
        }

        revision.incrementAndGet();

        pages.forEach(page -> assertThat(page.lineWith("revision")).contains("revision 1"));
        assertThat(sharedEvents).as("responses for all pages together").hasValueBetween(1, PAGES / 5);
        assertThatAnotherUserCanOpenThePage();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6_000})
    void with_a_small_heap_the_pages_without_a_stream_can_poll(int cookieBytes) throws Exception {
        start(SMALL_SHARE);
        List<Call> streams = new ArrayList<>();
        for (int i = 0; i < PAGES; i++) {
            Call page = get("/events", "wall", cookieBytes);
            if (page.status() == 200) {
                streams.add(page);
            } else {
                assertThat(get("/data", "wall", cookieBytes).status()).isEqualTo(200);
            }
        }

        revision.incrementAndGet();

        assertThat(streams).hasSizeBetween(100, PAGES - 1);
        streams.forEach(page -> assertThat(page.lineWith("revision 1")).startsWith("data:"));
    }

    @Test
    void a_user_with_all_connections_does_not_keep_new_ones_out() throws Exception {
        start(SMALL_SHARE);
        for (int i = 0; i < PAGES; i++) {
            assertThat(get("/data", "greedy").status()).isEqualTo(200);
        }
        List<Call> newcomers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            newcomers.add(send("GET /file HTTP/1.1\r\n"));
        }
        assertThatAnotherUserCanOpenThePage();

        for (Call newcomer : newcomers) {
            newcomer.socket.getOutputStream().write("\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(newcomer.status()).isEqualTo(200);
        }
    }

    @Test
    void connections_without_a_login_displace_no_stream() throws Exception {
        start(SMALL_SHARE);
        Call page = get("/events", "ann");
        assertThat(page.status()).isEqualTo(200);
        for (int i = 0; i < PAGES; i++) {
            send("");
        }
        assertThatAnotherUserCanOpenThePage();

        revision.incrementAndGet();

        assertThat(page.lineWith("revision 1")).startsWith("data:");
    }

    @Test
    void unfinished_requests_without_a_login_do_not_take_the_memory_of_users() throws Exception {
        start(SMALL_SHARE);
        for (int i = 0; i < 60; i++) {
            send("GET /" + "x".repeat(20_000));
        }
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> share.rejections() > 0);

        assertThat(get("/large", "ann").status()).isEqualTo(200);
    }

    @Test
    void a_user_with_many_slow_requests_delays_another_by_one_turn() throws Exception {
        start(LARGE_SHARE);
        for (int i = 0; i < 100; i++) {
            get("/slow", "greedy");
        }
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> started.size() == 2);
        get("/slow", "ann");
        // Requests are read in order, so the others are waiting when this one has its response.
        assertThat(send("GET /file HTTP/1.1\r\n\r\n").status()).isEqualTo(200);
        assertThat(send("GET /file HTTP/1.1\r\n\r\n").status()).isEqualTo(200);

        slowRequests.release(2);

        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> started.size() == 4);
        assertThat(started).contains("ann");
    }

    @Test
    void a_request_that_waits_for_the_brokers_delays_no_drawing() throws Exception {
        start(LARGE_SHARE);
        get("/topic", "ann");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> started.size() == 1);

        assertThat(get("/drawing", "ann").status()).isEqualTo(200);
    }

    @Test
    void a_waiting_request_ends_with_its_connection() throws Exception {
        start(SMALL_SHARE);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < PAGES; i++) {
            calls.add(get("/slow", "greedy"));
            assertThat(send("GET /file HTTP/1.0\r\n\r\n").status()).isEqualTo(200);
        }

        slowRequests.release(PAGES);

        assertThat(calls.get(PAGES - 1).status()).isEqualTo(200);
        assertThat(started).hasSizeLessThan(PAGES * 2 / 3);
    }
}
