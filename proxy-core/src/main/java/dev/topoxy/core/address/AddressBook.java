package dev.topoxy.core.address;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds two addresses for each broker of one cluster: the broker's own address, and the address of the proxy that
 * clients use to reach that broker. The brokers' own addresses are learned from responses, through the
 * {@link ConnectionAddresses} of each connection.
 *
 * <p>Thread-safe. Looking up a known address takes one map access and no lock.
 */
public final class AddressBook {

    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);

    private final String clusterName;
    private final List<HostPort> bootstrapServers;
    private final BrokerAddressing access;
    private final Set<Integer> nodePorts;
    private final LongSupplier nanoClock;
    private final ConnectFailures failures;
    private final KnownCluster cluster;

    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final List<Consumer<NodeMoved>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger nextServer = new AtomicInteger();

    /** Node ids by port. Modified only while holding the lock of this map. */
    private final Map<Integer, Integer> nodeByPort = new ConcurrentHashMap<>();

    private volatile Set<Integer> unboundPorts = Set.of();

    /** The node ids in the latest response that listed the running brokers. Empty until such a response arrives. */
    private volatile int[] running = {};

    private volatile Consumer<String> clusterIdListener = id -> {};
    private volatile Runnable otherClusterListener = () -> {};

    /**
     * Event for a broker whose address has become known or has changed.
     *
     * @param nodeId the broker's node id
     * @param before the previous address; empty if it was unknown and clients were connected to bootstrap servers
     *     instead
     * @param now the current address
     */
    public record NodeMoved(int nodeId, Optional<HostPort> before, HostPort now) {}

    /**
     * A broker's own address, and the address that clients get for the broker. If the latter is {@link #withoutPort},
     * {@code problem} says why.
     */
    private record Node(HostPort broker, HostPort client, Optional<BrokerProblem> problem) {}

    /**
     * @param clusterName the cluster's name in the configuration, for log messages
     * @param bootstrapServers servers to connect to while a node's address is unknown; at least one
     * @param access ports or host names that clients use to reach the brokers
     * @throws IllegalArgumentException if there is no bootstrap server
     */
    public AddressBook(String clusterName, List<HostPort> bootstrapServers, BrokerAddressing access) {
        this(clusterName, bootstrapServers, access, System::nanoTime);
    }

    AddressBook(String clusterName, List<HostPort> bootstrapServers, BrokerAddressing access, LongSupplier nanoClock) {
        if (bootstrapServers.isEmpty()) {
            throw new IllegalArgumentException("cluster " + clusterName + " has no bootstrap server");
        }
        this.clusterName = clusterName;
        this.bootstrapServers = List.copyOf(bootstrapServers);
        this.access = access;
        this.nanoClock = nanoClock;
        nodePorts = Set.copyOf(access.ports());
        failures = new ConnectFailures(nanoClock);
        cluster = new KnownCluster(
                clusterName, this.bootstrapServers, failures, nanoClock, () -> otherClusterListener.run());
    }

    /**
     * Copies the cluster id and the running brokers from the address book of the previous configuration. Call this
     * method before any client connects.
     */
    public void inherit(AddressBook earlier) {
        if (earlier.knownClusterId().isPresent()) {
            cluster.inherit(earlier.cluster);
            running = earlier.running;
            earlier.runningNodes().forEach(node -> clientAddress(node.getKey(), node.getValue().broker));
        }
    }

    /** See {@link AddressMap#clientAddress(int, HostPort)}. */
    HostPort clientAddress(int nodeId, HostPort broker) {
        Node known = nodes.get(nodeId);
        if (known != null && known.broker.sameAs(broker)) {
            return known.client;
        }
        return learn(nodeId, broker).client;
    }

    private Node learn(int nodeId, HostPort broker) {
        synchronized (nodeByPort) {
            Node before = nodes.get(nodeId);
            Node now = before == null ? newNode(nodeId, broker) : new Node(broker, before.client, before.problem);
            nodes.put(nodeId, now);
            if (now.problem.isEmpty() && (before == null || !before.broker.sameAs(broker))) {
                // Listeners are called with the lock held. Otherwise, a listener could get two changes in reverse
                // order.
                announce(new NodeMoved(nodeId, Optional.ofNullable(before).map(Node::broker), broker), now.client);
            }
            return now;
        }
    }

    /**
     * Records which nodes are running. If the port of a running node is assigned to a node that is not running, the
     * running node takes over the port.
     */
    void learnRunningNodes(int[] nodeIds) {
        if (nodeIds.length > 0) {
            running = nodeIds;
        }
        if (!(access instanceof BrokerAddressing.AtPorts atPorts)) {
            return;
        }
        for (int nodeId : nodeIds) {
            Node known = nodes.get(nodeId);
            if (known == null || known.problem.isPresent()) {
                atPorts.nodePorts().portOf(nodeId).ifPresent(port -> reassignPort(port, nodeId, nodeIds));
            }
        }
    }

    private void reassignPort(int port, int nodeId, int[] runningIds) {
        synchronized (nodeByPort) {
            Integer owner = nodeByPort.get(port);
            if (owner != null && Arrays.stream(runningIds).noneMatch(each -> each == owner)) {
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

    /** Sets the ports that could not be bound. These ports are not advertised to clients. */
    public void setUnboundPorts(Collection<Integer> ports) {
        unboundPorts = Set.copyOf(ports);
    }

    /** Gives a node its address for clients. Called once per node id, so each problem is logged only once. */
    private Node newNode(int nodeId, HostPort broker) {
        Optional<String> obstacle = access instanceof BrokerAddressing.AtPorts atPorts
                ? assignPort(nodeId, atPorts.nodePorts(), nodeByPort)
                : Optional.empty();
        if (obstacle.isEmpty()) {
            return new Node(broker, access.clientAddress(nodeId).orElseThrow(), Optional.empty());
        }
        log.warn("Cluster {}: clients cannot reach node {}{}", clusterName, nodeId, obstacle.get());
        return new Node(broker, withoutPort(nodeId), Optional.of(missingPort(nodeId, obstacle.get())));
    }

    private static BrokerProblem missingPort(int nodeId, String obstacle) {
        return new BrokerProblem(BrokerProblem.Kind.NO_PORT, "Clients cannot reach node " + nodeId + obstacle + ".");
    }

    /**
     * Returns the address that clients get for a node without a port. Names under {@code .invalid} never resolve (RFC
     * 6761), so a client that needs the node reports this name in its error. If the node were omitted instead, a client
     * that asks all brokers, as for a list of groups, would take a part of the result for the whole.
     */
    private static HostPort withoutPort(int nodeId) {
        return new HostPort("topoxy-has-no-port-for-node-" + nodeId + ".invalid", 1);
    }

    /**
     * Assigns a port to a node. Returns empty on success. Otherwise, returns the reason and the fix, worded to follow
     * the text "Clients cannot reach node 1".
     */
    private Optional<String> assignPort(int nodeId, NodePorts ports, Map<Integer, Integer> owners) {
        OptionalInt port = ports.portOf(nodeId);
        String hint = ": " + ports.missingPortHint(nodeId);
        if (port.isEmpty()) {
            return Optional.of(hint);
        }
        if (unboundPorts.contains(port.getAsInt())) {
            return Optional.of(", because the proxy cannot listen on its port " + port.getAsInt() + hint);
        }
        return Optional.ofNullable(owners.putIfAbsent(port.getAsInt(), nodeId))
                .filter(owner -> owner != nodeId)
                .map(owner -> ", because its port " + port.getAsInt() + " is already assigned to node " + owner + hint);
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

    /**
     * Returns whether a connection may be used, when it reports its cluster for the first time.
     *
     * @param server the address that was used to connect
     * @param ipAddress the IP address that the connection leads to
     * @param connectedNanos when the connection was opened, by {@link #nanoTime}
     * @param listed the addresses of the brokers in the response
     */
    boolean admit(String clusterId, HostPort server, HostPort ipAddress, long connectedNanos, List<HostPort> listed) {
        synchronized (nodeByPort) {
            cluster.retainOthersAt(addressesOf(nodes.entrySet().stream()));
            return cluster.admit(new ClusterState.Sighting(
                    clusterId,
                    server,
                    bootstrapServers.contains(server),
                    ipAddress,
                    listed,
                    connectedNanos,
                    nanoTime()));
        }
    }

    long nanoTime() {
        return nanoClock.getAsLong();
    }

    /** Returns how many connections have reached the known cluster. If the number grows, that cluster responds. */
    public long admissions() {
        return cluster.admissions();
    }

    /**
     * Forgets the known cluster and its brokers, if a search has shown that it is gone. Call this method only if no open
     * connection has responded to the search.
     *
     * @param admissions the {@link #admissions} when the search began
     * @param responding the addresses at which a broker of any cluster has responded
     * @return whether the cluster was forgotten. If so, the caller must close all connections.
     */
    public boolean forgetClusterIfGone(long admissions, Collection<HostPort> responding) {
        synchronized (nodeByPort) {
            if (admissions != cluster.admissions() || !cluster.forgetIfGone(remainingBrokers(), responding)) {
                return false;
            }
            nodes.clear();
            nodeByPort.clear();
            running = new int[0];
            return true;
        }
    }

    void clusterIdReported(String clusterId) {
        clusterIdListener.accept(clusterId);
    }

    /**
     * Sets the listener that gets the cluster id whenever a response contains that id. Responses from a different
     * cluster are not reported. The listener must not block.
     */
    public void onClusterId(Consumer<String> listener) {
        clusterIdListener = listener;
    }

    /**
     * Sets the listener that is called whenever a client is kept from a different cluster that a bootstrap server leads
     * to. The listener must not block.
     */
    public void onOtherCluster(Runnable listener) {
        otherClusterListener = listener;
    }

    /**
     * Returns a number that changes when a different cluster first appears, and when clients move to one. A Kafka client
     * that was given the bootstrap servers before that may be connected to the wrong cluster.
     */
    public int generation() {
        return cluster.generation();
    }

    public List<HostPort> bootstrapServers() {
        return bootstrapServers;
    }

    /** Returns the id of the cluster that clients are connected to. Empty until a response has contained the id. */
    public Optional<String> knownClusterId() {
        return cluster.id();
    }

    /** Returns the recent failures to connect. Addresses that have failed come later in the {@link #candidates}. */
    public ConnectFailures failures() {
        return failures;
    }

    /** Returns the addresses of the brokers that were running when the cluster last listed them. */
    public List<HostPort> brokers() {
        return runningNodes().map(node -> node.getValue().broker).toList();
    }

    /** Returns the {@link #brokers} whose addresses no other cluster has taken over. */
    public List<HostPort> remainingBrokers() {
        return brokers().stream().filter(broker -> !cluster.isTakenOver(broker)).toList();
    }

    /** Returns whether the last connection to this address that reported a cluster has reported a different one. */
    public boolean leadsToOtherCluster(HostPort address) {
        return cluster.leadsElsewhere(address);
    }

    /** Returns the bootstrap servers and the addresses of these nodes. */
    private Set<HostPort> addressesOf(Stream<Map.Entry<Integer, Node>> some) {
        return Stream.concat(bootstrapServers.stream(), some.map(node -> node.getValue().broker))
                .collect(Collectors.toSet());
    }

    private Stream<Map.Entry<Integer, Node>> runningNodes() {
        Set<Integer> ids = Set.copyOf(Arrays.stream(running).boxed().toList());
        return nodes.entrySet().stream().filter(node -> ids.isEmpty() || ids.contains(node.getKey()));
    }

    /**
     * Returns the known reasons why clients cannot reach brokers. A problem only becomes known through a client's
     * connection.
     */
    public List<BrokerProblem> problems() {
        return Stream.of(
                        cluster.problemsAt(addressesOf(runningNodes())).stream(),
                        missingPorts().stream(),
                        failures.problems().stream())
                .flatMap(problems -> problems)
                .toList();
    }

    /** Returns a problem for each running node that has no port. */
    public List<BrokerProblem> missingPorts() {
        return runningNodes().flatMap(node -> node.getValue().problem.stream()).toList();
    }

    /** Returns a problem for each node that would have no port if these nodes were running. Assigns no port. */
    public List<BrokerProblem> missingPortsOf(List<Integer> nodeIds) {
        List<BrokerProblem> problems = new ArrayList<>();
        if (access instanceof BrokerAddressing.AtPorts atPorts) {
            Map<Integer, Integer> owners = new HashMap<>();
            nodeIds.forEach(nodeId -> assignPort(nodeId, atPorts.nodePorts(), owners)
                    .ifPresent(obstacle -> problems.add(missingPort(nodeId, obstacle))));
        }
        return problems;
    }

    /** Returns whether each node needs a port of its own, as opposed to a host name. */
    public boolean usesNodePorts() {
        return access instanceof BrokerAddressing.AtPorts;
    }

    /**
     * Returns the node that a listener endpoint belongs to. Empty for the bootstrap endpoint, and for a port that has
     * not been assigned to a node yet.
     */
    public Optional<Integer> nodeAt(ListenerEndpoint endpoint) {
        OptionalInt named = endpoint.node();
        return named.isPresent() ? Optional.of(named.getAsInt()) : Optional.ofNullable(nodeByPort.get(endpoint.port()));
    }

    /**
     * Returns the broker that a listener endpoint belongs to, if its address is known. An address that leads to another
     * cluster counts as unknown.
     */
    public Optional<Broker> brokerAt(ListenerEndpoint endpoint) {
        return nodeAt(endpoint)
                .flatMap(node -> brokerOf(node).map(address -> new Broker(node, address)))
                .filter(broker -> !cluster.leadsElsewhere(broker.address()));
    }

    /** Returns a node's broker address if it is known, even if clients cannot reach the node. */
    Optional<HostPort> brokerOf(int nodeId) {
        return Optional.ofNullable(nodes.get(nodeId)).map(Node::broker);
    }

    /**
     * Returns the broker addresses to try, in this order, for a client that connected to an endpoint. If the endpoint
     * belongs to a node whose address is known, the list contains only that address.
     *
     * <p>Otherwise, any broker will do. The list then has the bootstrap servers, followed by the known brokers. Until a
     * cluster is known, the servers have their configured order, so that all proxies choose the same cluster. After
     * that, each call starts with a different server. {@link KnownCluster#order} changes this order if an address has
     * led to a different cluster. Once a bootstrap server has left the cluster, a new client only gets the
     * bootstrap servers.
     */
    public List<HostPort> candidates(ListenerEndpoint endpoint) {
        Optional<Broker> known = brokerAt(endpoint);
        if (known.isPresent()) {
            return List.of(known.get().address());
        }
        List<HostPort> servers = new ArrayList<>(bootstrapServers);
        if (cluster.id().isPresent()) {
            Collections.rotate(servers, -Math.floorMod(nextServer.incrementAndGet(), servers.size()));
        }
        List<HostPort> preferred = new ArrayList<>(failures.failedLast(servers, server -> server));
        // If the node has an address here, that address has led to a different cluster. It is tried anyway, because
        // only a connection can show that the address leads to the right cluster again.
        nodeAt(endpoint).flatMap(this::brokerOf).ifPresent(address -> preferred.add(0, address));
        List<HostPort> brokers = new ArrayList<>(failures.failedLast(brokers(), broker -> broker));
        if (cluster.hasBeenLeft()) {
            brokers.removeIf(broker -> isStandIn(endpoint, broker));
        }
        return cluster.order(preferred, brokers);
    }

    /**
     * Returns whether a client would not know a broker without the proxy, because it has only connected to the bootstrap
     * endpoint. Such a broker may only stand in for bootstrap servers that are down. One that responds may lead to
     * another cluster.
     */
    public boolean isStandIn(ListenerEndpoint endpoint, HostPort broker) {
        return !isForOneNode(endpoint) && !bootstrapServers.contains(broker);
    }

    /**
     * Returns whether a bootstrap server has led to the known cluster, but its name resolves only to IP addresses at
     * which that cluster has never responded. No broker may {@linkplain #isStandIn stand in} for such a server, because
     * the name may belong to another cluster that is still starting.
     */
    public boolean isRepointed(HostPort server, List<HostPort> ipAddresses) {
        return cluster.isRepointed(server, ipAddresses);
    }

    private boolean isForOneNode(ListenerEndpoint endpoint) {
        return endpoint.node().isPresent() || nodePorts.contains(endpoint.port());
    }

    /**
     * Returns whether a client that connected to an endpoint may send all of its requests to the given broker. For the
     * bootstrap endpoint, this is true for any broker. For a node's endpoint, it is true only for that node.
     */
    public boolean leadsTo(ListenerEndpoint endpoint, HostPort broker) {
        return !isForOneNode(endpoint)
                || brokerAt(endpoint)
                        .filter(known -> known.address().sameAs(broker))
                        .isPresent();
    }

    /**
     * Returns whether a connection for an endpoint's node is known to lead to a different broker.
     *
     * @param broker the address that was used to connect
     * @param wasOfNode whether that address has been the node's during the life of the connection. The connection then
     *     only leads to a different broker if another node has that address now.
     */
    public boolean leadsToOtherNode(ListenerEndpoint endpoint, HostPort broker, boolean wasOfNode) {
        return brokerAt(endpoint).filter(node -> !node.address().sameAs(broker)).isPresent()
                && (!wasOfNode || brokers().stream().anyMatch(broker::sameAs));
    }

    /**
     * Registers a listener that is called when the address of a node that clients can reach becomes known or changes.
     * Existing connections for the node may then lead to another broker. The listener is called on the thread that
     * found the address, possibly the event loop of any connection, and in the order of the changes. The listener must
     * not block or throw.
     */
    public void onMoved(Consumer<NodeMoved> listener) {
        listeners.add(listener);
    }
}
