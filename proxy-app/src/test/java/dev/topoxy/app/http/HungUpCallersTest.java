package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.admin.Role;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the admin server does no work for callers who have closed their connection. */
@Tag("long")
class HungUpCallersTest extends AbstractAdminServerTest {

    private final CompletableFuture<Void> proceed = new CompletableFuture<>();
    private final List<String> started = new CopyOnWriteArrayList<>();
    private final List<String> finished = new CopyOnWriteArrayList<>();

    @BeforeEach
    void serve() throws IOException {
        List<Route> routes = List.of(
                Route.get("/livez", AccessControl.Access.HEALTH, request -> AdminResponse.ok(AdminResponse.TEXT, "")),
                Route.querying("/querying/{name}", this::work),
                Route.heavy("/heavy/{name}", this::work),
                Route.get("/metrics/{name}", AccessControl.Access.METRICS, this::work),
                Route.put("/change/{name}", Role.ADMINISTER, this::work).accepting(MAX_UPLOAD));
        AdminConfig config = config(AdminAccess.NO_LOGIN, AdminConfig.Open.HEALTH);
        server = Optional.of(AdminServer.start(config, AdminPorts.plain(listen), share, routes, e -> Optional.empty()));
    }

    @AfterEach
    void releaseWork() {
        proceed.complete(null);
    }

    private AdminResponse work(AdminRequest request) {
        String name = request.argument("name");
        started.add(name);
        proceed.join();
        return AdminResponse.text(AdminResponse.TEXT, out -> {
            out.append("x".repeat(100_000));
            finished.add(name);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"/querying/", "/heavy/", "/metrics/"})
    void running_and_queued_requests_stop_and_other_callers_are_served(String route) throws Exception {
        try (Socket running = send("GET " + route + "running")) {
            await().until(() -> started.contains("running"));
            for (int i = 0; i < 20; i++) {
                try (Socket queued = send("GET " + route + "queued", "GET " + route + "pipelined")) {
                    hangUp(queued);
                }
            }
            hangUp(running);
        }
        proceed.complete(null);

        assertThat(request("GET " + route + "next")).startsWith("HTTP/1.1 200");
        assertThat(started).containsExactly("running", "next");
        assertThat(finished).containsExactly("next");
    }

    @Test
    void a_change_is_either_completed_or_not_started() throws Exception {
        try (Socket running = send("PUT /change/running")) {
            await().until(() -> started.contains("running"));
            try (Socket queued = send("PUT /change/queued")) {
                hangUp(queued);
            }
            hangUp(running);
        }
        proceed.complete(null);

        assertThat(request("GET /heavy/next")).startsWith("HTTP/1.1 200");
        assertThat(started).containsExactly("running", "next");
        assertThat(finished).isEqualTo(started);
    }

    @Test
    void a_caller_cannot_pile_up_requests_behind_a_running_one() throws Exception {
        try (Socket caller = send("GET /heavy/running")) {
            await().until(() -> started.contains("running"));
            write(caller, head("GET /livez").repeat(9));

            assertThat(caller.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void a_part_of_the_next_request_is_not_kept_without_being_charged() throws Exception {
        try (Socket caller = send("GET /heavy/running")) {
            await().until(() -> started.contains("running"));
            write(caller, "GET /" + "x".repeat(50_000));
            await().until(() -> share.used() > 4 * 47_900);
            proceed.complete(null);

            assertThat(new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200");
        }
    }

    private Socket send(String... lines) throws IOException {
        Socket socket = new Socket(listen.host(), listen.port());
        socket.setSoTimeout(20_000);
        for (String line : lines) {
            write(socket, head(line));
        }
        return socket;
    }

    private String head(String line) {
        return line + " HTTP/1.1\r\nHost: " + listen + "\r\n\r\n";
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Ends the connection as closing the socket would, and waits until the server has handled that. */
    private void hangUp(Socket socket) throws IOException {
        socket.shutdownOutput();
        var unused = socket.getInputStream().readAllBytes();
        assertThat(request("GET /livez")).startsWith("HTTP/1.1 200");
    }
}
