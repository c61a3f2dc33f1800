package dev.topoxy.testkit.proxy;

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
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.DropReason;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.telemetry.TelemetryFilters;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import dev.topoxy.monitor.observe.telemetry.TelemetryPipeline;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** A proxy in this JVM that collects metrics every second. */
public final class CollectingProxy implements ProxyUnderTest, TelemetryListener {

    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final TcpTimeouts TCP =
            new TcpTimeouts(Duration.ofMinutes(1), Duration.ofSeconds(10), 3, Duration.ZERO, Duration.ofMinutes(1));
    private static final ClientLimits LIMITS =
            new ClientLimits(100 << 20, 0, 0, 64 << 20, 1000, Duration.ofSeconds(30), Duration.ZERO);

    private final HostPort listen = new HostPort("127.0.0.1", FreePorts.consecutive(ProxyProcess.PORTS));
    private final TlsReloader tls = new TlsReloader();
    private final Map<DropReason, AtomicLong> dropped = new ConcurrentHashMap<>();
    private final LongAdder stored = new LongAdder();
    private final TestFilters topologies;
    private final HeapShare share = HeapShare.ofBytes(20 << 20);
    private final TelemetryPipeline telemetry;
    private final ProxyServer server;

    /** Starts a proxy that, as by default, requests no metrics from the threads of Kafka Streams. */
    public CollectingProxy(String bootstrapServers) throws Exception {
        this(bootstrapServers, TelemetrySettings.DEFAULT.readsStoreGauges());
    }

    public CollectingProxy(String bootstrapServers, boolean readsStoreGauges) throws Exception {
        topologies = TestFilters.open(TopologyDescriptionSettings.memory(), Optional.empty());

        var settings = new TelemetrySettings(INTERVAL, List.of(), readsStoreGauges, true, Optional.empty());
        telemetry = new TelemetryPipeline("main", settings, share, HeapShare.unlimited(), this, TaskRunner.SYSTEM);
        GroupRegistry members = new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system());
        server = ProxyServer.start(
                new RelaySettings(Duration.ofSeconds(10), Duration.ofSeconds(10), 2, TCP, LIMITS),
                new RelayHeap(HeapShare.unlimited(), new DecodeBudget(HeapShare.unlimited()), HeapShare.unlimited()),
                List.of(new ClusterSettings(
                        "main",
                        ListenSettings.plain(
                                listen,
                                new BrokerAddressing.AtPorts(new NodePorts.Automatic(listen.port()), listen.host(), 0)),
                        UpstreamSettings.plain(Stream.of(bootstrapServers.split(",", -1))
                                .map(HostPort::parse)
                                .toList()),
                        0,
                        Feature.inOrder(List.of(
                                members,
                                topologies,
                                new TelemetryFilters(settings, this),
                                telemetry.feature(members::mayHaveMember))),
                        RelayListener.NONE)),
                tls);
    }

    /** Returns the heap that the metrics use, in bytes. */
    public long heapUsed() {
        return share.used();
    }

    public LiveMetrics metrics() {
        return telemetry.metrics();
    }

    public boolean hasVerifiedClients() {
        return !telemetry.exchange().clients().fingerprints().isEmpty();
    }

    public long stored() {
        return stored.sum();
    }

    public long dropped(DropReason reason) {
        return dropped.getOrDefault(reason, new AtomicLong()).get();
    }

    @Override
    public void pushStored(long nanos) {
        stored.increment();
    }

    @Override
    public void pushDropped(DropReason reason) {
        dropped.computeIfAbsent(reason, unknown -> new AtomicLong()).incrementAndGet();
    }

    @Override
    public String bootstrap() {
        return listen.toString();
    }

    @Override
    public void close() {
        server.close();
        telemetry.close();
        topologies.close();
        tls.close();
    }
}
