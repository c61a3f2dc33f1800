package dev.topoxy.it.relay.parity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/**
 * Gives the brokers of a cluster new addresses behind the same bootstrap address, and counts the records of six producers:
 * directly, through a gateway and through a sidecar, each with a proxy that is busy or idle during the move. All rows run
 * at the same time, because they mostly wait.
 *
 * <p>The brokers keep running. Each row has two listeners on them, which advertise the addresses before and after the
 * move, and a {@link Front} at each address.
 */
class MovingAddressesIT {

    /** Whether the times are asserted too, which needs a quiet machine. {@code SeededAddressesTest} always does that. */
    private static final boolean IS_TIMED = Boolean.getBoolean("topoxy.moves.timed");

    private static final Duration OUTAGE = Duration.ofSeconds(15);
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final String BOOTSTRAP = "127.0.0.4";
    private static final String OLD = "127.0.1." + ClusterSpec.NODE_ID;
    private static final String NEW = "127.0.2." + ClusterSpec.NODE_ID;

    private enum Way {
        DIRECT,
        GATEWAY,
        SIDECAR
    }

    private enum Load {
        /** The producer runs all the time. */
        BUSY,
        /** One producer ends before the move, and another starts after it. */
        IDLE
    }

    @FunctionalInterface
    private interface Script {
        void play(Row row) throws Exception;
    }

    private final Deque<AutoCloseable> running = new ConcurrentLinkedDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final List<Row> rows = List.of(
            new Row("dropped", "the brokers stop, and then their old addresses drop packets", 20, row -> {
                row.stopAll();
                Thread.sleep(OUTAGE.toMillis() / 2);
                row.dropNewConnections();
                Thread.sleep(OUTAGE.toMillis() / 2);

                row.returnAt(NEW);
            }),
            // A Java client only returns to its bootstrap servers while it backs off from all brokers at once. After
            // timeouts, that is a matter of luck with the default backoff of 50 ms, also without a proxy.
            new Row("silent", "the open connections fall silent, and the old addresses drop packets", 20, row -> {
                        row.freezeAll();
                        row.dropNewConnections();

                        Thread.sleep(OUTAGE.toMillis());
                        row.returnAt(NEW);
                    })
                    .withSettings(Map.of("reconnect.backoff.ms", "1500")),
            new Row("during", "another cluster takes an old address during the outage", 0, row -> {
                row.stopAll();
                row.letStrangerIn();
                Thread.sleep(OUTAGE.toMillis());
                row.returnAt(NEW);
            }),
            new Row("afterwards", "another cluster takes an old address afterwards", 7, row -> {
                row.stopAll();
                Thread.sleep(OUTAGE.toMillis());
                row.returnAt(NEW);
                row.letStrangerIn();
            }),
            new Row("renamed", "the only broker advertises 127.0.0.1 instead of localhost", 6, row -> {
                        row.stopAll();
                        Thread.sleep(OUTAGE.toMillis());
                        row.returnAt(row.after);
                    })
                    .withOneBroker("localhost", "127.0.0.1"));

