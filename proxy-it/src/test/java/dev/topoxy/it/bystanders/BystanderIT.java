package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.ForwardedConnection;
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
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Takes one of two brokers away, and watches the applications that do not need it. One gateway has no other
 * applications, and a second one has all {@link Victim}s.
 *
 * <p>{@code -Dtopoxy.bystander.fault} selects another {@link Fault}, {@code -Dtopoxy.bystander.apart=true} gives each
 * victim its own gateway, and {@code -Dtopoxy.bystander.build} names another unpacked distribution.
 */
class BystanderIT {

    private static final Fault FAULT = Fault.valueOf(System.getProperty("topoxy.bystander.fault", "KILLED"));
    private static final Optional<Path> BUILD =
            Optional.ofNullable(System.getProperty("topoxy.bystander.build")).map(Path::of);

    private static final String HEALTHY = "healthy";

    /** Its second partition has its only replica on the second broker. */
    private static final String DAMAGED = "damaged";

    private enum Fault {
        KILLED,
        FROZEN,
        /** The second broker stays in the cluster, but gets no request from the gateways. */
        CUT_OFF,
        /** Both brokers run. They respond to no query that names the damaged topic or a victim. */
        HANGING_QUERIES
    }

    private enum Victim {
        RUNS_READ_COMMITTED,
        STOPPED,
        STOPPED_READ_COMMITTED,
        /** Reads the healthy topic, but the second broker is its coordinator. */
        WITHOUT_COORDINATOR,
        /** Reads the healthy topic, and has asked for its offset in a partition that does not exist. */
        WITH_MISSING_PARTITION
    }

