package dev.topoxy.it.bystanders;

import static dev.topoxy.app.testkit.RequestContexts.ANONYMOUS_PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.FileTopologyStore;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin port of a proxy with a heap of 64 MB and stored descriptions of the maximum size. */
class AdminMemoryIT {

    private static final int GROUPS = 12;

    private final HttpClient http = HttpClient.newHttpClient();
    private final String admin = "127.0.0.1:" + FreePorts.consecutive(1);
    private ServerSocket broker;

    @TempDir
    Path directory;

    @BeforeEach
    void openBrokerPort() throws IOException {
        broker = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void closeBrokerPort() throws IOException {
        broker.close();
    }

    private ProxyProcess startProxy() throws Exception {
        Path stored = directory.resolve("stored");
        store(stored);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"), """
                    admin: {listen: "%s"}
                    limits: {gc.pause.ms.per.minute: 0}
                    clusters:
                      - bootstrap.servers: 127.0.0.1:%d
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: file
                          plugin.config: {directory: "%s"}
                    """.formatted(admin, broker.getLocalPort(), listen, stored));
        return ProxyProcess.withSmallHeap(config, listen, directory.resolve("proxy.log"));
    }

    /** Returns a description of 350 KB, the default size limit. */
    private static StreamsGroupTopologyDescription large(int version) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 3_900; i++) {
            Set<String> next = new LinkedHashSet<>(i + 1 < 3_900 ? Set.of(name(version, i + 1)) : Set.of());
            nodes.add(
                    i == 0
                            ? new Source(name(version, i), Set.of("orders"), next)
                            : new Processor(name(version, i), i % 20 == 0 ? Set.of("store-" + i) : Set.of(), next));
        }
        return new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of());
    }

    private static String name(int version, int node) {
        return "KSTREAM-TRANSFORMVALUES-%d-%010d".formatted(version, node);
    }

    private static void store(Path directory) throws Exception {
        try (FileTopologyStore store = new FileTopologyStore(HeapShare.unlimited())) {
            store.configure(Map.of(FileTopologyStore.DIRECTORY, directory.toString()));
            for (int group = 0; group < GROUPS; group++) {
                for (int version = 0; version < (group == 0 ? 2 : 1); version++) {
                    store.add(ANONYMOUS_PUSH, "large-" + group, new Uuid(1, 10 * group + version), large(version))
                            .get();
                }
            }
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(request(path), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + admin + path)).build();
    }

    private void assertAlive(ProxyProcess proxy) throws IOException, InterruptedException {
        assertThat(proxy.jvm().isAlive()).as("proxy is running").isTrue();
        assertThat(get("/livez").statusCode()).isEqualTo(200);
    }

    private void requestAtOnce(String groups, int first, int end) throws Exception {
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        for (int group = first; group < end; group++) {
            for (String form : List.of(
                    "",
                    "/history",
                    "/topology",
                    "/topology.txt",
                    "/drawing",
                    "/topology.dot",
                    "/topology.mmd",
                    "/topology.svg",
                    "/diff.svg",
                    "/diff",
                    "/diff.txt",
                    "/drawing/diff")) {
                responses.add(http.sendAsync(
                        request(groups + "/large-" + group + form), HttpResponse.BodyHandlers.ofString()));
            }
            responses.add(http.sendAsync(request("/metrics"), HttpResponse.BodyHandlers.ofString()));
            responses.add(http.sendAsync(
                    request("/api/v1/clusters/main/lineage/drawing"), HttpResponse.BodyHandlers.ofString()));
        }
        for (CompletableFuture<HttpResponse<String>> response : responses) {
            HttpResponse<String> done = response.get();
            assertThat(done.statusCode()).as("%s", done.uri()).isIn(200, 503);
            if (done.statusCode() == 503) {
                assertThat(done.body()).contains("\"detail\":");
            }
        }
    }

    @Test
    void large_responses_of_the_admin_port_do_not_stop_the_proxy() throws Exception {
        ProxyProcess proxy = startProxy();
        try {
            String groups = "/api/v1/clusters/main/groups";
            assertThat(get(groups).body()).contains("\"total\":" + GROUPS);
            assertThat(get(groups + "?search=store-40").body()).contains("\"total\":" + GROUPS);
            assertThat(get("/api/v1/clusters/main/topics/orders").body()).contains("large-" + (GROUPS - 1));
            assertThat(get(groups + "/large-0/topology.txt").body()).contains(name(1, 3_899));
            assertThat(get(groups + "/large-0/topology").statusCode()).isEqualTo(200);
            assertAlive(proxy);

            requestAtOnce(groups, 0, GROUPS / 2);
            requestAtOnce(groups, GROUPS / 2, GROUPS);
            assertAlive(proxy);
            assertThat(get(groups + "/large-3/topology.txt").statusCode())
                    .as("memory after the requests")
                    .isEqualTo(200);
            HttpResponse<String> drawing = get(groups + "/large-0/drawing");
            assertThat(drawing.statusCode()).isEqualTo(503);
            assertThat(drawing.body()).contains("Raise -Xmx");
        } finally {
            proxy.kill9();
        }
    }

    @Test
    void no_client_is_accepted_if_the_admin_port_is_in_use() throws Exception {
        try (ServerSocket occupant = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            String taken = "127.0.0.1:" + occupant.getLocalPort();
            Path log = directory.resolve("proxy.log");
            Process proxy = new ProcessBuilder(
                            Workspace.distribution().resolve("bin/topoxy").toString(),
                            "--bootstrap-servers",
                            "127.0.0.1:" + broker.getLocalPort(),
                            "--listen",
                            listen,
                            "--admin-listen",
                            taken)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            boolean accepted = false;
            while (proxy.isAlive()) {
                accepted |= accepts(listen);
            }
            assertThat(Files.readString(log)).contains("the admin server cannot listen on " + taken);
            assertThat(accepted).as("a client was accepted").isFalse();
        }
    }

    private static boolean accepts(String address) throws InterruptedException {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            Thread.sleep(5);
            return false;
        }
    }
}
