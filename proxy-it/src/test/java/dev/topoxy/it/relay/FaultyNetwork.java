package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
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
import dev.topoxy.core.session.Session;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.core.wire.SpareBuffers;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.process.LiveObjects;
import dev.topoxy.testkit.process.OpenSockets;
import dev.topoxy.testkit.proxy.ProxyProcess;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/**
 * A proxy in this JVM, whose buffers and sockets can be counted, with faulty links on both sides.
 * <pre>
 * clients -> links -> proxy -> links -> brokers
 * </pre>
 */
final class FaultyNetwork implements AutoCloseable {

    private static final int MAX_REQUEST_BYTES = 100 << 20;
    private static final TcpTimeouts TCP =
            new TcpTimeouts(Duration.ofMinutes(1), Duration.ofSeconds(10), 3, Duration.ZERO, Duration.ofMinutes(1));
    private static final ClientLimits LIMITS =
            new ClientLimits(MAX_REQUEST_BYTES, 0, 0, 64 << 20, 1000, Duration.ofSeconds(30), Duration.ZERO);

    /** The class of scheduled tasks in event loops. */
    private static final String TIMER = "io.netty.util.concurrent.ScheduledFutureTask";

    private static final String SESSION = Session.class.getName();

    private final List<FaultyLink> toBrokers = new ArrayList<>();
    private final List<FaultyLink> toProxy = new ArrayList<>();
    private final ListAppender<ILoggingEvent> leaks = new ListAppender<>();
    private final TlsReloader tls = new TlsReloader();
    private final ProxyServer server;
    private final int port;
    private final int nodePort;
    private final long socketsBefore;
    private final long timersBefore;

    FaultyNetwork(KafkaCluster cluster) throws Exception {
        for (KafkaBroker broker : cluster.brokers()) {
            toBrokers.add(FaultyLink.before(broker));
        }
        port = FreePorts.consecutive(2 * ProxyProcess.PORTS);
        server = ProxyServer.start(
                new RelaySettings(Duration.ofSeconds(2), Duration.ofSeconds(10), 2, TCP, LIMITS),
                new RelayHeap(HeapShare.unlimited(), new DecodeBudget(HeapShare.unlimited()), HeapShare.unlimited()),
                List.of(settings(port, toBrokers)),
                tls);
        toProxy.add(FaultyLink.between(port + ProxyProcess.PORTS, port));
        for (KafkaBroker broker : cluster.brokers()) {
            int bound = nodePort(port, broker);
            toProxy.add(FaultyLink.between(bound + ProxyProcess.PORTS, bound));
        }
        nodePort = nodePort(port, cluster.broker());
        leaks.start();
        leakLogger().addAppender(leaks);
        socketsBefore = sockets();
        timersBefore = LiveObjects.count().of(TIMER);
    }

    private static ClusterSettings settings(int port, List<FaultyLink> links) {
        List<HostPort> servers =
                links.stream().map(link -> HostPort.parse(link.address())).toList();
        HostPort listen = new HostPort("127.0.0.1", port);
        BrokerAddressing access =
                new BrokerAddressing.AtPorts(new NodePorts.Automatic(port), listen.host(), ProxyProcess.PORTS);
        return new ClusterSettings(
                "faulty",
                ListenSettings.plain(listen, access),
                UpstreamSettings.plain(servers),
                0,
                Feature.NONE,
                RelayListener.NONE);
    }

    private static int nodePort(int bootstrapPort, KafkaBroker broker) {
        return bootstrapPort + 1 + broker.nodeId() % (ProxyProcess.PORTS - 1);
    }

    private static Logger leakLogger() {
        return (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    }

    /** Returns the bootstrap address for clients, which leads through the links. */
    String bootstrap() {
        return "127.0.0.1:" + (port + ProxyProcess.PORTS);
    }

    /** Returns the address of the first broker, with links on both sides of the proxy. */
    String firstBroker() {
        return "127.0.0.1:" + (nodePort + ProxyProcess.PORTS);
    }

    List<FaultyLink> toBrokers() {
        return toBrokers;
    }

    List<FaultyLink> toProxy() {
        return toProxy;
    }

    int sessions() {
        return server.sessionCount();
    }

    /** Returns the bytes of the proxy's buffers in use. */
    static long bufferBytes() {
        return SpareBuffers.usedDirectMemory() + PooledByteBufAllocator.DEFAULT.pinnedHeapMemory();
    }

    /** Waits until all clients have disconnected and the proxy has released all of their resources. */
    void awaitNothingLeft() {
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            assertThat(server.sessionCount()).as("sessions").isZero();
            assertThat(bufferBytes()).as("bytes in buffers").isZero();
            assertThat(connections()).as("connections").isZero();
            assertThat(sockets()).as("sockets").isLessThanOrEqualTo(socketsBefore);
        });
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            LiveObjects now = LiveObjects.count();
            assertThat(now.of(TIMER)).as("timers").isLessThanOrEqualTo(timersBefore);
            assertThat(now.of(SESSION)).as("session objects").isZero();
        });
        // The detector reports leaks when a buffer is allocated after a garbage collection, which counting the objects
        // has caused.
        PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
        assertThat(leaks.list).as("leaks").isEmpty();
    }

    /** Counts the sockets that may belong to the proxy or to the links before it. */
    private long sockets() throws IOException {
        Set<Integer> brokerLinks = toBrokers.stream()
                .map(link -> HostPort.parse(link.address()).port())
                .collect(Collectors.toSet());
        return OpenSockets.countInThisJvm(
                each -> brokerLinks.contains(each) || (each >= port && each < port + 2 * ProxyProcess.PORTS));
    }

    private int connections() {
        return Stream.of(toBrokers, toProxy)
                .flatMap(List::stream)
                .mapToInt(FaultyLink::connections)
                .sum();
    }

    @Override
    public void close() throws IOException {
        leakLogger().detachAppender(leaks);
        server.close();
        tls.close();
        for (FaultyLink link : toProxy) {
            link.close();
        }
        for (FaultyLink link : toBrokers) {
            link.close();
        }
    }
}
