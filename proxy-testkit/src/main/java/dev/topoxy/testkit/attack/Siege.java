package dev.topoxy.testkit.attack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.Heap;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Attacks a new proxy while normal clients use it. Fails unless the proxy keeps serving them, loses no record, and
 * releases its memory afterwards.
 *
 * @param cluster a cluster from {@link #startCluster}
 * @param name prefix for topics, groups and the files in {@code target/soak}
 * @param environment variables for the proxy's launcher
 * @param settings YAML that follows the addresses of the cluster in the configuration
 * @param quiet how long the clients warm up, and how long they run without attacks before and afterwards
 * @param withControl whether the same normal clients also use a second proxy, which is not attacked. They share the
 *     machine and the broker with the others, so the difference in latency is caused by the attacked proxy.
 */
public record Siege(
        KafkaCluster cluster,
        String name,
        Map<String, String> environment,
        String settings,
        Duration quiet,
        boolean withControl) {

    /** The maximum time that a normal client may wait. It allows for a busy machine. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(15);

    /** These shares keep their entries until they expire or the memory is needed. */
    private static final Set<String> CACHES = Set.of("coordinator", "groups", "verdicts", "telemetry");

    private static final String LARGE_TOPIC = "large";

    /** Starts a broker with enough heap for all groups of the attacks, and a short session for members that vanish. */
    public static KafkaCluster startCluster() {
        KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJvmArgs(ChildJvm.shortLived("-Xmx1g"))
                .withProperty("group.streams.min.session.timeout.ms", "15000")
                .withProperty("group.streams.session.timeout.ms", "15000"));
        cluster.createTopics(1, LARGE_TOPIC);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < Target.LARGE_RECORDS; i++) {
                producer.send(new ProducerRecord<>(LARGE_TOPIC, new byte[1_000_000]));
            }
        }
        return cluster;
    }

    /** Returns the names of the proxy's heap shares. */
    public static List<String> shares() {
        return Heap.of(0).shares().stream().map(HeapShare::name).toList();
    }

    /** Returns the value of a metric for one heap share. */
    public static double ofShare(Scrape metrics, String metric, String share) {
        return metrics.sum(metric, "owner=\"" + share + "\"");
    }

    /** Runs each attack at least once, and repeats them for the given duration. */
    public List<Slowdown> run(List<Attack> attacks, Duration duration) throws Exception {
        return run(target -> AttackerProcess.run(target, attacks, duration, freshLog(name + "-attackers")));
    }

    /** Runs an attack, and returns its effect on each kind of normal client. */
    public List<Slowdown> run(ThrowingConsumer<Target> attack) throws Exception {
        String admin = "127.0.0.1:" + FreePorts.one();
        String controlName = name + "-control";
        String controlAdmin = "127.0.0.1:" + FreePorts.one();
        try (ProxyProcess proxy = startProxy(name, admin);
                NormalClients clients = NormalClients.start(cluster, proxy.bootstrap(), admin, name);
                ProxyProcess controlProxy = withControl ? startProxy(controlName, controlAdmin) : null;
                NormalClients control = controlProxy == null
                        ? null
                        : NormalClients.start(cluster, controlProxy.bootstrap(), controlAdmin, controlName)) {
            Thread.sleep(quiet.toMillis());
            report("during the warm-up", clients, control);
            Thread.sleep(quiet.toMillis());
            List<Probe.Statistics> before = report("before the attacks", clients, control);

            Target target = new Target(proxy.bootstrap(), admin, LARGE_TOPIC);
            attack.accept(target);
            List<Probe.Statistics> during = report("during the attacks", clients, control);
            assertThat(proxy.jvm().isAlive()).as(proxy.jvm().logTail()).isTrue();
            assertThat(during)
                    .as("clients that waited for more than " + LONGEST_WAIT)
                    .filteredOn(statistics -> statistics.longestWait().compareTo(LONGEST_WAIT) > 0)
                    .isEmpty();
            assertThat(Files.readAllLines(proxy.jvm().log())).noneMatch(line -> line.contains(" ERROR "));

            Attacks.deleteGroups(target);
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertSharesAreFree(admin));
            report("during the cleanup", clients, control);
            Thread.sleep(quiet.toMillis());
            List<Probe.Statistics> afterwards = report("after the attacks", clients, control);
            assertThat(afterwards).allMatch(statistics -> statistics.successes() > 0);
            clients.assertComplete();

            return IntStream.range(0, during.size())
                    .mapToObj(i -> new Slowdown(
                            during.get(i).name(),
                            before.get(i).latencies().and(afterwards.get(i).latencies()),
                            during.get(i).latencies()))
                    .toList();
        }
    }

    /** Prints the latencies since the last report, and returns those of the attacked proxy. */
    private static List<Probe.Statistics> report(String when, NormalClients clients, @Nullable NormalClients control) {
        List<Probe.Statistics> statistics = clients.statistics();
        statistics.forEach(each -> System.out.println(when + ": " + each));
        if (control != null) {
            control.statistics().forEach(each -> System.out.println(when + ", control: " + each));
        }
        return statistics;
    }

    private ProxyProcess startProxy(String proxyName, String admin) throws IOException {
        Path log = freshLog(proxyName);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                log.resolveSibling(proxyName + ".yaml"), """
                admin:
                  listen: %s
                clusters:
                  - name: main
                    bootstrap.servers: %s
                    listen: %s
                %s
                """.formatted(admin, cluster.bootstrap(), listen, settings));
        return ProxyProcess.start(List.of("--config", config.toString()), environment, listen, log);
    }

    private static Path freshLog(String process) throws IOException {
        Path log = Workspace.target("soak").resolve(process + ".log");
        Files.deleteIfExists(log);
        return log;
    }

    private static void assertSharesAreFree(String admin) throws Exception {
        Scrape metrics = Scrape.of(admin);
        for (String share : shares()) {
            if (!CACHES.contains(share)) {
                assertThat(ofShare(metrics, "topoxy_heap_share_used_bytes", share))
                        .as(share)
                        .isLessThan(ofShare(metrics, "topoxy_heap_share_bytes", share) / 2);
            }
        }
    }
}
