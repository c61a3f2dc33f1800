package dev.topoxy.monitor.judge.diagnosis;

import static dev.topoxy.monitor.observe.activity.Activity.IDLE;
import static dev.topoxy.monitor.observe.activity.Activity.PROCESSING;
import static dev.topoxy.monitor.observe.activity.Activity.REBALANCING;
import static dev.topoxy.monitor.observe.activity.Activity.WAITING_FOR_BROKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Blockage;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Trend;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.offset.PartitionTime;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamThread;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.Transactions;
import dev.topoxy.monitor.observe.traffic.Transactions.Abort;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the same symptom gets the advice that its evidence allows. */
class AdviceTest {

    private static final Instant NOW = ReportedMetrics.NOW;
    private static final Duration WAITED = Duration.ofMinutes(2);
    private static final String CLIENT = "shop-0-StreamThread-1-consumer";

    private final List<ThreadActivity> threads = new ArrayList<>();
    private final List<StreamThread> reports = new ArrayList<>();
    private final List<Member> members = new ArrayList<>(
            List.of(Member.builder("m1", CLIENT, "10.42.3.18", NOW).build()));
    private final List<TopicUse.Use> topicUses = new ArrayList<>();
    private GroupKind kind = GroupKind.STREAMS;

    /** Adds a thread that has done one thing after the other in the last two minutes, each for the same time. */
    private void thread(int number, Activity... activities) {
        Duration each = WAITED.dividedBy(activities.length);
        List<Span> spans = IntStream.range(0, activities.length)
                .mapToObj(index -> {
                    Instant from = NOW.minus(WAITED).plus(each.multipliedBy(index));
                    return new Span(from, from.plus(each), activities[index], OptionalInt.of(2));
                })
                .toList();
        threads.add(new ThreadActivity("shop-0", "StreamThread-" + number, Optional.of("m" + number), true, spans));
    }

    private Application.Builder shop() {
        return Application.builder("shop", NOW)
                .membership(new Membership(
                        members,
                        List.of(),
                        OptionalInt.empty(),
                        Optional.of(Protocol.CLASSIC),
                        Optional.of(kind),
                        Optional.empty()))
                .reported(Optional.of(new ApplicationMetrics(
                        reports, List.of(), List.of(), List.of(), List.of(), List.of(), List.of())))
                .topicUse(new TopicUse(topicUses, List.of(), Optional.empty(), Optional.empty()))
                .activity(new GroupActivity(threads, List.of(), Optional.empty(), Optional.empty()));
    }

    private static PartitionBuilder partition(int number, PartitionState state) {
        return new PartitionBuilder(new TopicPartition("payments", number), state)
                .member(Optional.of("m1"))
                .backlog(Optional.of(new Backlog(939, 1_000, 1_000, WAITED, WAITED, false)));
    }

    private String adviceFor(PartitionOffsets... partitions) {
        List<Problem> problems =
                LagDiagnosis.of(shop().offsets(Offsets.group(partitions)).build());
        assertThat(problems).hasSize(1);
        return problems.get(0).text();
    }

    private String behindIn(int partitions) {
        return adviceFor(IntStream.range(0, partitions)
                .mapToObj(number -> partition(number, PartitionState.BEHIND)
                        .trend(Optional.of(new Trend(WAITED, 10, 2)))
                        .build())
                .toArray(PartitionOffsets[]::new));
    }

    private String blocked() {
        return adviceFor(partition(0, PartitionState.BLOCKED)
                .blockage(Optional.of(new Blockage(939, 1_000, WAITED)))
                .build());
    }

    private String timedOut(int secondsAgo) {
        Abort abort = new Abort("tx", "shop-0", NOW.minusSeconds(secondsAgo), 10_000, false);
        GroupErrors errors = new GroupErrors(
                List.of(),
                List.of(),
                new Transactions(0, Optional.empty(), List.of(abort), Map.of(), List.of()),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of());
        return TransactionDiagnosis.of(shop().errors(errors).build()).get(0).text();
    }

    private void polled(int secondsAgo) {
        reports.clear();
        reports.add(new StreamThread(
                "m1", CLIENT, NOW, Optional.empty(), OptionalDouble.empty(), OptionalDouble.of(secondsAgo)));
    }

