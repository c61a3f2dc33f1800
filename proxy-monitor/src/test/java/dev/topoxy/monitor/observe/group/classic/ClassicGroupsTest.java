package dev.topoxy.monitor.observe.group.classic;

import static dev.topoxy.monitor.observe.group.classic.SimulatedMember.round;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.ClassicLayout.Subtopology;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Rejected;
import dev.topoxy.filters.group.MemberEvent.Status;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows the requests of classic groups. */
class ClassicGroupsTest {

    private static final Instant START = Instant.parse("2026-12-17T03:00:00Z");
    private static final String BYSTANDER = "group is already rebalancing";

    private Instant now = START;
    private final HeapShare share = HeapShare.ofBytes(2_000_000);
    private final GroupRegistry groups =
            new GroupRegistry(share, () -> Duration.between(START, now).toNanos(), () -> now);
    private final StubBroker broker = StubBroker.kafka43();
    private final Feature features = Feature.inOrder(List.of(groups, new ClassicGroups(groups, share)));
    private final List<MemberEvent> events = new ArrayList<>();
    private final SimulatedMember a = member("a");
    private final SimulatedMember b = member("b");

    @BeforeEach
    void prepare() {
        groups.subscribe(events::add);
        broker.supports(ApiKeys.HEARTBEAT, 0, 4);
        broker.respond(ApiKeys.HEARTBEAT, request -> new HeartbeatResponseData());
        describeAs(new DescribedGroup().setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
    }

    private Map<String, MemberState> states() {
        return groups.membership("shop").orElseThrow().members().stream()
                .collect(Collectors.toMap(Member::id, member -> MemberState.of(member, ObservedPeriod.until(now))));
    }

    @Test
    void members_are_joining_while_the_coordinator_waits_for_an_instance_that_has_not_left() {
        SimulatedMember successor = member("c");
        List.of(a, b, successor).forEach(member -> member.sessionTimeout = Duration.ofSeconds(150));
        SimulatedMember.round(1, a.arrive("").gets("0_0"), b.arrive("").gets("0_1"));
        now = now.plusSeconds(3);
        a.heartbeat();
        b.heartbeat();

        successor.arrive("");
        a.rejoin(BYSTANDER);
        now = now.plusSeconds(140);
        assertThat(states())
                .isEqualTo(Map.of("a", MemberState.JOINING, "b", MemberState.SILENT, "c", MemberState.JOINING));

        now = now.plusSeconds(11);
        SimulatedMember.round(2, a, successor.gets("0_1"));
        assertThat(states()).isEqualTo(Map.of("a", MemberState.RUNNING, "c", MemberState.RUNNING));
    }

    @Test
    void a_first_join_counts_at_a_new_proxy_until_it_must_have_been_answered() {
        a.arrive("");
        now = now.plusSeconds(290);
        assertThat(states()).isEqualTo(Map.of("a", MemberState.JOINING));
        assertThat(groups.kind("shop")).contains(GroupKind.STREAMS);

        now = now.plusSeconds(30);
        assertThat(states()).isEmpty();
    }

    @Test
    void a_join_with_an_id_that_the_coordinator_has_not_given_out_adds_no_member() {
        a.rejoin("");

        assertThat(groups.membership("shop")).isEmpty();
    }

    @Test
    void a_member_with_rare_heartbeats_is_silent_after_it_has_missed_two() {
        a.sessionTimeout = Duration.ofMinutes(10);
        SimulatedMember.round(1, a.arrive("").gets("0_0"));
        now = now.plusSeconds(30);
        assertThat(states()).containsEntry("a", MemberState.RUNNING);
        a.heartbeat();

        now = now.plusSeconds(59);
        assertThat(states()).containsEntry("a", MemberState.RUNNING);
        now = now.plusSeconds(1);
        assertThat(states()).containsEntry("a", MemberState.SILENT);
    }

    private void describeAs(DescribedGroup group) {
        broker.respond(ApiKeys.DESCRIBE_GROUPS, request -> new DescribeGroupsResponseData().setGroups(List.of(group)));
    }

    private void describeAsStable(SimulatedMember... members) {
        describeAs(new DescribedGroup()
                .setGroupState("Stable")
                .setProtocolType(members[0].type)
                .setProtocolData(members[0].assignor)
                .setMembers(Stream.of(members).map(SimulatedMember::described).toList()));
    }

    private SimulatedMember member(String id) {
        return new SimulatedMember(id, new ScriptedConnection(broker, features));
    }

    private void pass(int seconds, SimulatedMember... alive) {
        for (int i = 0; i < seconds; i++) {
            now = now.plusSeconds(1);
            Stream.of(alive).forEach(SimulatedMember::heartbeat);
        }
    }

    private Membership shop() {
        return groups.membership("shop").orElseThrow();
    }

    private Map<String, List<String>> active() {
        return shop().members().stream().collect(Collectors.toMap(Member::id, Member::active));
    }

    private Rebalance last() {
        return shop().rebalances().get(0);
    }

    private void startBoth() {
        round(1, a.arrive("").gets("0_0", "1_0"), b.arrive("").gets("0_1", "1_1"));
        pass(60, a, b);
    }

    /** Reading millions of them would occupy the event loop, before the broker has checked anything. */
    @Test
    void the_offers_of_a_join_are_not_read_if_there_are_absurdly_many() {
        a.otherOffers = 5;
        b.otherOffers = 100;

        round(1, a.arrive("").gets("0_0"), b.arrive("").gets("0_1"));

        assertThat(shop().members())
                .filteredOn(member -> member.processId().isPresent())
                .extracting(Member::id)
                .containsExactly("a");
    }

    @Test
    void the_rounds_of_a_handover_are_one_rebalance_and_the_layout_does_not_flicker() {
        round(1, a.arrive("").gets("0_0", "0_1", "1_0"));
        pass(60, a);
        List<Subtopology> layout =
                List.of(new Subtopology("0", Map.of("in-0", 2), false), new Subtopology("1", Map.of("in-1", 1), false));

        round(2, a.rejoin(BYSTANDER).gets("0_0", "0_1"), b.arrive("").gets(0, 0));
        Instant revoked = now;
        assertThat(groups.layout("shop").orElseThrow().subtopologies()).isEqualTo(layout);
        pass(2);
        round(
                3,
                a.rejoin("need to revoke partitions and re-join"),
                b.rejoin("triggered followup rebalance scheduled for 0").gets("1_0"));

        assertThat(active()).isEqualTo(Map.of("a", List.of("0_0", "0_1"), "b", List.of("1_0")));
        assertThat(shop().rebalances()).hasSize(2);
        assertThat(last().instances()).containsExactly("shop-b");
        assertThat(last().interruptions())
                .containsExactly(new Interruption(List.of("1_0"), revoked, Optional.of(now), Reason.MOVED));
        assertThat(shop().processes()).hasValue(2);
        assertThat(shop().members())
                .filteredOn(each -> each.partitions().orElseThrow().contains("in-1", 0))
                .extracting(Member::id)
                .containsExactly("b");
        assertThat(groups.layout("shop").orElseThrow().subtopologies()).isEqualTo(layout);
        assertThat(broker.received(ApiKeys.DESCRIBE_GROUPS))
                .as("the leader has shown everything")
                .isEmpty();
    }

    @Test
    void a_killed_member_is_removed_after_its_own_session_timeout() {
        startBoth();
        Instant killed = now;
        pass(10, a);
        assertThat(active()).containsKey("b");
        pass(1, a);
        round(2, a.rejoin(BYSTANDER).gets("0_0", "0_1", "1_0", "1_1"));

        assertThat(shop().rebalances()).extracting(Rebalance::cause).containsExactly(Cause.TIMED_OUT, Cause.JOINED);
        assertThat(last().interruptions())
                .containsExactly(new Interruption(List.of("0_1", "1_1"), killed, Optional.of(now), Reason.MOVED));
    }

    @Test
    void a_member_that_waits_for_a_slow_one_to_join_stays() {
        startBoth();
        a.rejoin("cached metadata has changed");
        pass(200, b);
        round(2, a, b.rejoin(BYSTANDER));

        assertThat(shop().rebalances())
                .extracting(Rebalance::trigger, Rebalance::members)
                .containsExactly(
                        tuple(RebalanceTrigger.TOPICS_CHANGED, List.of("a")),
                        tuple(RebalanceTrigger.STARTED, List.of("a", "b")));
        assertThat(last().interruptions()).isEmpty();
    }

    @Test
    void a_member_that_dies_while_it_waits_is_removed_after_the_round() {
        startBoth();
        b.rejoin("Active tasks corrupted");
        round(2, a.rejoin(BYSTANDER));
        pass(11, a);

        assertThat(active()).containsOnlyKeys("a");
    }

    @Test
    void a_slow_consumer_leaves_with_its_reason_and_comes_back() {
        startBoth();
        b.leave("consumer poll timeout has expired.");
        round(2, a.rejoin(BYSTANDER).gets("0_0", "0_1", "1_0", "1_1"));
        round(
                3,
                a.rejoin(BYSTANDER),
                member("c").arrive("consumer pro-actively leaving the group").gets());

        assertThat(shop().rebalances())
                .extracting(Rebalance::trigger)
                .containsExactly(RebalanceTrigger.RETURNED, RebalanceTrigger.POLL_TIMEOUT, RebalanceTrigger.STARTED);
    }

    @Test
    void an_old_client_that_was_removed_before_the_proxy_started_has_come_back() {
        a.heartbeat(Errors.UNKNOWN_MEMBER_ID);
        round(7, a.arrive("").gets("0_0"));

        assertThat(shop().rebalances()).singleElement().satisfies(rebalance -> {
            assertThat(rebalance.trigger()).isEqualTo(RebalanceTrigger.RETURNED);
            assertThat(rebalance.followsUnseenRemoval()).isTrue();
        });
    }

    @Test
    void the_probing_rebalance_of_an_old_client_is_recognised_without_a_reason() {
        Instant probe = now.plusSeconds(60);
        round(1, a.arrive("").gets(0, probe.toEpochMilli(), "0_0"), b.arrive("").gets());
        pass(60, a, b);
        assertThat(shop().nextProbe()).contains(probe);

        round(2, a.rejoin("").gets("0_0"), b.rejoin(""));

        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.PROBING);
        assertThat(last().members()).containsExactly("a");
        assertThat(shop().nextProbe()).isEmpty();
    }

