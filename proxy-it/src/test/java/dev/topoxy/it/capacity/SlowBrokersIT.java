package dev.topoxy.it.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.Forwarder;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Watches stopped groups while brokers are slow. Each {@link Fault} has a gateway with links of its own to the same two
 * brokers. Each gateway has one group that only needs the first broker, and one that only needs the second.
 *
 * <p>{@code -Dtopoxy.slow.ms} sets the delay of each request, and {@code -Dtopoxy.slow.sasl=true} adds a login.
 */
class SlowBrokersIT {

    private static final Duration DELAY = Duration.ofMillis(Long.getLong("topoxy.slow.ms", 3_500));
    private static final Map<String, String> LOGIN =
            Boolean.getBoolean("topoxy.slow.sasl") ? BrokerSasl.plainClient("admin", "admin-secret") : Map.of();

    private static final String HOST = "127.0.0.1";
    private static final List<Integer> BROKERS = List.of(0, 1);
    private static final int COMMITTED = 10;
    private static final Duration WATCHED = Duration.ofMinutes(2);

    /** An offset expires after 20 s, and is shown until the next diagnosis. The rest is for a busy machine. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    private enum Fault {
        ALL_SLOW,
        /** The gateway also restarts, and has to connect to brokers that are already slow. */
        ALL_SLOW_AT_START,
        ONE_SLOW,
        /** The broker accepts connections, and responds to nothing. */
        ONE_HANGS;

