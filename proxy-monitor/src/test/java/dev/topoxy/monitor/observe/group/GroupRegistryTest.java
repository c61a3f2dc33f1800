package dev.topoxy.monitor.observe.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.testkit.Heartbeats;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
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
    void three_hundred_groups_with_five_members_each_fit_into_their_share_of_a_heap_of_512_mb() {
        HeapShare gateway = HeapShare.ofBytes((512L << 20) / 20);
        GroupRegistry groups = new GroupRegistry(gateway, now::get, InstantSource.system());
        StreamsGroups streams = new StreamsGroups(gateway, now::get);
        groups.subscribe(streams::record);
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
            streams.instances().of(join, "thread");
        }

        assertThat(streams.view())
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
        assertThat(groups.startDescribing("g")).isEmpty();
        now.addAndGet(Duration.ofSeconds(40).toNanos());
        groups.record(alive);
        assertThat(groups.membership("g").orElseThrow().rebalances()).isEmpty();
        assertThat(groups.startDescribing("g")).isPresent();

        now.addAndGet(Duration.ofSeconds(40).toNanos());
        assertThat(groups.membership("g").orElseThrow().members())
                .extracting(Member::id)
                .containsExactly("alive");
    }

    private void accept(String connection, String groupId, String memberId) {
        registry.record(MemberEvent.Accepted.alive(origin(connection, groupId, memberId), 1));
    }

    private static MemberEvent.Origin origin(String connection, String groupId, String memberId) {
        return new MemberEvent.Origin(
                groupId, memberId, Protocol.STREAMS, new ConnectionId(connection), Client.of(TestClient.ALICE));
    }
}
