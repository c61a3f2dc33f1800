package dev.topoxy.it.relay.parity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.it.relay.parity.Fault.Library;
import dev.topoxy.it.relay.parity.Fault.Outcome;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLServerSocket;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The place of one fault and one library: a port, a listener on each of the shared clusters, and a cluster in the
 * configuration of the shared proxy.
 *
 * <pre>
 * producer -------------> fronts -> old cluster, new cluster
 * producer -> proxy --/
 * </pre>
 */
final class FaultStage implements AutoCloseable {

    /** Much longer than any row needs, because the machine may be busy. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The size of about five batches. A response that was already on its way is less. */
    private static final int PROGRESS_BYTES = 400;

    private static final String SEGMENT = "00000000000000000000.log";

    /** Two equal producers, by their topics. */
    record Producers(String direct, String proxied) {}

    final Fault fault;
    final Library library;
    final String name;

    private final SharedSetup setup;
    private final int port = FreePorts.one();
    private final int proxyPort;
    private final List<Front> fronts = new ArrayList<>();
    private final List<String> topics = new ArrayList<>();
    private final List<String> stopped = new ArrayList<>();
    private final List<Front> loadBalancer = new ArrayList<>();
    private Runnable repair = () -> {};

    FaultStage(SharedSetup setup, int number, Fault fault, Library library) {
        this.setup = setup;
        this.fault = fault;
        this.library = library;
        name = "fault%02d".formatted(number);
        proxyPort = FreePorts.consecutive(fault.twoNodes || fault.twoGateways ? ProxyProcess.PORTS : 1);
    }

    String listener() {
        return name.toUpperCase(Locale.ROOT);
    }

    String movedListener() {
        return listener() + "MOVED";
    }

    String address(String host) {
        return host + ":" + port;
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(setup.directory(), name);
    }

    String proxyAddress() {
        return "127.0.0.1:" + proxyPort;
    }

    String bootstrapServers() {
        return fault.twoNodes
                ? setup.newCluster(fault).bootstrap()
                : fault.bootstrapHosts.stream().map(this::address).collect(Collectors.joining(","));
    }

    /** Returns the settings that a client needs to connect directly. */
    private Map<String, String> securitySettings() {
        Map<String, String> settings = new HashMap<>(Map.of("security.protocol", "PLAINTEXT"));
        fault.tls.ifPresent(tls -> {
            settings.put("security.protocol", "SSL");
            settings.putAll(Certificates.trusting(setup.certificates().server));
            settings.putAll(tls);
        });
        return settings;
    }

    /** Returns the names in {@code clusters}. The entries share no state, so each acts as a gateway of its own. */
    List<String> gateways() {
        return fault.twoGateways ? List.of(name + "a", name + "b") : List.of(name);
    }

    /** Returns the entries in {@code clusters}. A single gateway gives the node this stage's port, on 127.0.0.1. */
    List<String> proxyConfigs() {
        if (!fault.twoGateways) {
            return List.of(proxyConfig(name, "listen: '" + proxyAddress() + "'", port));
        }
        String listen = "listen: '127.0.0.1:%d', advertised: '" + sharedAddress() + "'";
        return IntStream.of(0, 1)
                .mapToObj(i -> proxyConfig(gateways().get(i), listen.formatted(portOf(i)), portOf(i) + 1))
                .toList();
    }

    /** Returns the bootstrap port of one of two gateways. The next port is that of the node. */
    private int portOf(int gateway) {
        return proxyPort + 2 * gateway;
    }

    private String sharedAddress() {
        return Fault.LOAD_BALANCER + ":" + proxyPort;
    }

    /** Lets the load balancer send new connections to these gateways in turn. */
    void balanceOver(int... gateways) throws IOException {
        for (int offset : new int[] {0, 1}) {
            if (loadBalancer.size() == offset) {
                var address = new InetSocketAddress(Fault.LOAD_BALANCER, proxyPort + offset);
                loadBalancer.add(add(Front.open(new ServerSocket(), address, Front.CLOSES)));
            }
            loadBalancer
                    .get(offset)
                    .switchTo(Front.roundRobin(IntStream.of(gateways)
                            .mapToObj(gateway -> Front.forwardsTo(portOf(gateway) + offset))
                            .toList()));
        }
    }

    private String proxyConfig(String gateway, String listen, int nodePort) {
        String upstream = securitySettings().entrySet().stream()
                .map(setting -> setting.getKey() + ": '" + setting.getValue() + "'")
                .collect(Collectors.joining(", "));
        if (securitySettings().containsKey("ssl.keystore.location")) {
            upstream += ", client.login: shared";
        }
        String ports = fault.twoNodes ? "" : ", brokers: {ports: {%d: %d}}".formatted(SharedSetup.NODE, nodePort);
        String store = fault.kafkaStore
                ? ", topology.description: {group.streams.topology.description.class: kafka, plugin.config: {topic: "
                        + storeTopic() + ", replication.factor: 1, start.timeout.ms: 0}}"
                : "";
        String monitor = fault.monitored
                ? "telemetry: {interval.ms: 1000, accept.rocksdb.crash.risk: true}"
                : "monitor.applications: false";
        return "{name: %s, bootstrap.servers: '%s', %s, %s, upstream: {%s}%s%s}"
                .formatted(gateway, bootstrapServers(), listen, monitor, upstream, ports, store);
    }

