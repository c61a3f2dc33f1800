package dev.topoxy.filters.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StreamsGroupsTest {

    private final AtomicLong now = new AtomicLong(-5);
    private final HeapShare share = HeapShare.ofBytes(100_000);
    private final StreamsGroups groups = new StreamsGroups(share, now::get);

    @Test
    void the_latest_topology_of_a_group_is_current() {
        groups.learn(version("g", 1));
        assertThat(groups.current("g")).contains(version("g", 1));
        groups.learn(version("g", 2));
        assertThat(groups.current("g")).contains(version("g", 2));
        assertThat(groups.current("other")).isEmpty();
    }

    @Test
    void a_describe_request_updates_known_groups_but_adds_none() {
        groups.learnIfKnown(version("g", 1));
        assertThat(groups.size()).isZero();
        groups.learn(version("g", 1));
        groups.learnIfKnown(version("g", 2));
        assertThat(groups.current("g")).contains(version("g", 2));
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
                if (groups.startDescribing("g")) {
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

        groups.learn(version("g", 1));
        assertThat(groups.startDescribing("g")).isFalse();
    }

    @Test
    void a_failed_describe_is_retried_after_a_delay() {
        assertThat(groups.startDescribing("g")).isTrue();
        groups.describeFailed("g");
        assertThat(groups.startDescribing("g")).isFalse();
        now.addAndGet(Duration.ofSeconds(30).toNanos() - 1);
        assertThat(groups.startDescribing("g")).isFalse();
        now.incrementAndGet();
        assertThat(groups.startDescribing("g")).isTrue();
    }

    @Test
    void inactive_groups_expire() {
        groups.learn(version("dead", 1));
        groups.learn(version("alive", 1));
        for (int minutes = 0; minutes < 70; minutes++) {
            now.addAndGet(Duration.ofMinutes(1).toNanos() + 1);
            assertThat(groups.current("alive")).isPresent();
        }
        assertThat(groups.size()).isEqualTo(1);
    }

    @Test
    void a_group_of_older_clients_does_not_expire_while_it_sends_heartbeats() {
        groups.learn(version("old clients", 1));
        for (int minutes = 0; minutes < 70; minutes++) {
            now.addAndGet(Duration.ofMinutes(1).toNanos() + 1);
            accept("c1", "old clients", "m");
            groups.learn(version("other", 1));
        }
        assertThat(groups.view("old clients")).isPresent();
    }

    @Test
    void the_least_recently_used_groups_are_evicted() {
        for (int i = 0; i < 1_000; i++) {
            now.incrementAndGet();
            groups.learn(version("g" + i, i));
            groups.current("g0");
        }
        assertThat(groups.size()).isBetween(50, 300);
        assertThat(share.used()).isLessThanOrEqualTo(share.capacity());
        assertThat(groups.current("g0")).isPresent();
        assertThat(groups.current("g999")).isPresent();
        assertThat(groups.current("g1")).isEmpty();
    }

    @Test
    void groups_with_long_ids_use_limited_memory() {
        for (int i = 0; i < 1_000; i++) {
            now.incrementAndGet();
            groups.learn(version("x".repeat(32_700) + i, i));
        }
        assertThat(groups.size()).isLessThanOrEqualTo(3);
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
        assertThat(groups.accepted().find(new ConnectionId("last"), longId, longId + 0))
                .isPresent();
        assertThat(groups.accepted().find(new ConnectionId("other"), longId, longId + 0))
                .as("member on another connection")
                .isEmpty();
    }

    @Test
    void a_deleted_group_is_unknown() {
        groups.learn(version("g", 1));
        groups.forget("g");
        groups.forget("never known");
        assertThat(groups.current("g")).isEmpty();
        assertThat(groups.startDescribing("g")).isTrue();
    }

    private void accept(String connection, String groupId, String memberId) {
        groups.record(MemberEvent.Accepted.alive(origin(connection, groupId, memberId), 1));
    }

    private static MemberEvent.Origin origin(String connection, String groupId, String memberId) {
        return new MemberEvent.Origin(
                groupId, memberId, Protocol.STREAMS, new ConnectionId(connection), Client.of(TestClient.ALICE));
    }

    private static TopologyVersion version(String groupId, long id) {
        return new TopologyVersion(groupId, 0, new Uuid(1, id));
    }
}
