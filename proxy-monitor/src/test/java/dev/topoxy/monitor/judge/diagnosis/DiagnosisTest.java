package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamThread;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the texts that operators read about the problems of the application {@code shop}. */
class DiagnosisTest {

    private static final Instant NOW = ReportedMetrics.NOW;

    private final ReportedMetrics metrics = new ReportedMetrics("shop");
    private final List<Member> members = new ArrayList<>(
            List.of(member("m1", "shop-0", "0_0", "0_1", "0_2"), member("m2", "shop-0", "0_3", "0_4", "0_5")));
    private final List<Rebalance> rebalances = new ArrayList<>();
    private Optional<Deployment> deployment = Optional.empty();
    private GroupOffsets offsets = GroupOffsets.NONE;
    private Instant now = NOW;

    private static Member member(String id, String instance, String... active) {
        return Member.builder(id, instance + "-StreamThread-1-consumer", "10.42.3.18", NOW)
                .processId(Optional.of("6b5c01aa-1111-2222-3333-0123456789ab"))
                .tasks(Optional.of(new Tasks(List.of(active), List.of(), List.of())))
                .build();
    }

    private Application shop() {
        return Application.builder("shop", now)
                .membership(new Membership(members, rebalances, OptionalInt.empty()))
                .reported(Optional.of(metrics.current()))
                .history(() -> Optional.of(metrics.history()))
                .deployment(deployment)
                .offsets(offsets)
                .build();
    }

    private Problem only(Kind kind) {
        assertThat(Diagnosis.of(shop(), true)).extracting(Problem::kind).containsExactly(kind);
        return Diagnosis.of(shop(), true).get(0);
    }

