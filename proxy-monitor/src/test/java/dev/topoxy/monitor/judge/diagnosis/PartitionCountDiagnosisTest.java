package dev.topoxy.monitor.judge.diagnosis;

import static dev.topoxy.monitor.testkit.TrafficScene.describe;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.testkit.TrafficScene;
import dev.topoxy.monitor.testkit.TrafficScene.Instance;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A classic leader fails. One subtopology merges {@code orders} and {@code returns}, and another reads {@code prices}. */
class PartitionCountDiagnosisTest {

    private static final String CHANGELOG = "shop-totals-changelog";
    private static final String REPARTITION = "shop-keyed-repartition";
    private static final PartialTopology TOPOLOGY = new PartialTopology(List.of(
            Subtopology.reading("0", List.of("orders", "returns"), List.of()),
            Subtopology.reading("1", List.of("prices"), List.of())));

    private final TrafficScene scene = new TrafficScene();
    private final Instance shop = scene.start("shop");

    @Test
    void a_changelog_is_too_small_although_it_fits_the_smaller_of_two_merged_inputs() {
        join(2, 6, 6);

        assertThat(problems(Optional.of(TOPOLOGY)))
                .map(Problem::title)
                .containsExactly("Changelog " + CHANGELOG + " has 2 partitions and needs 6");
        assertThat(problems(Optional.empty())).isEmpty();
    }

    @Test
    void a_changelog_may_belong_to_any_subtopology() {
        join(3, 6, 2);

        assertThat(problems(Optional.of(TOPOLOGY))).isEmpty();
    }

    @Test
    void the_subtopologies_of_a_version_with_other_inputs_are_ignored() {
        join(3, 6, 8);
        PartialTopology earlier = new PartialTopology(TOPOLOGY.subtopologies().subList(0, 1));

        assertThat(problems(Optional.of(earlier)).get(0).title()).endsWith("needs 3 or 6 or 8");
        assertThat(problems(Optional.of(TOPOLOGY)).get(0).title()).endsWith("needs 6 or 8");
    }

    @Test
    void only_an_application_that_is_not_known_to_have_run_may_add_partitions_to_its_changelog() {
        join(6, 6, 6);
        assertThat(problems(Optional.empty()).get(0).text())
                .contains("first start", "raise it to 6", Caution.ADD_PARTITIONS.template())
                .doesNotContain("roll it back", "repartition()", "topoxy topic");

        shop.assigned();
        join(8, 8, 8);
        assertThat(problems(Optional.empty()).get(0).text())
                .contains("topoxy topic INPUT --partitions COUNT", "#an-input-has-grown")
                .doesNotContain("first start", "raise it", "repartition()");
    }

    @Test
    void a_changelog_that_is_too_large_gets_no_further_partitions() {
        join(1, 1, 1);

        assertThat(problems(Optional.empty()).get(0).text())
                .contains("first start")
                .doesNotContain("raise it");
    }

    @Test
    void unequal_inputs_only_explain_a_failure_if_a_leader_would_compare_them() {
        describe(shop.consumer, "orders", 2);
        describe(shop.consumer, "prices", 3);
        shop.join("orders", "prices");
        scene.pass(30);
        assertThat(problems(Optional.empty())).as("without a repartition topic").isEmpty();

        shop.join("orders", "prices", REPARTITION);
        scene.pass(30);
        assertThat(problems(Optional.empty()).get(0).text()).contains("orders has 2", "prices has 3");

        PartialTopology apart = new PartialTopology(List.of(
                Subtopology.reading("0", List.of("orders"), List.of()),
                Subtopology.reading("1", List.of("prices"), List.of(REPARTITION))));
        assertThat(problems(Optional.of(apart)))
                .as("in different subtopologies")
                .isEmpty();
    }

    @Test
    void an_output_that_has_grown_is_not_blamed() {
        describe(shop.producer, "alerts", 2);
        shop.write("alerts", Errors.NONE);
        join(2, 2, 2);
        shop.assigned();
        describe(shop.producer, "alerts", 3);

        join(4, 2, 2);

        assertThat(problems(Optional.of(TOPOLOGY)).get(0).text())
                .contains("orders has gone from 2 to 4", "`topoxy topic orders --partitions 4`", "#an-input-has-grown")
                .doesNotContain("alerts", "repartition()");
    }

    @Test
    void the_only_input_that_has_the_needed_size_is_in_the_command() {
        join(3, 3, 3);
        shop.assigned();

        join(3, 3, 8);

        assertThat(PartitionCountDiagnosis.wrongSize(
                                application(Optional.empty()), CHANGELOG, 2, List.of(8), scene.instant())
                        .text())
                .contains("roll it back", "`topoxy topic prices --partitions 8`");
    }

    @Test
    void a_repartition_before_a_join_is_only_advised_for_a_first_start() {
        join(2, 2, 2);
        assertThat(PartitionCountDiagnosis.joinAdvice(application(Optional.empty()))
                        .whole())
                .contains(
                        "first start", "repartition()", Caution.REPARTITION_FOR_JOIN.template(), "#an-input-has-grown");

        shop.assigned();
        join(2, 4, 2);

        assertThat(PartitionCountDiagnosis.joinAdvice(application(Optional.empty()))
                        .whole())
                .contains("`topoxy topic returns --partitions 4`", "#an-input-has-grown")
                .doesNotContain("repartition()");
    }

    /** Lets the leader look at its inputs and at a changelog with 2 partitions. */
    private void join(int orders, int returns, int prices) {
        describe(shop.consumer, "orders", orders);
        describe(shop.consumer, "returns", returns);
        describe(shop.consumer, "prices", prices);
        shop.join("orders", "returns", "prices");
        describe(shop.admin, CHANGELOG, 2);
        scene.pass(30);
    }

    private List<Problem> problems(Optional<PartialTopology> seen) {
        return PartitionCountDiagnosis.of(application(seen));
    }

    private Application application(Optional<PartialTopology> seen) {
        return Application.builder("shop", scene.instant())
                .topology(
                        new ObservedTopologyState(seen, scene.instant(), Optional.empty(), Optional.empty(), List.of()))
                .topicUse(scene.topicUse("shop"))
                .errors(scene.errors("shop"))
                .build();
    }
}