    private final KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
            .withNodes(0, 1)
            .withOnlyController(0)
            .withProperty("offsets.topic.num.partitions", "2")
            .withLinks());
    private final Deque<AutoCloseable> stops = new ArrayDeque<>(List.of(cluster));
    private final List<KafkaConsumer<String, String>> running = new ArrayList<>();
    private volatile boolean hasFault;

    /** Has one unrelated application that stops before the fault, and one that stops during it. */
    private final class Gateway {
        final String name;
        final Set<Victim> victims;
        final int admin = FreePorts.one();
        final ProxyProcess process;
        final List<Boolean> hadLag = new ArrayList<>();
        Optional<Instant> reportedAt = Optional.empty();

        Gateway(String name, Set<Victim> victims) throws IOException {
            this.name = name;
            this.victims = victims;
            String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            List<String> args = List.of(
                    "--bootstrap-servers",
                    "127.0.0.1:" + cluster.broker(0).linkPort(),
                    "--listen",
                    listen,
                    "--admin-listen",
                    "127.0.0.1:" + admin);
            Path log = Files.createDirectories(Workspace.target("bystander")).resolve(name + ".log");
            Files.deleteIfExists(log);
            process = ProxyProcess.start(BUILD, args, Map.of(), listen, log);
            stops.push(process);
        }

        String group(String role) {
            return groupAt(0, name + "-" + role);
        }

        String group(Victim victim) {
            return groupAt(
                    victim == Victim.WITHOUT_COORDINATOR ? 1 : 0,
                    name + "-victim-" + victim.name().toLowerCase(Locale.ROOT));
        }

        JsonNode shown(String group) throws IOException, InterruptedException {
            return new ShownApplication(admin, group).details();
        }

        boolean reportsStop(String group) throws IOException, InterruptedException {
            return shown(group).at("/problems/0/kind").asText().equals("stopped");
        }

        void sample() throws IOException, InterruptedException {
            hadLag.add(shown(group("stopped")).path("lag").isNumber());
            if (reportedAt.isEmpty() && reportsStop(group("stopping"))) {
                reportedAt = Optional.of(Instant.now());
            }
        }

        long percentWithLag() {
            return hadLag.stream().filter(any -> any).count() * 100 / hadLag.size();
        }
    }

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable each : stops) {
            each.close();
        }
    }

    @Test
    void applications_that_do_not_need_a_broker_keep_their_lag_and_their_alarms() throws Exception {
        prepareCluster();
        List<Gateway> gateways = new ArrayList<>(List.of(new Gateway("alone", Set.of())));
        if (Boolean.getBoolean("topoxy.bystander.apart")) {
            for (Victim victim : Victim.values()) {
                gateways.add(new Gateway("beside-" + gateways.size(), Set.of(victim)));
            }
        } else {
            gateways.add(new Gateway("beside-all", EnumSet.allOf(Victim.class)));
        }
        List<KafkaConsumer<String, String>> stopping = new ArrayList<>();
        for (Gateway each : gateways) {
            stop(read(each, each.group("stopped"), HEALTHY, false));
            stopping.add(read(each, each.group("stopping"), HEALTHY, false));
            each.victims.forEach(victim -> start(each, victim));
        }
        for (Gateway each : gateways) {
            await(() -> assertThat(each.shown(each.group("stopped")).path("lag").asInt())
                    .isPositive());
        }

        causeFault();
        Instant faultAt = Instant.now();
        await(() -> {
            sample(gateways);
            assertThat(Instant.now()).isAfter(faultAt.plusSeconds(15));
        });
        stopping.forEach(this::stop);
        Instant stoppedAt = Instant.now();
        try {
            await(() -> {
                sample(gateways);
                assertThat(gateways).allMatch(each -> each.reportedAt.isPresent());
            });
        } finally {
            gateways.forEach(each -> System.out.println("Beside " + each.victims + ": lag in " + each.percentWithLag()
                    + " % of " + each.hadLag.size() + " samples, alarm after "
                    + each.reportedAt.map(time -> Duration.between(stoppedAt, time))));
        }

        Instant latest = gateways.get(0).reportedAt.orElseThrow().plusSeconds(15);
        for (Gateway each : gateways) {
            assertThat(each.percentWithLag()).as(each.name).isGreaterThanOrEqualTo(95);
            assertThat(each.reportedAt.orElseThrow()).as(each.name).isBefore(latest);
            for (Victim victim : each.victims) {
                await(() -> assertExplained(each, victim));
            }
        }
    }

    private void assertExplained(Gateway gateway, Victim victim) throws IOException, InterruptedException {
        JsonNode shown = gateway.shown(gateway.group(victim));
        String reason = shown.at("/lagUnknown/reason").asText();
        System.out.println(victim + ": " + shown.path("status").asText() + ". " + reason);
        if (FAULT == Fault.HANGING_QUERIES) {
            assertThat(victim == Victim.RUNS_READ_COMMITTED || reason.contains("coordinator"))
                    .isTrue();
        } else if (victim == Victim.WITHOUT_COORDINATOR) {
            assertThat(reason).containsIgnoringCase("broker 1");
        } else if (victim == Victim.WITH_MISSING_PARTITION) {
            assertThat(reason).contains(HEALTHY + "-99", "does not exist");
        } else {
            assertThat(reason).contains(DAMAGED + "-1").containsIgnoringCase("broker 1");
            assertThat(gateway.reportsStop(gateway.group(victim))).isEqualTo(victim != Victim.RUNS_READ_COMMITTED);
            assertThat(Files.readAllLines(gateway.process.jvm().log()))
                    .filteredOn(line -> line.contains("'" + DAMAGED + "-1'"))
                    .hasSize(1);
        }
    }

    /** Gives each broker one partition of the offsets topic, so that a group's name decides its coordinator. */
    private void prepareCluster() throws Exception {
        Map<Integer, List<Integer>> onBoth = Map.of(0, List.of(0), 1, List.of(1));
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(
                            new NewTopic(Topic.GROUP_METADATA_TOPIC_NAME, onBoth),
                            new NewTopic(DAMAGED, onBoth),
                            new NewTopic(HEALTHY, Map.of(0, List.of(0), 1, List.of(0)))))
                    .all()
                    .get();
        }
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < 200; i++) {
                var unused = producer.send(new ProducerRecord<>(i < 100 ? HEALTHY : DAMAGED, i % 2, "key", "value"));
            }
        }
        for (KafkaBroker broker : cluster.brokers()) {
            stops.push(Forwarder.between(
                    broker.linkPort(), broker.port(KafkaBroker.LINKED), client -> link -> forward(link, broker)));
        }
    }

    /** A broker handles the requests of a connection in order, so nothing passes after a request that hangs. */
    private void forward(ForwardedConnection link, KafkaBroker broker) {
        AtomicBoolean isStuck = new AtomicBoolean();
        link.forwardFrames(
                request -> {
                    isStuck.compareAndSet(false, hasFault && hangs(request.duplicate(), broker));
                    return Optional.of(request).filter(any -> !isStuck.get());
                },
                Optional::of);
    }

    private static boolean hangs(ByteBuffer request, KafkaBroker broker) {
        ApiKeys api = ApiKeys.forId(request.getShort(0));
        String text = StandardCharsets.ISO_8859_1.decode(request).toString();
        return switch (FAULT) {
            case KILLED, FROZEN -> false;
            case CUT_OFF -> broker.nodeId() == 1;
            case HANGING_QUERIES ->
                text.contains("topoxy-queries")
                        && (api == ApiKeys.OFFSET_FETCH || api == ApiKeys.LIST_OFFSETS)
                        && (text.contains("victim") || text.contains(DAMAGED));
        };
    }

    private void causeFault() {
        hasFault = true;
        if (FAULT == Fault.KILLED) {
            cluster.broker(1).kill9();
        } else if (FAULT == Fault.FROZEN) {
            cluster.broker(1).suspend();
            stops.push(cluster.broker(1)::kill9);
        }
    }

    private static String groupAt(int coordinator, String prefix) {
        return Stream.of(prefix + "-a", prefix + "-b")
                .filter(id -> Utils.abs(id.hashCode()) % 2 == coordinator)
                .findFirst()
                .orElseThrow();
    }

    private void start(Gateway gateway, Victim victim) {
        boolean readsHealthy = victim == Victim.WITHOUT_COORDINATOR || victim == Victim.WITH_MISSING_PARTITION;
        var consumer = read(gateway, gateway.group(victim), readsHealthy ? HEALTHY : DAMAGED, victim != Victim.STOPPED);
        if (victim == Victim.WITH_MISSING_PARTITION) {
            consumer.committed(Set.of(new TopicPartition(HEALTHY, 99)));
        }
        if (victim != Victim.RUNS_READ_COMMITTED) {
            stop(consumer);
        }
    }

    /** Starts a consumer that reads both partitions of a topic, and only commits some of their records. */
    private KafkaConsumer<String, String> read(Gateway gateway, String group, String topic, boolean readsCommitted) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                gateway.process.bootstrap(),
                "group.id",
                group,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                readsCommitted ? "read_committed" : "read_uncommitted");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        running.add(consumer);
        stops.push(consumer);
        consumer.subscribe(List.of(topic));
        List<TopicPartition> both = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
        await(() -> {
            consumer.poll(Duration.ofSeconds(1));
            assertThat(both).allMatch(each -> consumer.assignment().contains(each) && consumer.position(each) > 0);
        });
        consumer.commitSync(Map.of(both.get(0), new OffsetAndMetadata(10), both.get(1), new OffsetAndMetadata(10)));
        return consumer;
    }

    private void stop(KafkaConsumer<String, String> consumer) {
        running.remove(consumer);
        consumer.close();
    }

    private void sample(List<Gateway> gateways) throws IOException, InterruptedException {
        running.forEach(each -> each.poll(Duration.ZERO));
        for (Gateway each : gateways) {
            each.sample();
        }
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .untilAsserted(assertion);
    }
}
