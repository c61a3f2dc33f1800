package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.filter.ConnectionFailure;
import dev.topoxy.core.handshake.ClientHandshaker;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.limit.ConnectionQuota;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.session.SessionSettings;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the proxy that serves one Kafka cluster. It binds the cluster's ports, applies the connection limits to
 * new clients, and keeps track of their sessions.
 */
final class ClusterProxy {

    private static final Logger log = LoggerFactory.getLogger(ClusterProxy.class);
    private static final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofSeconds(10));
    private static final AtomicLong nextSession = new AtomicLong();

    private final ClusterSettings cluster;
    private final ClientHandshaker handshaker;
    private final ConnectionQuota.ClusterQuota clusterQuota;
    private final ConnectionMemory memory;
    private final ClusterResources resources;
    private final Set<Channel> handshaking = ConcurrentHashMap.newKeySet();
    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private final Listeners listeners;
    private volatile SessionSettings sessionSettings;

    /** The reason why the cluster no longer accepts connections. Null while it accepts them. */
    private volatile @Nullable CloseReason closing;

    ClusterProxy(
            ClusterSettings cluster,
            ConnectionQuota.ClusterQuota clusterQuota,
            ConnectionMemory memory,
            ClientHandshaker handshaker,
            SessionSettings sessionSettings,
            ClusterResources resources,
            EventLoop eventLoop) {
        this.cluster = cluster;
        this.clusterQuota = clusterQuota;
        this.memory = memory;
        this.handshaker = handshaker;
        this.sessionSettings = sessionSettings;
        this.resources = resources;
        listeners = new Listeners(cluster.name(), cluster.listen().address().host(), this::accept);
        AddressBook addresses = sessionSettings.addresses();
        addresses.onMoved(moved -> sessions.forEach(session -> session.closeIfMisdirected(moved)));
        var search = new ClusterSearch(addresses, sessionSettings.connector()::probe, sessions, eventLoop);
        addresses.onOtherCluster(search::request);
    }

    /**
     * Binds the brokers' ports, including those of brokers that are not known yet, and then the bootstrap port. In this
     * order, a client that can connect to the bootstrap port can also connect to the brokers' ports.
     *
     * @param replaced the clusters of the previous configuration, whose listening sockets this cluster may reuse; call
     *     {@link #takeOver} afterwards
     * @throws BindFailedException if a port cannot be bound; call {@link #stopAccepting} to close the ports that were
     *     bound
     */
    void bind(ServerBootstrap template, List<ClusterProxy> replaced) throws BindFailedException {
        List<Integer> ports = cluster.listen().access().ports();
        replaced.forEach(other -> listeners.inheritFrom(other.listeners));
        if (allowsUnboundPorts()) {
            Map<String, List<Integer>> unbound = listeners.bindPossible(template, ports);
            sessionSettings
                    .addresses()
                    .setUnboundPorts(
                            unbound.values().stream().flatMap(List::stream).toList());
            unbound.forEach((reason, those) -> log.warn(
                    "Cluster {}: cannot listen on ports {}: {}. Clients cannot connect to brokers with the"
                            + " corresponding node ids. Set brokers.ports to a free range.",
                    cluster.name(),
                    those,
                    reason));
        } else {
            listeners.bindAll(template, ports);
        }
        listeners.bindAll(template, List.of(cluster.listen().address().port()));
    }

    /**
     * Closes the sockets of replaced clusters if these sockets prevent this cluster from binding its ports. A wildcard
     * address and another address cannot be bound to the same port at the same time.
     */
    void closeConflicting(List<ClusterProxy> replaced) {
        List<Integer> ports = new ArrayList<>(cluster.listen().access().ports());
        ports.add(cluster.listen().address().port());
        replaced.stream()
                .filter(other -> listeners.conflictsWith(other.listeners, ports))
                .forEach(other -> other.listeners.close());
    }

    /** Rebinds the ports that {@link #closeConflicting} of another cluster has closed. */
    void reopen(ServerBootstrap template) {
        try {
            bind(template, List.of());
            takeOver();
        } catch (BindFailedException e) {
            log.error("{}. Then restart the proxy.", e.getMessage());
        }
    }

    /** Starts to accept connections, also on the sockets that other clusters used before. */
    void takeOver() {
        listeners.takeOver();
    }

    ClusterSettings settings() {
        return cluster;
    }

    AddressBook addresses() {
        return sessionSettings.addresses();
    }

    /**
     * Copies the Kafka cluster's id and broker addresses from the previous configuration, so that clients stay with the
     * same Kafka cluster. Copies nothing if the name or the bootstrap servers have changed.
     */
    void inheritCluster(List<ClusterProxy> replaced) {
        Set<HostPort> servers = Set.copyOf(cluster.upstream().bootstrapServers());
        replaced.stream()
                .filter(other -> other.cluster.name().equals(cluster.name()))
                .filter(other ->
                        servers.equals(Set.copyOf(other.cluster.upstream().bootstrapServers())))
                .forEach(other -> {
                    addresses().inherit(other.addresses());
                    resources
                            .brokerTls()
                            .ifPresent(tls -> other.resources.brokerTls().ifPresent(tls::inherit));
                });
    }

    /** Uses the TLS provider that a check has found. */
    void brokerChecked(CheckResult result) {
        resources.brokerTls().ifPresent(tls -> tls.apply(result));
    }

    /** Changes the limits for new connections. */
    void setLimits(int maxConnections, ClientLimits limits) {
        clusterQuota.setMax(maxConnections);
        sessionSettings = sessionSettings.withLimits(limits);
    }

    private boolean allowsUnboundPorts() {
        return cluster.listen().access() instanceof BrokerAddressing.AtPorts atPorts
                && atPorts.nodePorts().allowsUnboundPorts();
    }

    private void accept(Channel client, int port) {
        if (!admit(client, clusterQuota.tryAcquire())) {
            return;
        }
        Optional<ConnectionMemory.Lease> lease = memory.tryAcquire(resources.bytesPerConnection(), client::close);
        client.closeFuture().addListener(closed -> {
            clusterQuota.release();
            lease.ifPresent(ConnectionMemory.Lease::release);
            handshaking.remove(client);
        });
        if (lease.isEmpty()) {
            reject(client, "the heap for connections is used up: raise -Xmx");
            return;
        }
        handshaking.add(client);
        if (closing != null) {
            client.close();
            return;
        }
        handshaker.start(client, port, address -> tryAdmit(client, address), info -> {
            handshaking.remove(client);
            open(client, info, lease.get());
        });
    }

    /**
     * Applies the connection quota per address. Called before the TLS handshake. This prevents a client from using up
     * the cluster's quota with handshakes that it never completes.
     */
    private boolean tryAdmit(Channel client, InetAddress address) {
        if (!admit(client, clusterQuota.tryAcquireAddress(address))) {
            return false;
        }
        client.closeFuture().addListener(gone -> clusterQuota.releaseAddress(address));
        return true;
    }

    private boolean admit(Channel client, Optional<ConnectionQuota.Violation> violation) {
        violation.ifPresent(reached -> {
            SocketAddress address = client.remoteAddress();
            reject(client, reached.setting() + " of " + reached.max() + " is reached");
            warnings.warn(
                    cluster.name() + reached.setting(),
                    "Cluster {}: rejected a connection from {} because {} of {} is reached",
                    cluster.name(),
                    address,
                    reached.setting(),
                    reached.max());
        });
        return violation.isEmpty();
    }

    private void reject(Channel client, String reason) {
        sessionSettings.features().connectionFailed(ConnectionFailure.atProxy(reason));
        client.close();
        sessionSettings.listener().connectionRejected(CloseReason.Kind.TOO_MANY_CONNECTIONS);
    }

    private void open(Channel client, ClientInfo info, ConnectionMemory.Lease lease) {
        ConnectionId id = new ConnectionId(Long.toString(nextSession.incrementAndGet(), Character.MAX_RADIX));
        Session session = Session.open(id, client, info, sessionSettings, lease, sessions::remove);
        sessions.add(session);
        CloseReason reason = closing;
        if (!client.isOpen()) {
            sessions.remove(session);
        } else if (reason != null) {
            // The cluster stopped accepting connections during the handshake. The graceful shutdown may have finished
            // already, and would then never close this session.
            session.close(reason);
        }
    }

    void stopAccepting(CloseReason reason) {
        closing = reason;
        listeners.close();
    }

    /**
     * Closes all connections. Must be called before the event loops are shut down, because Netty does not close
     * connections that were accepted just before.
     */
    void closeConnections(CloseReason reason) {
        handshaking.forEach(Channel::close);
        sessions.forEach(session -> session.eventLoop().execute(() -> session.abort(reason)));
    }

    /** Releases the resources that connections use. Call this method after all connections are closed. */
    void closeResources() {
        resources.close();
    }

    Stream<Session> sessions() {
        return sessions.stream();
    }

    int sessionCount() {
        return sessions.size();
    }
}