    /** Runs {@code doctor} with the settings of the proxy, and checks its exit code. */
    void assertDoctorExitsWith(int expected) throws IOException {
        Path properties = Files.write(
                newDirectory().resolve("client.properties"),
                securitySettings().entrySet().stream().map(Object::toString).toList());
        List<String> arguments = new ArrayList<>(List.of(
                "doctor",
                "--bootstrap-servers=" + bootstrapServers(),
                "--command-config=" + properties,
                "--listen=127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS),
                "--monitor-applications=false"));
        if (securitySettings().containsKey("ssl.keystore.location")) {
            arguments.add("--client-login=shared");
        }
        try (ChildJvm doctor = setup.startCommand(arguments, SharedSetup.log(name + "-doctor"))) {
            assertThat(doctor.exitCode(TIMEOUT.toSeconds()))
                    .as(doctor.logTail())
                    .isEqualTo(expected);
        }
    }

    private String storeTopic() {
        return name + "-store";
    }

    boolean isStoreInOldCluster() {
        return hasStoreTopic(setup.oldCluster());
    }

    boolean isStoreInNewCluster() {
        return hasStoreTopic(setup.newCluster(fault));
    }

    private boolean hasStoreTopic(KafkaCluster cluster) {
        return cluster.brokers().stream()
                .anyMatch(broker -> Files.exists(broker.data().resolve(storeTopic() + "-0")));
    }

    /** Waits until the proxy has read the topic of its description store. */
    void awaitStore() {
        awaitThat("the store of " + name, () -> setup.metrics().sum("topoxy_store_available", name) > 0);
    }

    /** Sets what ends a fault that lets no new client through the proxy, and so no description either. */
    void repairWith(Runnable action) {
        repair = action;
    }

    void repair() {
        repair.run();
    }

