package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExamplePluginTest {

    private static final Path EXAMPLE = Path.of("../examples/plugin");

    @ParameterizedTest
    @ValueSource(strings = {"plugin", "postgres-plugin"})
    void each_example_depends_on_the_api_of_this_version(String project) {
        assertThat(EXAMPLE.resolveSibling(project).resolve("pom.xml"))
                .content()
                .as("Run docs/generate")
                .contains("<topoxy.version>" + System.getProperty("project.version") + "<");
    }

    @Test
    @Tag("long")
    void sidecars_get_the_secret_of_a_plugin_and_the_viewer_does_not() {
        Manifests manifests = Chart.render(
                Optional.of(EXAMPLE.resolveSibling("postgres-plugin/values.yaml")),
                Map.of(
                        "mode",
                        "sidecar",
                        "bootstrapServers",
                        "kafka:9092",
                        "viewer.enabled",
                        "true",
                        "viewer.admin.existingSecret",
                        "token"));

        assertThat(manifests.injection().toString()).contains("topoxy-postgres", "/etc/topoxy/plugin");
        assertThat(manifests.only("Deployment").toString()).doesNotContain("topoxy-postgres", "/etc/topoxy/plugin");
    }

    @Test
    @Tag("long")
    void its_values_give_each_sidecar_the_image_the_class_and_the_shared_directory() {
        Manifests manifests = Chart.render(
                Optional.of(EXAMPLE.resolve("values.yaml")),
                Map.of("mode", "sidecar", "bootstrapServers", "kafka:9092"));

        assertThat(manifests.configurations())
                .singleElement()
                .asString()
                .contains("com.example.DirectoryPlugin", "/var/lib/descriptions");
        assertThat(manifests.injection().toString())
                .contains("registry.example.com/topoxy-plugin:1.0", "topology-descriptions");
    }
}
