package dev.topoxy.app.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.report.alert.ChatText;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicationMetricsExportTest {

    private static final Pattern METRIC = Pattern.compile("topoxy_application_\\w+");

    /** The dashboard needs no panel for what only the alert rules use. */
    @ParameterizedTest
    @ValueSource(
            strings = {"applications.md", "monitoring/grafana-applications.json monitoring/prometheus-alerts.yaml"})
    void the_documentation_and_the_monitoring_contain_exactly_the_exported_metrics(String files) throws IOException {
        Set<String> named = new HashSet<>();
        for (String file : files.split(" ", -1)) {
            METRIC.matcher(Files.readString(Path.of("..", "docs", file)))
                    .results()
                    .map(MatchResult::group)
                    .forEach(named::add);
        }
        named.remove(Metric.APPLICATION_PROBLEMS.exposedName());

        assertThat(named)
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(ApplicationMetricsExport.Family.values())
                        .map(ApplicationMetricsExport.Family::metric)
                        .toList());
    }

    @Test
    void causes_are_exported_with_their_fix_and_link_and_the_application_with_its_status() {
        List<String> export = TroubledShop.export(TroubledShop.cluster());
        Problem leading = TroubledShop.cluster().verdictOn("shop").problems().get(0);

        assertThat(export)
                .contains("topoxy_application_status{cluster=\"main\",group=\"shop\",status=\"critical\"} 1.0");
        assertThat(export)
                .filteredOn(line -> line.startsWith("topoxy_application_problem_info"))
                .hasSize(2)
                .first()
                .asString()
                .contains(
                        "url=\"https://topoxy.example.com/#/main/applications/shop\",kind=\"instance_failed\"",
                        leading.title(),
                        leading.text());
    }

    @Test
    void problems_are_exported_with_their_roles() {
        String series = "topoxy_application_problem_active{cluster=\"main\",group=\"shop\",";
        assertThat(TroubledShop.export(TroubledShop.cluster()))
                .filteredOn(line -> line.startsWith("topoxy_application_problem_active"))
                .containsExactlyInAnyOrder(
                        series + "kind=\"instance_failed\",severity=\"critical\",role=\"leading\"} 1.0",
                        series + "kind=\"thread_died\",severity=\"info\",role=\"effect\"} 1.0",
                        series + "kind=\"restore_stuck\",severity=\"warning\",role=\"other\"} 1.0");
    }

    @Test
    void the_lag_of_a_topic_is_marked_if_that_of_a_partition_is_an_estimate() {
        Instant now = ReportedMetrics.NOW;
        PartitionOffsets certain = Offsets.partition("orders", 0, 5, 12, now, now);
        PartitionOffsets estimated = new PartitionBuilder(new TopicPartition("orders", 1), PartitionState.CURRENT)
                .backlog(certain.backlog())
                .doubts(new PartitionOffsets.Doubts(false, false, false, true))
                .build();
        Application shop = Application.builder("shop", now)
                .offsets(Offsets.group(certain, estimated, Offsets.partition("payments", 0, 5, 8, now, now)))
                .build();

        assertThat(ApplicationMetricsExport.Family.lags(TroubledShop.cluster(), exportedHere(shop)))
                .isEqualTo(Map.of(",topic=\"orders\",estimated=\"true\"", 14.0, ",topic=\"payments\"", 3.0));
    }

    private static Verdict exportedHere(Application application) {
        Verdict blank = Verdict.unknown(application, "");
        var all = new Verdict.Visibility(true, false, offsets -> offsets, Optional.empty(), Optional.empty());
        return new Verdict(blank.snapshot(), Optional.empty(), Optional.empty(), true, false, blank.findings(), all);
    }

    @Test
    void problems_of_hidden_applications_are_not_exported() {
        assertThat(TroubledShop.export(TroubledShop.cluster().restrictedTo("other"::equals)))
                .allMatch(line -> line.startsWith("#"));
    }

    /** Plain consumers have no stream threads, and an application has no lag while it restores its state. */
    @Test
    void the_dashboard_offers_all_groups_whatever_metrics_they_have() throws IOException {
        assertThat(Files.readString(Path.of("..", "docs", "monitoring", "grafana-applications.json")))
                .contains("label_values({__name__=~")
                .doesNotContain("label_values(topoxy_application_");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "\u20ac", "&", "@", "\u0001"})
    void a_text_fits_into_the_1023_bytes_that_azure_allows_for_a_label(String character) {
        String label = ApplicationMetricsExport.fitted(chars -> ChatText.escape(character.repeat(2_000), chars));

        assertThat(label.getBytes(StandardCharsets.UTF_8).length).isBetween(800, 1_023);
    }
}
