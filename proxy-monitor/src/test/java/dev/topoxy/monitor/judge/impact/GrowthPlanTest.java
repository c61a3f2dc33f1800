package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Step.ADD_PARTITIONS;
import static dev.topoxy.monitor.judge.impact.Step.ALLOW_DEPLOYMENT;
import static dev.topoxy.monitor.judge.impact.Step.CATCH_UP;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_ORDER;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_PREPARATION;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_RECORDS;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_SKIPPED;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_STATE;
import static dev.topoxy.monitor.judge.impact.Step.CREATE_TOPIC;
import static dev.topoxy.monitor.judge.impact.Step.DEPLOY;
import static dev.topoxy.monitor.judge.impact.Step.DESCRIBE;
import static dev.topoxy.monitor.judge.impact.Step.FIND_PARTITIONS;
import static dev.topoxy.monitor.judge.impact.Step.FIX_SIZES;
import static dev.topoxy.monitor.judge.impact.Step.PREPARE_MERGED_INPUT;
import static dev.topoxy.monitor.judge.impact.Step.RESET_POLICY;
import static dev.topoxy.monitor.judge.impact.Step.RESTART;
import static dev.topoxy.monitor.judge.impact.Step.RESTORE_RESET_POLICY;
import static dev.topoxy.monitor.judge.impact.Step.RESTORE_REVIEW;
import static dev.topoxy.monitor.judge.impact.Step.START_PRODUCERS;
import static dev.topoxy.monitor.judge.impact.Step.STOP_PRODUCERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.GrowthPlan.Entry;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which steps an application gets, and their statuses. {@code FollowedPlansIT} follows them with real ones. */
class GrowthPlanTest extends AbstractGrowthTest {

    private static final Consumer<StreamsBuilder> FILTER = GrowthPlanTest::filter;
    private static final Consumer<StreamsBuilder> COUNT = GrowthPlanTest::directCount;
    private static final Consumer<StreamsBuilder> COPIED_COUNT = GrowthPlanTest::copiedCount;
    private static final Consumer<StreamsBuilder> REPARTITIONED_COUNT = GrowthPlanTest::repartitionedCount;
    private static final Consumer<StreamsBuilder> MERGE = GrowthPlanTest::merge;

    private static void filter(StreamsBuilder builder) {
        in(builder).to("out");
    }

    private static void directCount(StreamsBuilder builder) {
        count(in(builder));
    }

    private static void copiedCount(StreamsBuilder builder) {
        count(builder.stream(COPY));
        in(builder).to(COPY);
    }

    private static void repartitionedCount(StreamsBuilder builder) {
        count(in(builder).repartition(Repartitioned.as("shuffled")));
    }

    private static void merge(StreamsBuilder builder) {
        in(builder).merge(builder.stream("other.v1")).to("out");
    }

    private static void count(KStream<String, String> records) {
        records.groupByKey().count(Materialized.as("counts"));
    }

    @BeforeEach
    void useTheStreamsProtocol() {
        protocols = List.of(GroupType.STREAMS);
    }

    @Test
    void a_stateless_application_only_has_to_keep_up() {
        assertThat(steps(FILTER))
                .containsExactly(RESET_POLICY, CATCH_UP, ADD_PARTITIONS, FIND_PARTITIONS, CHECK_SKIPPED);
        assertThat(due(FILTER)).containsExactly(ADD_PARTITIONS);
        assertThat(command(FILTER, ADD_PARTITIONS)).endsWith("--alter --topic in --partitions 8");

        backlog = OptionalLong.of(340);
        confirmed.add(Name.CATCH_UP);
        assertThat(step(FILTER, CATCH_UP).status()).isEqualTo(Status.NOT_YET);

        backlog = OptionalLong.empty();
        assertThat(step(FILTER, CATCH_UP).status()).isEqualTo(Status.DONE);

        confirmed.remove(Name.CATCH_UP);
        assertThat(step(FILTER, CATCH_UP).status()).isEqualTo(Status.NOT_VISIBLE);
    }

