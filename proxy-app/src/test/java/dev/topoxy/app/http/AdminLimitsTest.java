package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.admin.AdminConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no client can exhaust the connections, threads or memory of the admin server. */
@Tag("long")
class AdminLimitsTest extends AbstractAdminServerTest {

    @Test
    void health_checks_work_regardless_of_the_number_of_connections() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.HEALTH);
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < 400; i++) {
                Socket socket = keepAlive("/livez");
                open.add(socket);
                assertThat(socket.getInputStream().read()).as("response %s", i).isEqualTo('H');
            }
            assertThat(request("GET /livez")).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    @Test
    void a_client_with_the_token_keeps_its_connection_while_others_fill_the_server() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.HEALTH);
        String line = "GET /echo/%s HTTP/1.1\r\nHost: " + listen + "\r\nAuthorization: Bearer " + TOKEN + "\r\n";
        List<Socket> open = new ArrayList<>();
        try (Socket trusted = new Socket(listen.host(), listen.port())) {
            trusted.setSoTimeout(20_000);
            trusted.getOutputStream().write((line.formatted(1) + "\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(trusted.getInputStream().read()).isEqualTo('H');
            for (int i = 0; i < 400; i++) {
                Socket socket = keepAlive("/livez");
                open.add(socket);
                assertThat(socket.getInputStream().read()).as("response %s", i).isEqualTo('H');
            }
            trusted.getOutputStream()
                    .write((line.formatted("again") + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(trusted.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("{\"text\":\"again\"}");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    @Test
    void metrics_are_returned_while_the_api_is_stuck() throws Exception {
        start();
        try (Socket one = keepAlive("/stuck");
                Socket other = keepAlive("/stuck");
                Socket third = keepAlive("/stuck")) {
            assertThat(List.of(one, other, third)).allMatch(Socket::isConnected);
            assertThat(request("GET /metrics")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void a_client_that_does_not_read_gets_one_response_at_a_time() throws Exception {
        start();
        byte[] requests = ("GET /large HTTP/1.1\r\nHost: " + listen + "\r\n\r\n")
                .repeat(8)
                .getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4096);
            socket.connect(new InetSocketAddress(listen.host(), listen.port()));
            socket.getOutputStream().write(requests);
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            // Requests of other connections were handled in the meantime. Pipelined requests would have been, too.
            for (int i = 0; i < 20; i++) {
                assertThat(request("GET /echo/x")).startsWith("HTTP/1.1 200");
            }
            assertThat(largeResponses).hasValueLessThan(5);
        }
    }

    @Test
    void incomplete_requests_use_limited_memory() throws Exception {
        start();
        byte[] half = ("GET /echo/" + "x".repeat(60_000)).getBytes(StandardCharsets.US_ASCII);
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < 60; i++) {
                Socket socket = new Socket(listen.host(), listen.port());
                open.add(socket);
                socket.getOutputStream().write(half);
            }
            Socket last = open.get(open.size() - 1);
            last.setSoTimeout(20_000);
            assertThat(last.getInputStream().read())
                    .as("the last one is rejected")
                    .isEqualTo('H');
            assertThat(request("GET /livez")).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
        Awaitility.await().untilAsserted(() -> assertThat(share.used()).isZero());
        assertThat(request("GET /echo/x")).startsWith("HTTP/1.1 200");
    }

    @Test
    void slow_readers_are_closed_when_memory_is_short() throws Exception {
        start();
        try (Socket one = slowReader("/large");
                Socket other = slowReader("/large")) {
            assertThat(List.of(one, other)).allMatch(Socket::isConnected);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(request("GET /large")).startsWith("HTTP/1.1 200"));
        }
        Awaitility.await().untilAsserted(() -> assertThat(share.used()).isZero());
    }

    @Test
    void a_response_that_grows_beyond_its_limit_becomes_an_error() throws Exception {
        start();

        assertThat(request("GET /huge")).startsWith("HTTP/1.1 503").contains("Raise -Xmx");
        assertThat(share.used()).isZero();
    }

    @Test
    void an_event_stream_is_charged_for_its_request_until_it_is_closed() throws Exception {
        start();

        try (Socket stream = keepAlive("/events/" + "x".repeat(90_000))) {
            assertThat(stream.getInputStream().read()).isEqualTo('H');
            assertThat(request("GET /livez")).startsWith("HTTP/1.1 200");
            assertThat(share.used()).isGreaterThan(90_000);
        }

        Awaitility.await().untilAsserted(() -> assertThat(share.used()).isZero());
    }

    @Test
    void an_event_is_charged_while_its_reader_does_not_read() throws Exception {
        start();

        try (Socket stream = slowReader("/large-events")) {
            assertThat(stream.isConnected()).isTrue();
            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> share.used() > 1 << 20);
        }

        Awaitility.await().untilAsserted(() -> assertThat(share.used()).isZero());
    }

    /** Opens a connection that has read the first byte of a large response. */
    private Socket slowReader(String path) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(listen.host(), listen.port()));
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + listen + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().read()).isEqualTo('H');
        return socket;
    }
}