    @ParameterizedTest
    @CsvSource({
        "WAITING_FOR_BROKER, waiting for broker 2",
        "THROTTLED, quota of broker 2",
        "RESTORING, restoring state",
        "LOADING_GLOBAL_TABLE, loading a global table",
        "REBALANCING, in rebalances",
        "REFETCHING, the same records again"
    })
    void the_code_is_not_blamed_for_time_that_goes_elsewhere(Activity activity, String words) {
        thread(1, activity, PROCESSING, activity, activity);

        assertThat(List.of(behindIn(2), blocked(), timedOut(20)))
                .allSatisfy(text -> assertThat(text)
                        .contains("StreamThread-1 of shop-0 has spent most of the time", words)
                        .doesNotContainIgnoringCase("thread dump", "speed", "add threads", "raise the timeout"));
    }

    @Test
    void a_silent_member_is_only_said_to_hang_if_it_has_not_waited_for_a_broker_meanwhile() {
        thread(1, Activity.WAITING_FOR_BROKER);
        thread(2, Activity.WAITING_FOR_BROKER, Activity.UNKNOWN, Activity.UNKNOWN);
        Application shop = shop().build();

        assertThat(Advice.forSilent(shop, "m1"::equals, NOW.minus(WAITED)).whole())
                .contains("waiting for broker 2");
        assertThat(Advice.forSilent(shop, "m2"::equals, NOW.minus(WAITED)).whole())
                .contains("If it hangs");
    }

    @Test
    void more_instances_are_advised_if_the_code_is_slow_and_they_would_get_work() {
        thread(1, PROCESSING);

        assertThat(behindIn(2)).endsWith("Speed up that code, or add threads or instances.");
        assertThat(behindIn(1)).contains("topoxy topic --partitions").doesNotContain("add threads", "docs/move.md");
    }

    @Test
    void state_that_needs_more_tasks_is_sent_to_a_move() {
        thread(1, PROCESSING);
        topicUses.add(new TopicUse.Use("shop-totals-changelog", TopicUse.Kind.WRITTEN, NOW));

        assertThat(behindIn(2)).contains("add threads or instances");
        assertThat(behindIn(1)).contains("docs/move.md").doesNotContain("topoxy topic", "add threads");
    }

    @Test
    void a_store_that_only_the_topology_shows_counts_as_state() {
        PartialTopology topology = new PartialTopology(List.of(new PartialTopology.Subtopology(
                "0", List.of("payments"), List.of(), List.of(), List.of(), List.of("shop-totals-changelog"))));
        Application shop = shop().topology(new ObservedTopologyState(
                        Optional.of(topology), NOW, Optional.empty(), Optional.empty(), List.of()))
                .build();

        assertThat(Advice.forScaling(shop, Optional.of("m1"))).contains("docs/move.md");
    }

    @Test
    void an_idle_thread_is_not_called_slow() {
        thread(1, IDLE, IDLE, PROCESSING);

        assertThat(behindIn(2)).contains("its code is not slow").doesNotContain("add threads");
    }

    @Test
    void no_cause_is_named_if_none_has_taken_most_of_the_time() {
        assertThat(behindIn(2)).contains("cannot tell");

        thread(1, PROCESSING, PROCESSING, WAITING_FOR_BROKER, REBALANCING, IDLE);

        assertThat(behindIn(2)).contains("cannot tell");
    }

    @Test
    void only_the_thread_that_is_behind_counts() {
        thread(1, PROCESSING, PROCESSING, IDLE);
        thread(2, WAITING_FOR_BROKER);

        assertThat(behindIn(2)).contains("StreamThread-1 of shop-0", "Speed up");
    }

    @Test
    void a_timeout_is_explained_by_the_busiest_thread_at_its_time() {
        thread(1, IDLE);
        thread(2, PROCESSING, PROCESSING, PROCESSING, PROCESSING, WAITING_FOR_BROKER, IDLE);

        assertThat(timedOut(25)).contains("StreamThread-2 of shop-0", "waiting for broker 2");
    }

