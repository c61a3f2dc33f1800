package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.CommandScreen;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ports of the nodes, also after a restart, and a proxy whose advertised address differs from its listener. */
class AddressSettingsIT {

    private static final String NO_PORT = "topoxy-has-no-port-for-node-4711.invalid";

    private final KafkaCluster cluster = ThreeBrokers.steadyCluster();

    @Test
    void nodes_in_a_map_of_ports_are_served_and_a_missing_node_is_logged() throws Exception {
        int port = FreePorts.consecutive(3);
        try (CheckedProxy proxy = CheckedProxy.withConfig(
                yaml(port, "{1: " + (port + 2) + ", 5: " + (port + 1) + "}"), "127.0.0.1:" + port, "port-map")) {
            assertThat(nodesSeenAt(proxy.bootstrap()))
                    .containsExactlyInAnyOrderEntriesOf(
                            Map.of(1, "127.0.0.1:" + (port + 2), 5, "127.0.0.1:" + (port + 1), 4711, NO_PORT + ":1"));
            assertCanProduceTo(proxy, "port-map", List.of(1, 5));
            assertNode4711IsLoggedOnce(proxy);
        }
    }

    @Test
    void ping_can_check_the_address_of_each_broker() throws Exception {
        int port = FreePorts.consecutive(4);
        String yaml = yaml(port, "{1: %d, 5: %d, 4711: %d}".formatted(port + 1, port + 2, port + 3));
        try (CheckedProxy proxy = CheckedProxy.withConfig(yaml, "127.0.0.1:" + port, "ping-all")) {
            assertThat(CommandScreen.of("ping", "--all-brokers", "--bootstrap-server", proxy.bootstrap()))
                    .endsWith("exit 0");
        }
        try (CheckedProxy proxy = CheckedProxy.withConfig(
                yaml + "    advertised: 127.0.0.2:" + port, "127.0.0.1:" + port, "ping-elsewhere")) {
            assertThat(CommandScreen.of("ping", "--bootstrap-server", proxy.bootstrap()))
                    .endsWith("exit 0");
            assertThat(CommandScreen.of("ping", "--all-brokers", "--bootstrap-server", proxy.bootstrap()))
                    .contains("does not respond at 127.0.0.2:", "brokers.count")
                    .endsWith("exit 1");
        }
    }

    @Test
    void nodes_in_a_port_range_are_served_and_a_node_outside_is_logged() throws Exception {
        int port = FreePorts.consecutive(6);
        String range = (port + 1) + "-" + (port + 5);
        try (CheckedProxy proxy = CheckedProxy.withConfig(
                yaml(port, range) + "      node.id.first: 1\n", "127.0.0.1:" + port, "port-range")) {
            assertThat(nodesSeenAt(proxy.bootstrap()))
                    .containsExactlyInAnyOrderEntriesOf(
                            Map.of(1, "127.0.0.1:" + (port + 1), 5, "127.0.0.1:" + (port + 5), 4711, NO_PORT + ":1"));
            assertCanProduceTo(proxy, "port-range", List.of(5, 1));
            assertNode4711IsLoggedOnce(proxy);
        }
    }

    @Test
    void a_node_without_a_port_is_named_by_clients_and_fails_ping_and_doctor(@TempDir Path directory) throws Exception {
        int port = FreePorts.consecutive(3);
        String yaml = yaml(port, "{1: " + (port + 1) + ", 5: " + (port + 2) + "}");
        try (CheckedProxy proxy = CheckedProxy.withConfig(yaml, "127.0.0.1:" + port, "no-port");
                Admin direct = cluster.admin();
                Admin proxied = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            assertThat(CommandScreen.of("ping", "--bootstrap-server", proxy.bootstrap()))
                    .as("before any other client has connected")
                    .contains("node 4711", "brokers.ports")
                    .endsWith("exit 1");
            assertThat(CommandScreen.of("ping", "--bootstrap-server", cluster.bootstrap()))
                    .endsWith("exit 0");
            Path config = Files.writeString(directory.resolve("topoxy.yaml"), yaml);
            assertThat(CommandScreen.of("doctor", "--config", config.toString()))
                    .contains("node 4711", "brokers.ports")
                    .endsWith("exit 1");

            assertThat(direct.listGroups().errors().get()).isEmpty();
            assertThatThrownBy(() -> proxied.listGroups(new ListGroupsOptions().timeoutMs(10_000))
                            .all()
                            .get())
                    .hasMessageContaining(NO_PORT);
            assertThat(coordinatorHosts(proxy.bootstrap())).containsOnly("127.0.0.1", NO_PORT);
        }
    }

