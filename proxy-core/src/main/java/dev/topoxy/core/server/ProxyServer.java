package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.broker.BrokerConnector;
import dev.topoxy.core.broker.BrokerHandshake;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.broker.LoopGuard;
import dev.topoxy.core.broker.OwnListeners;
import dev.topoxy.core.broker.UpstreamException;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.handshake.ClientHandshaker;
import dev.topoxy.core.limit.AggregationBudget;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.limit.ConnectionQuota;
import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.session.SessionSettings;
import dev.topoxy.core.tls.TlsFileException;
import dev.topoxy.core.tls.TlsReloader;
import dev.topoxy.core.wire.SpareBuffers;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A running proxy for one or more Kafka clusters. The connections of all clusters share one group of event loops. */
public final class ProxyServer implements AutoCloseable {

    private static final CloseReason SHUTDOWN = new CloseReason(CloseReason.Kind.SHUTDOWN, "the proxy is stopping");
    private static final CloseReason RECONFIGURED =
            new CloseReason(CloseReason.Kind.SHUTDOWN, "the configuration of the cluster has changed");

    private final RelaySettings relay;
    private final BrokerTlsOwners tlsOwners;
    private final CredentialsOwners credentialsOwners;
    private final EventLoopGroup eventLoops;
    private final StallDetector stalls;
    private final ServerBootstrap listeners;
    private final OwnListeners ownListeners = new OwnListeners();
    private final Bootstrap brokerConnections;
    private final ConnectionQuota quota;
    private final RelayHeap heap;
    private final ConnectionMemory connectionMemory;
    private final AggregationBudget aggregationBudget;
    private final DirectMemory directMemory =
            new DirectMemory(SpareBuffers::heldDirectMemory, PlatformDependent.maxDirectMemory());

    /** The clusters that accept connections. */
    private volatile List<ClusterProxy> clusters = List.of();

    /** All clusters with connections, including those that the configuration no longer contains. */
    private final Set<ClusterProxy> open = ConcurrentHashMap.newKeySet();

    /** Threads that drain removed clusters. */
    private final ExecutorService background = Executors.newCachedThreadPool(new DefaultThreadFactory("drain", true));

    private ProxyServer(
            RelaySettings relay, RelayHeap heap, BrokerTlsOwners tlsOwners, CredentialsOwners credentialsOwners) {
        this.relay = relay;
        this.heap = heap;
        this.tlsOwners = tlsOwners;
        this.credentialsOwners = credentialsOwners;
        connectionMemory = new ConnectionMemory(heap.connections());
        Transport transport = ClassPreloader.transport();
        int threads = relay.eventLoopThreads() > 0
                ? relay.eventLoopThreads()
                : Runtime.getRuntime().availableProcessors();
        eventLoops = transport.eventLoops(threads);
        listeners = transport.listeners(eventLoops, relay.tcp()).handler(ownListeners);
        brokerConnections = transport.brokerConnections(relay.tcp(), relay.connectTimeout());
        quota = new ConnectionQuota(relay.limits());
        aggregationBudget = new AggregationBudget(relay.limits().queuedMaxRequestBytes());
        stalls = new StallDetector(eventLoops, this::stalled);
    }

    private void stalled(Duration length) {
        open.forEach(cluster -> Feature.guarded(cluster.settings().features()).relayStalled(length));
    }

    /**
     * Binds all listeners and starts to accept clients. Leaves nothing running if it throws an exception.
     *
     * @param reloader watcher of the key files; the caller closes it
     * @throws BindFailedException if a listener cannot be bound
     * @throws UpstreamException if the proxy cannot get a token for its login to the brokers
     * @throws TlsFileException if a key file cannot be used
     */
    public static ProxyServer start(
            RelaySettings relay, RelayHeap heap, List<ClusterSettings> clusters, TlsReloader reloader)
            throws BindFailedException, TlsFileException, UpstreamException {
        return start(
                relay,
                heap,
                clusters,
                new BrokerTlsOwners(reloader, relay.handshakeTimeout()),
                new CredentialsOwners(),
                Map.of());
    }

