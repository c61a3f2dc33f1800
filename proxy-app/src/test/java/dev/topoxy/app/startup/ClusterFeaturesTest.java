package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.application.TopologySummaryCache;
import dev.topoxy.filters.application.Turnover;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFeaturesTest {

    @TempDir
    private Path home;

    @Test
    void applications_keep_their_past_if_all_features_are_off_for_a_while() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ProxyConfig config = config(broker, true);
            ClusterConfig on = config.clusters().get(0);
            var summaries = new TopologySummaryCache(HeapShare.unlimited(), new Throttle());
            try (var cluster =
                    new ClusterFeatures(on, config.mode(), Heap.of(256 << 20, config.mode()), false, summaries)) {
                cluster.configure(on);
                join(cluster.relaySettings(on).features());
                Turnover before = turnover(cluster);
                assertThat(before.runs()).hasSize(1);

                cluster.configure(config(broker, false).clusters().get(0));
                assertThat(cluster.applications()).isEmpty();
                cluster.configure(on);

                assertThat(turnover(cluster)).isEqualTo(before);
            }
        }
    }

    private ProxyConfig config(ServerSocket broker, boolean telemetry) throws Exception {
        return new ConfigLoader(home, Map.of()).fromText("test.yaml", """
            clusters:
              - bootstrap.servers: 127.0.0.1:%d
                topology.description: {group.streams.topology.description.class: none}
                telemetry: {enabled: %b}
            """.formatted(broker.getLocalPort(), telemetry));
    }

    private static void join(Feature features) {
        new ScriptedConnection(StubBroker.kafka43(), features)
                .relay(
                        new JoinGroupRequestData()
                                .setGroupId("shop")
                                .setProtocolType("consumer")
                                .setSessionTimeoutMs(1_800_000),
                        9)
                .accept(new JoinGroupResponseData()
                        .setGenerationId(1)
                        .setProtocolName("stream")
                        .setMemberId("member"));
    }

    private static Turnover turnover(ClusterFeatures cluster) {
        return cluster.applications().orElseThrow().find("shop").orElseThrow().turnover();
    }
}
