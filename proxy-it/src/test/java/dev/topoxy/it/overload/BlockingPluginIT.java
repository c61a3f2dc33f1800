package dev.topoxy.it.overload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Tests that members outlive a plugin that blocks for five seconds. Their session timeout is three seconds, so a starved
 * machine would remove them, too.
 */
class BlockingPluginIT {

    /** Longer than the five seconds of the plugin, and twice the session timeout. */
    private static final int HEARTBEAT_COUNT = 12;

    private final KafkaCluster cluster = FastHeartbeatBroker.cluster();

    @Test
    void a_slow_plugin_does_not_delay_heartbeats() throws Exception {
        String group = "slow-but-alive";
        Map<String, String> oneThread =
                Map.of("plugin.threads", "1", "plugin.queue", "1", "plugin.timeout.ms", "30000");
        try (RecordingPluginProxy proxy = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), oneThread);
                RawClient client = RawClient.connect(proxy.bootstrap());
                Admin admin = cluster.admin()) {
            RawMember member = settled(RawMember.of(client, group, "member"));
            int epoch = member.heartbeat().memberEpoch();
            long start = System.nanoTime();

            member.sendPush(RawMember.describing(FastHeartbeatBroker.INPUT));
            for (int i = 0; i < HEARTBEAT_COUNT; i++) {
                member.sendHeartbeat();
                assertThat(members(admin, group)).containsExactly("member");
                pause(start, i + 1);
            }
            StreamsGroupTopologyDescriptionUpdateResponseData pushed = member.readPush();
            List<StreamsGroupHeartbeatResponseData> heartbeats = new ArrayList<>();
            for (int i = 0; i < HEARTBEAT_COUNT; i++) {
                heartbeats.add(member.readHeartbeat());
            }

            assertThat(pushed.errorCode()).isZero();
            assertThat(heartbeats).allMatch(beat -> beat.errorCode() == 0 && beat.memberEpoch() == epoch);
            assertThat(members(admin, group)).containsExactly("member");
        }
    }

    /** Each call takes longer than the session timeout. */
    @Test
    void a_plugin_that_blocks_in_each_heartbeat_costs_no_member_its_place_and_still_gets_its_push() throws Exception {
        try (RecordingPluginProxy proxy = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of());
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "hanging-but-alive", "member");
            assertThat(member.join(FastHeartbeatBroker.INPUT).errorCode()).isZero();

            Awaitility.await().until(() -> {
                StreamsGroupHeartbeatResponseData response = member.heartbeat();
                assertThat(response.errorCode()).isZero();
                return response.topologyDescriptionRequired();
            });

            assertThat(member.heartbeat().errorCode()).isZero();
        }
    }

    /** Joins the group and waits until its epoch no longer changes. */
    private static RawMember settled(RawMember member) throws Exception {
        int epoch = member.join(FastHeartbeatBroker.INPUT).memberEpoch();
        for (int next = member.heartbeat().memberEpoch();
                next != epoch;
                next = member.heartbeat().memberEpoch()) {
            epoch = next;
        }
        return member;
    }

    private static List<String> members(Admin admin, String group) throws Exception {
        return Objects.requireNonNull(admin.describeStreamsGroups(List.of(group))
                        .all()
                        .get(30, TimeUnit.SECONDS)
                        .get(group))
                .members()
                .stream()
                .map(each -> each.memberId())
                .toList();
    }

    /** Waits until this many half seconds have passed since the start. */
    private static void pause(long start, int halves) throws InterruptedException {
        long until = start + TimeUnit.MILLISECONDS.toNanos(500L * halves);
        TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
    }
}
