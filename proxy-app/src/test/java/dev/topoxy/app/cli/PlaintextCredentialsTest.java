package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks where commands send credentials. An HTTP proxy on loopback answers for all hosts, so nothing leaves it. */
class PlaintextCredentialsTest {

    private static final String OTHER_MACHINE = "http://203.0.113.7:9190";
    private static final Map<String, String> WITH_TOKEN = Map.of(AdminToken.VARIABLE, "s3cret");

    private final ProxySelector original = ProxySelector.getDefault();
    private final HttpServer network = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<URI> connections = new CopyOnWriteArrayList<>();

    PlaintextCredentialsTest() throws IOException {}

    @BeforeEach
    void start() {
        network.createContext("/", exchange -> {
            sent.add(exchange.getRequestURI().getHost() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("Location", OTHER_MACHINE + "/readyz");
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/livez") ? 307 : 200, -1);
            exchange.close();
        });
        network.start();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                connections.add(uri);
                return List.of(new Proxy(Proxy.Type.HTTP, network.getAddress()));
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
    }

    @AfterEach
    void stop() {
        ProxySelector.setDefault(original);
        network.stop(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "health",
                "groups",
                "top --once",
                "topic orders",
                "explain orders",
                "describe orders",
                "versions",
                "check-protocol"
            })
    void a_token_is_not_sent_in_clear_to_another_machine(String command) {
        assertRefused(command + " --admin " + OTHER_MACHINE, WITH_TOKEN);
    }

    @Test
    void the_same_holds_for_a_token_file_and_for_the_address_in_the_environment(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "s3cret");

        assertRefused(
                "health",
                Map.of("TOPOXY_ADMIN_TOKEN_FILE", file.toString(), "TOPOXY_ADMIN_LISTEN", "203.0.113.7:9190"));
    }

    @Test
    void the_credentials_for_the_url_of_a_topology_are_not_sent_in_clear_either() {
        String publish = "publish-topology orders --topology ";
        assertRefused(publish + "HTTP://me:s3cret@203.0.113.7/", Map.of());
        assertRefused(publish + OTHER_MACHINE, Map.of(TopologySource.AUTHORIZATION_VARIABLE, "Bearer s3cret"));

        assertThatThrownBy(() -> run(publish + "http://me:s3cret@203.0.113.7/ --allow-plaintext", Map.of()))
                .isInstanceOf(CommandException.class);
        assertThat(sent).containsExactly("203.0.113.7 Basic bWU6czNjcmV0");
    }

    @Test
    void plain_http_works_on_this_machine_without_a_token_or_with_the_option() throws CommandException {
        run("health --admin http://localhost:9190", WITH_TOKEN);
        run("health --admin " + OTHER_MACHINE, Map.of());
        run("health --allow-plaintext --admin " + OTHER_MACHINE, WITH_TOKEN);

        assertThat(sent).containsExactly("localhost Bearer s3cret", "203.0.113.7 null", "203.0.113.7 Bearer s3cret");
    }

    @Test
    void a_redirect_does_not_take_the_token_elsewhere() {
        assertThatThrownBy(() -> run("health --probe live", WITH_TOKEN)).hasMessageContaining("307");

        assertThat(sent).containsExactly("127.0.0.1 Bearer s3cret");
    }

    private void assertRefused(String line, Map<String, String> environment) {
        assertThatThrownBy(() -> run(line, environment))
                .hasMessageContainingAll("203.0.113.7", "https", "--allow-plaintext")
                .hasMessageNotContaining("s3cret");
        assertThat(connections).isEmpty();
    }

    private static void run(String line, Map<String, String> environment) throws CommandException {
        List<String> words = List.of(line.split(" ", -1));
        Command.named(words.get(0)).orElseThrow().run(words.subList(1, words.size()), environment);
    }
}
