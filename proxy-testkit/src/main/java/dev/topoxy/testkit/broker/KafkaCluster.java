package dev.topoxy.testkit.broker;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.Cleanup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A cluster of local brokers of one version. Closing it deletes its data. */
public final class KafkaCluster implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

    private final ClusterSpec spec;
    private final Path directory;
    private final List<KafkaBroker> brokers = new ArrayList<>();
    private String clusterId;

    private KafkaCluster(ClusterSpec spec, String clusterId) {
        this.spec = spec;
        this.clusterId = clusterId;
        this.directory = Cleanup.temporaryDirectory("topoxy-kafka-");
        for (int nodeId : spec.nodeIds()) {
            Path home = directory.resolve("node-" + nodeId);
            brokers.add(new KafkaBroker(spec, nodeId, ports(nodeId), home, clusterId));
        }
        String voters = spec.controllerIds().stream()
                .map(this::broker)
                .map(broker -> broker.nodeId() + "@" + broker.address(KafkaBroker.CONTROLLER))
                .collect(Collectors.joining(","));
        brokers.forEach(broker -> broker.writeProperties(voters));
    }

    private Map<String, Integer> ports(int nodeId) {
        Map<String, Integer> ports = new LinkedHashMap<>();
        ports.put(KafkaBroker.CLIENT, FreePorts.one());
        ports.put(KafkaBroker.INTERNAL, FreePorts.one());
        if (spec.controllerIds().contains(nodeId)) {
            ports.put(KafkaBroker.CONTROLLER, FreePorts.one());
        }
        if (spec.linked()) {
            ports.put(KafkaBroker.LINKED, FreePorts.one());
            ports.put(KafkaBroker.LINK, FreePorts.one());
        }
        spec.advertisedListeners().forEach((name, address) -> {
            if (nodeId == spec.nodeIds().get(0) || address.contains(ClusterSpec.NODE_ID)) {
                ports.put(name, FreePorts.one());
            }
        });
        return ports;
    }

    /** Starts a single broker of that version and waits until it is ready. */
    public static KafkaCluster start(String version) {
        return start(ClusterSpec.of(version));
    }

    /** Starts a cluster and waits until all brokers are ready. */
    public static KafkaCluster start(ClusterSpec spec) {
        return start(spec, Uuid.randomUuid().toString());
    }

    /** Starts another cluster with the id of this one, as a copied Compose file does. */
    public KafkaCluster startWithSameId(ClusterSpec other) {
        return start(other, clusterId);
    }

    private static KafkaCluster start(ClusterSpec spec, String clusterId) {
        KafkaCluster cluster = new KafkaCluster(spec, clusterId);
        try {
            cluster.brokers.forEach(KafkaBroker::start);
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Waits until all running brokers are members of the cluster. */
    public void awaitReady() {
        Set<Integer> expected = brokers.stream()
                .filter(KafkaBroker::isAlive)
                .map(KafkaBroker::nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
        try (Admin admin = admin()) {
            Awaitility.await()
                    .atMost(START_TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        failIfOneDied(expected);
                        return nodes(admin).equals(expected);
                    });
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException("The cluster is not ready after " + START_TIMEOUT + "\n" + logTails(), e);
        }
    }

    private void failIfOneDied(Set<Integer> expected) {
        for (KafkaBroker broker : brokers) {
            if (expected.contains(broker.nodeId()) && !broker.isAlive()) {
                throw new IllegalStateException("broker " + broker.nodeId() + " died\n" + broker.logTail());
            }
        }
    }

    private static Set<Integer> nodes(Admin admin) throws InterruptedException {
        try {
            Collection<Node> nodes = admin.describeCluster().nodes().get(5, TimeUnit.SECONDS);
            return nodes.stream().map(Node::id).collect(Collectors.toCollection(TreeSet::new));
        } catch (ExecutionException | TimeoutException e) {
            return Set.of();
        }
    }

    /** Restarts a broker, or starts it if it is not running, and waits until it is a member of the cluster. */
    public void restart(KafkaBroker broker) {
        if (broker.isAlive()) {
            broker.stop();
        }
        broker.start();
        awaitReady();
    }

    /** Replaces the cluster with an empty one that has the same addresses and another id. Waits until that is ready. */
    public void replace() {
        clusterId = Uuid.randomUuid().toString();
        brokers.forEach(broker -> broker.erase(clusterId));
        brokers.forEach(KafkaBroker::start);
        awaitReady();
    }

    /** Returns an admin client that connects directly to the brokers, with all permissions and without a login. */
    public Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap(KafkaBroker.INTERNAL)));
    }

    /** Creates topics with the cluster's replication factor and waits until clients can use them. */
    public void createTopics(int partitions, String... names) {
        short replicas = (short) spec.replicationFactor();
        try (Admin admin = admin()) {
            NewTopics.create(
                    admin,
                    List.of(names).stream()
                            .map(name -> new NewTopic(name, partitions, replicas))
                            .toList());
            NewTopics.awaitLogs(admin, List.of(names), partitions);
        }
    }

    /** Returns the {@code bootstrap.servers} for clients of the tests. */
    public String bootstrap() {
        return bootstrap(KafkaBroker.CLIENT);
    }

    public String bootstrap(String listener) {
        return brokers.stream().map(broker -> broker.address(listener)).collect(Collectors.joining(","));
    }

    /** Returns the brokers in the order of the node ids in the spec. */
    public List<KafkaBroker> brokers() {
        return List.copyOf(brokers);
    }

    public KafkaBroker broker(int nodeId) {
        return brokers.stream()
                .filter(broker -> broker.nodeId() == nodeId)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + nodeId));
    }

    /** Returns the first broker, which is often the only one. */
    public KafkaBroker broker() {
        return brokers.get(0);
    }

    public ClusterSpec spec() {
        return spec;
    }

    private String logTails() {
        return brokers.stream().map(KafkaBroker::logTail).collect(Collectors.joining("\n"));
    }

    /** Ends the brokers. Several brokers are always killed, because the last one might wait for its quorum. */
    @Override
    public void close() {
        if (brokers.size() == 1) {
            broker().discard();
        } else {
            brokers.forEach(KafkaBroker::kill9);
        }
        Cleanup.delete(directory);
    }
}
