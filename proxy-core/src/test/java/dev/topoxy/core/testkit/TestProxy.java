package dev.topoxy.core.testkit;

import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.server.ProxyServer;
import dev.topoxy.core.server.RelayHeap;
import dev.topoxy.core.server.RelaySettings;
import dev.topoxy.core.server.TcpTimeouts;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.core.tls.ClientAuthentication;
import dev.topoxy.core.tls.ServerTlsSettings;
import dev.topoxy.core.tls.TlsReloader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** A proxy for one cluster, with ports for the nodes 0 to 2. */
public final class TestProxy implements AutoCloseable {

    public static final int MAX_REQUEST_BYTES = 104_857_600;

    /** Default limits of the product. */
    public static final ClientLimits LIMITS =
            new ClientLimits(MAX_REQUEST_BYTES, 0, 0, 64 << 20, 1000, Duration.ofSeconds(30), Duration.ZERO);

    /** The heap of all proxies in this JVM. */
    public static final RelayHeap HEAP = new RelayHeap(
            HeapShare.ofBytes(200 << 20), new DecodeBudget(HeapShare.ofBytes(160 << 20)), HeapShare.ofBytes(1 << 20));

    /** Each test uses another cluster name, because log messages are limited per cluster. */
    private static final AtomicInteger clusters = new AtomicInteger();

    /** Maven runs tests in two JVMs. Each has a separate range, because ports are bound some time after the check. */
    private static final int PORT_RANGE = 4_000;

    private static final int FIRST_PORT = 11_000 + PORT_RANGE * (Integer.getInteger("test.fork", 0) % 2);

    private static int nextPort = ThreadLocalRandom.current().nextInt(PORT_RANGE);

    private final ProxyServer server;
    private final List<Integer> ports;
    private final TlsReloader reloader;

    private TestProxy(ProxyServer server, List<Integer> ports, TlsReloader reloader) {
        this.server = server;
        this.ports = ports;
        this.reloader = reloader;
    }

    public static TestProxy of(ScriptedBroker broker, Filter<?, ?>... filters) throws IOException {
        return of(List.of(broker.address()), connection -> List.of(filters));
    }

    public static TestProxy of(List<HostPort> bootstrapServers, Feature filters) throws IOException {
        return of(bootstrapServers, filters, RelayListener.NONE);
    }

    public static TestProxy of(List<HostPort> bootstrapServers, Feature filters, RelayListener listener)
            throws IOException {
        List<Integer> ports = freePorts(4);
        return start(settings(), cluster(nextName(), bootstrapServers, ports, filters, listener), ports);
    }

    /**
     * Starts a proxy with other cluster settings. The function receives the settings of {@link #cluster} and returns
     * changed ones.
     */
    public static TestProxy with(
            HostPort bootstrapServer,
            Duration handshakeTimeout,
            BiFunction<ClusterSettings, List<Integer>, ClusterSettings> change,
            Filter<?, ?>... filters)
            throws IOException {
        List<Integer> ports = freePorts(4);
        ClusterSettings plain = cluster(nextName(), List.of(bootstrapServer), ports, connection -> List.of(filters));
        return start(settings(handshakeTimeout, LIMITS), change.apply(plain, ports), ports);
    }

    /** Starts a proxy that clients connect to with {@link TlsFixture#connect}. */
    public static TestProxy withTls(ScriptedBroker broker, TlsFixture fixture) throws IOException {
        ServerTlsSettings tls = fixture.server(
                fixture.pem("proxy", fixture.ca.issue("CN=proxy")),
                ClientAuthentication.NONE,
                ServerTlsSettings.DEFAULT_PRINCIPAL_MAPPING_RULES);
        return with(
                broker.address(),
                Duration.ofMinutes(1),
                (cluster, ports) -> new ClusterSettings(
                        cluster.name(),
                        new ListenSettings(
                                cluster.listen().address(),
                                cluster.listen().access(),
                                Optional.of(tls),
                                ProxyProtocolPolicy.OFF),
                        cluster.upstream(),
                        cluster.maxConnections(),
                        cluster.features(),
                        cluster.listener()));
    }