    /** Waits until a new group's description is stored and returned. It must be in the same cluster as the group. */
    void assertStoresDescriptions() throws IOException {
        String group = await("a description in " + name)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::describeNewGroup, Optional::isPresent)
                .orElseThrow();
        for (KafkaCluster cluster : List.of(setup.oldCluster(), setup.newCluster(fault))) {
            assertThat(mentions(cluster, storeTopic(), group))
                    .as("the description is where its group is")
                    .isEqualTo(mentions(cluster, "__consumer_offsets", group));
        }
        awaitStore();
    }

    /** Returns the group's name if its description was accepted and could be read. */
    private Optional<String> describeNewGroup() throws IOException {
        String group = name + "-" + UUID.randomUUID();
        try (RawClient client = RawClient.connect(address("127.0.0.1"))) {
            RawMember member = RawMember.of(client, group, "member");
            boolean isDescribed = member.join(topics.get(0)).errorCode() == 0
                    && member.push(topics.get(0)).errorCode() == 0
                    && client.describeGroup(group).topologyDescription() != null;
            return isDescribed ? Optional.of(group) : Optional.empty();
        }
    }

    private static boolean mentions(KafkaCluster cluster, String topic, String text) throws IOException {
        for (KafkaBroker broker : cluster.brokers()) {
            try (DirectoryStream<Path> partitions = Files.newDirectoryStream(broker.data(), topic + "-*")) {
                for (Path partition : partitions) {
                    if (Files.readString(partition.resolve(SEGMENT), StandardCharsets.ISO_8859_1)
                            .contains(text)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    Front.Behavior oldCluster() {
        return Front.forwardsTo(setup.oldCluster().broker(SharedSetup.NODE).port(listener()));
    }

    /** Leads to the broker of the old cluster, which then advertises {@link Fault#NEW}. */
    Front.Behavior movedBroker() {
        return Front.forwardsTo(setup.oldCluster().broker(SharedSetup.NODE).port(movedListener()));
    }

    /** Asks the broker for metadata through the proxy, on a new connection. */
    void refreshMetadata() throws IOException {
        try (RawClient client = RawClient.connect(address("127.0.0.1"))) {
            client.call(new MetadataRequestData(), ApiKeys.METADATA.latestVersion());
        }
    }

    Front.Behavior newCluster() {
        return Front.forwardsTo(setup.newCluster(fault).broker(SharedSetup.NODE).port(listener()));
    }

    Front at(String host, Front.Behavior behavior) throws IOException {
        return add(Front.open(new ServerSocket(), new InetSocketAddress(host, port), behavior));
    }

    /** Opens an ingress that ends TLS in front of a cluster. */
    Front tlsAt(String host, Consumer<SSLServerSocket> settings, Front.Behavior behavior) throws Exception {
        return tlsAt(host, setup.certificates().server.keystore(), settings, behavior);
    }

    Front tlsAt(String host, Path keystore, Consumer<SSLServerSocket> settings, Front.Behavior behavior)
            throws Exception {
        SSLServerSocket socket = (SSLServerSocket) setup.certificates()
                .serverContext(keystore)
                .getServerSocketFactory()
                .createServerSocket();
        settings.accept(socket);
        return add(Front.open(socket, new InetSocketAddress(host, port), behavior));
    }

    /** Makes an address behave as if all packets were dropped: nothing passes, and nothing is closed. */
    void dropPacketsAt(String host, Front front) throws IOException {
        front.freeze();
        withoutSynAckAt(host);
    }

    void withoutSynAckAt(String host) throws IOException {
        add(Front.withoutSynAck(new InetSocketAddress(host, port)));
    }

    private Front add(Front front) {
        fronts.add(front);
        return front;
    }

    /** Starts a producer on each way, with a topic of its own in both clusters. */
    Producers start() throws Exception {
        return start(Map.of());
    }

    Producers start(Map<String, String> settings) throws Exception {
        String prefix = name + "-" + topics.size();
        Producers producers = new Producers(prefix + "-direct", prefix + "-proxied");
        setup.createTopics(List.of(producers.direct, producers.proxied), fault);
        start(producers.direct, bootstrapServers(), securitySettings(), settings);
        start(producers.proxied, fault.twoGateways ? sharedAddress() : proxyAddress(), Map.of(), settings);
        return producers;
    }

    private void start(String topic, String bootstrap, Map<String, String> security, Map<String, String> settings) {
        // With a producer id of the old cluster, the new one might reject records. That would hide a change of
        // clusters.
        Map<String, String> all = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "enable.idempotence", "false"));
        all.putAll(security);
        all.putAll(settings);
        topics.add(topic);
        setup.producers(library).start(topic, all);
    }

    /** Starts two producers, and waits until both write. The first call also puts the store's clients to use. */
    Producers startAndAwait() throws Exception {
        return startAndAwait(Map.of());
    }

    Producers startAndAwait(Map<String, String> settings) throws Exception {
        boolean isFirst = topics.isEmpty();
        Producers producers = start(settings);
        awaitProgress(producers.direct, producers.proxied);
        if (isFirst && fault.kafkaStore) {
            assertStoresDescriptions();
        }
        return producers;
    }

    void stop(Producers producers) {
        for (String topic : List.of(producers.direct, producers.proxied)) {
            setup.producers(library).stop(topic);
            stopped.add(topic);
        }
    }

    /** Waits until more records have arrived in each of these topics. */
    void awaitProgress(String... some) {
        for (String topic : some) {
            long before = bytes(topic);
            awaitThat("records in " + topic, () -> bytes(topic) >= before + PROGRESS_BYTES);
        }
    }

    /** Waits until both producers write to the new cluster. */
    void awaitFailover(Producers producers) {
        long start = System.nanoTime();
        Map<String, Duration> took = new ConcurrentHashMap<>();
        awaitThat("records of " + producers + " in the new cluster", () -> {
            Stream.of(producers.direct, producers.proxied)
                    .filter(this::isInNewCluster)
                    .forEach(topic -> took.putIfAbsent(topic, Duration.ofNanos(System.nanoTime() - start)));
            return took.size() == 2;
        });
        System.out.println("Failover of " + library + " when " + fault.name + ": " + took);
    }

    static void awaitThat(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .dontCatchUncaughtExceptions()
                .until(condition);
    }

    private long bytes(String topic) {
        return bytesIn(setup.oldCluster(), topic) + bytesIn(setup.newCluster(fault), topic);
    }

    boolean isInNewCluster(String topic) {
        return bytesIn(setup.newCluster(fault), topic) > 0;
    }

    Outcome outcome(String topic) {
        boolean inOld = bytesIn(setup.oldCluster(), topic) > 0;
        boolean inNew = bytesIn(setup.newCluster(fault), topic) > 0;
        if (inOld && inNew) {
            return Outcome.BOTH_CLUSTERS;
        }
        return inOld || inNew ? Outcome.ONE_CLUSTER : Outcome.NOWHERE;
    }

    /** Returns the size of the topic's smallest partition. Reading it from the disk costs the brokers nothing. */
    private long bytesIn(KafkaCluster cluster, String topic) {
        return cluster.brokers().stream()
                .filter(broker -> broker.nodeId() == SharedSetup.NODE || fault.twoNodes)
                .map(broker -> broker.data().resolve(topic + "-" + (broker.nodeId() == SharedSetup.NODE ? 0 : 1)))
                .map(partition -> partition.resolve(SEGMENT).toFile())
                .mapToLong(File::length)
                .min()
                .orElse(0);
    }

    @Override
    public void close() throws IOException {
        topics.stream().filter(topic -> !stopped.contains(topic)).forEach(setup.producers(library)::stop);
        for (Front front : fronts) {
            front.close();
        }
    }
}