    @Test
    void a_blocked_consumer_gets_the_causes_that_its_polls_leave() {
        kind = GroupKind.CONSUMER;
        thread(1, PROCESSING);
        assertThat(blocked()).contains("If it hangs", "paused", "keeps failing", "thread dump");
        polled(90);
        assertThat(blocked()).contains("thread dump");

        polled(1);

        assertThat(blocked()).contains("keeps polling", "paused", "failing").doesNotContain("thread dump");
    }

    @Test
    void a_stream_thread_that_polls_does_not_hang() {
        assertThat(blocked()).contains("thread dump", "KafkaStreams.pause()");

        polled(0);

        assertThat(blocked()).contains("KafkaStreams.pause()").doesNotContain("thread dump");
    }

    @Test
    void no_further_instance_is_advised_while_one_is_idle() {
        members.add(Member.builder("m2", CLIENT, "10.42.3.19", NOW)
                .tasks(Optional.of(new Tasks(List.of(), List.of(), List.of())))
                .build());

        assertThat(behindIn(2)).contains("1 thread got nothing to read").doesNotContain("add threads");
    }

    private static PartitionOffsets behind(String topic, int number, String member, long records) {
        return new PartitionBuilder(new TopicPartition(topic, number), PartitionState.BEHIND)
                .member(Optional.of(member))
                .backlog(Optional.of(new Backlog(939, records, records, WAITED, WAITED, false)))
                .trend(Optional.of(new Trend(WAITED, 10, 2)))
                .build();
    }

    @Test
    void a_consumer_with_one_partition_of_each_topic_needs_another_assignor() {
        kind = GroupKind.CONSUMER;

        assertThat(adviceFor(behind("payments", 0, "m1", 1_000), behind("refunds", 0, "m1", 1_000)))
                .contains("its 2 topics", "range assignor")
                .doesNotContain("add threads");
    }

    @Test
    void the_advice_stays_when_the_highest_lag_passes_to_another_member() {
        thread(1, PROCESSING);
        thread(2, Activity.UNKNOWN);

        assertThat(adviceFor(behind("payments", 0, "m1", 900), behind("payments", 1, "m2", 1_100)))
                .isEqualTo(adviceFor(behind("payments", 0, "m1", 1_100), behind("payments", 1, "m2", 900)));
    }

    @Test
    void the_advice_stays_for_a_minute_while_two_activities_take_turns() {
        thread(
                1,
                IntStream.range(0, 24)
                        .mapToObj(turn -> turn % 2 == 0 ? PROCESSING : REBALANCING)
                        .toArray(Activity[]::new));

        assertThat(IntStream.rangeClosed(1, 12)
                        .mapToObj(ticks -> Application.builder("shop", NOW.minusSeconds(5L * ticks))
                                .activity(shop().build().activity())
                                .build())
                        .map(shop -> MainActivity.ofMember(shop, Optional.of("m1"), NOW.minus(WAITED)))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void a_consumer_that_reads_on_without_a_commit_is_not_called_blocked() {
        kind = GroupKind.CONSUMER;
        polled(1);
        PartitionTime time = new PartitionTime(-1, Instant.EPOCH, Optional.empty());
        Point fetched = new Point(1_939, NOW);
        PartitionPosition reading = new PartitionPosition(
                "payments",
                0,
                "",
                Instant.EPOCH,
                Point.NONE,
                Point.NONE,
                Instant.EPOCH,
                fetched,
                -1,
                -1,
                -1,
                1,
                Set.of(),
                time,
                OptionalLong.empty());
        PartitionOffsets uncommitted = partition(0, PartitionState.BLOCKED)
                .blockage(Optional.of(new Blockage(939, 1_000, WAITED)))
                .build();

        Problem problem = LagDiagnosis.of(shop().offsets(Offsets.group(uncommitted))
                        .positionHistory(new PositionHistory(List.of(reading), List.of(), Instant.EPOCH, Instant.EPOCH))
                        .build())
                .get(0);

        assertThat(problem.title()).startsWith("Commits stand at offset 939");
        assertThat(problem.text()).contains("Check that it commits").doesNotContain("pause", "fail", "hang");
    }
}
