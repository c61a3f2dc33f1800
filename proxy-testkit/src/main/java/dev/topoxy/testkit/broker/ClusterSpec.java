package dev.topoxy.testkit.broker;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Specification of a test cluster. Each {@code with} method returns a changed copy.
 *
 * @param version one of {@link KafkaArtifacts}
 * @param nodeIds ids of the nodes; each node is a broker
 * @param controllerIds ids of the nodes that are controllers as well
 * @param replicationFactor replication factor of internal topics, and the default for other topics
 * @param properties broker properties that override those of the test kit
 * @param sasl users, if clients must log in; the authorizer is then enabled and denies what no ACL allows
 * @param pluginJar jar to add to the class path of the brokers
 * @param advertisedListeners advertised addresses by name of extra listeners, of the first node unless they have {@link #NODE_ID}
 * @param jvmArgs JVM arguments that replace those of the test kit
 * @param linked whether each node has an additional listener, {@link KafkaBroker#LINKED}, for clients that connect
 *     through a {@code FaultyLink}
 */
public record ClusterSpec(
        String version,
        List<Integer> nodeIds,
        List<Integer> controllerIds,
        int replicationFactor,
        Map<String, String> properties,
        Optional<BrokerSasl> sasl,
        Optional<Path> pluginJar,
        Map<String, String> advertisedListeners,
        List<String> jvmArgs,
        boolean linked) {

    /** Stands for the node id in an advertised address. All nodes get a listener with such an address. */
    public static final String NODE_ID = "{node}";

    static final String BOUND_ADDRESS = "";

    public ClusterSpec {
        nodeIds = List.copyOf(nodeIds);
        controllerIds = List.copyOf(controllerIds);
        properties = Map.copyOf(properties);
        advertisedListeners = Map.copyOf(advertisedListeners);
        jvmArgs = List.copyOf(jvmArgs);
    }

    /** Returns a cluster of one node with id 0. */
    public static ClusterSpec of(String version) {
        return new ClusterSpec(
                version,
                List.of(0),
                List.of(0),
                1,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                List.of(),
                false);
    }

    /** Sets the ids of the nodes, which are all controllers. Internal topics get a replica on each, but at most three. */
    public ClusterSpec withNodes(int... ids) {
        List<Integer> nodes = Arrays.stream(ids).boxed().toList();
        return new ClusterSpec(
                version,
                nodes,
                nodes,
                Math.min(3, nodes.size()),
                properties,
                sasl,
                pluginJar,
                advertisedListeners,
                jvmArgs,
                linked);
    }

    /** Leaves one controller, so that it keeps working if all other nodes die. */
    public ClusterSpec withOnlyController(int id) {
        return new ClusterSpec(
                version,
                nodeIds,
                List.of(id),
                replicationFactor,
                properties,
                sasl,
                pluginJar,
                advertisedListeners,
                jvmArgs,
                linked);
    }

    public ClusterSpec withReplicationFactor(int factor) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                factor,
                properties,
                sasl,
                pluginJar,
                advertisedListeners,
                jvmArgs,
                linked);
    }

    public ClusterSpec withProperty(String name, String value) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                with(properties, name, value),
                sasl,
                pluginJar,
                advertisedListeners,
                jvmArgs,
                linked);
    }

    /**
     * Lets the members of streams groups send a heartbeat each second instead of every five. Applications start sooner,
     * because their tasks only arrive with the second heartbeat.
     */
    public ClusterSpec withFastHeartbeats() {
        return withProperty("group.streams.min.heartbeat.interval.ms", "1000")
                .withProperty("group.streams.heartbeat.interval.ms", "1000");
    }

    public ClusterSpec withSasl(BrokerSasl security) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                properties,
                Optional.of(security),
                pluginJar,
                advertisedListeners,
                jvmArgs,
                linked);
    }

    /** Enables the topology description plugin of the test kit. Requires Kafka 4.4.0 or later. */
    public ClusterSpec withTopologyPlugin() {
        return withJar(TestPluginJar.get()).withProperty(TestPluginJar.BROKER_SETTING, TestPluginJar.CLASS_NAME);
    }

    /** Adds a jar to the class path of the brokers. */
    public ClusterSpec withJar(Path jar) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                properties,
                sasl,
                Optional.of(jar),
                advertisedListeners,
                jvmArgs,
                linked);
    }

    /** Adds a plaintext listener that advertises another address, for example that of a proxy, as {@code host:port}. */
    public ClusterSpec withAdvertisedListener(String name, String advertised) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                properties,
                sasl,
                pluginJar,
                with(advertisedListeners, name, advertised),
                jvmArgs,
                linked);
    }

    /** Adds a listener to the first node, which advertises its real address. */
    public ClusterSpec withListener(String name) {
        return withAdvertisedListener(name, BOUND_ADDRESS);
    }

    /**
     * Replaces the default JVM arguments, which are chosen for a fast start and little memory. Use it for benchmarks.
     */
    public ClusterSpec withJvmArgs(List<String> arguments) {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                properties,
                sasl,
                pluginJar,
                advertisedListeners,
                arguments,
                linked);
    }

    /** Adds a listener that advertises the {@link KafkaBroker#linkPort} of each broker. */
    public ClusterSpec withLinks() {
        return new ClusterSpec(
                version,
                nodeIds,
                controllerIds,
                replicationFactor,
                properties,
                sasl,
                pluginJar,
                advertisedListeners,
                jvmArgs,
                true);
    }

    private static Map<String, String> with(Map<String, String> map, String name, String value) {
        Map<String, String> copy = new LinkedHashMap<>(map);
        copy.put(name, value);
        return copy;
    }
}
