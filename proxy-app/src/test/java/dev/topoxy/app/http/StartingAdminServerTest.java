package dev.topoxy.app.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the admin port while the proxy already serves clients, and its page and API are still starting. */
class StartingAdminServerTest extends AbstractAdminServerTest {

    @BeforeEach
    void startWithoutApi() throws IOException {
        start();
        server.orElseThrow().expectRoutes();
        health.listening();
    }

    @Test
    void a_request_waits_for_its_route_while_probes_are_answered() throws IOException {
        try (Socket early = keepAlive("/later");
                Socket wrong = keepAlive("/never")) {
            assertThat(request("GET /startupz")).startsWith("HTTP/1.1 200");

            server.orElseThrow()
                    .serve(List.of(Route.get("/later", request -> AdminResponse.ok(AdminResponse.TEXT, "here"))));

            assertThat(statusLine(early)).isEqualTo("HTTP/1.1 200");
            assertThat(statusLine(wrong)).isEqualTo("HTTP/1.1 404");
        }
    }

    @Test
    void a_request_that_is_too_large_to_wait_can_be_retried() throws IOException {
        String response = request("POST /later", "Content-Length: " + MAX_UPLOAD);

        assertThat(response).startsWith("HTTP/1.1 503");
        assertThat(header(response, "Retry-After")).isEqualTo("1");
    }

    private static String statusLine(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), US_ASCII);
    }
}
