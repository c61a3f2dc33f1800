package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Step.Kind.ADD_PARTITIONS;
import static dev.topoxy.monitor.judge.impact.Step.Kind.ALLOW_DEPLOYMENT;
import static dev.topoxy.monitor.judge.impact.Step.Kind.CATCH_UP;
import static dev.topoxy.monitor.judge.impact.Step.Kind.CHECK_SKIPPED;
import static dev.topoxy.monitor.judge.impact.Step.Kind.CONFIRM;
import static dev.topoxy.monitor.judge.impact.Step.Kind.CREATE_TOPIC;
import static dev.topoxy.monitor.judge.impact.Step.Kind.DEPLOY;
import static dev.topoxy.monitor.judge.impact.Step.Kind.DESCRIBE;
import static dev.topoxy.monitor.judge.impact.Step.Kind.FIND_PARTITIONS;
import static dev.topoxy.monitor.judge.impact.Step.Kind.START_PRODUCERS;
import static dev.topoxy.monitor.judge.impact.Step.Kind.STOP_PRODUCERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which steps an application gets, and their statuses. {@code FollowedPlansIT} follows them with real ones. */
class GrowthPlanTest extends AbstractGrowthTest {

    private final Consumer<StreamsBuilder> copy = GrowthPlanTest::copy;
    private final Consumer<StreamsBuilder> count = GrowthPlanTest::count;
    private final Consumer<StreamsBuilder> repartitionedCount = GrowthPlanTest::repartitionedCount;

    private long recordsPerPartition = 5;

    private static void copy(StreamsBuilder builder) {
        in(builder).to("out");
    }

    private static void count(StreamsBuilder builder) {
        in(builder).groupByKey().count(Materialized.as("counts"));
    }

    private static void repartitionedCount(StreamsBuilder builder) {
        in(builder)
                .repartition(Repartitioned.<String, String>as("in-by-key").withNumberOfPartitions(4))
                .groupByKey()
                .count(Materialized.as("counts"));
    }

    @BeforeEach
    void useTheStreamsProtocol() {
        protocols = List.of(GroupType.STREAMS);
    }

    @Test
    void a_stateless_application_only_has_to_keep_up() {
        assertThat(kinds(copy)).containsExactly(CONFIRM, CATCH_UP, ADD_PARTITIONS, FIND_PARTITIONS, CHECK_SKIPPED);
        assertThat(step(copy, CATCH_UP).status()).isEqualTo(Status.DONE);
        assertThat(step(copy, ADD_PARTITIONS).command().orElseThrow()).endsWith("--alter --topic in --partitions 8");

        backlog = OptionalLong.of(340);
        assertThat(step(copy, CATCH_UP).status()).isEqualTo(Status.NOT_YET);

        backlog = OptionalLong.empty();
        assertThat(step(copy, CATCH_UP).status()).isEqualTo(Status.NOT_VISIBLE);
    }

