package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests for problems that were reported for other proxies and require a real broker. */
class FieldFaultsIT {

    private static final int API_VERSIONS = 3;

    private final String bootstrap = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();

    @Test
    void no_sockets_are_left_when_the_broker_closes_idle_connections() throws Exception {
        ClusterSpec shortIdleTime = ClusterSpec.of(KafkaArtifacts.V4_3).withProperty("connections.max.idle.ms", "3000");
        try (CheckedProxy proxy =
                CheckedProxy.inFrontOf(SharedBrokers.of(shortIdleTime).bootstrap(), "broker-idle-close")) {
            long before = proxy.sockets();
            List<RawClient> idle = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                RawClient client = RawClient.connect(proxy.bootstrap());
                client.apiVersions(API_VERSIONS);
                idle.add(client);
            }
            for (RawClient client : idle) {
                assertThat(client.isClosedByPeer()).isTrue();
            }
            // The proxy must not wait for the clients, which have not closed their sockets. The initial count may
            // include the connection that checked whether the proxy accepts clients.
            Awaitility.await().until(() -> proxy.sockets() <= before);
            for (RawClient client : idle) {
                client.close();
            }
        }
    }

    @Test
    void a_request_gets_its_response_even_if_a_request_of_an_unknown_api_follows() throws Exception {
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(bootstrap, "unknown-api")) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                client.apiVersions(API_VERSIONS);
                client.send(new MetadataRequestData(), 12);
                client.sendBytes(new byte[] {0, 0, 0, 10, 0x7f, 0x7f, 0, 0, 0, 0, 0, 9, 0, 0});
                assertThat(client.read().as(MetadataResponseData.class).brokers())
                        .hasSize(1);
                assertThat(client.isClosedByPeer()).isTrue();
            }
        }
    }

    @Test
    void ordinary_disconnects_cause_no_warnings() throws Exception {
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(bootstrap, "disconnects")) {
            for (int i = 0; i < 100; i++) {
                try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                    client.apiVersions(API_VERSIONS);
                    if (i % 2 == 0) {
                        client.socket().setSoLinger(true, 0);
                    }
                }
                new Socket(InetAddress.getLoopbackAddress(), proxy.bootstrapPort()).close();
            }
            assertThat(proxy.logLines()).noneMatch(line -> line.contains(" WARN "));
        }
    }
}