    @Test
    void a_reported_rate_is_no_evidence_of_health() {
        assertThat(shop().consumedPerSecond().orElseThrow()).isPositive();
        assertThat(Diagnosis.isWorking(shop())).isFalse();
        offsets = Offsets.group(Offsets.partition("payments", 0, 939, 2_000, NOW.minusSeconds(120), NOW));
        assertThat(Diagnosis.isWorking(shop())).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNATTENDED", "UNKNOWN", "REBALANCING"})
    void the_rate_in_one_partition_is_no_evidence_of_health_in_another(PartitionState state) {
        PartitionOffsets current = Offsets.partition("payments", 0, 2_000, 2_000, NOW, NOW);
        offsets = Offsets.group(current);
        assertThat(Diagnosis.isWorking(shop())).isTrue();

        offsets = Offsets.group(current, new PartitionBuilder(new TopicPartition("payments", 1), state).build());

        assertThat(Diagnosis.isWorking(shop())).isFalse();
    }

    @Test
    void a_healthy_application_has_no_problem() {
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    /** As recorded from an application whose processor blocked: it still reports the lag of the time before. */
    @Test
    void a_blocked_thread_is_reported_although_it_reports_no_lag() {
        metrics.lag(minutesAgo -> 0);
        metrics.consume(minutesAgo -> 0);
        StreamThread thread = metrics.threads.get(1);
        metrics.threads.set(
                1,
                new StreamThread(
                        thread.memberId(),
                        thread.clientId(),
                        thread.reportedAt(),
                        thread.state(),
                        thread.busy(),
                        OptionalDouble.of(190)));
        Problem problem = only(Kind.NO_PROGRESS);
        assertThat(problem.title()).isEqualTo("1 of 2 threads is blocked");
        assertThat(problem.text()).startsWith("A thread of shop-0 has not polled for 3 min 10 s.");
        assertThat(problem.member()).contains("m2");

        offsets = Offsets.group(new PartitionBuilder(new TopicPartition("payments", 0), PartitionState.BLOCKED)
                .blockage(Optional.of(new PartitionOffsets.Blockage(939, 10, Duration.ofMinutes(3))))
                .build());
        assertThat(only(Kind.NO_PROGRESS).title()).startsWith("Blocked at offset 939");

        offsets = GroupOffsets.NONE;
        members.clear();
        rebalances.add(
                new Rebalance(3, NOW.minusSeconds(60), Cause.LEFT, List.of("m1", "m2"), List.of("shop-0"), List.of()));
        assertThat(only(Kind.NO_PROGRESS).title()).isEqualTo("All threads have left the group");
    }

    @Test
    void an_application_whose_threads_have_all_left_is_reported_while_it_runs() {
        members.clear();
        metrics.lag(minutesAgo -> 0);
        metrics.consume(minutesAgo -> 0);
        rebalances.add(
                new Rebalance(3, NOW.minusSeconds(60), Cause.LEFT, List.of("m1", "m2"), List.of("shop-0"), List.of()));
        assertThat(only(Kind.NO_PROGRESS).title()).isEqualTo("All threads have left the group");
        metrics.consume(minutesAgo -> 2_700);
        assertThat(Diagnosis.of(shop(), true))
                .as("now with the classic protocol")
                .isEmpty();
        metrics.consume(minutesAgo -> 0);
        metrics.processes.clear();
        offsets = Offsets.unknown("No login.");
        assertThat(only(Kind.STOPPED).title()).isEqualTo("Stopped 1 min ago");
    }

    @Test
    void dropped_records_are_reported_unless_they_are_few() {
        metrics.drop("0_2", 99, 99);
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
        metrics.drop("0_2", 9);
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
        metrics.drop("0_2", 1_204);
        Problem problem = only(Kind.RECORDS_DROPPED);
        assertThat(problem.text()).startsWith("1,204 in the last minute, nearly all by task 0_2.");
        assertThat(problem.task()).contains("0_2");
    }

    @Test
    void dropped_records_are_a_problem_until_a_minute_has_passed_without_them() {
        HeapShare share = HeapShare.ofBytes(5 << 20);
        ProblemTracker tracker = new ProblemTracker("main", share, System::nanoTime);

        int last = 500;
        for (int second = 0; second < last + 120; second += 5) {
            now = NOW.plusSeconds(second);
            metrics.drop("0_2", second < last + 60 ? 1_204 : 0, 1_000L * (Math.min(second, last) / 10));
            tracker.update(shop(), MetricsDiagnosis.of(shop()), new Lineage(fits -> List.of()), false, false);
            assertThat(tracker.reported("shop"))
                    .as("after %d s", second)
                    .hasSize(second >= 10 && second < last + 65 ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "KSTREAM-SOURCE-0000000000, 20, true",
        "KSTREAM-MAP-0000000001, 20, true",
        "KSTREAM-MAP-0000000001, 2, false",
        "KSTREAM-SINK-0000000003, 20, false"
    })
    void a_dead_letter_topic_is_named_if_it_gets_the_dropped_records(String node, double perSecond, boolean isNamed) {
        metrics.drop("0_2", 1_204);
        metrics.flows.add(new Flow(
                Direction.PRODUCED, "failed", node, "0_2", OptionalDouble.of(perSecond), OptionalDouble.empty()));

        assertThat(only(Kind.RECORDS_DROPPED).title())
                .isEqualTo(isNamed ? "Failed records seem to go to failed" : "Records are being dropped");
    }

    @Test
    void a_member_that_has_come_back_replaces_no_other_one() {
        Instant removed = NOW.minusSeconds(20);
        rebalances.addAll(List.of(
                new Rebalance(2, NOW.minusSeconds(10), Cause.JOINED, List.of("m1"), List.of("shop-0"), List.of()),
                new Rebalance(
                        1, removed, Cause.TIMED_OUT, List.of("m1", "m9"), List.of("shop-0", "shop-9"), List.of())));

        assertThat(only(Kind.MEMBER_REMOVED).title()).contains("shop-9").doesNotContain("shop-0");
    }

    @Test
    void a_foreign_key_join_may_drop_stale_responses() {
        metrics.drop("0_2", 1_204);
        metrics.flows.add(new Flow(
                Direction.CONSUMED,
                "shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic",
                "source",
                "0_1",
                OptionalDouble.of(30),
                OptionalDouble.empty()));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void a_plain_consumer_may_wait_inside_a_poll_for_any_time() {
        metrics.threads.set(
                0,
                new StreamThread(
                        "m1",
                        "console-consumer",
                        NOW,
                        Optional.empty(),
                        OptionalDouble.empty(),
                        OptionalDouble.of(600)));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void a_dead_thread_is_reported_with_its_instance_and_not_again_at_a_later_rebalance() {
        metrics.processes.set(
                0,
                new StreamProcess(
                        metrics.processes.get(0).processId(),
                        NOW,
                        State.RUNNING,
                        OptionalLong.of(7),
                        OptionalLong.of(1),
                        Optional.of(NOW.minusSeconds(25))));

        Problem problem = only(Kind.THREAD_DIED);
        assertThat(problem.title()).isEqualTo("1 thread died");
        assertThat(problem.text()).contains("the log of shop-0").doesNotContainIgnoringCase("restart");
        assertThat(problem.kind().severity()).isEqualTo(Problem.Severity.INFO);

        now = NOW.plusSeconds(10);
        rebalances.add(new Rebalance(1, now, Cause.JOINED, List.of("m2"), List.of("shop-0"), List.of()));
        assertThat(MetricsDiagnosis.of(shop())).isEmpty();
    }

    private static Rebalance removal(int number, Optional<Instant> to) {
        return new Rebalance(
                number,
                to.orElse(NOW).minusSeconds(20),
                Cause.TIMED_OUT,
                List.of("m9"),
                List.of("shop-2"),
                List.of(new Interruption(List.of("0_4", "0_5"), NOW.minusSeconds(107), to, Reason.MOVED)));
    }

    private static Rebalance joined(int number, Instant time) {
        return new Rebalance(number, time, Cause.JOINED, List.of("new"), List.of("shop-2"), List.of());
    }

    @Test
    void an_instance_that_disappears_is_reported_until_it_is_replaced() {
        rebalances.add(removal(7, Optional.of(NOW.minusSeconds(10))));
        Problem problem = only(Kind.MEMBER_REMOVED);
        assertThat(problem.title()).isEqualTo("shop-2 disappeared");
        assertThat(problem.text()).contains("Its 2 tasks did not run for 1 min 30 s until other members took over.");

        rebalances.add(0, joined(8, NOW.minusSeconds(10)));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void an_instance_that_disappears_is_reported_for_half_a_minute() {
        rebalances.add(removal(7, Optional.empty()));
        assertThat(only(Kind.MEMBER_REMOVED).text()).contains("Its 2 tasks stopped");

        rebalances.set(0, removal(7, Optional.of(NOW.minusSeconds(30))));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    /** A proxy that has just started learns of it from others. */
    @Test
    void an_instance_that_disappeared_long_ago_is_no_longer_reported() {
        rebalances.add(new Rebalance(
                7, NOW.minus(Duration.ofMinutes(31)), Cause.TIMED_OUT, List.of("m9"), List.of("shop-2"), List.of()));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void a_killed_instance_that_restarts_before_its_session_times_out_is_no_problem() {
        rebalances.add(removal(7, Optional.empty()));
        rebalances.add(joined(6, NOW.minusSeconds(95)));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    private static Rebalance ofFirstThread(int number, Cause cause) {
        return new Rebalance(number, NOW.minusSeconds(10), cause, List.of("m1"), List.of("shop-0"), List.of());
    }

    @Test
    void a_member_that_continues_after_an_outage_of_the_broker_has_not_disappeared() {
        rebalances.add(ofFirstThread(7, Cause.TIMED_OUT));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();

        members.remove(0);
        assertThat(only(Kind.MEMBER_REMOVED).title()).isEqualTo("shop-0 disappeared");
    }

    @Test
    void only_the_instance_that_does_not_return_after_an_outage_of_the_broker_has_disappeared() {
        rebalances.add(new Rebalance(
                7, NOW.minusSeconds(10), Cause.TIMED_OUT, List.of("m1", "m9"), List.of("shop-0", "shop-2"), List.of()));
        Problem problem = only(Kind.MEMBER_REMOVED);
        assertThat(problem.title()).isEqualTo("shop-2 disappeared");
        assertThat(problem.text()).startsWith("The broker removed 1 thread of shop-2 because");
        assertThat(problem.member()).contains("m9");
    }

    /** As seen when the proxy's clock jumped, and the proxy was then paused for longer than a session. */
    @Test
    void a_member_that_continued_has_not_disappeared_when_it_later_leaves_or_joins_again() {
        rebalances.add(ofFirstThread(9, Cause.JOINED));
        rebalances.add(ofFirstThread(8, Cause.TIMED_OUT));
        rebalances.add(ofFirstThread(7, Cause.TIMED_OUT));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();

        members.remove(0);
        rebalances.remove(0);
        rebalances.set(0, ofFirstThread(8, Cause.LEFT));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void a_member_that_joins_again_replaces_no_other_one() {
        rebalances.add(ofFirstThread(9, Cause.JOINED));
        rebalances.add(ofFirstThread(8, Cause.TIMED_OUT));
        assertThat(Diagnosis.of(shop(), true)).isEmpty();

        rebalances.add(removal(7, Optional.empty()));
        assertThat(only(Kind.MEMBER_REMOVED).title()).isEqualTo("shop-2 disappeared");
    }

    @Test
    void threads_without_tasks_are_reported_if_there_are_enough_tasks() {
        members.add(member("m3", "shop-2"));
        members.add(member("m4", "shop-3"));
        Problem problem = only(Kind.UNEVEN_TASKS);
        assertThat(problem.title()).isEqualTo("2 of 4 threads have no tasks");
        assertThat(problem.text()).contains("They belong to shop-2 and shop-3");
        for (int spare = 5; spare < 9; spare++) {
            members.add(member("m" + spare, "shop-4"));
        }
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
    }

    @Test
    void a_thread_with_only_a_standby_task_has_its_share() {
        members.clear();
        members.addAll(List.of(
                member("m1", "shop-0", "0_0", "1_0"), member("m2", "shop-0", "1_1"), member("m3", "shop-1", "0_1")));
        members.add(member("m4", "shop-1").toBuilder()
                .tasks(Optional.of(new Tasks(List.of(), List.of("0_0"), List.of())))
                .build());

        assertThat(MembershipDiagnosis.of(shop())).isEmpty();
    }

    @Test
    void a_partition_with_most_of_the_load_is_reported_if_its_thread_is_busy() {
        metrics.flows.replaceAll(
                flow -> flow.topic().equals("payments") && flow.task().equals("0_3")
                        ? new Flow(
                                flow.direction(),
                                flow.topic(),
                                flow.node(),
                                flow.task(),
                                OptionalDouble.of(9_000),
                                flow.bytes())
                        : flow);
        assertThat(Diagnosis.of(shop(), true)).isEmpty();
        StreamThread thread = metrics.threads.get(1);
        metrics.threads.set(
                1,
                new StreamThread(
                        thread.memberId(),
                        thread.clientId(),
                        thread.reportedAt(),
                        thread.state(),
                        OptionalDouble.of(0.99),
                        OptionalDouble.of(0)));
        Problem problem = only(Kind.HOT_PARTITION);
        assertThat(problem.title()).isEqualTo("Partition 3 of payments has most of the load");
        assertThat(problem.text()).startsWith("Task 0_3 reads 80 % of the records, and its thread is 99 % busy.");
    }

    private static Deployment deployment(Deployment.State state, Optional<String> reason) {
        return deployment(state, reason, Optional.empty(), List.of());
    }

    private static Deployment deployment(
            Deployment.State state,
            Optional<String> reason,
            Optional<Boolean> allowed,
            List<Consequence> consequences) {
        return new Deployment(
                "shop",
                state,
                false,
                NOW.minusSeconds(240),
                NOW,
                Optional.of(WaitReason.RUNNING_VERSION).filter(any -> state == Deployment.State.WAITING),
                List.of("m1"),
                List.of("shop-0"),
                List.of(),
                allowed,
                reason,
                consequences,
                Optional.empty());
    }

    @Test
    void a_new_version_that_waits_or_has_failed_is_reported() {
        deployment = Optional.of(deployment(Deployment.State.WAITING, Optional.empty()));
        assertThat(only(Kind.DEPLOYMENT_WAITING).text()).isEqualTo("It starts when shop-0 has left.");
        deployment = Optional.of(deployment(Deployment.State.REFUSED, Optional.of("It would lose state.")));
        assertThat(only(Kind.DEPLOYMENT_REFUSED).text()).isEqualTo("It would lose state.");
    }

    @Test
    void a_rejection_is_reported_with_its_cause_and_fix_only_if_its_losses_are_the_reason() {
        List<Consequence> losses =
                List.of(ChangeRule.STORE_REMOVED.of("totals"), ChangeRule.STORE_REMOVED.of("counts"));
        deployment = Optional.of(
                deployment(Deployment.State.REFUSED, Optional.of("In any words."), Optional.of(false), losses));
        assertThat(only(Kind.DEPLOYMENT_REFUSED).text())
                .isEqualTo("2 stores will be removed. Keep the store if you need its contents.");
        deployment = Optional.of(
                deployment(Deployment.State.REFUSED, Optional.of("The reset is unsafe."), Optional.of(true), losses));
        assertThat(only(Kind.DEPLOYMENT_REFUSED).text()).isEqualTo("The reset is unsafe.");
    }

    @Test
    void a_problem_is_reported_once_it_has_lasted_and_until_it_has_been_gone_for_a_while() {
        List<Problem> found = List.of(Problem.of(Kind.UNEVEN_TASKS, "", "Uneven", "", NOW));
        ProblemHistory history = ProblemHistory.NONE;
        for (int seconds = 0; seconds < 600; seconds += 10) {
            history = history.after(
                    found, entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW.plusSeconds(seconds));
            assertThat(history.reported()).isEmpty();
        }
        history = history.after(found, entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW.plusSeconds(600));
        assertThat(history.reported()).hasSize(1);
        assertThat(history.reported().get(0).since()).isEqualTo(NOW);
        history = history.after(
                List.of(), entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW.plusSeconds(605));
        assertThat(history.reported()).hasSize(1);
        history = history.after(
                List.of(), entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW.plusSeconds(610));
        assertThat(history.entries()).isEmpty();

        ProblemHistory peak = ProblemHistory.NONE
                .after(found, entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW)
                .after(List.of(), entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW.plusSeconds(10));
        assertThat(peak.entries()).isEmpty();
    }

    @Test
    void numbers_and_names_are_short() {
        assertThat(HumanReadable.count(9_999)).isEqualTo("9,999");
        assertThat(HumanReadable.count(118_400)).isEqualTo("118 k");
        assertThat(HumanReadable.count(2_450_000)).isEqualTo("2.5 M");
        assertThat(HumanReadable.duration(Duration.ofMillis(1_800))).isEqualTo("1.8 s");
        assertThat(HumanReadable.duration(Duration.ofMillis(40))).isEqualTo("40 ms");
        assertThat(HumanReadable.duration(Duration.ofSeconds(5))).isEqualTo("5 s");
        assertThat(HumanReadable.duration(Duration.ofDays(7))).isEqualTo("7 days");
        assertThat(HumanReadable.duration(Duration.ofSeconds(725))).isEqualTo("12 min");
        assertThat(HumanReadable.names(List.of("a", "b", "c"))).isEqualTo("a, b and c");
        assertThat(HumanReadable.names(List.of("a", "b", "c", "d", "e"))).isEqualTo("a, b, c and 2 more");
    }

    @Test
    void one_burst_of_dropped_records_is_reported_at_once() {
        metrics.drop("0_2", 2_000, 2_000);

        ProblemHistory history = ProblemHistory.NONE.after(
                MetricsDiagnosis.of(shop()), entry -> false, any -> Instant.EPOCH, DeclaredLimits.NONE, NOW);

        assertThat(history.reported()).extracting(Problem::kind).containsExactly(Kind.RECORDS_DROPPED);
    }
}
