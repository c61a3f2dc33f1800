package dev.topoxy.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.testkit.ClusterSpec;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.Scrape;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Attacks the distribution with its default options while normal clients use it. {@code proxy-app/soak} runs the test
 * for a longer time or with selected attacks.
 */
@Tag("exclusive")
class HostileClientsIT {

    private static final double MINUTES = Double.parseDouble(System.getProperty("hostile.minutes", "0.5"));
    private static final String SELECTED = System.getProperty("hostile.attacks", "");

    /**
     * Whether the same normal clients also use a second proxy, which is not attacked. They share the machine and the
     * broker with the others, so the difference in latency is caused by the attacked proxy.
     */
    private static final boolean CONTROL = Boolean.getBoolean("hostile.control");

    /** Whether the proxy has its default heap instead of 64 MB. */
    private static final boolean DEFAULT_HEAP = Boolean.getBoolean("hostile.default.heap");

    /** How long the clients warm up, and how long their latency is measured without attacks. */
    private static final long QUIET_SECONDS = Math.max(5, Math.round(5 * MINUTES));

    /** The maximum time that a normal client may wait. It allows for a busy machine. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(15);

    /** Outcomes that give a client no reason, or do not tell it that it can retry. */
    private static final Set<String> UNCLEAR =
            Set.of(Errors.UNKNOWN_SERVER_ERROR.name(), "description failed", "HTTP 500");

    /** These shares are caches, which keep their entries until the memory is needed. */
    private static final Set<HeapOwner> CACHES = Set.of(HeapOwner.GROUPS, HeapOwner.TELEMETRY);

    private static final String DEFAULTS = "";

    /** Lets attacks fill the shares as fast as they can. With a long interval, their metrics do not expire. */
    private static final String UNTHROTTLED = """
                telemetry: {interval.ms: 3600000}
            limits: {gc.pause.ms.per.minute: 0}
            """;

    private static final String LARGE_TOPIC = "large";

    /**
     * A broker with enough heap for all groups of the attacks, and a short session timeout for members that do not
     * leave.
     */
    private static final KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
            .withJvmArgs("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .withProperty("group.streams.min.session.timeout.ms", "15000")
            .withProperty("group.streams.session.timeout.ms", "15000"));

    private final String admin = "127.0.0.1:" + FreePorts.one();

