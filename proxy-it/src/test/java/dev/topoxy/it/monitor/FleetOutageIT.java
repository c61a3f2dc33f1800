package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A proxy without clients, while the fleet topic can be read but not written. */
class FleetOutageIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String RECEIVING = "receiving";

    private final AtomicReference<String> state = new AtomicReference<>("");

    @Test
    void a_proxy_is_cut_off_while_the_topic_has_too_few_replicas_and_names_the_broker() throws Exception {
        ClusterSpec spec =
                ClusterSpec.of(KafkaArtifacts.V4_3).withNodes(1, 2, 3).withProperty("min.insync.replicas", "3");
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                FleetTransport fleet = open(cluster)) {
            await(fleet, RECEIVING);

            cluster.broker(3).kill9();
            await(fleet, "Broker 3 is down");

            cluster.broker(3).start();
            await(fleet, RECEIVING);
        }
    }

    private FleetTransport open(KafkaCluster cluster) {
        var proxied = new ClusterIdentity(KafkaAccess.plain(cluster.bootstrap()));
        proxied.learnId("any");
        Map<String, String> config = Map.of("bootstrap.servers", cluster.bootstrap(), "replication.factor", "3");
        return FleetTopic.open(config, proxied, false, Duration.ofSeconds(1), new FleetTransport.Receiver() {
                    @Override
                    public void receive(String groupId, byte[] message) {}

                    @Override
                    public void receiving(GroupSubscription subscription) {
                        state.set(RECEIVING);
                    }

                    @Override
                    public void cutOff(String reason) {
                        state.set(reason);
                    }
                })
                .orElseThrow();
    }

    private void await(FleetTransport fleet, String expected) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            fleet.flush();
            assertThat(state.get()).contains(expected);
        });
    }
}
