package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.junit.jupiter.api.Test;

/** Tests the proxy with brokers that support topology descriptions. */
class NativeBrokersIT {

    @Test
    void the_proxy_stores_descriptions_for_a_native_broker_without_a_plugin() {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_4);
        CompletableFuture<String> reference = CompletableFuture.supplyAsync(NativeTopology::text);
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "native-without-plugin");
                Admin direct = cluster.admin()) {
            String printed = NativeTopology.printed(cluster, proxy.bootstrap(), NativeTopology.APPLICATION);

            assertThat(printed).isEqualTo(reference.join());
            assertThat(NativeTopology.describe(direct, NativeTopology.APPLICATION)
                            .topologyDescriptionStatus())
                    .isEqualTo(StreamsGroupTopologyDescriptionStatus.NOT_STORED);
        }
    }

    @Test
    void responses_of_a_native_broker_with_a_plugin_are_forwarded_unchanged() throws Exception {
        KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "native-with-plugin")) {
            StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), "native-proxied");
            cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
            try (StreamsApp app = StreamsApp.start(setup)) {
                String group = app.setup().applicationId();
                NativeTopology.awaitAvailable(cluster.bootstrap(), group);

                assertThat(describe(proxy.bootstrap(), group)).isEqualTo(describe(cluster.bootstrap(), group));
                KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_4);
                assertThat(tools.describeTopology(proxy.bootstrap(), group).outOrThrow())
                        .isEqualTo(tools.describeTopology(cluster.bootstrap(), group)
                                .outOrThrow());
            }
        }
    }

    /** Returns the complete response frame. The request is the same each time. */
    private static byte[] describe(String address, String group) throws IOException {
        StreamsGroupDescribeRequestData request = new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(group))
                .setIncludeTopologyDescription(true);
        try (RawClient client = RawClient.connect(address)) {
            client.apiVersions(4);
            client.sendBytes(RawClient.frame(request, (short) 1, 7, "same"));
            return client.readFrame();
        }
    }
}