    @Test
    void all_partitions_of_eager_consumers_pause_from_their_join() {
        for (SimulatedMember each : List.of(a, b)) {
            each.assignor = "range";
            each.isCooperative = false;
        }
        startBoth();
        Instant start = now;
        a.rejoin("rebalance enforced by user");
        pass(2, b);
        round(2, a.gets("0_1", "1_0"), b.rejoin(BYSTANDER).gets("0_0", "1_1"));

        assertThat(shop().isPlainConsumer()).isTrue();
        assertThat(shop().members())
                .extracting(member -> member.partitions().orElseThrow().names())
                .containsExactly(List.of("in-0-1", "in-1-0"), List.of("in-0-0", "in-1-1"));
        assertThat(last().interruptions())
                .containsExactly(
                        new Interruption(List.of("in-0-0", "in-1-0"), start, Optional.of(now), Reason.MOVED),
                        new Interruption(List.of("in-0-1", "in-1-1"), now, Optional.of(now), Reason.MOVED));
        assertThat(groups.layout("shop")).isEmpty();
    }

    @Test
    void a_replica_is_renamed_in_earlier_rebalances_when_its_namesake_joins() {
        Stream.of(a, b).forEach(each -> each.connection.clientId("shop-StreamThread-1-consumer"));
        round(1, a.arrive("").gets("0_0"));
        pass(60, a);
        round(2, a.rejoin(BYSTANDER), b.arrive("").gets());

        assertThat(shop().rebalances())
                .flatExtracting(Rebalance::instances)
                .containsExactly("shop (00000062)", "shop (00000061)");
    }

