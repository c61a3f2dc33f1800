package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import dev.topoxy.monitor.testkit.Heartbeats;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Passes the summaries of groups between proxies as the topic would. */
class FleetTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final String GROUP = "shop";

    private final AtomicLong nanos = new AtomicLong();
    private Instant now = Instant.parse("2026-12-17T03:00:00Z");
    private final Proxy one = new Proxy();
    private final Proxy other = new Proxy();

    private final class Proxy {
        private final HeapShare share = HeapShare.ofBytes(1_000_000);
        private final GroupRegistry groups = new GroupRegistry(HeapShare.ofBytes(1_000_000), nanos::get, () -> now);
        private final Fleet fleet = new Fleet(groups, INTERVAL, share, nanos::get);
        private final FleetExchange messages =
                new FleetExchange(fleet, Mode.GATEWAY, Optional.empty(), share, nanos::get, () -> now);

        /** Sends a heartbeat through this proxy, to which the broker responds with these tasks of subtopology 0. */
        private void heartbeat(String member, int epoch, Integer... partitions) {
            Heartbeats.observe(
                    groups,
                    new StreamsGroupHeartbeatRequestData()
                            .setGroupId(GROUP)
                            .setMemberId(member)
                            .setMemberEpoch(epoch),
                    new StreamsGroupHeartbeatResponseData()
                            .setHeartbeatIntervalMs(5_000)
                            .setActiveTasks(List.of(new StreamsGroupHeartbeatResponseData.TaskIds()
                                    .setSubtopologyId("0")
                                    .setPartitions(List.of(partitions))))
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of()),
                    new TestClient("shop-" + member + "-StreamThread-1-consumer", KafkaPrincipal.ANONYMOUS));
        }

        private List<Rebalance> removals() {
            fleet.recordLostMembers(GROUP);
            return fleet.membership(GROUP).rebalances().stream()
                    .filter(rebalance -> rebalance.cause() == Rebalance.Cause.TIMED_OUT)
                    .toList();
        }

        private Map<String, MemberState> states() {
            return fleet.membership(GROUP).members().stream()
                    .collect(Collectors.toMap(Member::id, member -> MemberState.of(member, fleet.observed(GROUP))));
        }

        private Map<String, List<String>> active() {
            return fleet.membership(GROUP).members().stream().collect(Collectors.toMap(Member::id, Member::active));
        }
    }

    private void exchange() throws IOException {
        for (Proxy sender : List.of(one, other)) {
            Optional<byte[]> summary = sender.messages.summary(GROUP);
            summary.ifPresent(message -> {
                one.messages.receive(GROUP, message);
                other.messages.receive(GROUP, message);
            });
        }
    }

    private void pass(int seconds) {
        now = now.plusSeconds(seconds);
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void every_proxy_shows_the_members_of_all_proxies() throws IOException {
        one.heartbeat("a", 0, 0, 1);
        pass(1);
        other.heartbeat("b", 0, 2);
        exchange();

        assertThat(one.active()).isEqualTo(Map.of("a", List.of("0_0", "0_1"), "b", List.of("0_2")));
        assertThat(other.fleet.membership(GROUP)).isEqualTo(one.fleet.membership(GROUP));
        assertThat(new Proxy().fleet.groupIds()).isEmpty();
    }

    @Test
    void a_member_exists_if_any_proxy_has_seen_its_heartbeats() throws IOException {
        one.heartbeat("a", 0, 0);
        assertThat(one.fleet.mayHaveMember(GROUP, "b")).isFalse();
        exchange();
        assertThat(other.fleet.mayHaveMember(GROUP, "a")).isTrue();
        assertThat(other.fleet.mayHaveMember(GROUP, "b")).isFalse();

        other.heartbeat("b", 0, 1);
        exchange();
        assertThat(List.of("a", "b", "invented"))
                .filteredOn(member -> one.fleet.mayHaveMember(GROUP, member))
                .containsExactly("a", "b");
        assertThat(one.fleet.mayHaveMember("classic", "any")).isTrue();
    }

    @Test
    void any_member_may_exist_while_summaries_are_missing() {
        one.heartbeat("a", 0, 0);
        one.messages.receive(GROUP, new byte[] {1});
        assertThat(one.fleet.mayHaveMember(GROUP, "b")).isTrue();

        other.heartbeat("b", 0, 1);
        ClusterIdentity cluster = new ClusterIdentity(KafkaAccess.plain("127.0.0.1:9"));
        other.messages.join(
                (forSidecars, interval, receiver) ->
                        FleetTopic.open(Map.of("fleet.topic", ""), cluster, forSidecars, interval, receiver),
                TaskRunner.SYSTEM.newQueue("fleet"));
        assertThat(other.fleet.mayHaveMember(GROUP, "a")).isTrue();
    }

    @Test
    void a_message_of_an_unknown_version_is_logged_once() throws IOException {
        one.heartbeat("a", 0, 0);
        byte[] newer = one.messages.summary(GROUP).orElseThrow();
        newer[0] = 2;
        try (LogLines log = new LogLines(FleetExchange.class)) {
            other.messages.receive(GROUP, newer);
            other.messages.receive("other", newer);

            assertThat(log.warnings()).singleElement().asString().contains("version 2 is unknown", "Upgrade");
        }
        assertThat(other.fleet.groupIds()).isEmpty();
    }

    @Test
    void members_of_a_proxy_that_is_gone_are_silent_until_their_session_ends() throws IOException {
        one.heartbeat("a", 0, 0);
        other.heartbeat("b", 0, 1);
        exchange();
        pass(25);
        one.heartbeat("a", 1, 0);
        assertThat(one.active()).hasSize(2);
        assertThat(one.states()).as("while its summary may still come").containsEntry("b", MemberState.RUNNING);

        pass(10);
        assertThat(one.states()).isEqualTo(Map.of("a", MemberState.RUNNING, "b", MemberState.SILENT));
        assertThat(one.active()).containsEntry("b", List.of("0_1"));

        pass(26);
        one.heartbeat("a", 1, 0);
        Application shop = Application.builder(GROUP, now)
                .observed(one.fleet.observed(GROUP))
                .membership(one.fleet.membership(GROUP))
                .build();
        assertThat(shop.activeTasks()).as("until another member has its task").containsOnlyKeys("0_0", "0_1");
        assertThat(shop.waitingTasks()).containsExactly("0_1");
        assertThat(shop.instances().count()).isEqualTo(2);
        assertThat(shop.instances().countAlive()).isEqualTo(1);

        pass(30);
        assertThat(one.active()).containsOnlyKeys("a");
    }

    @Test
    void a_member_that_dies_with_its_proxy_is_removed_once_when_another_one_has_its_tasks() throws IOException {
        one.heartbeat("a", 0, 0);
        other.heartbeat("b", 0, 1);
        Instant died = now;
        exchange();
        pass(40);
        one.heartbeat("a", 1, 0);
        assertThat(one.removals()).isEmpty();

        pass(10);
        one.heartbeat("a", 1, 0, 1);
        assertThat(one.active()).containsOnlyKeys("a");
        List<Rebalance> removals = one.removals();
        assertThat(removals).singleElement().satisfies(removal -> {
            assertThat(removal.instances()).containsExactly("shop-b");
            assertThat(removal.interruptions())
                    .containsExactly(
                            new Rebalance.Interruption(List.of("0_1"), died, Optional.of(now), Rebalance.Reason.MOVED));
        });
        pass(20);
        assertThat(one.removals()).isEqualTo(removals);
    }

    @Test
    void an_application_that_crashes_with_its_proxy_stays_visible_as_timed_out() throws IOException {
        other.heartbeat("b", 0, 1);
        Instant died = now;
        exchange();
        pass(40);
        assertThat(one.fleet.membership(GROUP).rebalances())
                .extracting(Rebalance::cause)
                .containsExactly(Rebalance.Cause.JOINED);

        pass(600);
        assertThat(one.fleet.groupIds()).containsExactly(GROUP);
        assertThat(one.removals()).singleElement().satisfies(removal -> {
            assertThat(removal.instances()).containsExactly("shop-b");
            assertThat(removal.interruptions())
                    .containsExactly(
                            new Rebalance.Interruption(List.of("0_1"), died, Optional.empty(), Rebalance.Reason.MOVED));
        });

        one.heartbeat("a", 0, 1);
        assertThat(one.fleet.membership(GROUP).rebalances())
                .flatExtracting(Rebalance::members)
                .containsExactly("a");
        Heartbeats.leave(one.groups, GROUP, "a");
        assertThat(one.removals()).isEmpty();
    }

    @Test
    void a_member_has_left_although_a_stall_holds_back_its_response_beyond_the_reassignment() {
        one.heartbeat("a", 0, 0);
        one.heartbeat("b", 0);
        pass(15);
        one.groups.pauses().stalled(Duration.ofSeconds(12));

        one.heartbeat("b", 1, 0);
        Heartbeats.leave(one.groups, GROUP, "a");

        assertThat(one.fleet.membership(GROUP).rebalances())
                .extracting(Rebalance::cause)
                .contains(Rebalance.Cause.LEFT)
                .doesNotContain(Rebalance.Cause.TIMED_OUT);
    }

    @Test
    void a_short_stall_is_shared_and_is_no_gap_in_the_observations() throws IOException {
        other.heartbeat("b", 0, 1);
        other.groups.pauses().tick();
        pass(12);
        exchange();

        assertThat(one.fleet.observed(GROUP)).isEqualTo(new ObservedPeriod(Instant.EPOCH, now, now, Optional.empty()));
    }

    @Test
    void the_pause_of_a_proxy_is_shared_and_lets_no_member_time_out() throws IOException {
        other.heartbeat("b", 0, 1);
        other.groups.pauses().tick();
        pass(300);
        exchange();

        assertThat(one.fleet.observed(GROUP).from()).isEqualTo(now);
        assertThat(one.states()).isEqualTo(Map.of("b", MemberState.RUNNING));
        assertThat(one.removals()).isEmpty();
    }

    @Test
    @Tag("long")
    void the_last_summary_is_sent_also_if_that_takes_more_than_a_second() {
        other.heartbeat("b", 0, 1);
        FleetTransport slow = new FleetTransport() {
            @Override
            public boolean send(String groupId, byte[] message) {
                try {
                    Thread.sleep(1_500);
                    one.messages.receive(groupId, message);
                    return true;
                } catch (InterruptedException e) {
                    return false;
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        other.messages.join(
                (forSidecars, interval, receiver) -> Optional.of(slow), TaskRunner.SYSTEM.newQueue("fleet"));
        other.messages.receiving(GroupSubscription.ALL);

        other.messages.close();

        assertThat(one.active()).containsOnlyKeys("b");
    }

    @Test
    void a_member_that_outlives_its_proxy_is_not_removed() throws IOException {
        other.heartbeat("b", 0, 1);
        exchange();
        pass(40);
        one.heartbeat("b", 1, 1);
        assertThat(one.removals()).isEmpty();

        Heartbeats.leave(one.groups, GROUP, "b");
        one.heartbeat("a", 0, 1);
        assertThat(one.removals()).isEmpty();
    }

    @Test
    void a_member_that_moves_to_another_proxy_counts_once_and_has_not_disappeared() throws IOException {
        one.heartbeat("a", 0, 0, 1);
        exchange();
        for (int i = 0; i < 10; i++) {
            pass(10);
            other.heartbeat("a", 1, 0, 1);
            one.heartbeat("b", 1, 2);
            exchange();
            assertThat(one.active()).isEqualTo(Map.of("a", List.of("0_0", "0_1"), "b", List.of("0_2")));
        }

        assertThat(one.fleet.membership(GROUP).rebalances())
                .extracting(Rebalance::cause)
                .containsOnly(Rebalance.Cause.JOINED);
    }

    @Test
    void a_task_that_moves_to_a_member_at_another_proxy_no_longer_waits() throws IOException {
        one.heartbeat("a", 0, 0, 1);
        other.heartbeat("b", 0, 2);
        exchange();
        pass(5);
        Heartbeats.leave(one.groups, GROUP, "a");
        pass(5);
        other.heartbeat("b", 1, 0, 1, 2);
        Instant takenOver = now;
        pass(8);
        exchange();

        assertThat(other.active()).isEqualTo(Map.of("b", List.of("0_0", "0_1", "0_2")));
        Rebalance left = one.fleet.membership(GROUP).rebalances().get(0);
        assertThat(left.cause()).isEqualTo(Rebalance.Cause.LEFT);
        assertThat(left.interruptions()).singleElement().satisfies(interruption -> {
            assertThat(interruption.tasks()).containsExactly("0_0", "0_1");
            assertThat(interruption.to()).contains(takenOver);
        });
    }

    /** With a proxy for each instance, every other proxy notices the same rebalance, but not its cause. */
    @Test
    void a_rebalance_that_several_proxies_notice_is_shown_once() throws IOException {
        one.heartbeat("a", 0, 0, 1);
        pass(1);
        other.heartbeat("b", 0, 2, 3);
        pass(40);
        one.heartbeat("a", 1, 0, 1);
        other.heartbeat("b", 1, 2, 3);
        one.heartbeat("c", 0);
        pass(5);
        one.heartbeat("a", 1, 0);
        other.heartbeat("b", 1, 2);
        exchange();

        List<Rebalance> rebalances = other.fleet.membership(GROUP).rebalances();
        assertThat(rebalances).isEqualTo(one.fleet.membership(GROUP).rebalances());
        assertThat(rebalances).extracting(Rebalance::number).containsExactly(2, 1);
        assertThat(rebalances.get(0).cause()).isEqualTo(Rebalance.Cause.JOINED);
        assertThat(rebalances.get(0).instances()).containsExactly("shop-c");
        assertThat(rebalances.get(0).tasksMoved()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void hostile_messages_use_little_memory_and_displace_no_group() throws IOException {
        one.heartbeat("a", 0, 0);
        byte[] valid = one.messages.summary(GROUP).orElseThrow();
        other.messages.receive(GROUP, valid);
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] damaged = valid.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            other.messages.receive("damaged", damaged);
            other.messages.receive("group-" + i, valid);
        }
        other.messages.receive(GROUP, bomb());

        assertThat(other.share.used()).isLessThanOrEqualTo(other.share.capacity() / 2);
        other.heartbeat("b", 0, 1);
        assertThat(other.active()).containsKeys("a", "b");
        pass(3_601);
        assertThat(other.active()).isEmpty();
        assertThat(other.fleet.groupIds()).isSubsetOf(GROUP);
        assertThat(other.share.used()).isZero();
    }

    /** Returns a message of a few hundred kilobytes with a hundred million members. */
    private static byte[] bomb() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream header = new DataOutputStream(bytes);
        header.writeByte(1);
        header.writeLong(1);
        header.writeLong(2);
        try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
            byte[] members = new byte[1 << 20];
            Arrays.fill(members, (byte) 1);
            for (int i = 0; i < 100; i++) {
                out.write(members);
            }
        }
        return bytes.toByteArray();
    }
}
