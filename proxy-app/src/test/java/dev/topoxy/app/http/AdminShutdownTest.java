package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closes the admin server while a worker creates a response. */
@Tag("long")
class AdminShutdownTest extends AbstractAdminServerTest {

    /** The first call responds to the request. The second one repeats it for the event stream. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_response_that_is_complete_after_the_server_has_closed_releases_its_memory(int slowCall) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        start();
        server.orElseThrow().serve(List.of(Route.get("/events", AccessControl.Access.DATA, request -> {
            if (calls.incrementAndGet() == slowCall) {
                closed.join();
            }
            return AdminResponse.event("call", new Echo(calls.get() + "x".repeat(10_000)));
        })));

        try (Socket client = keepAlive("/events?" + "x".repeat(10_000))) {
            await().until(() -> calls.get() == slowCall);
            assertThat(share.used()).as("the long request").isPositive();
            server.orElseThrow().close();
            server = Optional.empty();
        } finally {
            closed.complete(true);
        }

        await().untilAsserted(() -> assertThat(share.used()).isZero());
    }
}
