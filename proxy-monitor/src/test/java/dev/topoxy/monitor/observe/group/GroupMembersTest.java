package dev.topoxy.monitor.observe.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.group.StreamsObserver;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.testkit.TestClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the heartbeats that Kafka Streams 4.4 and its broker exchange. */
class GroupMembersTest {

    private static final Instant START = Instant.parse("2026-12-17T03:00:00Z");

    private final GroupMembers group = new GroupMembers();
    private Instant now = START;

    private void pass(long seconds) {
        now = now.plusSeconds(seconds);
    }

    private static StreamsGroupHeartbeatRequestData request(String member) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("shop")
                .setMemberId(member)
                .setMemberEpoch(5);
    }

    private static StreamsGroupHeartbeatResponseData unchanged() {
        return new StreamsGroupHeartbeatResponseData().setHeartbeatIntervalMs(5_000);
    }

    private static StreamsGroupHeartbeatResponseData assigned(String... active) {
        return unchanged()
                .setActiveTasks(Arrays.stream(active)
                        .map(task -> new StreamsGroupHeartbeatResponseData.TaskIds()
                                .setSubtopologyId(task.substring(0, task.indexOf('_')))
                                .setPartitions(List.of(Integer.parseInt(task.substring(task.indexOf('_') + 1)))))
                        .toList())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    private static List<StreamsGroupHeartbeatRequestData.TaskIds> owned(String... active) {
        return Arrays.stream(active)
                .map(task -> new StreamsGroupHeartbeatRequestData.TaskIds()
                        .setSubtopologyId(task.substring(0, task.indexOf('_')))
                        .setPartitions(List.of(Integer.parseInt(task.substring(task.indexOf('_') + 1)))))
                .toList();
    }

    private void send(StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        String clientId = "shop-" + request.memberId() + "-StreamThread-1-consumer";
        new StreamsObserver(new ConnectionId("c1"), this::record)
                .observe(request, response, new TestClient(clientId, KafkaPrincipal.ANONYMOUS));
    }

    private void record(MemberEvent event) {
        if (event instanceof MemberEvent.Left left) {
            group.left(left.origin().memberId(), left.trigger(), now);
        } else {
            group.accepted((MemberEvent.Accepted) event, now);
        }
    }

    private void join(String member, String... active) {
        send(request(member).setMemberEpoch(0).setProcessId("process-" + member), assigned(active));
        confirm(member, active);
    }

    private void confirm(String member, String... active) {
        send(
                request(member)
                        .setActiveTasks(owned(active))
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of()),
                unchanged());
    }

    private void idle(long seconds, String... members) {
        for (long left = seconds; left > 0; left -= 5) {
            pass(Math.min(left, 5));
            for (String member : members) {
                send(request(member), unchanged());
            }
        }
    }

    private Map<String, List<String>> active() {
        return group.view(now).members().stream().collect(Collectors.toMap(Member::id, Member::active));
    }

    private Rebalance last() {
        return group.view(now).rebalances().get(0);
    }

    /** Lets the broker reject a heartbeat of a member that it has removed, which then joins on the same connection. */
    private void returnAfterRemoval(String member, String... active) {
        TestClient client = new TestClient("shop-" + member + "-StreamThread-1-consumer", KafkaPrincipal.ANONYMOUS);
        StreamsObserver connection = new StreamsObserver(new ConnectionId("c2"), event -> {
            if (event instanceof MemberEvent.Accepted) {
                record(event);
            }
        });
        connection.observe(request(member), unchanged().setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()), client);
        connection.observe(request(member).setMemberEpoch(0), assigned(active), client);
    }

    @Test
    void a_member_that_was_removed_before_the_proxy_started_has_come_back_after_an_unknown_time() {
        returnAfterRemoval("a", "0_0");

        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.RETURNED);
        assertThat(last().followsUnseenRemoval()).isTrue();
        assertThat(group.wasFoundRunning()).isTrue();
    }

    @Test
    void the_interruption_of_a_member_whose_removal_was_seen_is_known() {
        join("a", "0_0");
        pass(60);

        returnAfterRemoval("a", "0_0");

        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.RETURNED);
        assertThat(last().followsUnseenRemoval()).isFalse();
        assertThat(group.wasFoundRunning()).isFalse();
    }

    @Test
    void the_pause_of_a_deployment_ends_although_the_new_version_lacks_some_tasks() {
        join("old", "0_0", "1_0");
        group.left("old", RebalanceTrigger.UNKNOWN, now);
        pass(9);
        var topology = new StreamsGroupHeartbeatRequestData.Topology()
                .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology().setSubtopologyId("0")));
        send(request("new").setMemberEpoch(0).setTopology(topology), assigned("0_0"));
        pass(1);
        confirm("new", "0_0");

        assertThat(group.view(now).rebalances())
                .flatExtracting(Rebalance::interruptions)
                .containsExactly(new Interruption(List.of("0_0"), START, Optional.of(now), Reason.MOVED));
    }

    @Test
    void a_member_keeps_its_tasks_while_heartbeats_do_not_mention_them() {
        join("a", "0_2", "0_10", "1_0");
        idle(60, "a");
        Member member = group.view(now).members().get(0);
        assertThat(member.tasks()).contains(new Tasks(List.of("0_2", "0_10", "1_0"), List.of(), List.of()));
        assertThat(member.instance()).isEqualTo("shop-a");
        assertThat(member.processId()).contains("process-a");
        assertThat(member.lastSeen()).isEqualTo(now);
    }

    @Test
    void a_moved_task_stands_still_from_its_release_until_the_next_member_confirms_it() {
        join("a", "0_0", "0_1");
        idle(60, "a");
        send(request("b").setMemberEpoch(0), assigned());
        pass(1);
        send(request("a"), assigned("0_0"));
        Instant released = now;
        confirm("a", "0_0");
        pass(1);
        send(request("b"), assigned("0_1"));
        assertThat(last().interruptions())
                .containsExactly(new Interruption(List.of("0_1"), released, Optional.empty(), Reason.MOVED));
        pass(2);
        confirm("b", "0_1");

        assertThat(active()).isEqualTo(Map.of("a", List.of("0_0"), "b", List.of("0_1")));
        assertThat(last().cause()).isEqualTo(Cause.JOINED);
        assertThat(last().instances()).containsExactly("shop-b");
        assertThat(last().interruptions())
                .containsExactly(new Interruption(List.of("0_1"), released, Optional.of(now), Reason.MOVED));
    }

    @Test
    void threads_that_leave_together_are_one_rebalance() {
        join("a", "0_0");
        join("b", "0_1");
        join("c", "0_2");
        idle(60, "a", "b", "c");
        group.left("a", RebalanceTrigger.UNKNOWN, now);
        Instant first = now;
        pass(1);
        group.left("b", RebalanceTrigger.UNKNOWN, now);
        pass(2);
        send(request("c"), assigned("0_0", "0_1", "0_2"));
        confirm("c", "0_0", "0_1", "0_2");

        assertThat(last().cause()).isEqualTo(Cause.LEFT);
        assertThat(last().members()).containsExactly("a", "b");
        assertThat(last().time()).isEqualTo(first);
        assertThat(last().tasksMoved()).isEqualTo(2);
        assertThat(last().interruptions())
                .allSatisfy(interruption -> assertThat(interruption.to()).contains(now));
    }

    @Test
    void a_killed_member_counts_as_timed_out_once_another_one_has_its_tasks() {
        join("a", "0_0");
        join("b", "0_1");
        idle(60, "a", "b");
        Instant killed = now;
        idle(45, "b");
        assertThat(last().cause()).isEqualTo(Cause.JOINED);
        send(request("b"), assigned("0_0", "0_1"));
        confirm("b", "0_0", "0_1");

        assertThat(active()).containsOnlyKeys("b");
        assertThat(last().cause()).isEqualTo(Cause.TIMED_OUT);
        assertThat(last().members()).containsExactly("a");
        assertThat(last().interruptions())
                .containsExactly(new Interruption(List.of("0_0"), killed, Optional.of(now), Reason.MOVED));
    }

    @Test
    void a_silent_member_without_successor_counts_as_timed_out_after_the_longest_session_timeout() {
        join("a", "0_0");
        pass(60);
        assertThat(group.count(now)).isEqualTo(1);
        pass(1);
        assertThat(group.count(now)).isZero();
        assertThat(last().cause()).isEqualTo(Cause.TIMED_OUT);
    }

    @Test
    void a_timeout_has_the_same_time_however_late_and_at_whichever_proxy_it_is_noticed() {
        join("a", "0_0");
        Instant firstSessionEnd = now.plusSeconds(60);
        pass(3);
        join("b", "0_1");
        List<Member> lastShared = group.view(now).members();
        pass(68);

        assertThat(last().members()).containsExactly("a", "b");
        assertThat(last().time()).isEqualTo(firstSessionEnd);
        assertThat(Membership.NONE.withUnobserved(lastShared, now).rebalances())
                .extracting(Rebalance::time)
                .containsExactly(firstSessionEnd);
    }

    @Test
    void a_task_that_is_restored_after_its_move_stands_still_until_it_is_restored() {
        join("a", "0_0", "0_1");
        join("b");
        idle(60, "a", "b");
        group.left("a", RebalanceTrigger.UNKNOWN, now);
        Instant left = now;
        pass(1);
        send(request("b"), assigned("0_0", "0_1"));
        confirm("b", "0_0", "0_1");
        Instant confirmed = now;
        pass(10);
        group.restoring(Map.of("0_1", Reason.RESTORING), now);
        assertThat(last().interruptions())
                .containsExactly(
                        new Interruption(List.of("0_0"), left, Optional.of(confirmed), Reason.MOVED),
                        new Interruption(List.of("0_1"), left, Optional.empty(), Reason.RESTORING));
        pass(10);
        group.restoring(Map.of("0_1", Reason.STUCK), now);
        pass(10);
        group.restoring(Map.of(), now);
        assertThat(last().interruptions())
                .contains(new Interruption(List.of("0_1"), left, Optional.of(now), Reason.STUCK));
    }

    @Test
    void a_task_that_moves_between_old_members_starts_a_rebalance_without_members() {
        join("a", "0_0", "0_1");
        join("b");
        idle(600, "a", "b");
        send(request("a"), assigned("0_0"));
        assertThat(last().cause()).isEqualTo(Cause.ASSIGNMENT);
        assertThat(last().members()).isEmpty();
        assertThat(last().tasksMoved()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7})
    void a_member_has_left_although_its_task_is_reassigned_before_its_response_is_read(int secondsSinceHeartbeat) {
        join("a", "0_0");
        join("b");
        idle(60, "a", "b");
        pass(secondsSinceHeartbeat);

        send(request("b"), assigned("0_0"));
        send(request("a").setMemberEpoch(-1), unchanged());

        assertThat(group.view(now).rebalances()).extracting(Rebalance::cause).doesNotContain(Cause.TIMED_OUT);
        assertThat(last().cause()).isEqualTo(Cause.LEFT);
        assertThat(last().members()).containsExactly("a");
    }

    @Test
    void all_members_that_leave_after_their_tasks_were_reassigned_are_listed() {
        join("a", "0_0");
        join("b", "0_1");
        join("c");
        idle(60, "a", "b", "c");

        send(request("c"), assigned("0_0", "0_1"));
        send(request("a").setMemberEpoch(-1), unchanged());
        send(request("b").setMemberEpoch(-1), unchanged());

        assertThat(last().cause()).isEqualTo(Cause.LEFT);
        assertThat(last().members()).containsExactly("a", "b");
    }

    @Test
    void only_the_latest_members_that_lost_their_tasks_are_remembered() {
        for (int i = 0; i <= 101; i++) {
            join("m" + i, "0_0");
        }

        group.left("m0", RebalanceTrigger.UNKNOWN, now);
        group.left("m1", RebalanceTrigger.UNKNOWN, now);

        assertThat(last().members()).containsExactly("m1");
    }

    @Test
    void a_task_that_goes_to_a_member_behind_another_proxy_does_not_stand_still_forever() {
        join("a", "0_0", "0_1");
        idle(60, "a");
        send(request("a"), assigned("0_0"));
        idle(70, "a");
        assertThat(last().interruptions()).isEmpty();
    }

    @Test
    void members_that_joined_before_the_proxy_started_report_their_tasks_after_they_reconnect() {
        send(request("a"), unchanged());
        assertThat(group.view(now).members().get(0).tasks()).isEmpty();
        confirm("a", "0_0");
        assertThat(active()).isEqualTo(Map.of("a", List.of("0_0")));
        assertThat(group.view(now).rebalances()).isEmpty();
    }

    private static DescribedGroup described(int epoch, String... members) {
        return new DescribedGroup()
                .setGroupId("shop")
                .setGroupEpoch(epoch)
                .setMembers(Arrays.stream(members)
                        .map(member -> new StreamsGroupDescribeResponseData.Member()
                                .setMemberId(member)
                                .setProcessId("process-" + member)
                                .setAssignment(new StreamsGroupDescribeResponseData.Assignment()
                                        .setActiveTasks(List.of(new StreamsGroupDescribeResponseData.TaskIds()
                                                .setSubtopologyId("0")
                                                .setPartitions(List.of(7))))))
                        .toList());
    }

    @Test
    void members_that_use_other_proxies_are_counted_after_each_change_of_the_group() {
        send(request("a"), unchanged().setMemberEpoch(5));
        assertThat(group.startDescribing(now)).isEmpty();
        pass(10);
        assertThat(group.startDescribing(now)).isPresent();
        assertThat(group.startDescribing(now)).as("one caller at a time").isEmpty();
        group.described(Roster.of(described(5, "a", "b", "c")));
        assertThat(group.view(now).processes()).hasValue(3);
        assertThat(active()).isEqualTo(Map.of("a", List.of("0_7")));
        pass(1_000);
        send(request("a"), unchanged().setMemberEpoch(5));
        assertThat(group.startDescribing(now)).isEmpty();

        send(request("a"), unchanged().setMemberEpoch(6));
        assertThat(group.view(now).processes()).isEmpty();
        pass(10);
        assertThat(group.startDescribing(now)).isPresent();
    }

    @Test
    void a_member_that_joins_again_had_been_removed() {
        join("a", "0_0");
        idle(20, "a");
        Instant seen = now;
        pass(50);
        join("a", "0_0");
        assertThat(group.view(now).rebalances())
                .extracting(Rebalance::cause)
                .containsExactly(Cause.JOINED, Cause.TIMED_OUT, Cause.JOINED);
        assertThat(group.view(now).rebalances().get(1).interruptions())
                .containsExactly(new Interruption(List.of("0_0"), seen, Optional.of(now), Reason.MOVED));
    }

    @Test
    void members_that_continue_after_an_outage_without_a_join_have_come_back() {
        join("a", "0_0");
        join("b", "0_1");
        pass(100);
        assertThat(last().cause()).isEqualTo(Cause.TIMED_OUT);
        Instant back = now.plusSeconds(5);

        idle(60, "a", "b");

        assertThat(group.view(now).rebalances())
                .extracting(Rebalance::cause)
                .containsExactly(Cause.JOINED, Cause.TIMED_OUT, Cause.JOINED);
        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.RETURNED);
        assertThat(last().members()).containsExactly("a", "b");
        assertThat(last().time()).isEqualTo(back);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_that_continues_after_an_outage_gets_its_tasks_from_the_broker(boolean wasDescribed) {
        send(request("a"), assigned("0_7").setMemberEpoch(5));
        pass(10);
        assertThat(group.startDescribing(now)).isPresent();
        if (wasDescribed) {
            group.described(Roster.of(described(5, "a")));
        }
        pass(100);
        assertThat(active()).isEmpty();

        send(request("a"), unchanged().setMemberEpoch(5));

        assertThat(group.startDescribing(now)).isPresent();
        group.described(Roster.of(described(5, "a")));
        assertThat(active()).isEqualTo(Map.of("a", List.of("0_7")));
        assertThat(group.view(now).rebalances())
                .flatExtracting(Rebalance::interruptions)
                .singleElement()
                .satisfies(interruption -> assertThat(interruption.to()).contains(now));
    }

    @Test
    void an_instance_that_disappeared_comes_back_under_a_new_member_id() {
        RebalanceLog log = new RebalanceLog();
        log.changed(Cause.TIMED_OUT, RebalanceTrigger.UNKNOWN, "m0", "shop-0", now);
        log.changed(Cause.JOINED, RebalanceTrigger.STARTED, "m1", "shop-0", now.plusSeconds(20));
        log.changed(Cause.JOINED, RebalanceTrigger.STARTED, "m2", "shop-0", now.plusSeconds(21));
        log.changed(Cause.JOINED, RebalanceTrigger.STARTED, "m3", "shop-0", now.plusSeconds(60));

        assertThat(log.newestFirst())
                .extracting(Rebalance::trigger)
                .containsExactly(RebalanceTrigger.STARTED, RebalanceTrigger.RETURNED, RebalanceTrigger.UNKNOWN);
    }

    @Test
    void a_return_stays_one_when_the_departure_before_it_is_forgotten() {
        join("a");
        group.left("a", RebalanceTrigger.UNKNOWN, now);
        join("a");
        for (int i = 0; i < 19; i++) {
            idle(15, "a");
            group.rejoining("a", i % 2 == 0 ? RebalanceTrigger.PROBING : RebalanceTrigger.ENFORCED, now);
        }

        assertThat(group.view(now).rebalances())
                .filteredOn(each -> each.cause() != Cause.ASSIGNMENT)
                .extracting(Rebalance::trigger)
                .containsExactly(RebalanceTrigger.RETURNED);
    }

    @Test
    void rebalances_are_known_since_the_start_of_the_proxy_or_the_oldest_one_that_is_kept() {
        for (int i = 0; i < 25; i++) {
            assertThat(group.view(now).rebalancesSince(START)).isEqualTo(START.plusSeconds(11L * Math.max(0, i - 20)));
            join("m" + i);
            idle(11, group.view(now).members().stream().map(Member::id).toArray(String[]::new));
        }
    }

    @Test
    void an_instance_that_returns_through_another_proxy_has_come_back() {
        join("a", "0_0");
        pass(100);
        Rebalance back = new Rebalance(
                1, now, Cause.JOINED, List.of("a2"), List.of("shop-a"), List.of(), RebalanceTrigger.STARTED);
        Membership elsewhere = new Membership(List.of(), List.of(back), OptionalInt.empty());

        assertThat(Membership.of(List.of(group.view(now), elsewhere)).rebalances())
                .extracting(Rebalance::trigger)
                .containsExactly(RebalanceTrigger.RETURNED, RebalanceTrigger.UNKNOWN, RebalanceTrigger.STARTED);
    }

    @Test
    void names_of_instances_are_those_that_users_know() {
        assertThat(Member.instance("shop-0-StreamThread-12-consumer")).isEqualTo("shop-0");
        assertThat(Member.instance("shop-6b5c01aa-1111-2222-3333-0123456789ab-StreamThread-1-consumer"))
                .isEqualTo("shop-6b5c01aa");
        assertThat(Member.instance("plain")).isEqualTo("plain");
        assertThat(Member.thread("shop-0-StreamThread-12-consumer")).hasValue(12);
        assertThat(Member.thread("plain")).isEmpty();
    }

    /** Clients choose these ids, and brokers accept long ones. */
    @Test
    void long_ids_of_subtopologies_are_not_repeated_for_each_task() {
        List<Integer> partitions = IntStream.range(0, 1_000).boxed().toList();
        String id = "x".repeat(32_000);
        StreamsGroupHeartbeatResponseData response = unchanged()
                .setActiveTasks(List.of(new StreamsGroupHeartbeatResponseData.TaskIds()
                        .setSubtopologyId(id)
                        .setPartitions(partitions)))
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
        send(request("a").setMemberEpoch(0), response);

        assertThat(HeapSize.of(group)).isLessThan(10_000);
    }

    @Test
    void memory_is_bounded_and_small_for_typical_members() {
        String[] tasks = new String[10];
        for (int member = 0; member < 1_000; member++) {
            for (int task = 0; task < 10; task++) {
                tasks[task] = task + "_" + member;
            }
            join("6b5c01aa-1111-2222-3333-0123456789ab" + member, tasks);
        }
        assertThat(HeapSize.of(group) / 1_000).isLessThan(1_600);
        join("one more", "0_0");
        join("x".repeat(10_000), "0_0");
        assertThat(group.count(now)).isEqualTo(1_000);
        long before = HeapSize.of(group);
        for (int i = 0; i < 100; i++) {
            pass(20);
            group.left(group.view(now).members().get(0).id(), RebalanceTrigger.UNKNOWN, now);
            idle(1, active().keySet().toArray(String[]::new));
        }
        assertThat(group.view(now).rebalances()).hasSizeLessThanOrEqualTo(20);
        assertThat(HeapSize.of(group))
                .isLessThan(before + Duration.ofSeconds(100).toMillis());
    }

    @Test
    void the_leave_of_a_static_member_is_temporary() {
        join("a", "0_0");
        pass(60);

        send(request("a").setMemberEpoch(-2), unchanged());

        assertThat(group.view(now).rebalances().get(0).trigger()).isEqualTo(RebalanceTrigger.TEMPORARY);
    }
}
