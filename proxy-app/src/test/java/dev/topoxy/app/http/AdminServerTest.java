package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the admin server handles HTTP. */
class AdminServerTest extends AbstractAdminServerTest {

    @Test
    void pipelined_requests_get_their_responses_in_order() throws Exception {
        start();
        String host = "Host: " + listen + "\r\n";
        String responses = raw("GET /echo/1 HTTP/1.1\r\n" + host + "\r\nGET /livez HTTP/1.1\r\n" + host
                + "\r\nGET /echo/3 HTTP/1.1\r\n" + host + "Connection: close\r\n\r\n");
        assertThat(responses).containsSubsequence("{\"text\":\"1\"}", "alive", "{\"text\":\"3\"}");
    }

    @Test
    void head_has_the_headers_of_get_and_no_body() throws Exception {
        start();
        String get = request("GET /echo/x");
        String head = request("HEAD /echo/x");
        assertThat(head).startsWith("HTTP/1.1 200");
        assertThat(header(head, "Content-Length"))
                .isEqualTo(header(get, "Content-Length"))
                .isNotEqualTo("0");
        assertThat(body(head)).isEmpty();
    }

    @Test
    void errors_are_returned_as_problem_documents() throws Exception {
        start();
        String missing = request("GET /nothing");
        assertThat(missing).startsWith("HTTP/1.1 404");
        assertThat(header(missing, "Content-Type")).isEqualTo("application/problem+json");
        assertThat(body(missing)).contains("\"title\":\"Not Found\",\"status\":404,\"detail\":");
        String post = request("POST /livez");
        assertThat(post).startsWith("HTTP/1.1 405");
        assertThat(header(post, "Allow")).isEqualTo("GET, HEAD");
    }

    @Test
    void an_internal_error_is_returned_without_details() throws Exception {
        start();
        assertThat(request("GET /broken")).startsWith("HTTP/1.1 500").doesNotContain("secret detail");
    }

    @Test
    void a_client_with_the_current_etag_gets_status_304() throws Exception {
        start();
        String first = request("GET /echo/x");
        String tag = header(first, "ETag");
        assertThat(tag).matches("\"[A-Za-z0-9_-]+\"");
        String second = request("GET /echo/x", "If-None-Match: \"other\", " + tag);
        assertThat(second).startsWith("HTTP/1.1 304");
        assertThat(body(second)).isEmpty();
        assertThat(request("GET /echo/y", "If-None-Match: " + tag)).startsWith("HTTP/1.1 200");
    }

    @Test
    void a_path_can_contain_any_text_and_is_escaped_in_the_response() throws Exception {
        start();
        String response = request("GET /echo/%3Cimg%20onerror%3D%22x%22%3E%2F..%2F+%F0%9F%98%80");
        assertThat(body(response)).isEqualTo("{\"text\":\"\\u003cimg onerror=\\\"x\\\"\\u003e/../+\\ud83d\\ude00\"}\n");
        assertThat(request("GET /echo/" + "%41".repeat(32_767))).startsWith("HTTP/1.1 200");
    }

    @Test
    void an_invalid_request_is_rejected_and_closes_the_connection() throws Exception {
        start();
        assertThat(raw("\u0000\u0001\u0002 nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(request("GET /echo/%zz")).startsWith("HTTP/1.1 400");
        assertThat(raw("GET /" + "x".repeat(200_000) + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(request("PUT /livez", "Content-Length: 99999999")).startsWith("HTTP/1.1 413");
    }

    @Test
    void every_response_has_the_security_headers_for_browsers() throws Exception {
        start();
        for (String path : List.of("/livez", "/page", "/nothing", "/echo/x")) {
            String response = request("GET " + path);
            assertThat(header(response, "Content-Security-Policy"))
                    .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'");
            assertThat(header(response, "X-Content-Type-Options")).isEqualTo("nosniff");
            assertThat(header(response, "X-Frame-Options")).isEqualTo("DENY");
        }
    }

    @Test
    void a_port_in_use_is_reported_with_the_setting_and_a_fix() throws Exception {
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress(listen.host(), listen.port()));
            assertThatThrownBy(this::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(
                            "the admin server cannot listen on " + listen,
                            "set admin.listen (--admin-listen) to another address, or to none");
        }
    }
}