    private static TestProxy start(RelaySettings settings, ClusterSettings cluster, List<Integer> ports)
            throws IOException {
        TlsReloader reloader = new TlsReloader();
        return new TestProxy(ProxyServer.start(settings, HEAP, List.of(cluster), reloader), ports, reloader);
    }

    private static String nextName() {
        return "test-" + clusters.incrementAndGet();
    }

    /** Starts a proxy with other client limits. */
    public static TestProxy limited(ScriptedBroker broker, ClientLimits limits, Filter<?, ?>... filters)
            throws IOException {
        return limited(broker, limits, (cluster, ports) -> cluster, filters);
    }

    /** Starts a proxy with other client limits and cluster settings; see {@link #with}. */
    public static TestProxy limited(
            ScriptedBroker broker,
            ClientLimits limits,
            BiFunction<ClusterSettings, List<Integer>, ClusterSettings> change,
            Filter<?, ?>... filters)
            throws IOException {
        List<Integer> ports = freePorts(4);
        ClusterSettings plain = cluster(nextName(), List.of(broker.address()), ports, connection -> List.of(filters));
        return start(settings(Duration.ofMinutes(1), limits), change.apply(plain, ports), ports);
    }

    /** Starts a proxy with the given number of event loops. The others have one. */
    public static TestProxy withEventLoops(int count, ScriptedBroker broker) throws IOException {
        List<Integer> ports = freePorts(4);
        return start(
                settings(Duration.ofMinutes(1), LIMITS, count),
                cluster(nextName(), List.of(broker.address()), ports, Feature.NONE),
                ports);
    }

    public static RelaySettings settings() {
        return settings(Duration.ofMinutes(1), LIMITS);
    }

    private static RelaySettings settings(Duration handshakeTimeout, ClientLimits limits) {
        return settings(handshakeTimeout, limits, 1);
    }

    private static RelaySettings settings(Duration handshakeTimeout, ClientLimits limits, int eventLoops) {
        TcpTimeouts tcp = new TcpTimeouts(
                Duration.ofSeconds(60), Duration.ofSeconds(10), 3, Duration.ZERO, Duration.ofSeconds(60));
        return new RelaySettings(Duration.ofMinutes(1), handshakeTimeout, eventLoops, tcp, limits);
    }

    /** Returns settings of a cluster. The first port is for the bootstrap listener and the others are for the nodes. */
    public static ClusterSettings cluster(
            String name, List<HostPort> bootstrapServers, List<Integer> ports, Feature filters) {
        return cluster(name, bootstrapServers, ports, filters, RelayListener.NONE);
    }

    private static ClusterSettings cluster(
            String name,
            List<HostPort> bootstrapServers,
            List<Integer> ports,
            Feature filters,
            RelayListener listener) {
        SortedMap<Integer, Integer> nodes = new TreeMap<>();
        for (int i = 1; i < ports.size(); i++) {
            nodes.put(i - 1, ports.get(i));
        }
        return new ClusterSettings(
                name,
                ListenSettings.plain(
                        new HostPort("127.0.0.1", ports.get(0)),
                        new BrokerAddressing.AtPorts(new NodePorts.Explicit(nodes), "127.0.0.1", 0)),
                UpstreamSettings.plain(bootstrapServers),
                0,
                filters,
                listener);
    }

    /** Returns ports that no other test has been given recently, and that the system does not assign to any socket. */
    public static synchronized List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tried = 0; ports.size() < count; tried++) {
            if (tried == PORT_RANGE) {
                throw new IOException("Fewer than " + count + " ports from " + FIRST_PORT + " on are free");
            }
            int port = FIRST_PORT + (nextPort++ % PORT_RANGE);
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                ports.add(probe.getLocalPort());
            } catch (BindException e) {
                // Another program uses the port.
            }
        }
        return ports;
    }

    public Wire connect() throws IOException {
        return Wire.to(ports.get(0));
    }

    public Wire connectToNode(int nodeId) throws IOException {
        return Wire.to(nodePort(nodeId));
    }

    public int port() {
        return ports.get(0);
    }

    public int nodePort(int nodeId) {
        return ports.get(nodeId + 1);
    }

    public ProxyServer server() {
        return server;
    }

    @Override
    public void close() {
        server.close();
        reloader.close();
    }
}
