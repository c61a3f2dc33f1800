package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.CommandScreen;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests clients that know the ports of the nodes when the proxy restarts. */
class NodePortsIT {

    @Test
    void each_port_leads_to_its_node_immediately_after_a_restart() throws Exception {
        KafkaCluster cluster = ThreeBrokers.steadyCluster();
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "node-ports")) {
            for (int id : new int[] {4711, 5, 1}) {
                assertPortLeadsToNode(proxy, id, "");
            }
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
                admin.describeCluster().nodes().get(30, TimeUnit.SECONDS);

                proxy.kill9();
                proxy.restart();

                assertPortsLeadToNodes(admin);
                QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get(30, TimeUnit.SECONDS);
                assertThat(quorum.voters()).isNotEmpty();
                assertThat(quorum.nodes().values())
                        .allSatisfy(node -> assertThat(node.endpoints()).isEmpty());
            }
        }
    }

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

    private static void assertPortsLeadToNodes(Admin admin) throws Exception {
        List<Integer> ids = ThreeBrokers.IDS;
        List<ConfigResource> nodes = ids.stream()
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
                .toList();
        assertThat(admin.describeConfigs(nodes).all().get(60, TimeUnit.SECONDS)).hasSize(ids.size());
        assertThat(admin.describeLogDirs(ids).allDescriptions().get(60, TimeUnit.SECONDS))
                .hasSize(ids.size());
        admin.listGroups().all().get(60, TimeUnit.SECONDS);
        admin.listTransactions().all().get(60, TimeUnit.SECONDS);
    }

    /** Reconnects as a client does until there is a response, which must come from this node. */
    private static void assertPortLeadsToNode(CheckedProxy proxy, int id, String password) {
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