    /**
     * Starts a proxy whose brokers have been checked, so that its first connections use the TLS provider that they need.
     *
     * @param tlsOwners lets the relay share its TLS for brokers with Topoxy's own clients
     * @param credentialsOwners does the same for its SASL credentials
     * @param checked the results of a {@link BrokerCheck}, by the name of the cluster
     */
    public static ProxyServer start(
            RelaySettings relay,
            RelayHeap heap,
            List<ClusterSettings> clusters,
            BrokerTlsOwners tlsOwners,
            CredentialsOwners credentialsOwners,
            Map<String, CheckResult> checked)
            throws BindFailedException, TlsFileException, UpstreamException {
        ProxyServer server = new ProxyServer(relay, heap, tlsOwners, credentialsOwners);
        server.directMemory.onLow(new LoadShedding(server::sessions, server.directMemory)::shed);
        try {
            Update update = server.prepare(clusters, relay.limits());
            for (ClusterProxy cluster : update.added) {
                Optional.ofNullable(checked.get(cluster.settings().name())).ifPresent(cluster::brokerChecked);
            }
            update.commit(Duration.ZERO);
            return server;
        } catch (BindFailedException | TlsFileException | UpstreamException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Prepares a replacement of the clusters: loads keys, logs in and binds ports. Clients notice nothing until the
     * update is committed. Only one update may be open at a time.
     *
     * @param limits limits for new connections
     * @throws BindFailedException if a listener cannot be bound
     * @throws UpstreamException if the proxy cannot get a token for its login to the brokers
     * @throws TlsFileException if a key file cannot be used
     */
    public Update prepare(List<ClusterSettings> settings, ClientLimits limits)
            throws BindFailedException, TlsFileException, UpstreamException {
        Update update = new Update(settings, limits);
        try {
            update.prepare();
            return update;
        } catch (BindFailedException | TlsFileException | UpstreamException | RuntimeException e) {
            update.close();
            throw e;
        }
    }

    /**
     * A prepared replacement of the clusters. If the update is closed without a commit, the running clusters stay as
     * they were.
     */
    public final class Update implements AutoCloseable {
        private final List<ClusterSettings> settings;
        private final ClientLimits limits;
        private final List<ClusterProxy> next = new ArrayList<>();
        private final List<ClusterProxy> added = new ArrayList<>();
        private final List<ClusterProxy> removed = new ArrayList<>(clusters);
        private boolean committed;

        private Update(List<ClusterSettings> settings, ClientLimits limits) {
            this.settings = settings;
            this.limits = limits;
        }

        private void prepare() throws BindFailedException, TlsFileException, UpstreamException {
            for (ClusterSettings cluster : settings) {
                Optional<ClusterProxy> running = clusters.stream()
                        .filter(each -> each.settings().isCompatibleWith(cluster))
                        .findFirst();
                if (running.isPresent()) {
                    next.add(running.get());
                    removed.remove(running.get());
                } else {
                    ClusterProxy created = create(cluster, limits);
                    next.add(created);
                    added.add(created);
                }
            }
            added.forEach(each -> each.closeConflicting(removed));
            for (ClusterProxy each : added) {
                each.bind(listeners, removed);
            }
        }

        /**
         * Switches to the new clusters. A cluster whose settings are unchanged, apart from its limits, keeps running.
         * Clusters that were changed or removed stop accepting connections, and their existing connections are closed
         * gracefully in the background.
         *
         * @param deadline time that the connections of removed clusters have to finish
         */
        public void commit(Duration deadline) {
            committed = true;
            added.forEach(each -> each.inheritCluster(removed));
            clusters = next;
            for (int i = 0; i < next.size(); i++) {
                next.get(i).setLimits(settings.get(i).maxConnections(), limits);
            }
            quota.setLimits(limits);
            aggregationBudget.setTotal(limits.queuedMaxRequestBytes());
            added.forEach(ClusterProxy::takeOver);
            if (!removed.isEmpty()) {
                removed.forEach(each -> each.stopAccepting(RECONFIGURED));
                background.execute(() -> drain(removed, deadline));
            }
        }

        @Override
        public void close() {
            if (!committed) {
                added.forEach(each -> each.stopAccepting(RECONFIGURED));
                added.forEach(ProxyServer.this::close);
                removed.forEach(each -> each.reopen(listeners));
            }
        }
    }

    private void drain(List<ClusterProxy> removed, Duration deadline) {
        try {
            new Drain(
                            new DrainSettings(Duration.ZERO, deadline),
                            () -> removed.stream()
                                    .flatMap(ClusterProxy::sessions)
                                    .toList(),
                            RECONFIGURED)
                    .run(() -> {});
        } catch (InterruptedException e) {
            // The proxy is stopping and closes the connections now.
        }
        removed.forEach(this::close);
    }

    private void close(ClusterProxy cluster) {
        cluster.closeConnections(RECONFIGURED);
        cluster.closeResources();
        open.remove(cluster);
    }

    private ClusterProxy create(ClusterSettings cluster, ClientLimits limits)
            throws TlsFileException, UpstreamException {
        ListenSettings listen = cluster.listen();
        var addresses = new AddressBook(cluster.name(), cluster.upstream().bootstrapServers(), listen.access());
        ClusterResources resources = ClusterResources.open(cluster, relay, tlsOwners, credentialsOwners, addresses);
        BrokerHandshake.Steps brokerHandshake = new BrokerHandshake.Steps(
                resources.brokerTls(),
                resources.login(),
                cluster.upstream().sendsProxyHeader(),
                relay.handshakeTimeout());
        Feature features = Feature.guarded(cluster.features());
        ClientHandshaker clientHandshaker = new ClientHandshaker(
                cluster.name(),
                listen.access(),
                resources.clientTls(),
                listen.proxyHeaders(),
                relay.handshakeTimeout(),
                cluster.listener(),
                features);
        addresses.onClusterId(features::clusterIdReported);
        ClusterProxy created = new ClusterProxy(
                cluster,
                quota.clusterQuota(cluster.maxConnections()),
                connectionMemory,
                clientHandshaker,
                new SessionSettings(
                        cluster.name(),
                        addresses,
                        features,
                        limits,
                        relay.handshakeTimeout(),
                        directMemory,
                        aggregationBudget,
                        heap.requests(),
                        heap.observers(),
                        new BrokerConnector(
                                brokerConnections,
                                resources.resolver(),
                                brokerHandshake,
                                addresses.failures(),
                                new LoopGuard(ownListeners, listen::advertises),
                                cluster.listener()),
                        cluster.listener()),
                resources,
                eventLoops.next());
        open.add(created);
        return created;
    }

    /**
     * Closes connections gracefully. Blocks until no connection is left, or until shortly after the deadline. Call
     * {@link #close} afterwards to close the remaining connections.
     */
    public void drain(DrainSettings settings) throws InterruptedException {
        new Drain(settings, this::sessions, SHUTDOWN)
                .run(() -> clusters.forEach(cluster -> cluster.stopAccepting(SHUTDOWN)));
    }

    List<Session> sessions() {
        return open.stream().flatMap(ClusterProxy::sessions).toList();
    }

    /** Returns the number of open client connections that have completed their handshake. */
    public int sessionCount() {
        return open.stream().mapToInt(ClusterProxy::sessionCount).sum();
    }

    /** Returns what is known about the brokers of the cluster with this name. Can be called from any thread. */
    public Optional<AddressBook> addresses(String cluster) {
        return clusters.stream()
                .filter(each -> each.settings().name().equals(cluster))
                .findFirst()
                .map(ClusterProxy::addresses);
    }

    /** Returns whether a broker of this cluster has responded since the last call, on a connection that is still open. */
    public boolean getAndResetBrokerActivity(String cluster) {
        return clusters.stream()
                .filter(each -> each.settings().name().equals(cluster))
                .flatMap(ClusterProxy::sessions)
                .map(Session::getAndResetBrokerActivity)
                .reduce(false, Boolean::logicalOr);
    }

    /** Returns the detector for event loops that are late with their work. */
    public StallDetector stalls() {
        return stalls;
    }

    /** Returns the direct memory that the buffers of all connections share. */
    public DirectMemory directMemory() {
        return directMemory;
    }

    /** Returns the memory budget for partly received requests, which all clusters share. */
    public AggregationBudget aggregationBudget() {
        return aggregationBudget;
    }

    private void awaitBackground() {
        try {
            background.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops accepting clients and closes all connections. Returns when the event loops have terminated. */
    @Override
    public void close() {
        clusters.forEach(cluster -> cluster.stopAccepting(SHUTDOWN));
        background.shutdownNow();
        awaitBackground();
        open.forEach(cluster -> cluster.closeConnections(SHUTDOWN));
        eventLoops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        open.forEach(ClusterProxy::closeResources);
        open.clear();
    }
}
