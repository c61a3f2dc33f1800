package dev.topoxy.it.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.docs.Example;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.testkit.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evaluates the alert rules and the queries of the dashboards with {@code promtool}. */
class AlertRulesIT {

    private static final Path MONITORING = Example.ROOT.resolve("docs/monitoring");
    private static final Path TESTS =
            Example.ROOT.resolve("proxy-it/src/test/resources/dev/topoxy/it/health/monitoring-test.yaml");
    private static final ObjectMapper JSON = new ObjectMapper();

    private Shell shell;

    @BeforeEach
    void writeRules(@TempDir Path home) throws IOException {
        // promtool computes for many seconds, which take minutes on a starved machine.
        shell = new Shell(home, Duration.ofMinutes(10));
        shell.assumeInstalled("promtool");
        shell.write("alerts.yaml", Files.readString(MONITORING.resolve("prometheus-alerts.yaml")));
    }

    @AfterEach
    void stopCommands() {
        shell.close();
    }

    @Test
    void alerts_and_panels_are_right_with_one_proxy_and_with_many() throws IOException {
        writePanels();

        assertPasses(Files.readString(TESTS));
    }

    /** OpenShift adds the namespace of a PrometheusRule to the labels of all its rules. */
    @Test
    void a_further_label_on_every_rule_changes_no_alert() throws IOException {
        writePanels();
        String rules = Files.readString(MONITORING.resolve("prometheus-alerts.yaml"))
                .replace("labels: {", "labels: {namespace: kafka, ")
                .replaceAll("( +)- record: .*\n(?! +labels:)", "$0$1  labels: {namespace: kafka}\n");
        shell.write("alerts.yaml", rules);

        assertPasses(Files.readString(TESTS).replace("exp_labels: {", "exp_labels: {namespace: kafka, "));
    }

    private void writePanels() throws IOException {
        List<Map<String, String>> queries = new ArrayList<>(queries("grafana-applications.json"));
        queries.addAll(queries("grafana-dashboard.json"));
        shell.write(
                "panels.yaml",
                JSON.writeValueAsString(Map.of("groups", List.of(Map.of("name", "panels", "rules", queries)))));
    }

    /** Returns a recording rule for each query of a dashboard, with "All" selected for its variables. */
    private static List<Map<String, String>> queries(String dashboard) throws IOException {
        List<Map<String, String>> rules = new ArrayList<>();
        for (JsonNode panel :
                JSON.readTree(MONITORING.resolve(dashboard).toFile()).path("panels")) {
            String name = panel.path("title").asText().toLowerCase(Locale.ROOT).replaceAll("\\W+", "_");
            for (JsonNode target : panel.path("targets")) {
                String id = target.path("refId").asText();
                String query = target.path("expr")
                        .asText()
                        .replace("$__rate_interval", "2m")
                        .replaceAll("\\$\\w+", ".*");
                rules.add(Map.of("record", "panel:" + name + (id.equals("A") ? "" : ":" + id), "expr", query));
            }
        }
        return rules;
    }

    /** Deployments have alerts of their own, and a restore needs none. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "topoxy_application_problems{kind=\"%s\"}",
                "topoxy_application_problem_active{group=\"%1$s\",kind=\"%1$s\",severity=\"%2$s\",role=\"leading\"}"
            })
    void each_kind_of_problem_raises_one_alert_of_its_severity(String series) throws IOException {
        List<String> input = new ArrayList<>();
        List<String> alerts = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            String severity = kind.severity().name().toLowerCase(Locale.ROOT);
            input.add("{series: '" + series.formatted(name, severity) + "', values: 1x20}");
            if (kind.severity().compareTo(Severity.WARNING) <= 0 && kind != Kind.DEPLOYMENT_REFUSED) {
                alerts.add("{labels: '{kind=\"%s\",severity=\"%s\"}', value: 1}".formatted(name, severity));
            }
        }
        assertPasses("""
            rule_files: [alerts.yaml]
            tests:
              - interval: 1m
                input_series: %s
                promql_expr_test:
                  - eval_time: 20m
                    expr: count by (kind, severity) (ALERTS{alertstate="firing"})
                    exp_samples: %s
            """.formatted(input, alerts));
    }

    private void assertPasses(String tests) throws IOException {
        shell.write("tests.yaml", tests);
        assertThat(shell.run("promtool test rules tests.yaml")).contains("SUCCESS");
    }
}
