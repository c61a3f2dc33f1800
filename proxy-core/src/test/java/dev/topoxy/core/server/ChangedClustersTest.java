package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.tls.TlsReloader;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests changes of the clusters while the proxy runs. */
@Tag("long")
class ChangedClustersTest {

    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final TlsReloader reloader = new TlsReloader();
    private List<Integer> ports;
    private ScriptedBroker first;
    private ScriptedBroker second;

    @BeforeEach
    void startBrokers() throws IOException {
        ports = TestProxy.freePorts(4);
        first = startBroker();
        second = startBroker();
    }

    @AfterEach
    void stopBrokers() throws IOException {
        first.close();
        second.close();
        reloader.close();
    }

    /** Starts a broker that is also all other nodes of its cluster. */
    private static ScriptedBroker startBroker() throws IOException {
        CompletableFuture<HostPort> address = new CompletableFuture<>();
        ScriptedBroker broker = ScriptedBroker.responding(request -> {
            HostPort self = address.join();
            return BrokerResponses.to(request, Map.of(0, self, 1, self, 2, self));
        });
        address.complete(broker.address());
        return broker;
    }

    private ClusterSettings cluster(String name, ScriptedBroker broker, int firstPort) {
        return TestProxy.cluster(
                name, List.of(broker.address()), ports.subList(firstPort, firstPort + 2), Feature.NONE);
    }

    private ProxyServer start(ClusterSettings... clusters) throws IOException {
        return ProxyServer.start(TestProxy.settings(), TestProxy.HEAP, List.of(clusters), reloader);
    }

