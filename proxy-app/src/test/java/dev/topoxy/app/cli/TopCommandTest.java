package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopCommandTest {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile String applications = "";

    TopCommandTest() throws IOException {
        server.createContext("/api/v1/applications", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String name = path.substring(path.lastIndexOf('/') + 1);
            String response =
                    name.equals("applications") ? "{\"applications\": [" + applications + "]}" : application(name);
            byte[] body = response.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(name.isEmpty() ? 404 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private static String application(String name) {
        return "{\"application\": \"" + name + "\", \"status\": \"healthy\"}";
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    @Test
    void applications_on_all_pages_of_the_api_are_listed() throws Exception {
        server.createContext("/api/v1/clusters/main/applications", exchange -> {
            boolean second = exchange.getRequestURI().getQuery().endsWith("offset=1000");
            List<String> page = (second ? IntStream.of(1000) : IntStream.range(0, 1000))
                    .mapToObj(i -> application("shop-" + i))
                    .toList();
            byte[] body = ("{\"total\": 1001, \"applications\": " + page + "}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        String admin = "http://127.0.0.1:" + server.getAddress().getPort();
        for (String format : List.of("text", "json")) {
            List<String> arguments = List.of("--admin", admin, "--cluster", "main", "--once", "--format", format);
            assertThat(new TopCommand().run(arguments, Map.of())).contains("shop-0", "shop-999", "shop-1000");
        }
    }

    @Test
    void enter_opens_the_highlighted_application_also_if_it_was_not_there_before() throws Exception {
        String admin = "http://127.0.0.1:" + server.getAddress().getPort();
        AdminClient client =
                new AdminClient(CommandArguments.parse(AdminClient.options(), List.of("--admin", admin)), Map.of());
        TopCommand.View view = new TopCommand.View(client, "applications");
        view.refresh();
        view.press(Terminal.Key.ENTER);
        view.refresh();
        assertThat(view.lines(80)).hasSize(TopScreen.HEADER);

        applications = application("shop");
        view.refresh();
        view.press(Terminal.Key.ENTER);
        view.refresh();
        assertThat(view.lines(80)).startsWith("shop: healthy");
    }
}
