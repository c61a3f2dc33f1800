package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopologyDiagnosisTest {

    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final String STORE = "KSTREAM-AGGREGATE-STATE-STORE-000000000";

    private static PartialTopology with(boolean complete, List<String> repartitionTopics, String... stores) {
        return new PartialTopology(
                List.of(Subtopology.reading("0", List.of("in"), repartitionTopics)),
                Stream.of(stores).map(store -> "shop-" + store + "-changelog").toList(),
                complete,
                List.of(),
                List.of(),
                true);
    }

    private static PartialTopology with(String... stores) {
        return with(true, List.of(), stores);
    }

    private static Optional<Problem> after(PartialTopology before, PartialTopology after, Duration age) {
        var state = new ObservedTopologyState(
                Optional.of(after), NOW.minus(age), Optional.of(before), Optional.empty(), List.of());
        return TopologyDiagnosis.stateLost("shop", state, NOW);
    }

    private static Optional<Problem> after(PartialTopology before, PartialTopology after) {
        return after(before, after, Duration.ofMinutes(1));
    }

    @Test
    void shifted_names_say_where_the_state_is_and_how_to_get_it_back() {
        Problem problem =
                after(with(STORE + 1, "named"), with(STORE + 2, "named")).orElseThrow();

        assertThat(problem.title()).isEqualTo("A new version has left the state of 1 store behind");
        assertThat(problem.text())
                .contains("`" + STORE + "1` is now `" + STORE + "2` and has started empty")
                .contains("still in `shop-" + STORE + "1-changelog`", "deploy the previous version")
                .doesNotContain("named-changelog");
    }

    @Test
    void a_name_that_shifts_onto_another_store_is_named_as_that() {
        assertThat(after(with(STORE + 1, STORE + 5), with(STORE + 5, STORE + 9))
                        .orElseThrow()
                        .text())
                .contains("`" + STORE + "1` is now `" + STORE + "5` and has the contents of another store");
    }

    @Test
    void a_dropped_changelog_is_reported_for_a_day() {
        assertThat(after(with("counts"), with()).orElseThrow().text()).contains("`shop-counts-changelog`");
        assertThat(after(with("counts"), with(), Duration.ofHours(25))).isEmpty();
    }

    @Test
    void a_shifted_repartition_topic_is_reported() {
        String topic = "shop-KSTREAM-REPARTITION-000000000%d-repartition";
        Problem problem = after(with(true, List.of(topic.formatted(1))), with(true, List.of(topic.formatted(2))))
                .orElseThrow();

        assertThat(problem.text()).contains(topic.formatted(1), "are not processed");
    }

    @Test
    void new_stores_and_unknown_changelogs_are_no_loss() {
        assertThat(after(with(STORE + 1), with(STORE + 1, STORE + 5, "more"))).isEmpty();
        assertThat(after(with("counts"), with(false, List.of()))).isEmpty();
    }

    @Test
    void members_with_different_topics_are_named() {
        Problem problem = TopologyDiagnosis.mixedTopologies(
                        List.of(
                                new Subscription(List.of("in"), 2, List.of("a1", "a2")),
                                new Subscription(List.of("in", "more"), 1, List.of("b1"))),
                        topic -> true,
                        member -> Optional.of("host-" + member.charAt(0)),
                        NOW)
                .orElseThrow();

        assertThat(problem.text()).startsWith("Only 1 thread of host-b reads `more`. The leader");
        assertThat(problem.text()).contains("roll back", "starts empty", "If they are different applications");
        assertThat(problem.member()).contains("b1");
    }

    @Test
    void members_without_a_common_input_are_not_taken_for_versions() {
        String internal = "shop-by-key-repartition";
        Problem problem = TopologyDiagnosis.mixedTopologies(
                        List.of(
                                new Subscription(List.of("orders", internal), 1, List.of("a1")),
                                new Subscription(List.of("clicks", internal), 1, List.of("b1"))),
                        topic -> !topic.equals(internal),
                        member -> Optional.empty(),
                        NOW)
                .orElseThrow();

        assertThat(problem.text()).contains("no input in common", "its own id").doesNotContain("deployment");
    }
}
