package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two clusters of one proxy use the same plugin jar, each with its own class loader. No broker is needed. */
class PluginThreadsIT {

    private static final String PLUGIN = "dev.topoxy.productplugin.AsyncPlugin";
    private static final List<String> CLUSTERS = List.of("first", "second");

    @TempDir
    static Path plugins;

    @TempDir
    private Path directory;

    /** On Java 17, the number of processors decides whether {@code CompletableFuture} uses the common pool. */
    @ParameterizedTest
    @CsvSource({"archive, 2", "archive, 8", "image, 2"})
    void each_plugin_finds_its_own_classes_in_the_threads_of_the_jdk(String runtime, int processors)
            throws IOException {
        TestPluginJar.built(
                PLUGIN, plugins.resolve("async.jar"), Objects.requireNonNull(System.getProperty("java.class.path")));
        // Java itself would start a thread for each task here, so plugins rely on many.
        boolean needsMany = runtime.equals("archive")
                && processors == 2
                && Runtime.version().feature() < 25;
        var yaml = new StringBuilder("clusters:\n");
        String listen = "";
        for (String cluster : CLUSTERS) {
            listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            yaml.append("""
                      - name: %s
                        bootstrap.servers: 127.0.0.1:%d
                        listen: %s
                        monitor.applications: false
                        topology.description:
                          group.streams.topology.description.class: %s
                          plugins.directory: %s
                          plugin.timeout.ms: 25000
                          plugin.config: {record.file: %s, blocking.tasks: %d}
                    """.formatted(
                    cluster, FreePorts.one(), listen, PLUGIN, plugins, directory.resolve(cluster), needsMany ? 30 : 1));
        }
        List<String> args = List.of(
                "--config",
                Files.writeString(directory.resolve("topoxy.yaml"), yaml).toString());
        Map<String, String> environment = Map.of("TOPOXY_JVM_OPTS", "-XX:ActiveProcessorCount=" + processors);
        Path log = Workspace.target("logs").resolve("plugin-threads-" + runtime + "-" + processors + ".log");

        try (ProxyProcess proxy = runtime.equals("image")
                ? ImageRuntime.start(args, environment, listen, log)
                : ProxyProcess.start(args, environment, listen, log)) {
            for (String cluster : CLUSTERS) {
                Path record = directory.resolve(cluster);
                await().until(() ->
                        Files.exists(record) && Files.readString(record).contains("blocking"));

                assertThat(Files.readAllLines(record))
                        .as(cluster)
                        .containsExactly(
                                "async: own",
                                "delayed: own",
                                "child: own",
                                "switched: own",
                                "parallel: own",
                                "blocking: own");
            }
        }
    }
}