        boolean affects(int broker) {
            return broker == 1 || this == ALL_SLOW || this == ALL_SLOW_AT_START;
        }
    }

    private final KafkaCluster cluster = KafkaCluster.start(spec());
    private final Deque<AutoCloseable> stops = new ArrayDeque<>(List.of(cluster));
    private final KafkaProducer<String, String> producer =
            new KafkaProducer<>(settings(cluster.bootstrap()), new StringSerializer(), new StringSerializer());

    /** When the true lag of all groups has reached each value. */
    private final NavigableMap<Long, Instant> trueLag = new TreeMap<>();

    private volatile boolean hasFault;

    private static ClusterSpec spec() {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(0, 1)
                .withOnlyController(0)
                .withProperty("offsets.topic.num.partitions", "2");
        return LOGIN.isEmpty() ? spec : spec.withSasl(BrokerSasl.withAdmin());
    }

    private static Map<String, Object> settings(String bootstrap) {
        Map<String, Object> settings = new HashMap<>(LOGIN);
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }

    private final class Gateway {
        final Fault fault;
        final String name;
        final int admin = FreePorts.one();
        final List<Integer> linkPorts = List.of(FreePorts.one(), FreePorts.one());
        final ProxyProcess process;

        Gateway(Fault fault) throws IOException {
            this.fault = fault;
            name = fault.name().toLowerCase(Locale.ROOT);
            for (int broker : BROKERS) {
                stops.push(Forwarder.between(
                        linkPorts.get(broker),
                        cluster.broker(broker).port(KafkaBroker.CLIENT),
                        client -> link -> link.forwardFrames(request -> delay(request, broker), this::nameLinks)));
            }
            Path directory = Files.createDirectories(Workspace.target("slow-brokers"));
            Path properties = Files.write(
                    directory.resolve(name + ".properties"),
                    settings(HOST + ":" + linkPorts.get(0)).entrySet().stream()
                            .map(Object::toString)
                            .toList());
            String listen = HOST + ":" + FreePorts.consecutive(ProxyProcess.PORTS);
            // Without a store, a gateway also searches the brokers for the stopped groups of the other gateways.
            String store = fault == Fault.ALL_SLOW_AT_START
                    ? "file, plugin.config: {directory: " + Files.createTempDirectory(directory, "store") + "}"
                    : "memory";
            Path config = Files.writeString(
                    directory.resolve(name + ".yaml"), """
                admin: {listen: %s:%d}
                clusters:
                  - upstream: {command.config: %s}
                    listen: %s
                    topology.description: {group.streams.topology.description.class: %s}
                """.formatted(HOST, admin, properties, listen, store));
            Path log = directory.resolve(name + ".log");
            Files.deleteIfExists(log);
            process = ProxyProcess.withConfig(config, listen, log);
            stops.push(process);
        }

        private Optional<ByteBuffer> delay(ByteBuffer request, int broker) {
            if (hasFault && fault.affects(broker)) {
                if (fault == Fault.ONE_HANGS) {
                    return Optional.empty();
                }
                LockSupport.parkNanos(DELAY.toNanos());
            }
            return Optional.of(request);
        }

        /** Replaces the address of each broker in a response with that of its link. */
        private Optional<ByteBuffer> nameLinks(ByteBuffer response) {
            String bytes = StandardCharsets.ISO_8859_1.decode(response).toString();
            for (int broker : BROKERS) {
                bytes = bytes.replace(
                        onWire(cluster.broker(broker).port(KafkaBroker.CLIENT)), onWire(linkPorts.get(broker)));
            }
            return Optional.of(StandardCharsets.ISO_8859_1.encode(bytes));
        }

        private static String onWire(int port) {
            return HOST
                    + StandardCharsets.ISO_8859_1.decode(
                            ByteBuffer.allocate(Integer.BYTES).putInt(0, port));
        }
    }

    /** A group whose coordinator also has its only partition. */
    private final class Group {
        final Gateway gateway;
        final int broker;
        final String id;
        final List<Duration> ages = new ArrayList<>();
        int samples;
        Optional<Instant> reportedAt = Optional.empty();

        Group(Gateway gateway, int broker) {
            this.gateway = gateway;
            this.broker = broker;
            id = Stream.of("-a", "-b")
                    .map(suffix -> gateway.name + "-at-" + broker + suffix)
                    .filter(name -> Utils.abs(name.hashCode()) % 2 == broker)
                    .findFirst()
                    .orElseThrow();
        }

        /** One of the two groups reads with {@code read_committed}, which needs a further query. */
        void readAndStop() {
            Map<String, Object> settings = settings(gateway.process.bootstrap());
            settings.put("group.id", id);
            settings.put("auto.offset.reset", "earliest");
            settings.put("enable.auto.commit", false);
            settings.put("isolation.level", broker == 0 ? "read_uncommitted" : "read_committed");
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topicAt(broker)));
                await().until(() -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
                consumer.commitSync(Map.of(new TopicPartition(topicAt(broker), 0), new OffsetAndMetadata(COMMITTED)));
            }
        }

        JsonNode shown() throws IOException, InterruptedException {
            return new ShownApplication(gateway.admin, id).details();
        }

        void sample() throws IOException, InterruptedException {
            Instant now = Instant.now();
            JsonNode shown = shown();
            if (reportedAt.isEmpty() && shown.at("/problems/0/kind").asText().equals("stopped")) {
                reportedAt = Optional.of(now);
            }
            if (shown.path("lag").isNumber()) {
                Map.Entry<Long, Instant> next =
                        trueLag.higherEntry(shown.path("lag").asLong());
                ages.add(next == null ? Duration.ZERO : Duration.between(next.getValue(), now));
            }
            // After a restart, the samples count from the first one with a lag.
            samples += ages.isEmpty() && gateway.fault == Fault.ALL_SLOW_AT_START ? 0 : 1;
        }

        int percentWithLag() {
            return ages.size() * 100 / Math.max(1, samples);
        }

        Duration medianAge() {
            return ages.stream().sorted().skip(ages.size() / 2).findFirst().orElse(Duration.ZERO);
        }
    }

    @AfterEach
    void stopAll() throws Exception {
        producer.close();
        for (AutoCloseable each : stops) {
            each.close();
        }
    }

    @Test
    void stopped_groups_keep_a_current_lag_and_are_reported() throws Exception {
        prepareCluster();
        Map<Fault, Gateway> gateways = new EnumMap<>(Fault.class);
        List<Group> groups = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            Gateway gateway = new Gateway(fault);
            gateways.put(fault, gateway);
            BROKERS.forEach(broker -> groups.add(new Group(gateway, broker)));
        }
        groups.forEach(Group::readAndStop);
        write();
        for (Group each : groups) {
            // Only a query can have found the last record.
            await().untilAsserted(
                            () -> assertThat(each.shown().path("lag").asLong()).isEqualTo(trueLag.lastKey()));
        }

        ProxyProcess restarted = Objects.requireNonNull(gateways.get(Fault.ALL_SLOW_AT_START)).process;
        restarted.stop();
        hasFault = true;
        restarted.restart();
        for (Group each : groups) {
            await().ignoreExceptions().until(() -> each.shown().isObject());
        }
        Instant start = Instant.now();
        await().atMost(WATCHED.multipliedBy(2)).until(() -> {
            write();
            for (Group each : groups) {
                each.sample();
            }
            return Instant.now().isAfter(start.plus(WATCHED));
        });

        SoftAssertions.assertSoftly(softly -> groups.forEach(each -> check(each, start, softly)));
    }

    private static void check(Group group, Instant start, SoftAssertions softly) {
        System.out.println(group.id + ": lag in " + group.percentWithLag() + " % of " + group.samples
                + " samples, median age " + group.medianAge() + ", reported after "
                + group.reportedAt.map(time -> Duration.between(start, time)));
        softly.assertThat(group.ages).as(group.id).allMatch(age -> age.compareTo(MAX_AGE) < 0);
        boolean isBystander = !group.gateway.fault.affects(group.broker);
        if (isBystander) {
            softly.assertThat(group.percentWithLag()).as(group.id).isGreaterThanOrEqualTo(95);
            // As without a fault, a diagnosis shows the answers to the queries that the one before has started.
            softly.assertThat(group.medianAge()).as(group.id).isLessThan(Duration.ofSeconds(10));
        } else if (group.gateway.fault == Fault.ONE_HANGS) {
            return;
        }
        softly.assertThat(group.percentWithLag()).as(group.id).isGreaterThanOrEqualTo(90);
        softly.assertThat(group.reportedAt).as(group.id).isPresent();
    }

    /** Gives each broker one partition of the offsets topic, so that a group's name decides its coordinator. */
    private void prepareCluster() throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(
                            new NewTopic(Topic.GROUP_METADATA_TOPIC_NAME, Map.of(0, List.of(0), 1, List.of(1))),
                            new NewTopic(topicAt(0), Map.of(0, List.of(0))),
                            new NewTopic(topicAt(1), Map.of(0, List.of(1)))))
                    .all()
                    .get();
        }
        for (int i = 0; i < 2 * COMMITTED; i++) {
            write();
        }
    }

    private static String topicAt(int broker) {
        return "at-" + broker;
    }

    /** Writes one record to each topic. */
    private void write() throws Exception {
        long offset = 0;
        for (int broker : BROKERS) {
            offset = producer.send(new ProducerRecord<>(topicAt(broker), "key", "value"))
                    .get()
                    .offset();
        }
        trueLag.put(offset + 1 - COMMITTED, Instant.now());
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread();
    }
}
