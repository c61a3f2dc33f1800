package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.tls.TlsReloader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what happens to open connections when nodes move, and when another cluster appears. */
@Tag("long")
class FailoverTest {

    private static final String NAME = "failover";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final byte[] METADATA = Frames.request(12, 2, new MetadataRequestData());
    private static final byte[] FOR_ONE_NODE = Frames.opaqueRequest(Frames.UNKNOWN_API, 0, 7, 1);

    /** The correlation id of a request that keeps a broker from responding on its connection. */
    private static final int HELD = 8;

    /** A cluster whose node ids are the positions in a list. */
    private static final class Cluster {
        final String id;
        final AtomicInteger questionsOfProxy = new AtomicInteger();
        volatile List<HostPort> nodes = List.of();
        volatile boolean isSilent;

        Cluster(String id) {
            this.id = id;
        }

        byte @Nullable [] respond(Request request) {
            if (isSilent) {
                return null;
            }
            if (request.apiKey() != ApiKeys.METADATA.id) {
                return BrokerResponses.to(request, Map.of());
            }
            if (request.correlationId() != 2) {
                questionsOfProxy.incrementAndGet();
            }
            MetadataResponseData metadata = new MetadataResponseData().setClusterId(id);
            for (HostPort node : nodes) {
                metadata.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setNodeId(metadata.brokers().size())
                                .setHost(node.host())
                                .setPort(node.port()));
            }
            return Frames.response(request.version(), request.correlationId(), metadata);
        }
    }

    /** An address whose new connections can be switched to another cluster. Open ones stay where they are. */
    private final class Address {
        volatile Cluster cluster;
        final ScriptedBroker broker;

        Address(Cluster first) throws IOException {
            cluster = first;
            broker = keep(ScriptedBroker.withScript(this::serve));
        }

        private void serve(Wire connection) throws IOException {
            Cluster reached = cluster;
            boolean isHeld = false;
            while (true) {
                Request request = new Request(connection.read());
                isHeld |= request.correlationId() == HELD;
                byte[] response = reached.respond(request);
                if (response != null && !isHeld) {
                    connection.send(response);
                }
            }
        }
    }

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Cluster primary = new Cluster("primary");
    private final Cluster standby = new Cluster("standby");
    private List<Integer> ports;
    private Address bootstrap;
    private AddressBook addresses;

    private <T extends AutoCloseable> T keep(T resource) {
        open.push(resource);
        return resource;
    }

    @BeforeEach
    void startProxy() throws IOException {
        ports = TestProxy.freePorts(3);
        bootstrap = new Address(primary);
        addNodes(standby, 1);
        RelaySettings usual = TestProxy.settings();
        ProxyServer proxy = keep(ProxyServer.start(
                new RelaySettings(CONNECT_TIMEOUT, usual.handshakeTimeout(), 2, usual.tcp(), usual.limits()),
                TestProxy.HEAP,
                List.of(TestProxy.cluster(NAME, List.of(bootstrap.broker.address()), ports, Feature.NONE)),
                keep(new TlsReloader())));
        addresses = proxy.addresses(NAME).orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private List<Address> addNodes(Cluster cluster, int count) throws IOException {
        List<Address> nodes = new ArrayList<>();
        while (nodes.size() < count) {
            nodes.add(new Address(cluster));
        }
        cluster.nodes = nodes.stream().map(node -> node.broker.address()).toList();
        return nodes;
    }

    private boolean newClientIsServed() throws IOException {
        try (Wire client = Wire.to(ports.get(0))) {
            return client.send(METADATA).next().isPresent();
        }
    }

    /** Returns a connection that has never asked for metadata, like most connections of a producer. */
    private Wire connectionToNode(int node) throws IOException {
        assertThat(newClientIsServed()).isTrue();
        Wire client = keep(Wire.to(ports.get(1 + node)));
        assertThat(isServed(client)).isTrue();
        return client;
    }

    private static boolean isServed(Wire client) throws IOException {
        return client.send(FOR_ONE_NODE).next().isPresent();
    }

    @Test
    void silent_connections_keep_nobody_with_a_dead_cluster() throws Exception {
        addNodes(primary, 1);
        Wire idle = connectionToNode(0);
        Wire waiting = connectionToNode(0);
        waiting.send(METADATA).read();
        primary.isSilent = true;
        waiting.send(FOR_ONE_NODE);
        bootstrap.cluster = standby;

        awaitMoveToStandby();
        assertThat(idle.ended()).isTrue();
        assertThat(waiting.ended()).isTrue();
    }

    @Test
    void an_idle_connection_that_works_keeps_its_cluster_although_all_addresses_lead_to_another() throws Exception {
        Address node = addNodes(primary, 1).get(0);
        Wire idle = connectionToNode(0);
        node.cluster = standby;
        bootstrap.cluster = standby;

        // The second question shows that the first search has ended.
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
            assertThat(newClientIsServed()).isFalse();
            return primary.questionsOfProxy.get() >= 2;
        });

        assertThat(isServed(idle)).isTrue();
        assertThat(addresses.knownClusterId()).contains("primary");
    }

    /** Retries for longer than it takes to leave a cluster that refuses connections. */
    private void assertNewClientsWait() {
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .until(() -> {
                    assertThat(newClientIsServed()).isFalse();
                    return true;
                });
        assertThat(addresses.knownClusterId()).contains("primary");
    }

    private void awaitMoveToStandby() {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(this::newClientIsServed);
        assertThat(addresses.knownClusterId()).contains("standby");
    }

    @Test
    void new_clients_wait_until_the_old_cluster_stops_although_nobody_is_connected() throws Exception {
        Address old = addNodes(primary, 1).get(0);
        assertThat(newClientIsServed()).isTrue();
        bootstrap.cluster = standby;
        assertNewClientsWait();

        old.broker.close();

        awaitMoveToStandby();
        assertThat(addresses.brokers()).doesNotContain(old.broker.address());
    }

    @Test
    void connected_clients_reach_all_brokers_while_new_ones_wait() throws Exception {
        addNodes(primary, 2);
        Wire running = connectionToNode(0);
        bootstrap.cluster = standby;

        assertNewClientsWait();

        assertThat(isServed(running)).isTrue();
        assertThat(isServed(keep(Wire.to(ports.get(2))))).isTrue();
    }

    @Test
    void new_clients_follow_a_cluster_that_is_created_again_at_addresses_that_are_no_bootstrap_servers()
            throws Exception {
        List<Address> nodes = addNodes(primary, 3);
        assertThat(newClientIsServed()).isTrue();

        standby.nodes = primary.nodes;
        nodes.forEach(node -> node.cluster = standby);
        bootstrap.cluster = standby;

        awaitMoveToStandby();
    }

    @Test
    void a_silent_connection_keeps_its_cluster_for_a_while_although_all_addresses_lead_to_another() throws Exception {
        Address node = addNodes(primary, 1).get(0);
        connectionToNode(0);
        primary.isSilent = true;
        standby.nodes = primary.nodes;
        node.cluster = standby;
        bootstrap.cluster = standby;

        assertNewClientsWait();
    }

    @Test
    void a_client_whose_request_the_broker_holds_keeps_its_cluster() throws Exception {
        addNodes(primary, 1);
        Wire waiting = connectionToNode(0);
        waiting.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, HELD, 1));
        bootstrap.cluster = standby;

        assertNewClientsWait();
    }

    @Test
    void the_known_brokers_serve_new_clients_while_the_bootstrap_server_is_down() throws Exception {
        addNodes(primary, 1);
        assertThat(newClientIsServed()).isTrue();

        bootstrap.broker.close();

        assertThat(newClientIsServed()).isTrue();
    }

    @Test
    void a_connection_that_works_survives_a_new_address_of_its_node() throws Exception {
        addNodes(primary, 2);
        Wire running = connectionToNode(0);
        Address moved = new Address(primary);
        primary.nodes = List.of(moved.broker.address(), primary.nodes.get(1));

        connectionToNode(0);

        assertThat(moved.broker.accepted()).isEqualTo(1);
        assertThat(isServed(running)).isTrue();
    }

    /** The client cannot notice this, because the proxy's address for the node stays the same. */
    @Test
    void a_connection_is_closed_if_its_address_now_belongs_to_another_node() throws Exception {
        addNodes(primary, 2);
        Wire misdirected = connectionToNode(0);
        primary.nodes = List.of(primary.nodes.get(1), primary.nodes.get(0));

        assertThat(newClientIsServed()).isTrue();

        assertThat(misdirected.ended()).isTrue();
    }

    @Test
    void clients_follow_a_cluster_whose_brokers_have_all_moved() throws Exception {
        Address before = addNodes(primary, 1).get(0);
        assertThat(newClientIsServed()).isTrue();
        before.broker.close();
        addNodes(primary, 1);

        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(this::newClientIsServed);

        assertThat(addresses.brokers()).isEqualTo(primary.nodes);
    }
}
