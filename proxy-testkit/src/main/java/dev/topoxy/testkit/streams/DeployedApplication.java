package dev.topoxy.testkit.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.streams.Topology;
import org.awaitility.Awaitility;

/** An application of which several versions run, through one or more proxies. */
public record DeployedApplication(KafkaCluster cluster, StreamsApp.Setup setup) {

    /** The version of the brokers in most tests. */
    public static final String BROKER_VERSION = KafkaArtifacts.checkedOr(KafkaArtifacts.V4_3);

    public static final String ALLOW_SAFE = "topology.changes: allow-safe";
    public static final String CONFIRMED = "topology.changes.min.broker.version: 4.2.1";

    /**
     * Two bugs of Kafka can end the stream thread of an instance whose transaction has timed out during a fault. Such
     * instances replace the thread, as an application must. If Topoxy rejects them, they still stop.
     *
     * <ul>
     *   <li>The broker answers the commit of a timed-out transaction with INVALID_TXN_STATE instead of PRODUCER_FENCED
     *       (KAFKA-20785).
     *   <li>If the consumer is fenced while it unsubscribes, its late callback clears the next subscription.
     * </ul>
     */
    public static final String KAFKA_BUGS = ".*(InvalidTxnStateException|Consumer is not subscribed to any topics).*";

    /** Returns a shared broker on which each step of a deployment takes one second instead of five. */
    public static KafkaCluster sharedBroker(String release) {
        return SharedBrokers.of(ClusterSpec.of(release).withFastHeartbeats());
    }

    /** Creates the topics of all versions. */
    public static DeployedApplication create(KafkaCluster cluster, String name, Map<String, String> settings) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(cluster.bootstrap(), name).withSettings(settings);
        cluster.createTopics(4, Versions.topics(setup.topics()).toArray(String[]::new));
        return new DeployedApplication(cluster, setup);
    }

    /** Starts a proxy that allows safe changes. */
    public ProxyProcess startProxy(Path directory, Duration timeout) throws IOException {
        return startProxy(cluster.bootstrap(), setup.applicationId(), directory, timeout);
    }

    /** Starts a proxy that allows safe changes of all applications, on brokers that are not of release 4.2.0. */
    public static ProxyProcess startProxy(String brokers, String name, Path directory, Duration timeout)
            throws IOException {
        return startProxy(
                brokers,
                name,
                Files.createTempFile(directory, "topoxy", ".yaml"),
                ALLOW_SAFE,
                CONFIRMED,
                "topology.changes.timeout.ms: " + timeout.toMillis());
    }

    /** Starts a proxy that allows safe changes, and shares its descriptions with the other sidecars of this application. */
    public ProxyProcess startSidecar(Path directory) throws IOException {
        return startSidecar(cluster.bootstrap(), setup.applicationId(), directory);
    }

    /** Starts a proxy that allows safe changes, and shares its descriptions with the other sidecars of this name. */
    public static ProxyProcess startSidecar(String brokers, String name, Path directory) throws IOException {
        return startProxy(
                brokers,
                name,
                Files.createTempFile(directory, "topoxy", ".yaml"),
                ALLOW_SAFE,
                CONFIRMED,
                "topology.description: {group.streams.topology.description.class: kafka,"
                        + " plugin.config: {topic: descriptions-" + name + "}}");
    }

    /** Starts a proxy with these settings for its cluster. By default, it has a {@code file} store beside its configuration. */
    public ProxyProcess startProxy(Path config, String... settings) throws IOException {
        return startProxy(cluster.bootstrap(), setup.applicationId(), config, settings);
    }

    private static ProxyProcess startProxy(String brokers, String name, Path config, String... settings) {
        ProxyBuilder builder = ProxyBuilder.inFrontOf(brokers).clusterSettings(settings);
        boolean hasStore = String.join(", ", settings).contains("topology.description:");
        return (hasStore ? builder : builder.clusterSettings(ProxyConfigFile.fileStore(Path.of(config + ".store"))))
                .startWithoutAdmin(config, Workspace.target("logs").resolve("deployment-" + name + ".log"));
    }

    /** Gives this group another session timeout than the broker's. */
    public void setSessionTimeout(Duration timeout) throws Exception {
        setGroupConfig("streams.session.timeout.ms", timeout);
    }

    /** Gives this group another heartbeat interval than the broker's. */
    public void setHeartbeatInterval(Duration interval) throws Exception {
        setGroupConfig("streams.heartbeat.interval.ms", interval);
    }

    private void setGroupConfig(String name, Duration value) throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, setup.applicationId());
        var entry = new ConfigEntry(name, Long.toString(value.toMillis()));
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(group, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    /** Returns the committed offsets. */
    public Map<TopicPartition, Long> offsets() throws Exception {
        try (Admin admin = cluster.admin()) {
            return KafkaClients.committedOffsets(admin, setup.applicationId());
        }
    }

    /** Produces one order to a partition of the input topic. */
    public void produce(int partition) throws Exception {
        produce(new TopicPartition(setup.topics().orders(), partition));
    }

    public void produce(TopicPartition to) throws Exception {
        try (KafkaProducer<String, String> producer = KafkaClients.producer(cluster.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(to.topic(), to.partition(), "customer-" + to.partition(), "product"))
                    .get(60, TimeUnit.SECONDS);
        }
    }

    /** Waits until the application has committed this offset for a partition of the input topic. */
    public void awaitCommit(int partition, long offset) {
        awaitCommit(new TopicPartition(setup.topics().orders(), partition), offset);
    }

    public void awaitCommit(TopicPartition partition, long offset) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(offsets()).containsEntry(partition, offset));
    }

    /** Starts an instance, and returns when it is running. An instance that waits is running as well. */
    public StreamsApp start(ProxyProcess proxy, Function<Topologies.Topics, Topology> version) {
        return start(proxy, version, Map.of());
    }

    public StreamsApp start(
            ProxyProcess proxy, Function<Topologies.Topics, Topology> version, Map<String, String> settings) {
        return StreamsApp.start(setup(proxy, version, settings));
    }

    /** Starts an instance, and returns at once. */
    public StreamsApp startWithoutWaiting(ProxyProcess proxy, Function<Topologies.Topics, Topology> version) {
        return startWithoutWaiting(proxy, version, Map.of());
    }

    public StreamsApp startWithoutWaiting(
            ProxyProcess proxy, Function<Topologies.Topics, Topology> version, Map<String, String> settings) {
        return StreamsApp.startWithoutWaiting(setup(proxy, version, settings));
    }

    private StreamsApp.Setup setup(
            ProxyProcess proxy, Function<Topologies.Topics, Topology> version, Map<String, String> settings) {
        return new StreamsApp.Setup(proxy.bootstrap(), setup.applicationId(), setup.topics(), version, setup.settings())
                .withSettings(settings);
    }

    /** Waits until the proxy has the description of a version with this node. */
    public void awaitDescription(ProxyProcess proxy, String node) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> NativeTopology.describe(admin, setup.applicationId())
                            .topologyDescription()
                            .toString()
                            .contains(node));
        }
    }

    public static long tasks(StreamsApp instance) {
        return instance.activeTasks().count();
    }

    public static void awaitTasks(StreamsApp instance) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .failFast(() -> assertThat(instance.failure()).isEmpty())
                .until(() -> tasks(instance) > 0);
    }

    public static String awaitFailure(StreamsApp instance) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> instance.failure().isPresent());
        return String.valueOf(instance.failure().orElseThrow());
    }
}
