package dev.topoxy.core.address;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of one cluster's brokers, learned from responses, and the proxy addresses that clients use instead.
 * Thread-safe. Looking up a known address takes one map access and no lock.
 */
public final class AddressBook implements AddressMap {

    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);

    private final String clusterName;
    private final List<HostPort> bootstrapServers;
    private final BrokerAddressing access;
    private final Set<Integer> nodePorts;

    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final List<Consumer<NodeMoved>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger nextServer = new AtomicInteger();

    /** Node ids by port. Modified only while holding the lock of this map. */
    private final Map<Integer, Integer> nodeByPort = new ConcurrentHashMap<>();

    private volatile Set<Integer> unboundPorts = Set.of();

    private volatile @Nullable String clusterId;
    private volatile Consumer<String> clusterIdListener = id -> {};
    private boolean clusterIdChangeReported;

    /**
     * Event for a broker whose address has become known or has changed.
     *
     * @param nodeId the broker's node id
     * @param before the previous address; empty if it was unknown and clients were connected to bootstrap servers
     *     instead
     * @param now the current address
     */
    public record NodeMoved(int nodeId, Optional<HostPort> before, HostPort now) {}

    /** A node's broker address and its address for clients. The latter is empty if the node has no port. */
    private record Node(HostPort broker, Optional<HostPort> client) {}

    /**
     * @param clusterName the cluster's name in the configuration, for log messages
     * @param bootstrapServers servers to connect to while a node's address is unknown; at least one
     * @param access ports or host names that clients use to reach the brokers
     * @throws IllegalArgumentException if there is no bootstrap server
     */
    public AddressBook(String clusterName, List<HostPort> bootstrapServers, BrokerAddressing access) {
        if (bootstrapServers.isEmpty()) {
            throw new IllegalArgumentException("cluster " + clusterName + " has no bootstrap server");
        }
        this.clusterName = clusterName;
        this.bootstrapServers = List.copyOf(bootstrapServers);
        this.access = access;
        nodePorts = Set.copyOf(access.ports());
    }

    @Override
    public Optional<HostPort> clientAddress(int nodeId, HostPort broker) {
        Node known = nodes.get(nodeId);
        if (known != null && known.broker.sameAs(broker)) {
            return known.client;
        }
        return learn(nodeId, broker).client;
    }

    private Node learn(int nodeId, HostPort broker) {
        synchronized (nodeByPort) {
            Node before = nodes.get(nodeId);
            Node now = new Node(broker, before == null ? assignAddress(nodeId) : before.client);
            nodes.put(nodeId, now);
            if (now.client.isPresent() && (before == null || !before.broker.sameAs(broker))) {
                // Listeners are called with the lock held. Otherwise, they could get two changes in reverse order.
                announce(
                        new NodeMoved(nodeId, Optional.ofNullable(before).map(Node::broker), broker), now.client.get());
            }
            return now;
        }
    }

    /** Passes the port of a node that is not running on to a running node with the same port. */
    @Override
    public void learnRunningNodes(int[] nodeIds) {
        if (!(access instanceof BrokerAddressing.AtPorts atPorts)) {
            return;
        }
        for (int nodeId : nodeIds) {
            Node known = nodes.get(nodeId);
            if (known == null || known.client.isEmpty()) {
                atPorts.nodePorts().portOf(nodeId).ifPresent(port -> reassignPort(port, nodeId, nodeIds));
            }
        }
    }

    private void reassignPort(int port, int nodeId, int[] running) {
        synchronized (nodeByPort) {
            Integer owner = nodeByPort.get(port);
            if (owner != null && Arrays.stream(running).noneMatch(each -> each == owner)) {
                log.info(
                        "Cluster {}: node {} takes over port {} from node {}, which is not running",
                        clusterName,
                        nodeId,
                        port,
                        owner);
                nodeByPort.put(port, nodeId);
                nodes.remove(owner);
                nodes.remove(nodeId);
            }
        }
    }

    /** Sets the ports that could not be bound. Clients must not be sent there. */
    public void setUnboundPorts(Collection<Integer> ports) {
        unboundPorts = Set.copyOf(ports);
    }

    /** Returns the address for clients. Called once per node id, so each problem is logged only once. */
    private Optional<HostPort> assignAddress(int nodeId) {
        if (access instanceof BrokerAddressing.AtPorts atPorts && !assignPort(nodeId, atPorts.nodePorts())) {
            return Optional.empty();
        }
        return access.clientAddress(nodeId);
    }

    private boolean assignPort(int nodeId, NodePorts ports) {
        OptionalInt port = ports.portOf(nodeId);
        if (port.isEmpty()) {
            log.warn("Cluster {}: node {} is not advertised: {}", clusterName, nodeId, ports.missingPortHint(nodeId));
            return false;
        }
        if (unboundPorts.contains(port.getAsInt())) {
            log.warn(
                    "Cluster {}: node {} is not advertised, because the proxy cannot listen on its port {}: {}",
                    clusterName,
                    nodeId,
                    port.getAsInt(),
                    ports.missingPortHint(nodeId));
            return false;
        }
        Integer assignedTo = nodeByPort.putIfAbsent(port.getAsInt(), nodeId);
        if (assignedTo != null && assignedTo != nodeId) {
            log.warn(
                    "Cluster {}: node {} is not advertised, because its port {} is already assigned to node {}: {}",
                    clusterName,
                    nodeId,
                    port.getAsInt(),
                    assignedTo,
                    ports.missingPortHint(nodeId));
            return false;
        }
        return true;
    }

    private void announce(NodeMoved moved, HostPort client) {
        log.info(
                "Cluster {}: node {} is advertised as {} for broker {}{}",
                clusterName,
                moved.nodeId(),
                client,
                moved.now(),
                moved.before().map(before -> ", previously " + before).orElse(""));
        for (Consumer<NodeMoved> listener : listeners) {
            listener.accept(moved);
        }
    }

    @Override
    public void learnClusterId(String id) {
        clusterIdListener.accept(id);
        String known = clusterId;
        if (id.equals(known)) {
            return;
        }
        synchronized (nodeByPort) {
            known = clusterId;
            clusterId = id;
            if (known == null || known.equals(id) || clusterIdChangeReported) {
                return;
            }
            clusterIdChangeReported = true;
        }
        log.warn(
                "Cluster {}: the cluster ID was {} and is now {}. Check that bootstrap servers {} all belong to"
                        + " the intended cluster",
                clusterName,
                known,
                id,
                bootstrapServers);
    }

    /** Sets the listener that gets the cluster id of each response that contains one. It must not block. */
    public void onClusterId(Consumer<String> listener) {
        clusterIdListener = listener;
    }

    /** Returns the cluster id from the latest response that contained one. */
    public Optional<String> knownClusterId() {
        return Optional.ofNullable(clusterId);
    }

    /**
     * Returns the node that a listener endpoint belongs to. Empty for the bootstrap endpoint, and for a port while its
     * node is unknown.
     */
    public Optional<Integer> nodeAt(ListenerEndpoint endpoint) {
        OptionalInt named = endpoint.node();
        return named.isPresent() ? Optional.of(named.getAsInt()) : Optional.ofNullable(nodeByPort.get(endpoint.port()));
    }

    /** Returns the broker that a listener endpoint belongs to, if its address is known. */
    public Optional<Broker> brokerAt(ListenerEndpoint endpoint) {
        return nodeAt(endpoint).flatMap(node -> brokerOf(node).map(address -> new Broker(node, address)));
    }

    /** Returns a node's broker address if it is known, even if clients cannot reach the node. */
    Optional<HostPort> brokerOf(int nodeId) {
        return Optional.ofNullable(nodes.get(nodeId)).map(Node::broker);
    }

    /**
     * Returns the broker addresses to try, in this order, for a client that connected to an endpoint. If the node's
     * address is known, it is the only one. Otherwise these are all bootstrap servers, starting with a different one on
     * each call.
     */
    public List<HostPort> candidates(ListenerEndpoint endpoint) {
        Optional<Broker> known = brokerAt(endpoint);
        if (known.isPresent()) {
            return List.of(known.get().address());
        }
        List<HostPort> servers = new ArrayList<>(bootstrapServers);
        Collections.rotate(servers, -Math.floorMod(nextServer.getAndIncrement(), servers.size()));
        return servers;
    }

    /**
     * Returns whether a client that connected to an endpoint may send all of its requests to the given broker. For the
     * bootstrap endpoint, this is true for any broker. For a node's endpoint, it is true only for that node.
     */
    public boolean leadsTo(ListenerEndpoint endpoint, HostPort broker) {
        boolean forOneNode = endpoint.node().isPresent() || nodePorts.contains(endpoint.port());
        return !forOneNode
                || brokerAt(endpoint)
                        .filter(known -> known.address().sameAs(broker))
                        .isPresent();
    }

    /** Learns the brokers' addresses from a response that is not forwarded to a client. */
    public void learn(MetadataResponseData metadata) {
        learnRunningNodes(metadata.brokers().stream()
                .mapToInt(MetadataResponseData.MetadataResponseBroker::nodeId)
                .toArray());
        for (MetadataResponseData.MetadataResponseBroker broker : metadata.brokers()) {
            clientAddress(broker.nodeId(), broker.host(), broker.port());
        }
        if (metadata.clusterId() != null) {
            learnClusterId(metadata.clusterId());
        }
    }

    /**
     * Registers a listener that is called when the address of a node that clients can reach becomes known or changes.
     * Existing connections for the node may then lead to another broker. The listener is called on the thread that
     * found the address, possibly the event loop of any connection, and in the order of the changes. It must not block
     * or throw.
     */
    public void onMoved(Consumer<NodeMoved> listener) {
        listeners.add(listener);
    }
}
