package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.startup.ProcessSignals.Request;
import dev.topoxy.app.testkit.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningProxyTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @Test
    @Tag("long")
    void a_proxy_that_cannot_read_its_kafka_store_is_ready_and_degraded(@TempDir Path home) throws Exception {
        try (StubPort broker = StubPort.broker()) {
            int admin = FreePorts.one();
            String config = """
                admin: {listen: "127.0.0.1:%d"}
                clusters:
                  - bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {start.timeout.ms: 100}
                """.formatted(admin, broker.address(), FreePorts.consecutive(62));
            RunningProxy proxy = RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("test.yaml", config));
            try (proxy) {
                await().untilAsserted(() -> {
                    HttpResponse<String> response = readiness(admin);
                    assertThat(response.body())
                            .contains("\"status\":\"degraded\"", "{\"condition\":\"store of main\",\"ok\":false");
                    assertThat(response.statusCode()).isEqualTo(200);
                });
            }
        }
    }

    @Test
    void a_sidecar_without_the_directory_of_its_plugin_is_ready_and_says_why_it_is_degraded(@TempDir Path home)
            throws Exception {
        try (StubPort broker = StubPort.broker()) {
            int admin = FreePorts.one();
            String config = """
                mode: sidecar
                admin: {listen: "127.0.0.1:%d"}
                clusters:
                  - bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    topology.description:
                      group.streams.topology.description.class: com.example.Missing
                      plugins.directory: nowhere
                """.formatted(admin, broker.address(), FreePorts.consecutive(62));
            ConfigLoader loader = new ConfigLoader(home, Map.of());
            assertThatThrownBy(() -> RunningProxy.start(loader.fromText("a.yaml", config + "startup.fail.fast: true")))
                    .hasMessageContaining(home.resolve("nowhere") + " does not exist");

            try (RunningProxy proxy = RunningProxy.start(loader.fromText("b.yaml", config))) {
                await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                    HttpResponse<String> response = readiness(admin);
                    assertThat(response.body()).contains("\"status\":\"degraded\"", "its class cannot be found");
                    assertThat(response.statusCode()).isEqualTo(200);
                });
            }
        }
    }

    @Test
    void a_sidecar_keeps_its_store_and_says_so_if_the_plugin_of_a_reload_does_not_start(@TempDir Path home)
            throws Exception {
        try (StubPort broker = StubPort.broker()) {
            int admin = FreePorts.one();
            String config = """
                mode: sidecar
                admin: {listen: "127.0.0.1:%d"}
                clusters:
                  - bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    topology.description:
                      group.streams.topology.description.class: file
                      plugin.config: {directory: "%s"}
                """.formatted(admin, broker.address(), FreePorts.consecutive(62), home.resolve("store"));
            Path path = Files.writeString(home.resolve("topoxy.yaml"), config);
            ConfigLoader loader = new ConfigLoader(home, Map.of());
            try (RunningProxy proxy = RunningProxy.start(loader.fromFile(path))) {
                Files.writeString(path, config.replace("class: file", "class: com.example.Missing"));

                proxy.update(Optional.of(new ConfigFile(path, loader)), Request.RELOAD);

                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> assertThat(readiness(admin).body())
                                .contains("configuration was rejected", "\"store of main\",\"ok\":true"));
            }
        }
    }

    @Test
    void brokers_that_do_not_respond_delay_no_other_cluster_becoming_ready(@TempDir Path home) throws Exception {
        List<Closeable> sockets = new ArrayList<>();
        try (StubPort broker = StubPort.broker()) {
            String silent = IntStream.range(0, 20)
                    .mapToObj(i -> withFullBacklog(sockets))
                    .collect(Collectors.joining(","));
            int admin = FreePorts.one();
            String config = "admin: {listen: '127.0.0.1:" + admin + "'}\nclusters:\n" + cluster("a", silent)
                    + cluster("b", silent) + cluster("c", broker.address());
            try (RunningProxy proxy =
                    RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("test.yaml", config))) {
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> readiness(admin).statusCode() == 200);
            }
        } finally {
            for (Closeable socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    @Tag("long")
    void readiness_opens_no_connection_while_a_relayed_one_gets_responses(@TempDir Path home) throws Exception {
        int admin = FreePorts.one();
        int listen = FreePorts.consecutive(62);
        StubPort broker = StubPort.broker();
        String config = """
    admin: {listen: "127.0.0.1:%d"}
    clusters:
      - bootstrap.servers: %s
        listen: 127.0.0.1:%d
    """.formatted(admin, broker.address(), listen);
        try (broker;
                RunningProxy proxy =
                        RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("test.yaml", config))) {
            await().atMost(Duration.ofSeconds(30)).until(() -> readiness(admin).statusCode() == 200);
            try (var client = new Socket(InetAddress.getLoopbackAddress(), listen)) {
                byte[] apiVersions = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};
                client.getOutputStream().write(apiVersions);
                assertThat(client.getInputStream().read()).isZero();

                // Only the open connection is left, so a new one would fail. The brokers are checked every ten seconds.
                broker.close();
                await().during(Duration.ofSeconds(11))
                        .atMost(Duration.ofSeconds(18))
                        .until(() -> readiness(admin).statusCode() == 200);
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> readiness(admin).statusCode() == 503);
            }
        }
    }

    @Test
    void changed_tokens_apply_without_a_restart(@TempDir Path home) throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            int admin = FreePorts.one();
            String config = "admin: {listen: '127.0.0.1:" + admin + "', open: nothing, token: %s}\nclusters:\n"
                    + cluster("a", "127.0.0.1:" + broker.getLocalPort());
            Path path = Files.writeString(home.resolve("topoxy.yaml"), config.formatted("first-token-0123456789"));
            ConfigLoader loader = new ConfigLoader(home, Map.of());
            try (RunningProxy proxy = RunningProxy.start(loader.fromFile(path))) {
                assertThat(liveness(admin, "first-token-0123456789")).isEqualTo(200);

                Files.writeString(path, config.formatted("second-token-0123456789"));
                proxy.update(Optional.of(new ConfigFile(path, loader)), Request.RELOAD);

                assertThat(liveness(admin, "first-token-0123456789")).isEqualTo(401);
                assertThat(liveness(admin, "second-token-0123456789")).isEqualTo(200);
            }
        }
    }

    /** The file is invalid, waits for SIGHUP, or names a port that is in use. */
    @ParameterizedTest
    @CsvSource({"name: a, nmae: a", "name: a, name: b", "127.0.0.1:\\d+(?=.. brokers), 127.0.0.1:BUSY"})
    void a_removed_token_is_revoked_although_the_file_is_not_applied(String before, String after, @TempDir Path home)
            throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket busy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            int admin = FreePorts.one();
            String config = "admin: {listen: '127.0.0.1:" + admin + "', open: nothing, token: first-token-0123456789,"
                    + " tokens: [{name: team, token: second-token-0123456789, role: view}]}\nclusters:\n"
                    + cluster("a", "127.0.0.1:" + broker.getLocalPort());
            Path path = Files.writeString(home.resolve("topoxy.yaml"), config);
            ConfigLoader loader = new ConfigLoader(home, Map.of());
            Optional<ConfigFile> file = Optional.of(new ConfigFile(path, loader));
            try (RunningProxy proxy = RunningProxy.start(loader.fromFile(path))) {
                String changed = config.replaceFirst(before, after.replace("BUSY", "" + busy.getLocalPort()));
                Files.writeString(path, changed.replace("second", "third"));
                // A change is only read when a second check finds the same file.
                proxy.update(file, Request.NONE);
                proxy.update(file, Request.NONE);

                assertThat(liveness(admin, "first-token-0123456789")).isEqualTo(200);
                assertThat(liveness(admin, "second-token-0123456789")).isEqualTo(401);
                assertThat(liveness(admin, "third-token-0123456789")).isEqualTo(401);
            }
        }
    }

    private static int liveness(int admin, String token) throws IOException, InterruptedException {
        HttpRequest live = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin + "/livez"))
                .header("Authorization", "Bearer " + token)
                .build();
        return HTTP.send(live, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static String cluster(String name, String servers) {
        int port = FreePorts.consecutive(2);
        return "  - {name: %s, bootstrap.servers: '%s', listen: '127.0.0.1:%d', brokers: {ports: %d-%d}}\n"
                .formatted(name, servers, port, port + 1, port + 1);
    }

    /** Returns an address at which connects time out. */
    private static String withFullBacklog(List<Closeable> sockets) {
        try {
            ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(server);
            for (int i = 0; i < 3; i++) {
                SocketChannel client = SocketChannel.open();
                sockets.add(client);
                client.configureBlocking(false);
                client.connect(server.getLocalSocketAddress());
            }
            return "127.0.0.1:" + server.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpResponse<String> readiness(int admin) throws IOException, InterruptedException {
        HttpRequest ready = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin + "/readyz"))
                .build();
        return HTTP.send(ready, HttpResponse.BodyHandlers.ofString());
    }
}
