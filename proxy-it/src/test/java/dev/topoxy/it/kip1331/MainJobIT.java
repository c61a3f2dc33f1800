package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the main use case: describing a topology through the proxy on a broker without native support. */
class MainJobIT {

    @Test
    void an_older_broker_with_the_proxy_returns_the_same_topology_as_a_native_broker() {
        assertSameTopology(KafkaArtifacts.checkedOr(KafkaArtifacts.V4_3));
    }

    static void assertSameTopology(String version) {
        KafkaCluster cluster = SharedBrokers.of(version);
        CompletableFuture<String> reference = CompletableFuture.supplyAsync(NativeTopology::text);

        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "main-job-" + version)) {
            String printed = NativeTopology.printed(cluster, proxy.bootstrap(), NativeTopology.APPLICATION);

            assertThat(printed)
                    .isEqualTo(reference.join())
                    .contains("golden-orders", "totals-sink", Topologies.TOTALS_STORE);
        }
    }
}
