package dev.topoxy.it.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/plugins.md as the author of a plugin does: with Maven and the unpacked archive, outside the checkout. */
class ExamplePluginIT {

    @TempDir
    static Path directory;

    private static UnpackedArchive archive;
    private static Path home;
    private static Path example;

    @BeforeAll
    static void buildAndInstallTheExample() throws IOException {
        archive = UnpackedArchive.in(directory);
        home = archive.home();
        example = home.resolve("examples/plugin");

        List<String> commands = ExampleKind.PLUGIN.texts();
        assertThat(commands).first().isEqualTo("mvn -f examples/plugin package");
        archive.build(
                "examples/plugin",
                "package",
                KafkaArtifacts.BUILD_CLASSPATH,
                "-DincludeScope=compile",
                "-Dmdep.outputFile=target/classpath");
        commands.stream().skip(1).forEach(command -> archive.run(command, 0));
    }

    @Test
    void the_example_passes_the_contract_test() {
        assertThat(example.resolve("target/surefire-reports/TEST-com.example.DirectoryPluginTest.xml"))
                .content()
                .contains("a_description_outlives_its_proxy", "errors=\"0\" skipped=\"0\" failures=\"0\"");
    }

    @Test
    void a_plugin_is_compiled_against_what_it_gets_at_run_time() throws IOException {
        List<String> jars = Stream.of(
                        Files.readString(example.resolve("target/classpath")).split(File.pathSeparator, -1))
                .map(jar -> Path.of(jar).getFileName().toString())
                .toList();

        // PluginsDirectory shares the packages of these.
        assertThat(jars)
                .map(jar -> jar.replaceFirst("-\\d.*", ""))
                .containsExactlyInAnyOrder(
                        "proxy-plugin-api", "kafka-clients", "kafka-group-coordinator-api", "slf4j-api", "jspecify");
        assertThat(home.resolve("lib").toFile().list())
                .containsAll(jars)
                .noneMatch(jar -> jar.matches("(kafka-streams|junit).*|.*-tests.jar"));
    }

    @Test
    void the_api_has_sources_and_javadoc_and_a_pom_that_needs_no_other() throws IOException {
        Path version = only(home.resolve("maven/dev/topoxy/proxy-plugin-api"));
        String artifact =
                version.resolve("proxy-plugin-api-" + version.getFileName()).toString();

        assertThat(entry(artifact + "-sources.jar", "dev/topoxy/plugin/PushContext.java"))
                .contains("memberId");
        assertThat(entry(artifact + "-javadoc.jar", "dev/topoxy/plugin/PushContext.html"))
                .contains("memberId");
        assertThat(entry(artifact + ".jar", "META-INF/maven/dev.topoxy/proxy-plugin-api/pom.xml"))
                .doesNotContain("${", "<parent>");
    }

    private static Path only(Path parent) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            List<Path> all = children.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }

    private static String entry(String jar, String name) throws IOException {
        try (var file = new JarFile(jar)) {
            return new String(file.getInputStream(file.getEntry(name)).readAllBytes(), UTF_8);
        }
    }

    @Test
    void check_accepts_the_documented_settings_and_finds_a_missing_one() throws IOException {
        Path checked = directory.resolve("checked");
        Files.writeString(home.resolve("topoxy.yaml"), configuration("broker1:9092", checked));

        assertThat(archive.run("bin/topoxy check --config topoxy.yaml", 0))
                .doesNotContain("warning: cluster 'main': the");
        assertThat(checked).isEmptyDirectory();
        assertThat(archive.run(
                        "bin/topoxy check --bootstrap-servers b:9092 --topology-plugin com.example.DirectoryPlugin", 2))
                .contains("directory is missing");
    }

    @Test
    void a_sidecar_that_starts_later_returns_what_was_pushed_to_another() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        try (ProxyProcess first = startSidecar(cluster, "first")) {
            StreamsApp.Setup setup = StreamsApp.Setup.of(first.bootstrap(), "example-plugin");
            cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
            try (StreamsApp app = StreamsApp.start(setup)) {
                var pushed = NativeTopology.awaitAvailable(first.bootstrap(), "example-plugin")
                        .topologyDescription();
                assertThat(pushed.orElseThrow().toString()).contains("orders-by-product", "totals-sink");

                try (ProxyProcess second = startSidecar(cluster, "second")) {
                    assertThat(NativeTopology.awaitAvailable(second.bootstrap(), "example-plugin")
                                    .topologyDescription())
                            .isEqualTo(pushed);
                }
            }
        }
    }

    private static ProxyProcess startSidecar(KafkaCluster cluster, String name) throws IOException {
        return archive.startSidecar(name, configuration(cluster.bootstrap(), directory.resolve("shared")), Map.of());
    }

    private static String configuration(String brokers, Path descriptions) {
        return Example.find("docs/plugins.md", "DirectoryPlugin")
                .replace("broker1:9092", brokers)
                .replace("/var/lib/descriptions", descriptions.toString());
    }
}
