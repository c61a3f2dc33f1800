package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the command with a server that has more groups than one response contains. */
class GroupsCommandTest {
    private static final int GROUPS = 2_500;
    private static final int MAX_PER_PAGE = 1_000;
    private static final Pattern PAGE = Pattern.compile("limit=(\\d+)&offset=(\\d+)");

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    GroupsCommandTest() throws IOException {
        server.createContext("/api/v1/clusters/main/groups", exchange -> {
            byte[] body =
                    page(String.valueOf(exchange.getRequestURI().getQuery())).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private static String page(String query) {
        Matcher page = PAGE.matcher(query);
        assertThat(page.matches()).as(query).isTrue();
        int offset = Integer.parseInt(page.group(2));
        int limit = Math.min(Integer.parseInt(page.group(1)), MAX_PER_PAGE);
        return IntStream.range(offset, Math.min(offset + limit, GROUPS))
                .mapToObj(
                        "{\"group\": \"g%d\", \"state\": \"available\", \"reason\": \"\\u009b2J\\u202e\\u001b[2J\"}"
                                ::formatted)
                .collect(Collectors.joining(",", "{\"total\": " + GROUPS + ", \"groups\": [", "]}"));
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    @Test
    void all_pages_of_groups_are_listed() throws Exception {
        assertThat(groups("text").lines()).hasSize(1 + GROUPS).allMatch(line -> line.matches("\\P{Cntrl}*"));
    }

    @Test
    void reasons_are_escaped_but_not_quoted() throws Exception {
        assertThat(groups("text").lines()).contains("g0     available      \\u009b2J\\u202e\\u001b[2J");
    }

    @Test
    void the_table_has_headings_escapes_names_and_does_not_repeat_a_state() throws Exception {
        byte[] body = """
                {"total": 2, "groups": [{"group": "good", "state": "stored", "reason": "its description is stored"},
                  {"group": "a\\u001b[2J", "state": "refused", "reason": "It is too large."}]}
                """.getBytes(StandardCharsets.UTF_8);
        server.removeContext("/api/v1/clusters/main/groups");
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });

        assertThat(groups("text").lines())
                .containsExactly(
                        "GROUP       DESCRIPTION    REASON",
                        "good        stored",
                        "a\\u001b[2J  refused        It is too large.");
    }

    @Test
    void all_pages_of_groups_are_printed_as_json() throws Exception {
        String json = groups("json");
        assertThat(json).matches("\\p{Print}*\n");
        JsonNode response = new ObjectMapper().readTree(json);
        assertThat(response.get("total").intValue()).isEqualTo(GROUPS);
        assertThat(response.get("groups")).hasSize(GROUPS);
        assertThat(response.get("groups").get(GROUPS - 1).get("group").textValue())
                .isEqualTo("g2499");
    }

    private String groups(String format) throws CommandException {
        String admin = "http://127.0.0.1:" + server.getAddress().getPort();
        return Command.named("groups")
                .orElseThrow()
                .run(List.of("--admin", admin, "--cluster", "main", "--format", format), Map.of());
    }
}
