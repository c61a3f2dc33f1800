package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.PluginJar;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a safe change of topics through two sidecars, whose plugin rejects the new description. */
class RejectedDescriptionIT {

    private static final String PLUGIN = "com.example.DirectoryPlugin";
    private static final Path EXAMPLE = Workspace.root().resolve("examples/plugin/src/main/java/com/example");

    private static final String RULE = """
        if (description.toString().contains("KSTREAM-AGGREGATE")) {
            throw new org.apache.kafka.common.errors.InvalidRequestException("Aggregations are not allowed.");
        }
        """;

    @TempDir
    Path directory;

    private final DeployedApplication application = DeployedApplication.create(
            DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION),
            "rejected-" + UUID.randomUUID(),
            Map.of());

    @Test
    void all_instances_of_the_new_version_get_tasks() throws IOException {
        Path plugins = installExampleWithRule();
        try (ProxyProcess one = startSidecar(plugins);
                ProxyProcess two = startSidecar(plugins);
                StreamsApp old = application.start(one, topics -> Versions.observing(topics, () -> {}))) {
            application.awaitDescription(two, "KSTREAM-FOREACH");
            try (StreamsApp first = startNewVersion(one);
                    StreamsApp second = startNewVersion(two)) {
                old.close();

                DeployedApplication.awaitTasks(first);
                DeployedApplication.awaitTasks(second);
                await().untilAsserted(
                                () -> assertThat(one.jvm().log()).content().contains("Aggregations are not allowed."));
            }
        }
    }

    private Path installExampleWithRule() throws IOException {
        String source = Files.readString(EXAMPLE.resolve("DirectoryPlugin.java"));
        Path plugins = directory.resolve("plugins");
        PluginJar.in(directory)
                .with(PLUGIN, source.replace("Path partial =", RULE + "Path partial ="))
                .writeTo(plugins.resolve("directory.jar"));
        return plugins;
    }

    private StreamsApp startNewVersion(ProxyProcess sidecar) {
        return application.start(sidecar, topics -> Versions.observingAndCounting(topics, () -> {}));
    }

    private ProxyProcess startSidecar(Path plugins) throws IOException {
        return application.startProxy(
                Files.createTempFile(directory, "topoxy", ".yaml"),
                DeployedApplication.ALLOW_SAFE,
                DeployedApplication.CONFIRMED,
                "topology.description: {group.streams.topology.description.class: " + PLUGIN + ", plugins.directory: "
                        + plugins + ", plugin.config: {directory: " + directory.resolve("descriptions") + "}}");
    }
}
