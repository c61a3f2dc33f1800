package dev.topoxy.app.config.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class NormalSectionTest {

    private static final Instant NOW = Instant.parse("2026-01-05T14:00:00Z");
    private static final String CLUSTERS = """
        clusters:
          - {name: main, bootstrap.servers: "a:9092"}
          - {name: test, bootstrap.servers: "b:9092", listen: "127.0.0.1:29092"}
        """;

    @TempDir
    Path directory;

    private DeclaredLimitsByPattern load(String cluster, String yaml) throws IOException, InvalidConfigException {
        Path file = Files.writeString(directory.resolve("topoxy.yaml"), CLUSTERS + yaml);
        return new ConfigLoader(directory, Map.of("HOME", "/root"))
                .fromFile(file)
                .cluster(cluster)
                .orElseThrow()
                .declaredLimits();
    }

    private static Optional<String> lines(String application, Kind kind, Duration lasted) {
        return lines(application, kind, lasted, Optional.empty());
    }

    private static Optional<String> lines(
            String application, Kind kind, Duration lasted, Optional<Duration> retention) {
        return NormalSectionSnippets.of(
                "main",
                Application.builder(application, NOW).build(),
                Problem.of(kind, "", "", "", NOW.minus(lasted)),
                retention);
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "FALLING_BEHIND"})
    void no_lines_hide_an_alarm_until_the_input_has_expired(Kind kind) {
        Optional<Duration> hour = Optional.of(Duration.ofHours(1));

        assertThat(lines("a", kind, Duration.ofMinutes(2), hour).orElseThrow()).endsWith(": 15m\n");
        assertThat(lines("a", kind, Duration.ofMinutes(20), hour)).isEmpty();
        assertThat(lines("a", kind, Duration.ofMinutes(2), Optional.of(Duration.ofMinutes(10))))
                .isEmpty();
    }

    @Test
    void the_most_specific_pattern_sets_a_duration_and_ignored_kinds_add_up() throws Exception {
        String yaml = """
            normal:
              - {applications: retry-orders, max.delay.ms: 5m, clusters: main}
              - {applications: [retry-*, reports], max.delay.ms: 15m, max.stopped.ms: 25h, ignore: hot-partition}
              - {applications: "*", ignore: [uneven_tasks]}
            """;

        assertThat(load("main", yaml).of("retry-orders"))
                .isEqualTo(new DeclaredLimits(
                        Optional.of(Duration.ofMinutes(5)),
                        Optional.of(Duration.ofHours(25)),
                        Set.of("hot_partition", "uneven_tasks")));
        assertThat(load("test", yaml).of("retry-orders").maxDelay()).contains(Duration.ofMinutes(15));
        assertThat(load("main", yaml).of("orders"))
                .isEqualTo(new DeclaredLimits(Optional.empty(), Optional.empty(), Set.of("uneven_tasks")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        [{applications: a, ignore: [faling_behind]}]  | normal[0].ignore: 'faling_behind' is not a kind of problem or risk: did you mean falling_behind?
        [{applications: a, ignore: [everything]}]     | use one of login_failed, access_denied
        [{applications: a}]                           | has no effect: specify max.delay.ms, max.stopped.ms or ignore
        [{ignore: stopped}]                           | applications is missing
        [{applications: a, max.delay: 1m}]            | did you mean max.delay.ms?
        [{applications: a, clusters: prod, ignore: stopped}] | 'prod' is not a cluster: use one of main, test
        {applications: a, ignore: stopped}            | is a map: specify a list
        """)
    void a_mistake_is_an_error_that_names_the_fix(String normal, String message) {
        assertThatThrownBy(() -> load("main", "normal: " + normal))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(String.join("\n", e.errors())).contains(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders",
                "null",
                "a, b",
                "${HOME}",
                "$$",
                "x\"]\n  - {ignore: stopped} #",
                "a\\n",
                "ü\u001b\u2028😀"
            })
    void pasted_lines_apply_to_exactly_their_application(String name) throws Exception {
        String lines = lines(name, Kind.STOPPED, Duration.ofMinutes(20)).orElseThrow();

        assertThat(lines).matches("([ -~]+\n){5}");
        assertThat(load("main", lines).entries())
                .containsExactly(new DeclaredLimitsByPattern.Entry(
                        name, new DeclaredLimits(Optional.empty(), Optional.of(Duration.ofMinutes(90)), Set.of())));
        assertThat(load("test", lines).entries()).isEmpty();
    }

    @Test
    void the_lines_fit_the_finding() throws Exception {
        Duration month = Duration.ofDays(30);

        assertThat(lines("a", Kind.FALLING_BEHIND, Duration.ofMinutes(2)).orElseThrow())
                .endsWith("max.delay.ms: 15m\n");
        assertThat(lines("a", Kind.STOPPED, month).orElseThrow()).endsWith("ignore: [stopped]\n");
        assertThat(lines("a", Kind.LOGIN_FAILED, month)).isEmpty();
        for (Risk.Kind kind : Risk.Kind.values()) {
            Risk risk = Risk.of(kind, "", FindingText.EMPTY);
            String lines = NormalSectionSnippets.of(
                            "main", Application.builder("a", NOW).build(), risk)
                    .orElseThrow();
            assertThat(load("main", lines).of("a").ignores(kind)).as("%s", kind).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"10, true", "20, false"})
    void a_lag_only_gets_lines_if_it_has_stopped_growing(int arrivingPerSecond, boolean getsLines) {
        PartitionOffsets partition = new PartitionBuilder(new TopicPartition("orders", 0), PartitionState.BEHIND)
                .trend(Optional.of(new PartitionOffsets.Trend(Duration.ofMinutes(2), arrivingPerSecond, 10)))
                .build();
        Application application =
                Application.builder("a", NOW).offsets(Offsets.group(partition)).build();
        Problem lag = new Problem(
                Kind.FALLING_BEHIND,
                "",
                "",
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty(),
                NOW,
                Optional.empty(),
                new Problem.Location(
                        Optional.of("orders"),
                        OptionalInt.empty(),
                        OptionalLong.empty(),
                        Optional.empty(),
                        Optional.empty()),
                Optional.empty(),
                List.of(),
                List.of());

        assertThat(NormalSectionSnippets.of("main", application, lag, Optional.empty())
                        .isPresent())
                .isEqualTo(getsLines);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "orders-*", " orders"})
    void a_name_that_would_match_other_applications_gets_no_lines(String name) {
        assertThat(lines(name, Kind.STOPPED, Duration.ZERO)).isEmpty();
    }

    @Test
    void the_lines_for_a_generated_group_cover_its_successors() {
        String uuid = "0f8fad5b-d9cb-469f-a165-70867728950e";

        assertThat(lines("cache-" + uuid, Kind.STOPPED, Duration.ZERO).orElseThrow())
                .contains("[\"cache-*\"]", "ignore: [stopped]");
        assertThat(lines(uuid, Kind.STOPPED, Duration.ZERO)).isEmpty();
    }
}