    private <T extends AutoCloseable> T keep(T resource) {
        running.push(resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    @TestFactory
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    List<DynamicTest> all_records_reach_the_brokers_at_their_new_addresses() throws Exception {
        Future<KafkaCluster> startingSingle = threads.submit(() -> keep(KafkaCluster.start(spec(1))));
        KafkaCluster pair = keep(KafkaCluster.start(spec(1, 2)));
        KafkaCluster single = startingSingle.get();
        for (Row row : rows) {
            row.prepare(row.brokers == 1 ? single : pair, single);
        }
        startProxy(Way.GATEWAY);
        startProxy(Way.SIDECAR);
        return rows.stream()
                .map(row -> DynamicTest.dynamicTest(row.title, threads.submit(row::play)::get))
                .toList();
    }

    private ClusterSpec spec(int... nodes) {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(nodes)
                .withOnlyController(1)
                .withProperty("num.network.threads", "1")
                .withProperty("broker.session.timeout.ms", "60000");
        for (Row row : rows) {
            for (String host : List.of(row.before, row.after)) {
                spec = spec.withAdvertisedListener(row.listener(host), host + ":" + row.port);
            }
        }
        return spec;
    }

    /** The entries in {@code clusters} share no state, so each acts as a proxy of its own. */
    private void startProxy(Way way) {
        StringBuilder config = new StringBuilder("mode: " + nameOf(way) + "\nadmin.listen: none\nclusters:\n");
        String listen = "";
        for (Row row : rows) {
            for (Load load : Load.values()) {
                int port = FreePorts.consecutive(3);
                listen = "127.0.0.1:" + port;
                row.proxies.put(row.topic(way, load), listen);
                config.append(
                        "  - {name: %s, bootstrap.servers: '%s', listen: '%s', brokers: {ports: {1: %d, 2: %d}}}\n"
                                .formatted(row.topic(way, load), row.bootstrapServer(), listen, port + 1, port + 2));
            }
        }
        keep(ProxyProcess.start(
                List.of(),
                Map.of("TOPOXY_CONFIG", config.toString()),
                listen,
                Workspace.target("it").resolve("moving-addresses-" + nameOf(way) + ".log")));
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private final class Row {
        final String name;
        final String title;
        final int port = FreePorts.one();
        final Map<String, String> proxies = new ConcurrentHashMap<>();
        int brokers = 2;
        String before = OLD;
        String after = NEW;
        Map<String, String> producerSettings = Map.of();

        private final Duration withVersion09;
        private final Script script;
        private final Map<InetSocketAddress, Front> fronts = new ConcurrentHashMap<>();

        /** The cluster that moves, and the one that may take its address. */
        private List<KafkaCluster> clusters = List.of();

        /** @param secondsWithVersion09 how long records took to flow through Topoxy 0.9.0; 0 if they never did */
        Row(String name, String title, int secondsWithVersion09, Script script) {
            this.name = name;
            this.title = title;
            this.script = script;
            withVersion09 = Duration.ofSeconds(secondsWithVersion09);
        }

        Row withSettings(Map<String, String> settings) {
            producerSettings = settings;
            return this;
        }

        Row withOneBroker(String firstHost, String secondHost) {
            brokers = 1;
            before = firstHost;
            after = secondHost;
            return this;
        }

        List<Integer> nodes() {
            return IntStream.rangeClosed(1, brokers).boxed().toList();
        }

        String listener(String host) {
            return name.toUpperCase(Locale.ROOT) + (host.equals(before) ? "1" : "2");
        }

        String topic(Way way, Load load) {
            return name + "-" + nameOf(way) + "-" + nameOf(load);
        }

        String bootstrapServer() {
            return BOOTSTRAP + ":" + port;
        }

        InetSocketAddress address(String host, int node) {
            return new InetSocketAddress(host.replace(ClusterSpec.NODE_ID, Integer.toString(node)), port);
        }

        private KafkaCluster home() {
            return clusters.get(0);
        }

        private KafkaCluster stranger() {
            return clusters.get(1);
        }

        /** Creates the topics with a partition on each broker. The stranger gets them too, so that it can take records. */
        void prepare(KafkaCluster home, KafkaCluster stranger) throws Exception {
            clusters = List.of(home, stranger);
            for (KafkaCluster cluster : clusters.stream().distinct().toList()) {
                Map<Integer, List<Integer>> replicas = new ConcurrentHashMap<>();
                nodes().forEach(node -> replicas.put(node - 1, List.of(cluster.equals(home) ? node : 1)));
                try (Admin admin = cluster.admin()) {
                    admin.createTopics(Arrays.stream(Way.values())
                                    .flatMap(way -> Stream.of(topic(way, Load.BUSY), topic(way, Load.IDLE)))
                                    .map(topic -> new NewTopic(topic, replicas))
                                    .toList())
                            .all()
                            .get();
                }
            }
            returnAt(before);
        }

        private void open(InetSocketAddress address, KafkaCluster cluster, int node, String host) throws IOException {
            Front.Behavior broker = Front.forwardsTo(cluster.broker(node).port(listener(host)));
            fronts.put(address, keep(Front.open(new ServerSocket(), address, broker)));
        }

        private Front frontAt(String host, int node) {
            return Objects.requireNonNull(fronts.get(address(host, node)));
        }

        void returnAt(String host) throws IOException {
            for (int node : nodes()) {
                open(address(host, node), home(), node, host);
            }
            open(address(BOOTSTRAP, 1), home(), 1, host);
        }

        void letStrangerIn() throws IOException {
            open(address(before, 1), stranger(), 1, before);
        }

        void freezeAll() throws IOException {
            frontAt(BOOTSTRAP, 1).stop();
            for (int node : nodes()) {
                frontAt(before, node).freeze();
            }
        }

        void dropNewConnections() throws IOException {

            for (int node : nodes()) {
                keep(Front.withoutSynAck(address(before, node)));
            }
        }

        void stopAll() throws IOException {
            for (Front front : fronts.values()) {
                front.stop();
            }
        }

        private Map<Way, CountingProducer> startProducers(Load load) {
            Map<Way, CountingProducer> producers = new EnumMap<>(Way.class);
            for (Way way : Way.values()) {
                String topic = topic(way, load);
                Map<String, Object> settings = new HashMap<>(producerSettings);
                settings.put("bootstrap.servers", proxies.getOrDefault(topic, bootstrapServer()));
                settings.put("client.id", topic);
                producers.put(way, keep(new CountingProducer(topic, brokers, settings)));
            }
            return producers;
        }

        String play() throws Exception {
            Map<Way, CountingProducer> busy = startProducers(Load.BUSY);
            Map<Way, Integer> earlier = new EnumMap<>(Way.class);
            for (var producer : startProducers(Load.IDLE).entrySet()) {
                awaitRecords(producer.getValue());
                earlier.put(producer.getKey(), producer.getValue().finish());
            }
            busy.values().forEach(this::awaitRecords);

            script.play(this);

            busy.values().forEach(CountingProducer::startStopwatch);
            Map<Way, CountingProducer> idle = startProducers(Load.IDLE);
            check(busy, Map.of());
            check(idle, earlier);
            return name;
        }

        private Duration awaitRecords(CountingProducer producer) {
            FaultStage.awaitThat("records in " + producer.topic, () -> {
                assertThat(producer.failures()).as(producer.topic).isEmpty();
                return producer.timeUntilRecordsFlowed().isPresent();
            });
            return producer.timeUntilRecordsFlowed().orElseThrow();
        }

        /** @param earlier how many records a producer before the move has written to each partition */
        private void check(Map<Way, CountingProducer> producers, Map<Way, Integer> earlier) throws Exception {
            CountingProducer direct = Objects.requireNonNull(producers.get(Way.DIRECT));
            List<Duration> times = new ArrayList<>();
            for (Way way : List.of(Way.GATEWAY, Way.SIDECAR)) {
                CountingProducer producer = Objects.requireNonNull(producers.get(way));
                times.add(awaitRecords(producer));
                List<Integer> expected = IntStream.concat(
                                IntStream.range(0, earlier.getOrDefault(way, 0)), IntStream.range(0, producer.finish()))
                        .boxed()
                        .toList();
                assertThat(producer.failures()).as(producer.topic).isEmpty();
                for (int partition = 0; partition < brokers; partition++) {
                    assertThat(NumberedReader.read(home().bootstrap(), producer.topic, partition))
                            .as(producer.topic)
                            .isEqualTo(expected);
                    if (!stranger().equals(home())) {
                        assertThat(NumberedReader.read(stranger().bootstrap(), producer.topic, partition))
                                .as(producer.topic + " in the other cluster")
                                .isEmpty();
                    }
                }
            }
            // The direct producer is only the yardstick. It may fail, or move to the other cluster.
            if (IS_TIMED) {
                FaultStage.awaitThat(
                        "the outcome of " + direct.topic,
                        () -> direct.timeUntilRecordsFlowed().isPresent()
                                || !direct.failures().isEmpty());
                direct.timeUntilRecordsFlowed()
                        .map(time -> time.compareTo(withVersion09) > 0 ? time : withVersion09)
                        .ifPresent(slower -> assertThat(times)
                                .as("beside " + direct.topic)
                                .allSatisfy(time -> assertThat(time).isLessThanOrEqualTo(slower.plus(GRACE))));
            }
            System.out.println("Records of " + direct.topic + " flowed after " + direct.timeUntilRecordsFlowed()
                    + ", with " + direct.failures().size() + " failures. Gateway and sidecar: " + times);
            direct.close();
        }
    }
}