    @Test
    void state_downstream_must_accept_late_records_for_good_and_the_producers_must_pause() {
        feedsState = true;
        others.add(growth -> growth.needsOfDownstream("billing", "out"));

        assertThat(steps(FILTER)).containsSubsequence(CHECK_ORDER, STOP_PRODUCERS, ADD_PARTITIONS, START_PRODUCERS);
        assertThat(step(FILTER, CHECK_ORDER).application()).contains("billing");

        confirmed.addAll(List.of(Name.LATE_RECORDS, Name.OUT_OF_ORDER));
        assertThat(steps(FILTER)).doesNotContain(STOP_PRODUCERS, START_PRODUCERS);
        assertThat(plan(FILTER).isSafe()).isFalse();
        assertThat(verdict(plan(FILTER), "billing").impact().outcome()).isEqualTo(Outcome.UNKNOWN);

        grow(true, OptionalLong.of(0));
        assertThat(due(FILTER)).containsExactly(CHECK_ORDER);
    }

    @Test
    void the_steps_of_the_copy_keep_their_numbers_until_the_change_is_complete() {
        confirmed.clear();
        List<Step> taken = new ArrayList<>();
        Consumer<StreamsBuilder> logic = COUNT;
        List<Step> announced = steps(logic);

        while (!due(logic).isEmpty()) {
            Requirement next = step(logic, due(logic).get(0));
            assertThat(plan(logic).isSafe()).as("at %s", next).isEqualTo(next.step() == ADD_PARTITIONS);
            assertThat(taken).doesNotContain(next.step());
            taken.add(next.step());
            next.condition()
                    .ifPresent(
                            each -> (next.application().isPresent() ? confirmed : confirmedForTopic).add(each.name()));
            switch (next.step()) {
                case CREATE_TOPIC -> createCopy(4);
                case ALLOW_DEPLOYMENT -> review = Optional.of(TopologyChanges.ALLOW_SAFE);
                case DEPLOY -> logic = COPIED_COUNT;
                case ADD_PARTITIONS -> {
                    recordsPerPartition = 0;
                    grow(true, OptionalLong.of(0));
                }
                default -> assertThat(next.condition()).isPresent();
            }
        }

        assertThat(plan(logic).isSafe()).isTrue();
        assertThat(announced).containsSubsequence(taken);
        assertThat(taken)
                .containsExactly(
                        CHECK_STATE,
                        RESET_POLICY,
                        CHECK_RECORDS,
                        CREATE_TOPIC,
                        ALLOW_DEPLOYMENT,
                        DEPLOY,
                        RESTORE_REVIEW,
                        STOP_PRODUCERS,
                        ADD_PARTITIONS,
                        START_PRODUCERS);
    }

    @Test
    void the_change_is_safe_exactly_when_its_step_is_due_and_all_applications_are_fine() {
        Random random = new Random(1);
        List<Consumer<StreamsBuilder>> topologies = List.of(FILTER, COUNT, COPIED_COUNT, REPARTITIONED_COUNT, MERGE);
        createCopy(4);
        int safe = 0;
        for (int round = 0; round < 300; round++) {
            for (var team : List.of(confirmed, confirmedForTopic)) {
                team.addAll(List.of(Name.values()));
                team.removeIf(any -> random.nextInt(5) == 0);
            }
            protocols = List.of(random.nextBoolean() ? GroupType.CLASSIC : GroupType.STREAMS);
            review = Stream.of(TopologyChanges.values()).skip(random.nextInt(4)).findFirst();
            backlog = random.nextInt(5) == 0 ? OptionalLong.empty() : OptionalLong.of(random.nextInt(5) / 4);
            feedsState = random.nextBoolean();
            isChanging = random.nextInt(10) == 0;

            GrowthPlan plan = plan(topologies.get(round % topologies.size()));

            List<Step> due = due(plan);
            assertThat(due).isNotEmpty();
            assertThat(due.equals(List.of(ADD_PARTITIONS))).isEqualTo(plan.isSafe());
            assertThat(verdict(plan, "shop").impact().outcome() == Outcome.FINE).isEqualTo(plan.isSafe());
            safe += plan.isSafe() ? 1 : 0;
        }
        assertThat(safe).isBetween(50, 250);
    }

    @Test
    void state_by_the_key_of_the_input_gets_a_copy_of_bytes_and_never_a_new_repartition() {
        assertThat(step(COUNT, DEPLOY).instruction().code())
                .anyMatch(line -> line.contains(".to(\"shop-in-by-key\", Produced.with(Serdes.ByteArray()"))
                .noneMatch(line -> line.contains("repartition") || line.contains("max.request.size"));
        assertThat(command(COUNT, CHECK_RECORDS))
                .startsWith("topoxy check-copy in --partitions 4 --max-request-size 1048576 --bootstrap-servers");
        assertThat(verdict(COUNT).moveCases()).containsExactly(MoveCase.COUNTS_AND_SUMS);

        protocols = List.of(GroupType.CLASSIC);
        assertThat(steps(COUNT)).contains(DEPLOY).doesNotContain(ALLOW_DEPLOYMENT, RESTORE_REVIEW);
    }

