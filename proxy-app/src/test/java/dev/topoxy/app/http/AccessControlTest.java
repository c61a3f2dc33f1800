package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.admin.AdminConfig;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the checks of host names, origins and the token. */
class AccessControlTest extends AbstractAdminServerTest {

    @Test
    void requests_with_an_unknown_host_name_are_rejected() throws Exception {
        start();
        for (String path : List.of("/echo/x", "/livez", "/metrics", "/page", "/nothing")) {
            assertThat(request("GET " + path, "Host: evil.example")).startsWith("HTTP/1.1 403");
        }
        assertThat(request("GET /echo/x", "Host: evil.example:80")).contains("admin.allowed.hosts");
        assertThat(request("GET /echo/x", "Host:")).startsWith("HTTP/1.1 403");
        assertThat(raw("GET /livez HTTP/1.0\r\n\r\n")).contains(" 200 ");
        for (String allowed :
                List.of("localhost", "localhost:1", "127.0.0.1", "[::1]:9190", "10.1.2.3", "Proxy.Example:1")) {
            assertThat(request("GET /echo/x", "Host: " + allowed)).as(allowed).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void cross_origin_requests_are_rejected() throws Exception {
        start();
        for (String foreign : List.of("cross-site", "same-site")) {
            assertThat(request("GET /echo/x", "Sec-Fetch-Site: " + foreign)).startsWith("HTTP/1.1 403");
            assertThat(request("GET /metrics", "Sec-Fetch-Site: " + foreign)).startsWith("HTTP/1.1 403");
        }
        assertThat(request("GET /echo/x", "Origin: http://localhost:3000")).startsWith("HTTP/1.1 403");
        assertThat(request("GET /echo/x", "Origin: null")).startsWith("HTTP/1.1 403");
        assertThat(request("GET /echo/x", "Origin: http://" + listen)).startsWith("HTTP/1.1 200");
        assertThat(request("GET /echo/x", "Sec-Fetch-Site: none")).startsWith("HTTP/1.1 200");
        assertThat(request("GET /echo/x", "Sec-Fetch-Site: same-origin")).startsWith("HTTP/1.1 200");
    }

    @Test
    void only_health_checks_and_the_page_are_accessible_without_the_token() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.HEALTH);
        health.listening();
        assertThat(request("GET /readyz")).startsWith("HTTP/1.1 200");
        assertThat(request("GET /page")).startsWith("HTTP/1.1 200");
        String refused = request("GET /echo/x");
        assertThat(refused).startsWith("HTTP/1.1 401");
        assertThat(header(refused, "WWW-Authenticate")).startsWith("Bearer");
        assertThat(request("GET /metrics")).startsWith("HTTP/1.1 401");
        for (String wrong : List.of("Bearer " + TOKEN + "x", "Bearer", "Basic " + TOKEN, TOKEN)) {
            assertThat(request("GET /echo/x", "Authorization: " + wrong)).startsWith("HTTP/1.1 401");
        }
        String right = "Authorization: Bearer " + TOKEN;
        assertThat(request("GET /echo/x", right)).startsWith("HTTP/1.1 200");
        assertThat(request("GET /echo/x", right, "Host: topoxy.svc")).startsWith("HTTP/1.1 200");
    }

    @Test
    void with_a_token_the_page_opens_at_any_host_name_and_can_ask_for_the_token() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.METRICS);
        assertThat(request("GET /page", "Host: topoxy.svc")).startsWith("HTTP/1.1 200");
        assertThat(request("GET /echo/x", "Host: topoxy.svc")).startsWith("HTTP/1.1 401");
        assertThat(request("GET /metrics", "Host: topoxy.svc")).startsWith("HTTP/1.1 403");
    }

    @Test
    void the_setting_determines_what_is_served_without_a_token() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.METRICS);
        assertThat(request("GET /metrics")).startsWith("HTTP/1.1 200");
        server.ifPresent(AdminServer::close);
        start(Optional.of(TOKEN), AdminConfig.Open.NOTHING);
        assertThat(request("GET /livez")).startsWith("HTTP/1.1 401");
    }

    @Test
    void a_request_without_the_token_closes_the_connection() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.HEALTH);
        try (Socket socket = keepAlive("/echo/x")) {
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 401");
        }
    }

    @Test
    void clients_without_the_token_do_not_learn_which_paths_exist() throws Exception {
        start(Optional.of(TOKEN), AdminConfig.Open.HEALTH);
        for (String line : List.of("GET /echo/x", "POST /echo/x", "GET /nothing")) {
            assertThat(request(line)).as(line).startsWith("HTTP/1.1 401");
        }
        assertThat(request("GET /nothing", "Authorization: Bearer " + TOKEN)).startsWith("HTTP/1.1 404");
    }
}
