package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static dev.topoxy.monitor.observe.offset.Simulation.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the traffic of consumers shows of skipped and repeated records, and of stream time. */
@Tag("long")
class OffsetBreaksTest {
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);

    private final Simulation world = new Simulation();

    /** Returns a consumer that has committed 300 records in each of two partitions. */
    private SimulatedConsumer running() {
        world.input(5);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = 10;
        world.run(60);
        return consumer;
    }

    private void runQuietly(int seconds) {
        world.run(seconds, () -> assertThat(world.problems()).isEmpty());
    }

    private Problem await(Kind kind) {
        assertThat(world.secondsUntil(() -> world.problems().stream().anyMatch(each -> each.kind() == kind)))
                .isLessThanOrEqualTo(35);
        assertThat(world.problems()).hasSize(1);
        return world.problems().get(0);
    }

    private List<String> events(Category type) {
        return world.proxy.applications.timeline(GROUP).orElseThrow().timeline().events().stream()
                .filter(event -> event.type() == type)
                .map(event -> event.account().title() + " " + event.account().text())
                .toList();
    }

    private void stopUntilTheOffsetsExpire() {
        running().stop();
        world.run(20);
        world.committed.clear();
        world.run(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void records_that_are_read_again_after_the_offsets_expired_are_counted(boolean queries) {
        world.whyUnavailable = queries ? Optional.empty() : Optional.of("No login.");
        stopUntilTheOffsetsExpire();

        world.start(0, 1).commitInterval = 1;

        Problem problem = await(Kind.RECORDS_REPEATED);
        assertThat(problem.title()).isEqualTo("About 600 records of payments are processed a second time");
        assertThat(problem.text()).contains("offsets 0 to 299", "expired");
        world.run(120);
        runQuietly(600);
    }

    @Test
    void the_expiry_of_offsets_is_in_the_timeline_before_the_next_start() {
        stopUntilTheOffsetsExpire();
        world.run(30);

        assertThat(events(Category.RESET)).singleElement().asString().contains("offsets of payments are gone");
    }

    @Test
    void a_new_topic_without_an_id_is_not_read_twice() {
        running().stop();
        world.log(0).recreate();
        world.log(1).recreate();
        world.committed.clear();
        world.run(10);

        world.start(0, 1);

        runQuietly(120);
    }

    @Test
    void records_that_a_start_at_the_end_skips_are_counted() {
        stopUntilTheOffsetsExpire();
        world.resetsToLatest = true;

        world.start(0, 1).commitInterval = 1;

        Problem problem = await(Kind.RECORDS_LOST);
        assertThat(problem.title()).isEqualTo("About 400 records of payments were skipped");
        assertThat(problem.text()).contains("offsets 300 to 499", "from offset 300 on still exist");
    }

    @Test
    void a_jump_to_the_end_after_deleted_records_also_counts_those_that_remain() {
        running().stop();
        world.run(10);
        world.log(0).deleteAll();
        world.run(20);
        world.resetsToLatest = true;

        world.start(0, 1);
        world.run(10);

        Problem problem = await(Kind.RECORDS_LOST);
        assertThat(problem.title()).isEqualTo("About 155 records of payments were skipped");
        assertThat(problem.text()).contains("offsets 300 to 454", "from offset 350 on still exist");
    }

    @Test
    void all_gateways_count_the_same_when_fetches_and_commits_take_different_ones() {
        Simulation.Proxy other = world.new Proxy();
        world.peers.add(other);
        stopUntilTheOffsetsExpire();

        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = 1;
        other.traffic.record(consumer.alive());
        consumer.fetchThrough(other);
        world.run(35);

        assertThat(world.proxies())
                .allSatisfy(
                        proxy -> assertThat(proxy.applications.verdictOn(GROUP).problems())
                                .extracting(Problem::title)
                                .containsExactly("About 600 records of payments are processed a second time"));
    }

    @Test
    void a_reset_is_an_event_with_its_size() {
        SimulatedConsumer tool = running();
        tool.stop();
        world.run(10);
        tool.commit(FIRST, 100, "", Errors.NONE);
        tool.commit(new TopicPartition(TOPIC, 1), 350, "", Errors.NONE);
        world.run(5);

        world.start(0, 1);
        runQuietly(120);

        assertThat(events(Category.RESET))
                .containsExactly("The offsets were reset. About 50 records of payments are skipped."
                        + " About 200 records of payments are read again.");
    }

    @Test
    void a_reset_that_no_proxy_saw_shows_where_reading_begins() {
        world.whyUnavailable = Optional.of("No login.");
        running().stop();
        world.run(10);
        world.committed.put(FIRST, 0L);

        world.start(0, 1).commitInterval = 1;
        runQuietly(120);

        assertThat(events(Category.RESET))
                .containsExactly("The offsets were reset. About 300 records of payments are read again.");
    }

    @Test
    void a_group_that_a_tool_has_deleted_starts_anew_without_a_problem() {
        SimulatedConsumer tool = running();
        tool.stop();
        world.run(10);
        DeleteGroupsResponseData deleted = new DeleteGroupsResponseData();
        deleted.results().add(new DeletableGroupResult().setGroupId(GROUP));
        tool.exchange(2, new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)), deleted);
        world.committed.clear();
        world.run(30);

        world.start(0, 1);
        runQuietly(120);

        assertThat(events(Category.RESET))
                .containsExactly("The offsets were reset. About 600 records of payments are read again.");
    }

    @Test
    void the_repeat_after_a_crash_is_an_event() {
        SimulatedConsumer consumer = running();
        world.run(9);
        consumer.crash();
        world.run(5);

        world.start(0, 1);
        runQuietly(40);

        // The last request of a consumer does not show the records of its response.
        assertThat(events(Category.REPEAT)).singleElement().asString().startsWith("Up to 70 records of payments");
    }

    @Test
    void an_orderly_handover_with_a_backlog_repeats_nothing() {
        SimulatedConsumer consumer = running();
        consumer.speed = 1;
        world.run(15);
        consumer.stop();
        world.run(5);

        world.start(0, 1);
        runQuietly(60);

        assertThat(events(Category.REPEAT)).isEmpty();
        assertThat(events(Category.RESET)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void a_jump_of_the_clock_after_a_first_start_breaks_nothing(int hours) {
        running();
        world.clockError = Duration.ofHours(hours);

        runQuietly(300);

        assertThat(world.shop().positionHistory().breaks()).isEmpty();
    }

    @Test
    void a_record_from_the_future_is_a_problem_until_the_clock_has_caught_up() {
        SimulatedConsumer consumer = running();
        world.run(5);
        consumer.lead = Duration.ofMinutes(10);
        world.run(10);
        consumer.lead = Duration.ZERO;

        Problem problem = await(Kind.STREAM_TIME_AHEAD);
        assertThat(problem.text()).contains("offsets 305 to 354 in partition 0 of payments", "wrong clock");
        assertThat(problem.command().orElseThrow())
                .contains("--topic payments --partition 0 --offset 305 --max-messages 50");
        assertThat(TaskTime.all(world.shop())).extracting(TaskTime::state).containsOnly(TaskTime.State.AHEAD);
        assertThat(world.secondsUntil(() -> world.problems().isEmpty())).isBetween(590, 615);
    }

    @Test
    void timestamps_that_are_always_ahead_are_no_jump() {
        world.input(5);
        world.start(0, 1).lead = Duration.ofMinutes(10);

        runQuietly(300);
    }

    /** Returns an idle consumer whose only commit is an hour ahead, as it is for a proxy whose clock is behind. */
    private SimulatedConsumer idleAndAhead() {
        world.input(5);
        world.run(5);
        world.input(0);
        SimulatedConsumer consumer = world.start(0, 1);
        consumer.commitInterval = 10;
        consumer.lead = Duration.ofHours(1);
        return consumer;
    }

    @Test
    void timestamps_that_are_always_ahead_are_no_jump_before_or_after_a_break_in_the_input() {
        idleAndAhead();
        runQuietly(600);

        world.input(5);
        runQuietly(120);
    }

    @Test
    void the_first_records_after_a_break_are_no_jump_if_the_clock_has_fallen_behind_meanwhile() {
        SimulatedConsumer consumer = running();
        world.input(0);
        world.run(600);
        world.clockError = Duration.ofHours(-1);
        consumer.lead = Duration.ofHours(1);
        runQuietly(120);

        world.input(5);
        runQuietly(120);
    }

    @Test
    void a_record_from_the_future_after_a_break_is_a_problem_once_later_records_arrive() {
        SimulatedConsumer consumer = running();
        world.input(0);
        world.run(600);
        consumer.lead = Duration.ofHours(1);
        world.input(5);
        world.run(10);
        consumer.lead = Duration.ZERO;
        world.run(50);

        assertThat(await(Kind.STREAM_TIME_AHEAD).text()).contains("partition 0 of payments");
    }

    @Test
    void a_time_that_was_ahead_from_the_start_is_a_problem_once_new_records_do_not_advance_it() {
        SimulatedConsumer consumer = idleAndAhead();
        world.run(120);

        consumer.lead = Duration.ZERO;
        world.input(5);

        assertThat(await(Kind.STREAM_TIME_AHEAD).text()).contains("offsets 0 to 24 in partition 0 of payments");
    }

    @Test
    void a_time_that_trails_or_stands_is_no_problem() {
        running();
        assertThat(TaskTime.all(world.shop())).extracting(TaskTime::state).containsOnly(TaskTime.State.TRAILING);

        world.input(0);
        runQuietly(90);

        assertThat(TaskTime.all(world.shop())).extracting(TaskTime::state).containsOnly(TaskTime.State.STANDING);
    }
}
