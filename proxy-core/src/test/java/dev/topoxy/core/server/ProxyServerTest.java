package dev.topoxy.core.server;

import static dev.topoxy.core.testkit.RelayAssertions.assertServes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.FullBacklog;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.tls.TlsReloader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ProxyServerTest {

    private static final int API = Frames.UNKNOWN_API;

    private static ScriptedBroker echoing() throws Exception {
        return ScriptedBroker.responding(request -> Frames.opaqueResponse(request.correlationId(), 5));
    }

    @Test
    void an_unreachable_bootstrap_server_is_skipped() throws Exception {
        int dead = TestProxy.freePorts(1).get(0);
        try (ScriptedBroker broker = echoing();
                TestProxy proxy = TestProxy.of(
                        List.of(
                                new HostPort("127.0.0.1", dead),
                                new HostPort("no-such-host.invalid", 9092),
                                broker.address()),
                        Feature.NONE)) {
            for (int i = 0; i < 4; i++) {
                try (Wire client = proxy.connect()) {
                    assertServes(client, i);
                }
            }
        }
    }

    @Test
    void if_no_bootstrap_server_is_reachable_the_log_has_the_error_of_each() throws Exception {
        List<Integer> dead = TestProxy.freePorts(2);
        try (LogCapture log = LogCapture.of(Session.class);
                TestProxy proxy = TestProxy.of(
                        List.of(new HostPort("127.0.0.1", dead.get(0)), new HostPort("127.0.0.1", dead.get(1))),
                        Feature.NONE);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            assertThat(client.ended()).isTrue();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("127.0.0.1:" + dead.get(0), "127.0.0.1:" + dead.get(1), "Connection refused");
            await().until(() -> proxy.server().sessionCount() == 0);
        }
    }

    @Test
    void clients_that_disconnect_during_a_broker_connect_leave_no_connections() throws Exception {
        try (FullBacklog broker = FullBacklog.open();
                TestProxy proxy = TestProxy.of(List.of(broker.address()), Feature.NONE)) {
            for (int i = 0; i < 20; i++) {
                Wire client = proxy.connect().send(Frames.opaqueRequest(API, 0, i, 1));
                if (i % 2 == 0) {
                    client.reset();
                } else {
                    client.close();
                }
            }
            await().until(() -> proxy.server().sessionCount() == 0 && broker.connecting() == 0);
        }
    }

    /** Returns the response of a bootstrap server whose metadata has the address of node 1. */
    private static byte[] addressOfNode1(ScriptedBroker node, Request request) {
        return BrokerResponses.to(request, Map.of(1, node.address()));
    }

    /** Simulates clients that know the ports of the nodes when the proxy restarts. */
    @Test
    void the_port_of_a_node_never_leads_to_another_node() throws Exception {
        try (ScriptedBroker node = echoing();
                ScriptedBroker bootstrap = ScriptedBroker.responding(request -> addressOfNode1(node, request));
                TestProxy proxy = TestProxy.of(bootstrap)) {
            try (Wire first = proxy.connectToNode(1)) {
                first.send(Frames.opaqueRequest(API, 0, 1, 1000), Frames.opaqueRequest(API, 0, 2, 1));
                assertThat(first.ended()).isTrue();
            }
            try (Wire second = proxy.connectToNode(1)) {
                assertServes(second, 3);
            }
            assertThat(node.received().correlationId()).isEqualTo(3);
            assertThat(bootstrap.received().apiKey()).isEqualTo(ApiKeys.API_VERSIONS.id);
            assertThat(bootstrap.received().apiKey()).isEqualTo(ApiKeys.METADATA.id);
        }
    }

    /** A broker that is not the requested node would tell the client to close all of its connections. */
    @Test
    void a_bootstrap_server_does_not_see_which_node_the_client_wants() throws Exception {
        ApiVersionsRequestData request = new ApiVersionsRequestData()
                .setClientSoftwareName("apache-kafka-java")
                .setClientSoftwareVersion("4.4.0")
                .setClusterId("cluster")
                .setNodeId(1);
        try (ScriptedBroker node = echoing();
                ScriptedBroker bootstrap = ScriptedBroker.responding(received -> addressOfNode1(node, received));
                TestProxy proxy = TestProxy.of(bootstrap);
                Wire client = proxy.connectToNode(1)) {
            client.send(Frames.request(5, 1, request));
            client.read();
            ApiVersionsRequestData received = Frames.readRequest(
                    new ApiVersionsRequestData(), bootstrap.received().frame());
            assertThat(received.nodeId()).isEqualTo(-1);
            assertThat(received.clusterId()).isNull();
        }
    }

    @Test
    void a_node_with_an_unknown_address_is_served_if_it_is_the_bootstrap_server() throws Exception {
        CompletableFuture<ScriptedBroker> self = new CompletableFuture<>();
        try (ScriptedBroker node = ScriptedBroker.responding(request -> addressOfNode1(self.join(), request));
                TestProxy proxy = TestProxy.of(node);
                Wire client = proxy.connectToNode(1)) {
            self.complete(node);
            client.send(Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 1, 10));
            client.read();
            assertServes(client, 2);
        }
    }

    @Test
    void a_bootstrap_connection_at_a_node_port_is_closed_when_the_address_of_the_node_is_known() throws Exception {
        try (ScriptedBroker node = echoing();
                ScriptedBroker bootstrap = ScriptedBroker.responding(request -> addressOfNode1(node, request));
                TestProxy proxy = TestProxy.of(bootstrap);
                Wire bootstrapping = proxy.connectToNode(1)) {
            bootstrapping.send(Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 2, 10));
            MetadataResponseData metadata = Frames.readResponse(new MetadataResponseData(), 12, bootstrapping.read());
            assertThat(metadata.brokers().find(1).port()).isEqualTo(proxy.nodePort(1));
            assertThat(bootstrapping.ended()).isTrue();
            try (Wire direct = proxy.connectToNode(1)) {
                assertServes(direct, 4);
                assertThat(node.received().correlationId()).isEqualTo(4);
            }
        }
    }

    @Test
    void a_coordinator_is_reached_at_its_port_before_any_metadata_has_its_address() throws Exception {
        try (ScriptedBroker coordinator = echoing();
                ScriptedBroker bootstrap = ScriptedBroker.responding(request -> Frames.response(
                        6,
                        request.correlationId(),
                        new FindCoordinatorResponseData()
                                .setCoordinators(List.of(new Coordinator()
                                        .setKey("group")
                                        .setNodeId(2)
                                        .setHost("127.0.0.1")
                                        .setPort(coordinator.port())))));
                TestProxy proxy = TestProxy.of(bootstrap);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(ApiKeys.FIND_COORDINATOR.id, 6, 1, 10));
            Coordinator advertised = Frames.readResponse(new FindCoordinatorResponseData(), 6, client.read())
                    .coordinators()
                    .get(0);
            assertThat(advertised.nodeId()).isEqualTo(2);
            assertThat(advertised.port()).isEqualTo(proxy.nodePort(2));
            try (Wire toCoordinator = Wire.to(advertised.port())) {
                assertServes(toCoordinator, 2);
                assertThat(coordinator.received().correlationId()).isEqualTo(2);
            }
        }
    }

    @Test
    void a_bootstrap_connection_at_a_node_port_receives_its_pending_response_before_it_is_closed() throws Exception {
        MetadataResponseData topics = new MetadataResponseData();
        topics.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("t")
                        .setPartitions(
                                Collections.nCopies(1_000_000, new MetadataResponseData.MetadataResponsePartition())));
        byte[] large = Frames.response(12, 1, topics);
        try (ScriptedBroker node = echoing();
                ScriptedBroker bootstrap = ScriptedBroker.responding(
                        request -> request.correlationId() == 1 ? large : addressOfNode1(node, request));
                TestProxy proxy = TestProxy.of(bootstrap);
                Wire bootstrapping = proxy.connectToNode(1);
                Wire other = proxy.connect()) {
            bootstrapping.send(Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 1, 1));
            bootstrap.received();
            other.send(Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 2, 10));
            other.read();
            assertThat(bootstrapping.read()).isEqualTo(large);
            assertThat(bootstrapping.ended()).isTrue();
        }
    }

    @Test
    void a_port_in_use_is_reported_with_a_suggested_fix() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Integer> ports = List.of(taken.getLocalPort());
            assertThatThrownBy(() -> ProxyServer.start(
                            TestProxy.settings(),
                            TestProxy.HEAP,
                            List.of(TestProxy.cluster(
                                    "c",
                                    List.of(new HostPort("127.0.0.1", 1)),
                                    List.of(ports.get(0), TestProxy.freePorts(1).get(0)),
                                    Feature.NONE)),
                            new TlsReloader()))
                    .isInstanceOf(BindFailedException.class)
                    .hasMessageContaining("cluster c: cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .hasMessageContaining("free the port, or set listen");
        }
    }

    @Test
    void one_proxy_serves_two_clusters() throws Exception {
        List<Integer> first = TestProxy.freePorts(4);
        try (ScriptedBroker one = echoing();
                ScriptedBroker two = echoing()) {
            List<Integer> second = TestProxy.freePorts(4);
            try (ProxyServer server = ProxyServer.start(
                            TestProxy.settings(),
                            TestProxy.HEAP,
                            List.of(
                                    TestProxy.cluster("one", List.of(one.address()), first, Feature.NONE),
                                    TestProxy.cluster("two", List.of(two.address()), second, Feature.NONE)),
                            new TlsReloader());
                    Wire toOne = Wire.to(first.get(0));
                    Wire toTwo = Wire.to(second.get(0))) {
                assertServes(toOne, 1);
                assertServes(toTwo, 2);
                assertThat(one.received().correlationId()).isEqualTo(1);
                assertThat(two.received().correlationId()).isEqualTo(2);
                assertThat(server.sessionCount()).isEqualTo(2);
            }
        }
    }

    @Test
    void a_port_that_cannot_be_bound_is_reported_with_the_reason() throws Exception {
        // No machine has this address (RFC 5737).
        HostPort elsewhere = new HostPort("192.0.2.1", 19092);
        ClusterSettings cluster = new ClusterSettings(
                "c",
                ListenSettings.plain(
                        elsewhere,
                        new BrokerAddressing.AtPorts(new NodePorts.Automatic(elsewhere.port()), elsewhere.host(), 0)),
                UpstreamSettings.plain(List.of(new HostPort("127.0.0.1", 1))),
                0,
                Feature.NONE,
                RelayListener.NONE);
        try (LogCapture log = LogCapture.of(ClusterProxy.class);
                TlsReloader reloader = new TlsReloader()) {
            assertThatThrownBy(
                            () -> ProxyServer.start(TestProxy.settings(), TestProxy.HEAP, List.of(cluster), reloader))
                    .isInstanceOf(BindFailedException.class);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("assign requested address")
                    .doesNotContain("in use");
        }
    }
}