    @Test
    void it_does_not_matter_where_keys_lie_if_the_state_has_other_ones() {
        Consumer<StreamsBuilder> regrouping =
                builder -> in(builder).groupBy((key, value) -> value).count();

        assertThat(command(regrouping, CHECK_RECORDS)).doesNotContain("--partitions");
        assertThat(steps(regrouping)).contains(CHECK_STATE, CHECK_ORDER);
    }

    @Test
    void the_conditions_of_the_copy_are_asked_for_after_its_deployment_and_after_the_change() {
        createCopy(4);
        confirmed.add(Name.LATE_RECORDS);
        assertThat(open(COPIED_COUNT)).startsWith(CHECK_STATE, CHECK_RECORDS, ADD_PARTITIONS);

        grow(true, OptionalLong.of(0));
        assertThat(open(COPIED_COUNT)).containsExactly(CHECK_STATE, CHECK_RECORDS, CHECK_PREPARATION);
    }

    @Test
    void the_topic_of_the_copy_is_as_durable_as_the_input_and_accepts_the_same_records() {
        replicas.put("in", 3);
        settings.put(
                "in",
                Map.of(
                        "min.insync.replicas", "2",
                        "retention.ms", "-1",
                        "retention.bytes", "1000",
                        "max.message.bytes", "5000000",
                        "message.timestamp.type", "LogAppendTime",
                        "message.timestamp.before.max.ms", "60000"));

        assertThat(command(COUNT, CREATE_TOPIC))
                .contains(
                        "--create --topic shop-in-by-key --partitions 4 --replication-factor 3 ",
                        "--config cleanup.policy=delete",
                        "--config min.insync.replicas=2",
                        "--config retention.ms=-1",
                        "--config retention.bytes=2000",
                        "--config max.message.bytes=5001024",
                        "--config message.timestamp.type=CreateTime",
                        "--config message.timestamp.before.max.ms=" + Long.MAX_VALUE)
                .doesNotContain("unclean");
        assertThat(step(COUNT, DEPLOY).instruction().code()).last().asString().contains("max.request.size\", 5001024");
        assertThat(command(COUNT, CHECK_RECORDS)).contains("--max-request-size 5001024");
    }

    @Test
    void the_topic_of_the_copy_is_only_done_once_it_is_right() {
        confirmed.add(Name.CREATE_TOPIC);
        settings.put("in", Map.of("min.insync.replicas", "2"));
        createCopy(8);
        assertThat(step(COUNT, CREATE_TOPIC).status()).isEqualTo(Status.NOT_YET);

        createCopy(4);
        assertThat(command(COUNT, CREATE_TOPIC))
                .endsWith("--entity-name shop-in-by-key --add-config min.insync.replicas=2");

        settings.remove("in");
        assertThat(step(COUNT, CREATE_TOPIC).status()).isEqualTo(Status.DONE);

        replicas.put("in", 3);
        assertThat(step(COUNT, CREATE_TOPIC).instruction().text()).contains("3 replicas");
    }

    @Test
    void the_copy_has_the_size_of_the_state_if_the_input_has_changed_already() {
        for (List<Integer> stateAndInput : List.of(List.of(6, 2), List.of(3, 4))) {
            sizes.putAll(Map.of("shop-counts-changelog", stateAndInput.get(0), "in", stateAndInput.get(1)));

            assertThat(command(COUNT, CREATE_TOPIC)).contains("--partitions " + stateAndInput.get(0) + " ");
            assertThat(step(COUNT, DEPLOY).instruction().text()).contains("problems.md#an-input-has-grown");
        }
    }

