package dev.topoxy.filters.monitor.observe.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.testkit.Heartbeats;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupRegistryTest {

    private final AtomicLong now = new AtomicLong(-5);
    private final HeapShare share = HeapShare.ofBytes(100_000);
    private final GroupRegistry registry = new GroupRegistry(share, now::get, InstantSource.system());

    @Test
    void the_latest_topology_of_a_group_is_current() {
        registry.streams().learn(version("g", 1));
        assertThat(registry.streams().current("g")).contains(version("g", 1));
        registry.streams().learn(version("g", 2));
        assertThat(registry.streams().current("g")).contains(version("g", 2));
        assertThat(registry.streams().current("other")).isEmpty();
    }

    @Test
    void a_describe_request_updates_known_groups_but_adds_none() {
        registry.streams().learnIfKnown(version("g", 1));
        assertThat(registry.streams().size()).isZero();
        registry.streams().learn(version("g", 1));
        registry.streams().learnIfKnown(version("g", 2));
        assertThat(registry.streams().current("g")).contains(version("g", 2));
    }

    @Test
    void only_one_connection_describes_an_unknown_group() throws Exception {
        AtomicInteger describing = new AtomicInteger();
        CountDownLatch start = new CountDownLatch(1);
        ExecutorService loops = Executors.newFixedThreadPool(4);
        List<Future<?>> done = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            done.add(loops.submit(() -> {
                start.await();
                if (registry.streams().startDescribing("g")) {
                    describing.incrementAndGet();
                }
                return null;
            }));
        }
        start.countDown();
        for (Future<?> each : done) {
            each.get();
        }
        loops.shutdown();
        assertThat(describing).hasValue(1);

        registry.streams().learn(version("g", 1));
        assertThat(registry.streams().startDescribing("g")).isFalse();
    }

    @Test
    void a_failed_describe_is_retried_after_a_delay() {
        assertThat(registry.streams().startDescribing("g")).isTrue();
        registry.streams().describeFailed("g");
        assertThat(registry.streams().startDescribing("g")).isFalse();
        now.addAndGet(Duration.ofSeconds(30).toNanos() - 1);
        assertThat(registry.streams().startDescribing("g")).isFalse();
        now.incrementAndGet();
        assertThat(registry.streams().startDescribing("g")).isTrue();
    }

    @Test
    void inactive_groups_expire() {
        registry.streams().learn(version("dead", 1));
        registry.streams().learn(version("alive", 1));
        for (int minutes = 0; minutes < 70; minutes++) {
            now.addAndGet(Duration.ofMinutes(1).toNanos() + 1);
            assertThat(registry.streams().current("alive")).isPresent();
        }
        assertThat(registry.streams().size()).isEqualTo(1);
    }

    @Test
    void a_group_of_older_clients_does_not_expire_while_it_sends_heartbeats() {
        registry.streams().learn(version("old clients", 1));
        for (int minutes = 0; minutes < 70; minutes++) {
            now.addAndGet(Duration.ofMinutes(1).toNanos() + 1);
            accept("c1", "old clients", "m");
            registry.streams().learn(version("other", 1));
        }
        assertThat(registry.streams().view("old clients")).isPresent();
    }

    @Test
    void the_least_recently_used_groups_are_evicted() {
        for (int i = 0; i < 1_000; i++) {
            now.incrementAndGet();
            registry.streams().learn(version("g" + i, i));
            registry.streams().current("g0");
        }
        assertThat(registry.streams().size()).isBetween(50, 300);
        assertThat(share.used()).isLessThanOrEqualTo(share.capacity());
        assertThat(registry.streams().current("g0")).isPresent();
        assertThat(registry.streams().current("g999")).isPresent();
        assertThat(registry.streams().current("g1")).isEmpty();
    }

    @Test
    void groups_with_long_ids_use_limited_memory() {
        for (int i = 0; i < 1_000; i++) {
            now.incrementAndGet();
            registry.streams().learn(version("x".repeat(32_700) + i, i));
        }
        assertThat(registry.streams().size()).isLessThanOrEqualTo(3);
    }

    @Test
    void members_with_long_ids_use_limited_memory_and_the_latest_are_kept() {
        String longId = "x".repeat(32_700);
        for (int i = 0; i < 1_000; i++) {
            accept("c" + i, longId, longId + i);
        }
        for (int i = 0; i < 100; i++) {
            accept("last", longId, longId + i);
        }

        assertThat(share.used()).isLessThanOrEqualTo(share.capacity());
        assertThat(registry.accepted().find(new ConnectionId("last"), longId, longId + 0))
                .isPresent();
        assertThat(registry.accepted().find(new ConnectionId("other"), longId, longId + 0))
                .as("member on another connection")
                .isEmpty();
    }

    @Test
    void three_hundred_groups_with_five_members_each_fit_into_their_share_of_a_heap_of_512_mb() {
        HeapShare gateway = HeapShare.ofBytes((512L << 20) / 20);
        GroupRegistry groups = new GroupRegistry(gateway, now::get, InstantSource.system());
        StreamsGroupHeartbeatResponseData assigned = new StreamsGroupHeartbeatResponseData().setMemberEpoch(1);

        for (int i = 0; i < 1_500; i++) {
            StreamsGroupHeartbeatRequestData join = new StreamsGroupHeartbeatRequestData()
                    .setGroupId("application-" + (i / 5))
                    .setMemberId(Uuid.randomUuid().toString())
                    .setProcessId(Uuid.randomUuid().toString());
            assigned.setActiveTasks(List.of(new StreamsGroupHeartbeatResponseData.TaskIds()
                    .setSubtopologyId("0")
                    .setPartitions(IntStream.range(10 * i, 10 * i + 10).boxed().toList())));
            Heartbeats.observe(groups, join, assigned, TestClient.ALICE);
            groups.instances().of(join, "thread");
        }

        assertThat(groups.streams().view())
                .hasSize(300)
                .allSatisfy(group -> assertThat(group.members()).isEqualTo(5));
        assertThat(gateway.used()).isLessThan(gateway.capacity() / 4);
    }

    @Test
    void a_heartbeat_that_is_rejected_on_another_connection_does_not_remove_the_member() {
        accept("c1", "g", "m");

        registry.record(new MemberEvent.Rejected(origin("c2", "g", "m"), Errors.FENCED_MEMBER_EPOCH));
        assertThat(registry.hasMembers("g")).isTrue();

        registry.record(new MemberEvent.Rejected(origin("c1", "g", "m"), Errors.FENCED_MEMBER_EPOCH));
        assertThat(registry.hasMembers("g")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void a_jump_of_the_clock_neither_removes_members_nor_keeps_silent_ones(int hours) {
        AtomicLong error = new AtomicLong();
        GroupRegistry groups =
                new GroupRegistry(share, now::get, () -> Instant.ofEpochSecond(1_800_000_000 + error.get(), now.get()));
        MemberEvent alive = MemberEvent.Accepted.alive(origin("c1", "g", "alive"), 1);
        groups.record(alive);
        groups.record(MemberEvent.Accepted.alive(origin("c2", "g", "silent"), 1));

        error.set(Duration.ofHours(hours).toSeconds());
        assertThat(groups.isDescriptionDue("g")).isFalse();
        now.addAndGet(Duration.ofSeconds(40).toNanos());
        groups.record(alive);
        assertThat(groups.membership("g").orElseThrow().rebalances()).isEmpty();
        assertThat(groups.isDescriptionDue("g")).isTrue();

        now.addAndGet(Duration.ofSeconds(40).toNanos());
        assertThat(groups.membership("g").orElseThrow().members())
                .extracting(Member::id)
                .containsExactly("alive");
    }

    @Test
    void a_deleted_group_is_unknown() {
        registry.streams().learn(version("g", 1));
        registry.forget("g");
        registry.forget("never known");
        assertThat(registry.streams().current("g")).isEmpty();
        assertThat(registry.streams().startDescribing("g")).isTrue();
    }

    private void accept(String connection, String groupId, String memberId) {
        registry.record(MemberEvent.Accepted.alive(origin(connection, groupId, memberId), 1));
    }

    private static MemberEvent.Origin origin(String connection, String groupId, String memberId) {
        return new MemberEvent.Origin(
                groupId, memberId, Protocol.STREAMS, new ConnectionId(connection), Client.of(TestClient.ALICE));
    }

    private static TopologyVersion version(String groupId, long id) {
        return new TopologyVersion(groupId, 0, new Uuid(1, id));
    }
}