    @Test
    void the_state_of_another_application_that_reads_the_output_needs_the_pause_too() {
        downstream = List.of("billing");

        assertThat(impact(copy).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(impact(copy).conditions()).last().asString().contains("LATE_RECORDS", "billing");
        assertThat(kinds(copy)).containsSubsequence(STOP_PRODUCERS, CATCH_UP, ADD_PARTITIONS, START_PRODUCERS);

        confirmed.add(Name.LATE_RECORDS);
        assertThat(kinds(copy)).doesNotContain(STOP_PRODUCERS, START_PRODUCERS);
    }

    @Test
    void state_by_the_key_of_the_input_gets_a_repartition_with_the_present_size() {
        assertThat(kinds(count)).containsSubsequence(ALLOW_DEPLOYMENT, DEPLOY, STOP_PRODUCERS, ADD_PARTITIONS);
        assertThat(step(count, DEPLOY).code()).last().asString().contains("\"in-by-key\").withNumberOfPartitions(4)");
        assertThat(step(count, DEPLOY).text()).contains("counts gets no more tasks");
        assertThat(plan(count).steps().stream().flatMap(step -> step.condition().stream()))
                .containsExactly(Name.JAVA_PARTITIONER, Name.OUT_OF_ORDER, Name.EARLIEST);

        protocols = List.of(GroupType.CLASSIC);
        assertThat(kinds(count)).contains(DEPLOY).doesNotContain(ALLOW_DEPLOYMENT);
    }

    @Test
    void the_deployment_is_done_once_the_repartition_runs_and_its_size_is_confirmed() {
        assertThat(step(repartitionedCount, DEPLOY).status()).isEqualTo(Status.NOT_VISIBLE);

        assertThat(plan(repartitionedCount).steps().get(0).condition()).contains(Name.FIXED_PARTITIONS);

        confirmed.add(Name.FIXED_PARTITIONS);

        assertThat(step(repartitionedCount, DEPLOY).status()).isEqualTo(Status.DONE);
        assertThat(kinds(repartitionedCount)).doesNotContain(ALLOW_DEPLOYMENT);
    }

    @Test
    void generated_names_get_a_detour_that_does_not_shift_them() {
        Consumer<StreamsBuilder> unnamed = builder -> in(builder).groupByKey().count();

        assertThat(step(unnamed, CREATE_TOPIC).command().orElseThrow())
                .endsWith("--create --topic shop-in-by-key --partitions 4");
        assertThat(step(unnamed, DEPLOY).code()).last().asString().contains(".to(\"shop-in-by-key\"");
    }

    @Test
    void the_generated_name_of_a_table_is_kept_although_it_contains_that_of_the_topic() {
        isOptimized = false;
        Consumer<StreamsBuilder> growingTable = builder ->
                builder.<String, String>stream("other").join(builder.<String, String>table("in"), String::concat);
        Consumer<StreamsBuilder> growingStream =
                builder -> in(builder).join(builder.<String, String>table("other"), String::concat);

        assertThat(step(growingTable, DEPLOY).code().get(0))
                .contains("table(\"shop-in-by-key\", Materialized.as(\"in-STATE-STORE-0000000001\"))");
        assertThat(step(growingStream, DEPLOY).code()).noneMatch(line -> line.contains("repartition"));
    }

    @Test
    void merged_inputs_grow_together() {
        assertThat(plan(builder -> in(builder).merge(builder.stream("other.v1")).to("out"))
                        .steps())
                .filteredOn(step -> step.kind() == ADD_PARTITIONS)
                .extracting(step -> step.command().orElseThrow().replaceFirst(".* --alter ", ""))
                .containsExactly("--topic in --partitions 8", "--topic 'other\\.v1' --partitions 8");
    }

    @Test
    void an_input_that_is_merged_with_a_pattern_keeps_the_size_of_its_subtopology() {
        matched.put("other-1", 4);
        Consumer<StreamsBuilder> merging = builder ->
                in(builder).merge(builder.stream(Pattern.compile("other-.*"))).to("out");

        assertThat(kinds(merging)).containsSubsequence(DEPLOY, ADD_PARTITIONS).containsOnlyOnce(ADD_PARTITIONS);
        assertThat(step(merging, DEPLOY).code()).last().asString().contains(".to(\"shop-in-by-key\"");
    }

    @Test
    void no_step_takes_the_name_of_an_application_for_an_option_or_a_wildcard() {
        assertThat(StepCommands.publish("--group=payments")).isEmpty();
        assertThat(StepCommands.allowDeployments("订单 v2")).last().isEqualTo("  \"订单 v2\": allow");
        assertThat(StepCommands.allowDeployments("shop*")).last().isEqualTo("  APPLICATION_ID: allow");
    }

    @Test
    void without_a_description_the_only_step_is_to_publish_one() {
        isDescribed = false;

        Step first = plan(count).steps().get(0);

        assertThat(kinds(count)).containsExactly(DESCRIBE);
        assertThat(first.status()).isEqualTo(Status.NOT_YET);
        assertThat(first.command().orElseThrow()).startsWith("topoxy publish-topology shop");
    }

    @Test
    void there_is_no_safe_way_for_state_without_a_changelog_a_pattern_or_a_compacted_topic() {
        assertNoWay(builder -> builder.table("in", Materialized.as("prices")), "changelog");
        assertNoWay(
                builder -> in(builder)
                        .groupByKey()
                        .reduce(
                                (old, next) -> next,
                                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("last")
                                        .withLoggingDisabled()),
                "changelog");

        isCompacted = true;
        assertNoWay(copy, "compacted");

        isCompacted = false;
        matched.put("in", 4);
        assertNoWay(
                builder -> builder.stream(Pattern.compile("i.")).groupByKey().count(), "pattern");
    }

    @Test
    void a_global_table_can_only_follow_while_its_topic_is_empty() {
        Consumer<StreamsBuilder> global = builder -> builder.<String, String>stream("other")
                .join(builder.<String, String>globalTable("in"), (key, value) -> key, (value, row) -> row);
        assertNoWay(global, "global store");

        recordsPerPartition = 0;

        assertThat(kinds(global)).containsExactly(STOP_PRODUCERS, ADD_PARTITIONS, FIND_PARTITIONS, START_PRODUCERS);
    }

    @Test
    void after_the_change_an_application_is_fine_once_it_reads_all_partitions_from_their_start() {
        confirmed.clear();
        grow(false, OptionalLong.empty());
        assertThat(statuses(copy)).containsExactly(Status.DONE, Status.NOT_YET, Status.NOT_YET);
        assertThat(impact(copy).outcome()).isEqualTo(Outcome.UNKNOWN);

        grow(true, OptionalLong.empty());
        assertThat(statuses(copy)).containsExactly(Status.DONE, Status.DONE, Status.NOT_VISIBLE);
        assertThat(impact(copy).outcome()).isEqualTo(Outcome.UNKNOWN);

        grow(true, OptionalLong.of(0));
        assertThat(statuses(copy)).containsOnly(Status.DONE);
        assertThat(impact(copy).outcome()).isEqualTo(Outcome.FINE);
        assertThat(impact(repartitionedCount).outcome()).isEqualTo(Outcome.FINE);
    }

    @Test
    void no_confirmation_hides_skipped_records() {
        grow(true, OptionalLong.of(548));

        assertThat(step(copy, CHECK_SKIPPED).status()).isEqualTo(Status.FAILED);
        assertThat(impact(copy).outcome()).isEqualTo(Outcome.WRONG_RESULTS);
        assertThat(impact(copy).reason()).contains("548 records");
    }

    @Test
    void partitions_that_came_too_early_are_no_success() {
        grow(false, OptionalLong.empty());
        reading = Optional.of(Reading.UNKNOWN);

        assertThat(impact(count).outcome()).isEqualTo(Outcome.STOPS);
        assertThat(step(count, DEPLOY).text()).contains("problems.md#an-input-has-grown");
    }

    @Test
    void state_by_key_is_in_doubt_if_nobody_has_seen_whether_the_topic_has_grown() {
        grow(true, OptionalLong.empty());
        sizes.put("shop-counts-changelog", 8);
        assertThat(impact(count).outcome()).isEqualTo(Outcome.WRONG_RESULTS);

        reading = Optional.of(
                new Reading(backlog, backlog, false, Optional.of(true), OptionalInt.empty(), OptionalLong.empty()));
        assertThat(impact(count).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    private void grow(boolean isFound, OptionalLong skipped) {
        sizes.put("in", 8);
        runningTasks = isFound ? 8 : 4;
        reading = Optional.of(new Reading(backlog, backlog, false, Optional.of(isFound), OptionalInt.of(4), skipped));
    }

    private void assertNoWay(Consumer<StreamsBuilder> logic, String reason) {
        GrowthPlan plan = plan(logic);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.obstacles()).singleElement().asString().contains(reason);
    }

    private List<Kind> kinds(Consumer<StreamsBuilder> logic) {
        return plan(logic).steps().stream().map(Step::kind).toList();
    }

    private List<Status> statuses(Consumer<StreamsBuilder> logic) {
        return plan(logic).steps().stream().map(Step::status).toList();
    }

    private Step step(Consumer<StreamsBuilder> logic, Kind kind) {
        return plan(logic).steps().stream()
                .filter(step -> step.kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    private GrowthPlan plan(Consumer<StreamsBuilder> logic) {
        var topic = new GrowingTopic("in", 8, Collections.nCopies(sizes.getOrDefault("in", 4), recordsPerPartition));
        return with(
                logic,
                (user, facts) -> GrowthPlan.of(
                        topic, List.of(UserSteps.of(user, topic, facts, confirmed)), isCompacted, List.of()));
    }
}
