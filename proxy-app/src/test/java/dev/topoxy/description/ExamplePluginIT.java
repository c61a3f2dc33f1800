package dev.topoxy.description;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.NativeTopology;
import dev.topoxy.testkit.ProxyConfigFile;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.SharedBrokers;
import dev.topoxy.testkit.TestPluginJar;
import dev.topoxy.testkit.Workspace;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds and runs the example plugin as described in the guide for plugin authors. */
class ExamplePluginIT {

    private static final Path ROOT = Workspace.module().resolve("..").normalize();
    private static final Path SOURCE = ROOT.resolve("examples/plugin/com/example/AnnouncingPlugin.java");

    @TempDir
    Path directory;

    private final List<String> announced = new CopyOnWriteArrayList<>();
    private HttpServer chatRoom;

    @BeforeEach
    void openChatRoom() throws IOException {
        chatRoom = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        chatRoom.createContext("/hook", exchange -> {
            announced.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        chatRoom.start();
    }

    @AfterEach
    void closeChatRoom() {
        chatRoom.stop(0);
    }

    @Test
    void the_example_plugin_announces_applications_and_returns_their_topologies() throws Exception {
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        // A plugin author only needs the libraries of the distribution.
        String libraries = libraries();
        TestPluginJar.built(SOURCE, plugins.resolve("announcing.jar"), libraries);
        String hook = "http://127.0.0.1:" + chatRoom.getAddress().getPort() + "/hook";
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        Path config = ProxyConfigFile.write(
                directory,
                "main",
                cluster.bootstrap(),
                listen,
                Map.of(
                        "group.streams.topology.description.class",
                        "com.example.AnnouncingPlugin",
                        "plugins.directory",
                        plugins.toString(),
                        "plugin.config",
                        "{announce.url: '" + hook + "'}"));
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"))) {
            assertThat(NativeTopology.printed(cluster, proxy.bootstrap(), "announced"))
                    .contains("orders-by-product", "totals-sink");
        }
        assertThat(announced)
                .containsExactly("announced has a new topology with 2 sub-topologies, pushed by User:ANONYMOUS");
    }

    @Test
    void the_distribution_has_the_clients_of_kafka_but_not_kafka_streams() throws IOException {
        try (Stream<Path> files = Files.walk(lib())) {
            List<String> names = files.map(Path::toFile).map(File::getName).toList();
            assertThat(names).anyMatch(name -> name.startsWith("kafka-clients"));
            assertThat(names).noneMatch(name -> name.startsWith("kafka-streams"));
        }
    }

    private static Path lib() {
        return Path.of(Objects.requireNonNull(System.getProperty("topoxy.distribution")), "lib");
    }

    private static String libraries() throws IOException {
        try (Stream<Path> jars = Files.list(lib())) {
            return jars.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        }
    }
}