    @Test
    void the_copy_of_a_merged_input_is_only_offered_if_the_state_shows_where_its_keys_lay() {
        Consumer<StreamsBuilder> merging = builder -> count(in(builder).merge(builder.stream("other")));
        protocols = List.of(GroupType.CLASSIC);
        assertThat(command(merging, CREATE_TOPIC)).contains("--partitions 4 ");

        for (int size : List.of(2, 6)) {
            sizes.put("in", size);
            assertNoWay(merging, "how many partitions");
        }

        reading = Optional.of(
                new Reading(backlog, backlog, false, Optional.empty(), OptionalInt.of(4), OptionalLong.empty()));
        assertThat(command(merging, CREATE_TOPIC)).contains("--partitions 4 ");

        sizes.put("in", 4);
        reading = Optional.of(
                new Reading(backlog, backlog, false, Optional.empty(), OptionalInt.of(2), OptionalLong.empty()));
        assertNoWay(merging, "how many partitions");
    }

    @Test
    void the_review_is_only_opened_if_it_is_closed_and_is_set_back_before_the_partitions_are_added() {
        assertThat(step(COUNT, ALLOW_DEPLOYMENT).instruction().code()).last().isEqualTo("  \"shop\": allow-safe");

        review = Optional.of(TopologyChanges.ALLOW);
        assertThat(step(COUNT, ALLOW_DEPLOYMENT).status()).isEqualTo(Status.DONE);

        createCopy(4);
        confirmed.addAll(List.of(Name.KEY_ORDER, Name.COPY_CHECKED, Name.LATE_RECORDS));
        assertThat(due(COPIED_COUNT)).containsExactly(RESTORE_REVIEW);

        review = Optional.of(TopologyChanges.REJECT);
        assertThat(due(COPIED_COUNT)).containsExactly(ADD_PARTITIONS);
    }

    @Test
    void an_existing_repartition_topic_gets_a_fixed_size_instead_of_a_copy() {
        assertThat(steps(REPARTITIONED_COUNT))
                .contains(CHECK_ORDER, RESTORE_REVIEW)
                .doesNotContain(DEPLOY);
        assertThat(step(REPARTITIONED_COUNT, FIX_SIZES).instruction().code())
                .singleElement()
                .asString()
                .contains("\"shuffled\").withNumberOfPartitions(4)");
    }

    @Test
    void the_review_is_also_set_back_if_the_size_is_only_fixed_after_the_change() {
        assertThat(step(REPARTITIONED_COUNT, FIX_SIZES).instruction().text()).contains("`allow-safe`");

        review = Optional.of(TopologyChanges.ALLOW_SAFE);
        grow(true, OptionalLong.of(0));

        assertThat(open(REPARTITIONED_COUNT)).contains(RESTORE_REVIEW).doesNotContain(FIX_SIZES);
    }

    @Test
    void the_producers_have_not_stopped_while_records_arrive_whatever_is_confirmed() {
        feedsState = true;
        confirmedForTopic.add(Name.STOP_PRODUCERS);
        assertThat(plan(FILTER).isSafe()).isTrue();

        reading = Optional.of(
                new Reading(backlog, backlog, true, Optional.empty(), OptionalInt.empty(), OptionalLong.empty()));
        assertThat(due(FILTER)).containsExactly(STOP_PRODUCERS);
    }

    @Test
    void a_single_partition_does_not_show_whether_the_producers_keep_a_key_together() {
        feedsState = true;
        confirmed.add(Name.LATE_RECORDS);
        sizes.put("in", 1);
        assertThat(due(FILTER)).containsExactly(CHECK_RECORDS);

        confirmedForTopic.add(Name.KEYED_PRODUCERS);
        assertThat(due(FILTER)).containsExactly(ADD_PARTITIONS);
    }

    @Test
    void merged_inputs_grow_in_one_request_and_the_application_restarts_afterwards() {
        assertThat(steps(MERGE)).containsSubsequence(PREPARE_MERGED_INPUT, ADD_PARTITIONS, RESTART);
        assertThat(command(MERGE, ADD_PARTITIONS)).endsWith("--topic 'in|other\\.v1' --partitions 8");

        confirmed.add(Name.NO_IDLING);
        assertThat(command(MERGE, ADD_PARTITIONS)).endsWith("--topic in --partitions 8");

        confirmed.remove(Name.NO_IDLING);
        grow(true, OptionalLong.of(0));
        assertThat(impact(MERGE).outcome()).isEqualTo(Outcome.STOPS);

        sizes.put("other.v1", 8);
        assertThat(due(MERGE)).containsExactly(RESTART);
    }