    /** Retries, because the first connection to the port of a node is closed when the node's address is found. */
    private static void awaitServed(int port) {
        await().ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            try (Wire client = Wire.to(port)) {
                return serves(client);
            }
        });
    }

    private static boolean serves(Wire client) throws IOException {
        client.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, 7, 1));
        return Frames.correlationId(client.read()) == 7;
    }

    @Test
    void a_connection_survives_if_its_cluster_is_unchanged() throws Exception {
        try (ProxyServer proxy = start(cluster("kept", first, 0), cluster("removed", first, 2));
                Wire kept = Wire.to(ports.get(0));
                Wire removed = Wire.to(ports.get(2))) {
            assertThat(serves(kept)).isTrue();
            assertThat(serves(removed)).isTrue();

            proxy.prepare(List.of(cluster("kept", first, 0)), TestProxy.LIMITS).commit(DEADLINE);

            assertThat(removed.ended()).isTrue();
            removed.close();
            assertThat(serves(kept)).isTrue();
            assertThatThrownBy(() -> Wire.to(ports.get(2))).isInstanceOf(IOException.class);
            await().until(() -> proxy.sessionCount() == 1);
        }
    }

    @Test
    void no_connection_is_refused_while_a_cluster_gets_other_brokers() throws Exception {
        try (ProxyServer proxy = start(cluster("main", first, 0))) {
            AtomicBoolean done = new AtomicBoolean();
            AtomicInteger refused = new AtomicInteger();
            Thread clients = new Thread(() -> {
                while (!done.get()) {
                    try {
                        Wire.to(ports.get(0)).close();
                    } catch (IOException e) {
                        refused.incrementAndGet();
                    }
                }
            });
            clients.start();
            for (int i = 0; i < 50; i++) {
                proxy.prepare(List.of(cluster("main", i % 2 == 0 ? second : first, 0)), TestProxy.LIMITS)
                        .commit(DEADLINE);
            }
            done.set(true);
            clients.join();
            assertThat(refused).hasValue(0);

            int before = second.accepted();
            proxy.prepare(List.of(cluster("main", second, 0)), TestProxy.LIMITS).commit(DEADLINE);
            try (Wire client = Wire.to(ports.get(0))) {
                assertThat(serves(client)).isTrue();
            }
            assertThat(second.accepted()).isGreaterThan(before);
        }
    }

    @Test
    void nothing_changes_if_a_port_is_in_use() throws Exception {
        try (ProxyServer proxy = start(cluster("main", first, 0));
                ServerSocket other = new ServerSocket(ports.get(3), 1, InetAddress.getLoopbackAddress());
                Wire client = Wire.to(ports.get(0))) {
            assertThat(other.isBound()).isTrue();
            assertThat(serves(client)).isTrue();

            assertThatThrownBy(() -> proxy.prepare(
                                    List.of(cluster("main", second, 0), cluster("new", first, 2)), TestProxy.LIMITS)
                            .commit(DEADLINE))
                    .isInstanceOf(BindFailedException.class)
                    .hasMessageContaining("127.0.0.1:" + ports.get(3));

            assertThat(serves(client)).isTrue();
            try (Wire next = Wire.to(ports.get(0))) {
                assertThat(serves(next)).isTrue();
            }
            assertThat(second.accepted()).isZero();
            assertThatThrownBy(() -> Wire.to(ports.get(2))).isInstanceOf(IOException.class);
        }
    }

    private ClusterSettings listeningOn(String host, ClusterSettings cluster) {
        int port = cluster.listen().address().port();
        return new ClusterSettings(
                cluster.name(),
                ListenSettings.plain(new HostPort(host, port), cluster.listen().access()),
                cluster.upstream(),
                cluster.maxConnections(),
                cluster.features(),
                cluster.listener());
    }

    /** The first change splits a cluster. One of the new ones can keep its sockets and the other cannot. */
    @Test
    void listeners_can_change_to_a_wildcard_address_and_back() throws Exception {
        ClusterSettings one = cluster("one", first, 0);
        ClusterSettings other = cluster("other", first, 2);
        SortedMap<Integer, Integer> nodes = new TreeMap<>(Map.of(0, ports.get(1), 1, ports.get(2), 2, ports.get(3)));
        ClusterSettings both = new ClusterSettings(
                "both",
                ListenSettings.plain(
                        one.listen().address(),
                        new BrokerAddressing.AtPorts(new NodePorts.Explicit(nodes), "127.0.0.1", 0)),
                one.upstream(),
                0,
                Feature.NONE,
                one.listener());
        try (ProxyServer proxy = start(both)) {
            for (String host : List.of("0.0.0.0", "127.0.0.1")) {
                proxy.prepare(List.of(one, listeningOn(host, other)), TestProxy.LIMITS)
                        .commit(DEADLINE);
                for (int port : ports) {
                    awaitServed(port);
                }
            }
        }
    }

    @Test
    void nothing_of_a_removed_cluster_stays_in_memory() throws Exception {
        List<WeakReference<Object>> removed = new ArrayList<>();
        try (ProxyServer proxy = start()) {
            for (int i = 0; i < 3; i++) {
                removed.add(new WeakReference<>(served(proxy)));
            }
            proxy.prepare(List.of(), TestProxy.LIMITS).commit(DEADLINE);
            await().until(() -> {
                System.gc();
                return removed.stream().allMatch(each -> each.get() == null);
            });
            assertThat(proxy.aggregationBudget().used()).isZero();
        }
    }

    /** Replaces the cluster and sends a request. Returns an object that only the cluster refers to. */
    private Object served(ProxyServer proxy) throws IOException {
        List<Filter<?, ?>> filters = new ArrayList<>();
        ClusterSettings cluster =
                TestProxy.cluster("main", List.of(first.address()), ports, connection -> List.copyOf(filters));
        proxy.prepare(List.of(cluster), TestProxy.LIMITS).commit(DEADLINE);
        try (Wire client = Wire.to(ports.get(0))) {
            assertThat(serves(client)).isTrue();
        }
        return filters;
    }

    @Test
    void changed_limits_apply_to_new_connections() throws Exception {
        try (ProxyServer proxy = start(cluster("main", first, 0));
                Wire client = Wire.to(ports.get(0))) {
            assertThat(serves(client)).isTrue();
            ClientLimits limits = new ClientLimits(
                    TestProxy.MAX_REQUEST_BYTES, 1, 0, 64 << 20, 1000, Duration.ofSeconds(30), Duration.ZERO);
            proxy.prepare(List.of(cluster("main", first, 0)), limits).commit(DEADLINE);

            try (Wire next = Wire.to(ports.get(0))) {
                assertThat(next.ended()).isTrue();
            }
            assertThat(serves(client)).isTrue();
        }
    }

    @Test
    void an_update_that_is_not_committed_changes_nothing() throws Exception {
        try (ProxyServer proxy = start(cluster("main", first, 0));
                Wire client = Wire.to(ports.get(0))) {
            assertThat(serves(client)).isTrue();
            try (ProxyServer.Update update = proxy.prepare(
                            List.of(cluster("main", second, 0), cluster("new", second, 2)), TestProxy.LIMITS);
                    Wire early = Wire.to(ports.get(2))) {
                early.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, 7, 1));
                awaitServed(ports.get(0));
            }

            assertThat(serves(client)).isTrue();
            assertThat(second.accepted()).isZero();
            assertThatThrownBy(() -> Wire.to(ports.get(2))).isInstanceOf(IOException.class);
        }
    }
}