    @BeforeAll
    static void writeLargeRecords() {
        cluster.createTopics(1, LARGE_TOPIC);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < Target.LARGE_RECORDS; i++) {
                producer.send(new ProducerRecord<>(LARGE_TOPIC, new byte[1_000_000]));
            }
        }
    }

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    @Test
    void hostile_clients_cannot_stop_the_proxy_or_delay_normal_clients() throws Exception {
        List<Attack> attacks = SELECTED.isEmpty()
                ? Attack.all()
                : Arrays.stream(SELECTED.split(",", -1)).map(Attack::named).toList();
        Duration duration = Duration.ofSeconds(Math.round(60 * MINUTES));
        assertSurvives("hostile", DEFAULTS, target -> AttackerProcess.run(target, attacks, duration));
    }

    /** Large requests wait for memory, and all other requests are rejected with a retriable error. */
    @Test
    void full_heap_shares_cause_retriable_errors_and_are_released_afterwards() throws Exception {
        // The order matters: the first attacks need room in the store for the descriptions that they read.
        Map<HeapOwner, Attack> attackByShare = new LinkedHashMap<>();
        attackByShare.put(HeapOwner.ADMIN, Attack.named("drawings"));
        attackByShare.put(HeapOwner.RESPONSES, Attack.named("describe-all"));
        attackByShare.put(HeapOwner.STORE, Attack.named("large-descriptions"));
        attackByShare.put(HeapOwner.TELEMETRY, Attack.named("many-metrics"));
        attackByShare.put(HeapOwner.GROUPS, Attack.named("long-names"));
        attackByShare.put(HeapOwner.REQUESTS, Attack.named("costly-requests"));
        attackByShare.put(HeapOwner.CONNECTIONS, Attack.named("silent-connections"));
        assertThat(attackByShare).containsOnlyKeys(HeapOwner.values());

        assertSurvives("full-shares", UNTHROTTLED, target -> {
            Attacks attacks = new Attacks(target);
            attackByShare.forEach((owner, attack) -> Awaitility.await("the heap share " + owner.label() + " is full")
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> {
                        attacks.run(attack);
                        return timesFull(owner) > 0;
                    }));

            Map<HeapOwner, Double> before = new EnumMap<>(HeapOwner.class);
            for (HeapOwner owner : HeapOwner.values()) {
                before.put(owner, timesFull(owner));
            }
            Awaitility.await("all shares are full again while all attacks run together")
                    .atMost(Duration.ofMinutes(4))
                    .untilAsserted(() -> {
                        attacks.run(List.copyOf(attackByShare.values()), attackByShare.size(), () -> true);
                        for (Map.Entry<HeapOwner, Double> earlier : before.entrySet()) {
                            assertThat(timesFull(earlier.getKey()))
                                    .as(earlier.getKey().label())
                                    .isGreaterThan(earlier.getValue());
                        }
                    });

            assertThat(attacks.outcomes())
                    .allSatisfy((attack, outcomes) -> assertThat(outcomes.counts())
                            .as(attack)
                            .doesNotContainKeys(UNCLEAR.toArray(String[]::new)));
        });
    }

    private double timesFull(HeapOwner owner) throws Exception {
        Scrape metrics = Scrape.of(admin);
        return owner == HeapOwner.REQUESTS
                ? metrics.sum("topoxy_decode_delayed_total")
                : metrics.sum("topoxy_heap_share_rejections_total", label(owner));
    }

    /**
     * Attacks a new proxy while normal clients use it, and checks afterwards that it has released all resources.
     *
     * @param settings YAML that follows the addresses of the cluster in the configuration
     */
    private void assertSurvives(String name, String settings, ThrowingConsumer<Target> attack) throws Exception {
        String controlName = name + "-control";
        String controlAdmin = "127.0.0.1:" + FreePorts.one();
        try (ProxyProcess proxy = start(name, admin, settings);
                NormalClients clients = NormalClients.start(cluster, proxy.bootstrap(), admin, name);
                ProxyProcess controlProxy = CONTROL ? start(controlName, controlAdmin, settings) : null;
                NormalClients control = controlProxy == null
                        ? null
                        : NormalClients.start(cluster, controlProxy.bootstrap(), controlAdmin, controlName)) {
            TimeUnit.SECONDS.sleep(QUIET_SECONDS);
            report("during the warm-up", clients, control);
            TimeUnit.SECONDS.sleep(QUIET_SECONDS);
            List<Probe.Statistics> before = report("before the attacks", clients, control);

            Target target = new Target(proxy.bootstrap(), admin, LARGE_TOPIC);
            attack.accept(target);
            List<Probe.Statistics> during = report("during the attacks", clients, control);
            for (int i = 0; i < during.size(); i++) {
                System.out.println("slowdown: " + during.get(i).comparedTo(before.get(i)));
            }
            assertThat(proxy.jvm().isAlive()).as(proxy.jvm().logTail()).isTrue();
            assertThat(during)
                    .as("clients that waited for more than " + LONGEST_WAIT)
                    .filteredOn(statistics -> statistics.longestWait().compareTo(LONGEST_WAIT) > 0)
                    .isEmpty();
            assertThat(Files.readAllLines(proxy.jvm().log())).noneMatch(line -> line.contains(" ERROR "));

            Attacks.deleteGroups(target);
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(this::assertHeapSharesAreFree);
            report("during the cleanup", clients, control);
            TimeUnit.SECONDS.sleep(QUIET_SECONDS);
            List<Probe.Statistics> afterwards = report("after the attacks", clients, control);
            assertThat(afterwards).allMatch(statistics -> statistics.successes() > 0);
            clients.assertComplete();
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

    private static ProxyProcess start(String name, String admin, String settings) throws IOException {
        Path log = Workspace.target("it").resolve(name + ".log");
        Files.deleteIfExists(log);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                log.resolveSibling(name + ".yaml"), """
                admin:
                  listen: %s
                clusters:
                  - name: main
                    bootstrap.servers: %s
                    listen: %s
                %s
                """.formatted(admin, cluster.bootstrap(), listen, settings));
        return DEFAULT_HEAP
                ? ProxyProcess.withConfig(config, listen, log)
                : ProxyProcess.withSmallHeap(config, listen, log);
    }

    private void assertHeapSharesAreFree() throws Exception {
        Scrape metrics = Scrape.of(admin);
        for (HeapOwner owner : HeapOwner.values()) {
            if (CACHES.contains(owner)) {
                continue;
            }
            assertThat(metrics.sum("topoxy_heap_share_used_bytes", label(owner)))
                    .as(label(owner))
                    .isLessThan(metrics.sum("topoxy_heap_share_bytes", label(owner)) / 2);
        }
    }

    private static String label(HeapOwner owner) {
        return "owner=\"" + owner.label() + "\"";
    }
}