    @Test
    void no_confirmation_hides_that_merged_inputs_differ_after_the_change() {
        confirmed.addAll(List.of(Name.PREPARE_MERGED_INPUT, Name.RESTART));
        grow(true, OptionalLong.of(0));

        assertThat(impact(MERGE).outcome()).isEqualTo(Outcome.STOPS);
        assertThat(command(MERGE, PREPARE_MERGED_INPUT)).isEqualTo("topoxy topic other.v1 --partitions 8");
    }

    @Test
    void an_input_that_is_merged_with_a_pattern_keeps_the_size_of_its_subtopology() {
        matched.put("other-1", 4);
        Consumer<StreamsBuilder> merging = builder ->
                in(builder).merge(builder.stream(Pattern.compile("other-.*"))).to("out");

        assertThat(command(merging, CREATE_TOPIC)).contains("--partitions 4 ");
        assertThat(command(merging, ADD_PARTITIONS)).endsWith("--topic in --partitions 8");
    }

    @Test
    void a_share_group_gets_its_own_setting_and_takes_it_back() {
        protocols = List.of(GroupType.SHARE);
        confirmed.clear();

        Requirement.Instruction policy = step(planForConsumer(), RESET_POLICY).instruction();

        assertThat(policy.code()).isEmpty();
        assertThat(policy.command().orElseThrow())
                .endsWith("--entity-type groups --entity-name shop --add-config share.auto.offset.reset=earliest");
        assertThat(step(planForConsumer(), RESTORE_RESET_POLICY)
                        .instruction()
                        .command()
                        .orElseThrow())
                .endsWith("--delete-config share.auto.offset.reset");
    }

    @Test
    void the_reset_policy_names_each_place_that_can_set_it() {
        assertThat(step(FILTER, RESET_POLICY).instruction().text()).contains("main.consumer.", "Consumed", "addSource");
    }

    @Test
    void no_step_takes_the_name_of_an_application_for_an_option_or_a_wildcard() {
        assertThat(StepCommands.publish("--group=payments")).isEmpty();
        assertThat(StepCommands.review("订单 v2", "allow-safe")).last().isEqualTo("  \"订单 v2\": allow-safe");
        assertThat(StepCommands.review("shop*", "allow-safe")).last().isEqualTo("  APPLICATION_ID: allow-safe");
    }

    @Test
    void without_a_description_the_next_step_is_to_publish_one() {
        isDescribed = false;
        protocols = List.of(GroupType.CLASSIC);

        assertThat(due(COUNT)).containsExactly(DESCRIBE);
        assertThat(steps(COUNT)).doesNotContain(DEPLOY);
        assertThat(command(COUNT, DESCRIBE)).startsWith("topoxy publish-topology shop");
    }

