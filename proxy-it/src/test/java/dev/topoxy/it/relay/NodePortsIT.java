package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.CommandScreen;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests the ports of nodes that require authentication. {@link AddressSettingsIT} tests those of other nodes. */
class NodePortsIT {

    /** The proxy cannot query these brokers before a client has logged in. */
    @Test
    void a_client_that_logs_in_reaches_its_node_immediately_after_a_restart() throws Exception {
        KafkaCluster cluster =
                SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin()));
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "node-ports-sasl")) {
            assertPortLeadsToNode(proxy, cluster.broker().nodeId(), "admin-secret");
        }
    }

    @Test
    void ping_fails_for_a_node_without_a_port_although_it_cannot_authenticate() throws Exception {
        KafkaCluster cluster =
                SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin()));
        int port = FreePorts.consecutive(4);
        String withLogin = "127.0.0.1:" + (port + 2);
        String yaml = """
                clusters:
                  - {name: without-login, bootstrap.servers: '%1$s', listen: '127.0.0.1:%2$d', brokers: {ports: {7: %3$d}}}
                  - name: with-login
                    bootstrap.servers: %1$s
                    listen: %4$s
                    brokers: {ports: {7: %5$d}}
                    upstream: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: PLAIN, sasl.username: admin, sasl.password: admin-secret}
                """.formatted(cluster.bootstrap(), port, port + 1, withLogin, port + 3);
        try (CheckedProxy proxy = CheckedProxy.withConfig(yaml, withLogin, "ping-sasl")) {
            await().untilAsserted(() -> assertPingNamesNode0(withLogin));

            String withoutLogin = "127.0.0.1:" + port;
            assertThat(CommandScreen.of("ping", "--bootstrap-server", withoutLogin))
                    .contains("doctor")
                    .endsWith("exit 0");
            try (RawClient client = RawClient.connect(withoutLogin)) {
                client.login("admin", "admin-secret");
                client.call(new MetadataRequestData(), 12);
            }
            assertPingNamesNode0(withoutLogin);
            assertThat(proxy.logLines()).noneMatch(line -> line.contains("had not logged in"));
        }
    }

    private static void assertPingNamesNode0(String address) {
        assertThat(CommandScreen.of("ping", "--bootstrap-server", address))
                .contains("node 0", "brokers.ports")
                .endsWith("exit 1");
    }

    /** Reconnects as a client does until there is a response, which must come from this node. */
    static void assertPortLeadsToNode(CheckedProxy proxy, int id, String password) {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(Integer.toString(id))));
        DescribeConfigsResponseData response = await().ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            try (RawClient client = RawClient.connect(proxy.nodeAddress(id))) {
                                if (!password.isEmpty()) {
                                    client.login("admin", password);
                                }
                                return client.call(request, 4).as(DescribeConfigsResponseData.class);
                            }
                        },
                        any -> true);
        assertThat(response.results())
                .singleElement()
                .satisfies(result -> assertThat(Errors.forCode(result.errorCode()))
                        .as(result.errorMessage())
                        .isEqualTo(Errors.NONE));
    }
}
