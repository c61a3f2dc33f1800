package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/**
 * A native broker, and the proxy with the same plugin jar in front of an older broker. Both brokers have the same
 * settings, including an authorizer for clients that log in.
 */
final class ConformanceTargets implements AutoCloseable {

    /**
     * A timeout that is longer than the delay of slow plugins. Clients wait for this time if a plugin never completes.
     */
    static final int PLUGIN_TIMEOUT_MS = 6_000;

    private static final int SIDECARS = 3;
    private static final String CALLS_SETTING = "test.plugin.directory";

    private final ConformanceTarget reference;
    private final ConformanceTarget proxied;
    private final ProxyProcess proxy;
    private final List<KafkaCluster> ownClusters;

    private ConformanceTargets(
            ConformanceTarget reference,
            ConformanceTarget proxied,
            ProxyProcess proxy,
            List<KafkaCluster> ownClusters) {
        this.reference = reference;
        this.proxied = proxied;
        this.proxy = proxy;
        this.ownClusters = ownClusters;
    }

    /** Starts both targets. The directory is for the configuration, plugins and log of the proxy. */
    static ConformanceTargets start(Path directory, boolean monitors) throws Exception {
        Path nativeCalls = Files.createTempDirectory(Files.createDirectories(directory), "native-calls-");
        CompletableFuture<KafkaCluster> starting =
                CompletableFuture.supplyAsync(() -> cluster(ClusterSpec.of(KafkaArtifacts.V4_4)
                        .withTopologyPlugin()
                        .withProperty(CALLS_SETTING, nativeCalls.toString())));
        KafkaCluster older = cluster(ClusterSpec.of(KafkaArtifacts.V4_3));
        KafkaCluster newer = starting.join();
        ConformanceTarget reference = new ConformanceTarget(
                "native",
                newer.bootstrap(KafkaBroker.INTERNAL),
                newer.bootstrap(KafkaBroker.CLIENT),
                Collections.nCopies(SIDECARS, newer.bootstrap(KafkaBroker.INTERNAL)),
                nativeCalls,
                newer);
        ConformanceTargets targets = startProxy(directory, monitors, reference, older, List.of(older, newer));
        for (ConformanceTarget target : List.of(reference, targets.proxied())) {
            AccessScenarios.grantTopics(target);
        }
        return targets;
    }

    /** Starts another proxy for the same brokers. Its scenarios need other names. Closing it leaves the brokers running. */
    ConformanceTargets withAnotherProxy(Path directory, boolean monitors) throws IOException {
        return startProxy(directory, monitors, reference, proxied.cluster(), List.of());
    }

    private static ConformanceTargets startProxy(
            Path directory,
            boolean monitors,
            ConformanceTarget reference,
            KafkaCluster older,
            List<KafkaCluster> ownClusters)
            throws IOException {
        Path proxiedCalls = Files.createTempDirectory(Files.createDirectories(directory), "proxied-calls-");
        ListenAddresses addresses = ListenAddresses.free();
        ProxyProcess proxy = ProxyProcess.withConfig(
                config(directory, older, addresses, proxiedCalls, monitors),
                addresses.open(),
                directory.resolve("proxy.log"));
        ConformanceTarget proxied = new ConformanceTarget(
                "proxy", addresses.open(), addresses.secured(), addresses.sidecars(), proxiedCalls, older);
        return new ConformanceTargets(reference, proxied, proxy, ownClusters);
    }

    private record ListenAddresses(String open, String secured, List<String> sidecars) {

        static ListenAddresses free() {
            return new ListenAddresses(
                    one(),
                    one(),
                    Stream.generate(ListenAddresses::one).limit(SIDECARS).toList());
        }

        private static String one() {
            return "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        }
    }

    private static KafkaCluster cluster(ClusterSpec spec) {
        // Without this interval, responses would depend on the time between the steps of a scenario.
        KafkaCluster cluster = KafkaCluster.start(
                spec.withSasl(AccessScenarios.users()).withProperty("group.streams.assignment.interval.ms", "0"));
        cluster.createTopics(2, ConformanceTarget.INPUT);
        awaitCoordinator(cluster);
        return cluster;
    }

    /**
     * Waits for the coordinators, which are created on first use. The number of groups is sufficient to cover all
     * partitions.
     */
    private static void awaitCoordinator(KafkaCluster cluster) {
        List<String> groups = IntStream.range(0, 20).mapToObj(i -> "any-" + i).toList();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            try (RawClient client = RawClient.connect(cluster.bootstrap(KafkaBroker.INTERNAL))) {
                client.call(new FindCoordinatorRequestData().setCoordinatorKeys(groups), 4);
                return client
                        .call(new DescribeGroupsRequestData().setGroups(groups), 5)
                        .as(DescribeGroupsResponseData.class)
                        .groups()
                        .stream()
                        .allMatch(group -> group.errorCode() == Errors.NONE.code());
            }
        });
    }

    private static Path config(
            Path directory, KafkaCluster cluster, ListenAddresses addresses, Path calls, boolean monitors)
            throws IOException {
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        Files.copy(TestPluginJar.get(), plugins.resolve("test-plugin.jar"), StandardCopyOption.REPLACE_EXISTING);
        StringBuilder clusters = new StringBuilder()
                .append(config(
                        "open", cluster.bootstrap(KafkaBroker.INTERNAL), addresses.open(), plugins, calls, monitors))
                .append(config(
                        "secured",
                        cluster.bootstrap(KafkaBroker.CLIENT),
                        addresses.secured(),
                        plugins,
                        calls,
                        monitors));
        // To save processes, each sidecar is a further cluster in the same one.
        for (int i = 0; i < SIDECARS; i++) {
            clusters.append(config(
                    "sidecar-" + i,
                    cluster.bootstrap(KafkaBroker.INTERNAL),
                    addresses.sidecars().get(i),
                    plugins,
                    calls,
                    false));
        }
        // The connection of a scenario is silent while its application starts, which can take long.
        return Files.writeString(
                directory.resolve("topoxy.yaml"), "handshake.timeout.ms: 120000\nclusters:\n" + clusters);
    }

    /**
     * Returns the configuration of the proxy. It has many threads for the plugin, because calls of some scenarios
     * block. It allows changed topologies, which must only affect a process that joins after a description was stored.
     * One scenario shows that.
     * Other scenarios with such a process have the default setting.
     */
    private static String config(
            String name, String bootstrap, String listen, Path plugins, Path calls, boolean monitors) {
        return """
                  - name: %s
                    bootstrap.servers: %s
                    listen: %s
                    monitor.applications: %s
                    topology.changes: allow
                    topology.changes.groups:
                      "c-heartbeat-of-another-topology-*": reject
                      "c-heartbeat-of-a-later-topology": reject
                      "c-heartbeat-of-members-after-the-push-*": reject
                      "c-access-*": reject
                      "recorded-*": reject
                    topology.description:
                      %s: %s
                      plugins.directory: %s
                      plugin.timeout.ms: %d
                      plugin.threads: 32
                      plugin.config: {%s: %s}
                """.formatted(
                        name,
                        bootstrap,
                        listen,
                        monitors,
                        TestPluginJar.BROKER_SETTING,
                        TestPluginJar.CLASS_NAME,
                        plugins,
                        PLUGIN_TIMEOUT_MS,
                        CALLS_SETTING,
                        calls);
    }

    ConformanceTarget reference() {
        return reference;
    }

    ConformanceTarget proxied() {
        return proxied;
    }

    @Override
    public void close() {
        proxy.close();
        ownClusters.forEach(KafkaCluster::close);
    }
}
