package dev.topoxy.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChartDocumentationTest {
    private static final String GATEWAY = "bootstrapServers: kafka:9092\n";
    private static final Path README = Chart.DIRECTORY.resolve("README.md");
    private static final Path DOCS = Path.of("..", "docs", "monitoring");

    private static final Pattern INSTALL = Pattern.compile("^helm install (?:.*\\\\\n)*.*$", Pattern.MULTILINE);
    private static final Pattern SET = Pattern.compile("--set ([\\w.]+)=(\\S+)");
    private static final Pattern VALUES_FILE = Pattern.compile("-f (\\S+)");

    @Test
    void alerts_and_dashboard_equal_those_in_the_documentation() throws IOException {
        Manifests manifests =
                Chart.render(GATEWAY + "monitoring: {prometheusRule: {enabled: true}, dashboard: {enabled: true}}\n");
        assertThat(manifests.only("PrometheusRule").path("spec"))
                .as("The chart's copy of the alerts. Update it with docs/generate")
                .isEqualTo(Manifests.yaml(Files.readString(DOCS.resolve("prometheus-alerts.yaml"))));
        assertThat(manifests
                        .ofKind("ConfigMap")
                        .map(map -> map.at("/data/topoxy.json").asText()))
                .contains(
                        Files.readString(DOCS.resolve("grafana-dashboard.json")).stripTrailing());
    }

    @Test
    void the_chart_has_no_symbolic_links() throws IOException {
        try (Stream<Path> files = Files.walk(Chart.DIRECTORY)) {
            assertThat(files).noneMatch(Files::isSymbolicLink);
        }
    }

    @ParameterizedTest
    @CsvSource({"prometheusRule, files/prometheus-alerts.yaml", "dashboard, files/grafana-dashboard.json"})
    void a_copy_that_lacks_a_file_is_not_rendered(String value, String file, @TempDir Path copy) throws IOException {
        Chart.copyTo(copy);
        Files.delete(copy.resolve(file));

        assertThatThrownBy(() -> new Helm(copy)
                        .template()
                        .withKubeVersion(Chart.KUBERNETES)
                        .set("bootstrapServers", "kafka:9092")
                        .set(Chart.HIDDEN_ADDRESSES, true)
                        .set("monitoring." + value + ".enabled", true)
                        .call())
                .hasMessageContaining("lacks " + file);
    }

    @Test
    void the_readme_documents_every_value() throws IOException {
        String values = Files.readString(Chart.DIRECTORY.resolve("values.yaml"));
        assertThat(ValuesReference.values(values))
                .allSatisfy(
                        value -> assertThat(value.comment()).as(value.path()).isNotEmpty());
        String written = Files.readString(README);
        String heading = "## Values\n\n";
        String generated =
                written.substring(0, written.indexOf(heading) + heading.length()) + ValuesReference.markdown(values);
        if (Boolean.getBoolean("topoxy.write.docs")) {
            Files.writeString(README, generated);
        }
        assertThat(Files.readString(README)).isEqualTo(generated);
    }

    @Test
    void the_install_commands_in_the_readme_work() throws IOException {
        List<String> commands = INSTALL.matcher(Files.readString(README))
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(commands).hasSizeGreaterThanOrEqualTo(2).allSatisfy(command -> {
            Map<String, String> set = SET.matcher(command)
                    .results()
                    .collect(Collectors.toMap(option -> option.group(1), option -> option.group(2)));
            Optional<Path> file = VALUES_FILE
                    .matcher(command)
                    .results()
                    .map(option -> Chart.DIRECTORY.resolve(option.group(1)))
                    .findFirst();
            assertThat(Chart.render(file, set).all()).isNotEmpty();
        });
        assertThat(Chart.examples())
                .allSatisfy(example -> assertThat(README).content().contains("examples/" + example.getFileName()))
                .allSatisfy(
                        example -> assertThatCode(() -> Chart.render(example)).doesNotThrowAnyException());
    }
}
