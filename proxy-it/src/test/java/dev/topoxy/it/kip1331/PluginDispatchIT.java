package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests a proxy with a plugin jar in the plugins directory. The plugin takes five seconds for a push. */
class PluginDispatchIT {

    private static KafkaCluster cluster;
    private static RecordingPluginProxy proxy;

    @BeforeAll
    static void start() {
        cluster = FastHeartbeatBroker.prepared(SharedBrokers.of(KafkaArtifacts.V4_3));
        // The timeout must be longer than two consecutive pushes.
        proxy = RecordingPluginProxy.inFrontOf(
                cluster.bootstrap(), Map.of("plugin.threads", "1", "plugin.queue", "1", "plugin.timeout.ms", "30000"));
    }

    @AfterAll
    static void stop() {
        proxy.close();
    }

    @Test
    void a_push_is_rejected_if_the_queue_of_the_plugin_is_full() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = settled(RawMember.of(client, "slow-and-many", "member"));

            for (int i = 0; i < 3; i++) {
                member.sendPush(RawMember.describing(FastHeartbeatBroker.INPUT));
            }

            assertThat(member.readPush().errorCode()).isZero();
            assertThat(member.readPush().errorCode()).isZero();
            var third = member.readPush();
            assertThat(third.errorCode()).isEqualTo(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.code());
            assertThat(third.errorMessage()).contains("plugin.queue");
            assertThat(proxy.record("set", "slow-and-many")).hasSize(2);
        }
    }

    @Test
    void a_push_is_stored_even_if_its_client_disconnects() throws Exception {
        String group = "slow-and-gone";
        try (RawClient other = RawClient.connect(proxy.bootstrap())) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                RawMember first = settled(RawMember.of(client, group, "first"));
                first.sendPush(RawMember.describing(FastHeartbeatBroker.INPUT));
                Awaitility.await().until(() -> !proxy.record("set", group).isEmpty());
            }
            RawMember second = RawMember.of(other, group, "second");
            assertThat(second.join(FastHeartbeatBroker.INPUT).errorCode()).isZero();

            Awaitility.await().until(() -> !second.heartbeat().topologyDescriptionRequired());
            assertThat(proxy.record("set", group)).hasSize(1);
        }
    }

    @Test
    void a_plugin_has_a_separate_class_loader_and_is_closed_when_the_proxy_stops() {
        try (RecordingPluginProxy shortLived = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of())) {
            // The proxy must close the plugin even if it is stopped immediately after the start.
            shortLived.process().stop();

            assertThat(shortLived.record()).containsExactly("configure contextLoader=true ownLoader=true", "close");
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
}