    @Test
    void windows_joins_and_suppress_must_move() {
        isOptimized = false;
        List<Consumer<StreamsBuilder>> timed = List.of(
                builder -> in(builder)
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                        .count(Materialized.as("named")),
                builder -> in(builder)
                        .groupBy((key, value) -> value)
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(MINUTE))
                        .count(),
                builder -> in(builder).join(builder.<String, String>table("other"), String::concat),
                builder -> in(builder)
                        .join(builder.stream("other"), String::concat, JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE)),
                builder -> in(builder)
                        .groupByKey()
                        .count()
                        .suppress(Suppressed.untilTimeLimit(MINUTE, Suppressed.BufferConfig.unbounded())));

        for (Consumer<StreamsBuilder> logic : timed) {
            assertNoWay(logic, "windows or joins");
            assertThat(verdict(logic).moveCases()).contains(MoveCase.WINDOWS_AND_JOINS);
        }
        assertThat(verdict(timed.get(0)).moveCases()).hasSize(1);
        assertThat(verdict(timed.get(4)).moveCases()).contains(MoveCase.COUNTS_AND_SUMS);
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

        isOptimized = false;
        assertNoWay(
                builder -> builder.<String, String>table("in", Materialized.with(null, null))
                        .groupBy(KeyValue::pair)
                        .count(),
                "named after the topic");

        isCompacted = true;
        assertNoWay(FILTER, "compacted");
        assertThat(verdict(COUNT).moveCases()).containsExactly(MoveCase.TABLES);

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

        assertThat(steps(global)).containsExactly(STOP_PRODUCERS, ADD_PARTITIONS, RESTART, START_PRODUCERS);
    }

    @Test
    void after_the_change_an_application_is_fine_once_it_reads_all_partitions_from_their_start() {
        grow(false, OptionalLong.empty());
        assertThat(open(FILTER)).containsExactly(FIND_PARTITIONS, CHECK_SKIPPED);
        assertThat(impact(FILTER).outcome()).isEqualTo(Outcome.UNKNOWN);

        confirmed.clear();
        grow(true, OptionalLong.empty());
        assertThat(step(FILTER, CHECK_SKIPPED).status()).isEqualTo(Status.NOT_VISIBLE);
        assertThat(impact(FILTER).outcome()).isEqualTo(Outcome.UNKNOWN);

        grow(true, OptionalLong.of(0));
        assertThat(open(FILTER)).isEmpty();
        assertThat(impact(FILTER).outcome()).isEqualTo(Outcome.FINE);
    }

    @Test
    void no_confirmation_hides_skipped_records() {
        grow(true, OptionalLong.of(548));

        assertThat(step(FILTER, CHECK_SKIPPED).status()).isEqualTo(Status.FAILED);
        assertThat(impact(FILTER).outcome()).isEqualTo(Outcome.WRONG_RESULTS);
        assertThat(impact(FILTER).reason()).contains("548 records");
    }

    @Test
    void partitions_that_came_too_early_get_a_copy_with_the_former_size_and_are_no_success() {
        grow(false, OptionalLong.empty());
        reading = Optional.of(Reading.UNKNOWN);

        assertThat(impact(COUNT).outcome()).isEqualTo(Outcome.STOPS);
        assertThat(command(COUNT, CREATE_TOPIC)).contains("--partitions 4 ");
        assertThat(steps(COUNT)).containsSubsequence(RESET_POLICY, DEPLOY);

        createCopy(4);
        grow(true, OptionalLong.of(0));
        confirmed.addAll(List.of(Name.values()));
        assertThat(open(COPIED_COUNT)).containsExactly(CHECK_PREPARATION);
        assertThat(impact(COPIED_COUNT).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void state_by_key_is_in_doubt_if_nobody_has_seen_whether_the_topic_has_grown() {
        grow(true, OptionalLong.empty());
        sizes.put("shop-counts-changelog", 8);
        assertThat(impact(COUNT).outcome()).isEqualTo(Outcome.WRONG_RESULTS);
        assertThat(step(COUNT, DEPLOY).status()).isEqualTo(Status.FAILED);

        reading = Optional.of(
                new Reading(backlog, backlog, false, Optional.of(true), OptionalInt.empty(), OptionalLong.empty()));
        assertThat(impact(COUNT).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    private void createCopy(int partitions) {
        sizes.put(COPY, partitions);
        settings.put(COPY, Map.of("message.timestamp.after.max.ms", String.valueOf(Long.MAX_VALUE)));
    }

    private void grow(boolean isFound, OptionalLong skipped) {
        sizes.put("in", 8);
        runningTasks = isFound ? 8 : 4;
        reading = Optional.of(new Reading(backlog, backlog, false, Optional.of(isFound), OptionalInt.of(4), skipped));
    }

    private void assertNoWay(Consumer<StreamsBuilder> logic, String reason) {
        GrowthPlan plan = plan(logic);
        assertThat(plan.isSafe()).isFalse();
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.obstacles()).singleElement().asString().contains(reason);
    }

    private List<Step> steps(Consumer<StreamsBuilder> logic) {
        return plan(logic).steps().stream()
                .map(each -> each.requirement().step())
                .toList();
    }

    private List<Step> open(Consumer<StreamsBuilder> logic) {
        return plan(logic).steps().stream()
                .map(Entry::requirement)
                .filter(Requirement::isOpen)
                .map(Requirement::step)
                .toList();
    }

    private List<Step> due(Consumer<StreamsBuilder> logic) {
        return due(plan(logic));
    }

    private static List<Step> due(GrowthPlan plan) {
        return plan.steps().stream()
                .filter(Entry::isDue)
                .map(each -> each.requirement().step())
                .toList();
    }

    private String command(Consumer<StreamsBuilder> logic, Step step) {
        return step(logic, step).instruction().command().orElseThrow();
    }

    private Requirement step(Consumer<StreamsBuilder> logic, Step step) {
        return step(plan(logic), step);
    }

    private static Requirement step(GrowthPlan plan, Step step) {
        return plan.steps().stream()
                .map(Entry::requirement)
                .filter(each -> each.step() == step)
                .findFirst()
                .orElseThrow();
    }
}