    @Test
    void a_static_member_takes_the_place_of_its_predecessor() {
        b.instanceId = "pod-1-1";
        startBoth();
        SimulatedMember next = member("c");
        next.instanceId = b.instanceId;
        next.arrive("").gets("0_1", "1_1").joined(1, List.of());
        next.sync(List.of());
        pass(20, a, next);

        assertThat(active()).containsOnlyKeys("a", "c");
        assertThat(last().instances()).containsExactly("pod-1");
        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.RETURNED);
    }

    @Test
    void a_failed_assignment_keeps_the_layout_and_shows_different_subscriptions() {
        startBoth();
        ClassicLayout before = groups.layout("shop").orElseThrow();
        b.topics = List.of("in-0", "missing");
        round(2, a.rejoin(BYSTANDER).gets(1, Long.MAX_VALUE), b.rejoin("").gets(1, Long.MAX_VALUE));

        ClassicLayout after = groups.layout("shop").orElseThrow();
        assertThat(after.subtopologies()).isEqualTo(before.subtopologies());
        assertThat(after.isMixed()).isTrue();
        assertThat(last().trigger()).isEqualTo(RebalanceTrigger.SUBSCRIPTION_CHANGED);
        assertThat(((Accepted) events.get(events.size() - 1)).statuses())
                .contains(List.of(new Status(Status.Kind.MISSING_SOURCE_TOPICS, "")));
    }

    @Test
    void after_a_restart_one_description_completes_all_members() {
        describeAsStable(a.gets("0_0", "1_0"), b.gets("0_1"));
        pass(1, a, b);
        assertThat(groups.groupIds())
                .as("a heartbeat could be from Kafka Connect")
                .isEmpty();
        pass(600, a, b);

        assertThat(active()).isEqualTo(Map.of("a", List.of("0_0", "1_0"), "b", List.of("0_1")));
        assertThat(shop().members()).allMatch(member -> member.processId().isPresent());
        assertThat(shop().rebalances()).isEmpty();
        assertThat(groups.layout("shop").orElseThrow().complete()).isTrue();
        assertThat(broker.received(ApiKeys.DESCRIBE_GROUPS)).hasSize(1);
    }

    @Test
    void a_sidecar_without_the_leader_asks_for_the_rest() {
        describeAsStable(a.gets("1_0"), b.gets("0_0"));
        b.arrive("").joined(1, List.of());
        b.sync(List.of());
        assertThat(groups.layout("shop").orElseThrow().complete()).isFalse();
        pass(15, b);

        assertThat(active()).containsOnlyKeys("b");
        assertThat(shop().processes()).hasValue(2);
        assertThat(groups.layout("shop").orElseThrow().subtopologies())
                .extracting(Subtopology::id)
                .containsExactly("0", "1");
    }

    @Test
    void a_failed_description_does_not_change_the_heartbeat_and_is_rarely_repeated() {
        broker.respondLater(ApiKeys.DESCRIBE_GROUPS, CompletableFuture.failedFuture(new IllegalStateException()));
        pass(400, a);

        assertThat(broker.received(ApiKeys.DESCRIBE_GROUPS)).hasSize(2);
    }

    @Test
    void workers_of_kafka_connect_are_no_consumers() {
        a.type = "connect";
        b.type = "connect";
        b.group = "joined-before-the-proxy";
        describeAsStable(b);
        round(1, a.arrive("").gets());
        pass(900, a, b);

        assertThat(groups.groupIds()).isEmpty();
        assertThat(events).isEmpty();
        assertThat(broker.received(ApiKeys.DESCRIBE_GROUPS)).hasSize(1);
    }

    @Test
    void a_partition_moves_at_once_if_its_new_owner_learns_of_it_first() {
        a.assignor = "range";
        b.assignor = "range";
        startBoth();
        a.rejoin(BYSTANDER).gets("0_0", "1_0", "1_1").joined(2, List.of(a, b));
        b.rejoin(BYSTANDER).gets("0_1").joined(2, List.of());

        a.sync(List.of(a, b));

        assertThat(shop().members())
                .extracting(member -> member.partitions().orElseThrow().names())
                .containsExactlyInAnyOrder(List.of("in-0-0", "in-1-0", "in-1-1"), List.of("in-0-1"));
    }

    @Test
    void the_heap_share_is_charged_for_the_layout_and_for_interrupted_tasks() {
        String[] tasks = IntStream.range(0, 500).mapToObj(each -> each + "_0").toArray(String[]::new);
        round(1, a.arrive("").gets(tasks));
        long layout = HeapSize.of(groups.layout("shop"));

        a.leave("the consumer is being closed");

        assertThat(shop().members()).isEmpty();
        assertThat(last().interruptions().get(0).tasks()).hasSize(500);
        assertThat(share.used()).isGreaterThan(layout + HeapSize.of(last()));
    }

    @Test
    void a_rejected_join_adds_nothing() {
        JoinGroupRequestData join =
                new JoinGroupRequestData().setGroupId("shop").setProtocolType("consumer");
        a.connection
                .relay(join, 9)
                .accept(new JoinGroupResponseData().setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));

        assertThat(share.used()).isZero();
        assertThat(events).singleElement().isInstanceOf(Rejected.class);
    }

    @Test
    void a_crashed_application_outlasts_a_flood_of_console_consumers_until_it_is_deleted() {
        round(1, a.arrive("").gets("0_0"));
        for (int i = 0; i < 1_000; i++) {
            SimulatedMember console = member("c");
            console.group = "console-consumer-" + i;
            console.assignor = "range";
            round(1, console.arrive("").gets("0_0"));
            console.leave("the consumer is being closed");
        }
        assertThat(groups.groupIds()).contains("shop", "console-consumer-999");
        assertThat(share.shortage()).isEmpty();
        now = now.plus(Duration.ofDays(6));
        groups.sweep();
        assertThat(groups.groupIds()).contains("shop");

        DeleteGroupsResponseData deleted = new DeleteGroupsResponseData();
        deleted.results().add(new DeleteGroupsResponseData.DeletableGroupResult().setGroupId("shop"));
        b.connection
                .relay(new DeleteGroupsRequestData().setGroupsNames(List.of("shop")), 2)
                .accept(deleted);

        assertThat(groups.groupIds()).doesNotContain("shop");
    }
}