    /** Returns the hosts of the coordinators of enough groups to reach all brokers. */
    private static List<String> coordinatorHosts(String bootstrap) throws IOException {
        List<String> groups =
                IntStream.range(0, 100).mapToObj(i -> "group-" + i).toList();
        try (RawClient client = RawClient.connect(bootstrap)) {
            return client
                    .call(new FindCoordinatorRequestData().setCoordinatorKeys(groups), 4)
                    .as(FindCoordinatorResponseData.class)
                    .coordinators()
                    .stream()
                    .map(FindCoordinatorResponseData.Coordinator::host)
                    .toList();
        }
    }

    @Test
    void clients_only_use_the_advertised_host_and_port() throws Exception {
        int advertised = FreePorts.consecutive(ProxyProcess.PORTS);
        String host = "127.0.0.2";
        List<FaultyLink> mapping = new ArrayList<>();
        try (CheckedProxy proxy =
                CheckedProxy.inFrontOf(cluster.bootstrap(), "advertised", "--advertised", host + ":" + advertised)) {
            for (int offset = 0; offset < ProxyProcess.PORTS; offset++) {
                mapping.add(FaultyLink.at(host, advertised + offset, proxy.bootstrapPort() + offset));
            }
            Map<Integer, String> expected = Map.of(
                    1, host + ":" + (advertised + 2),
                    5, host + ":" + (advertised + 6),
                    4711, host + ":" + (advertised + 1 + 4711 % 61));

            assertThat(nodesSeenAt(host + ":" + advertised)).containsExactlyInAnyOrderEntriesOf(expected);
            write(host + ":" + advertised, "advertised", List.of(4711));
            try (ClientSockets sockets = ClientSockets.watch();
                    NumberedProducer producer = NumberedProducer.idempotent(host + ":" + advertised, "advertised", 1)) {
                Awaitility.await().until(() -> sockets.remotePorts().contains(advertised + 1 + 4711 % 61));
                producer.awaitProgress(1);
                assertThat(sockets.remotePorts())
                        .doesNotContain(cluster.broker(4711).port("CLIENT"));
            }
        } finally {
            for (FaultyLink link : mapping) {
                link.close();
            }
        }
    }

    @Test
    void each_port_leads_to_its_node_immediately_after_a_restart() throws Exception {
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "node-ports")) {
            for (int id : new int[] {4711, 5, 1}) {
                NodePortsIT.assertPortLeadsToNode(proxy, id, "");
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

    private String yaml(int port, String ports) {
        return """
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: 127.0.0.1:%d
                brokers:
                  ports: %s
            """.formatted(cluster.bootstrap(), port, ports);
    }

    private static Map<Integer, String> nodesSeenAt(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            return admin.describeCluster().nodes().get(30, TimeUnit.SECONDS).stream()
                    .collect(Collectors.toMap(Node::id, node -> node.host() + ":" + node.port()));
        }
    }

    private void assertCanProduceTo(CheckedProxy proxy, String topic, List<Integer> leaders) throws Exception {
        write(proxy.bootstrap(), topic, leaders);
        for (int partition = 0; partition < leaders.size(); partition++) {
            assertThat(NumberedReader.read(proxy.bootstrap(), topic, partition)).containsExactly(partition);
        }
    }

    /** Writes to a new topic. Each partition has a single replica on one of these nodes. */
    private void write(String bootstrap, String topic, List<Integer> leaders) throws Exception {
        try (Admin admin = cluster.admin()) {
            Map<Integer, List<Integer>> assignment = new TreeMap<>();
            leaders.forEach(leader -> assignment.put(assignment.size(), List.of(leader)));
            admin.createTopics(List.of(new NewTopic(topic, assignment))).all().get(30, TimeUnit.SECONDS);
        }
        try (KafkaProducer<Void, Integer> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new VoidSerializer(), new IntegerSerializer())) {
            for (int partition = 0; partition < leaders.size(); partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, partition))
                        .get(60, TimeUnit.SECONDS);
            }
        }
    }

    private static void assertNode4711IsLoggedOnce(CheckedProxy proxy) {
        assertThat(proxy.logLines())
                .filteredOn(line -> line.contains("4711") && line.contains(" WARN "))
                .singleElement()
                .asString()
                .contains("brokers.ports");
    }
}
