package dev.topoxy.tools.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.filters.testkit.DescribedClassicGroup;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.proxy.AuditRun;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Times {@code topoxy audit} while a cluster of three real brokers grows to a number of applications. Each one reads 40
 * partitions, has a changelog, and a record that waits in each input partition. Their members are simulated, and every
 * fifth one has stopped. All topics have one replica, so each application has risks to print.
 */
final class AuditBenchmark {

    private static final int INPUT_PARTITIONS = 38;
    private static final int INTERNAL_PARTITIONS = 2;
    private static final int APPLICATIONS_PER_STEP = 25;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** No more applications are created after this time, so that a slow machine still gets a result. */
    private static final Duration SET_UP_LIMIT = Duration.ofSeconds(170);

    /** The longest that brokers allow by default. The members send no heartbeats. */
    private static final int SESSION_MS = 1_800_000;

    private final KafkaCluster cluster;
    private final Admin admin;
    private int applications;

    private AuditBenchmark(KafkaCluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    public static void main(String[] args) throws Exception {
        if (args.length > 1 || !Stream.of(args).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: scripts/run bench-audit [APPLICATIONS]    500 by default");
            System.exit(2);
        }
        int total = args.length == 0 ? 500 : Integer.parseInt(args[0]);
        System.out.println(Machine.cores());
        boolean passed = true;
        try (KafkaCluster cluster = KafkaCluster.start(spec());
                Admin admin = cluster.admin()) {
            Coordinators.awaitReady(cluster);
            AuditBenchmark benchmark = new AuditBenchmark(cluster, admin);
            System.out.println("applications  partitions read  set-up  audit with -Xmx256m");
            for (int size : new int[] {total / 4, total / 2, total}) {
                passed &= benchmark.measure(benchmark.growTo(size));
                if (benchmark.applications < size) {
                    System.out.println("This machine is too slow to set up " + total + " applications in time.");
                    passed = false;
                    break;
                }
            }
            // An orderly shutdown would flush every partition.
            cluster.brokers().forEach(KafkaBroker::kill9);
        }
        System.exit(passed ? 0 : 1);
    }

    /** One broker would need more open files than many systems allow. */
    private static ClusterSpec spec() {
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(0, 1, 2)
                .withOnlyController(0)
                .withReplicationFactor(1)
                .withProperty("log.index.size.max.bytes", "1024")
                .withProperty("broker.session.timeout.ms", "120000")
                .withJvmArgs(ChildJvm.shortLived("-Xms512m", "-Xmx1g"));
    }

    /** Adds applications, and returns how long that took. */
    private Duration growTo(int size) throws IOException, ExecutionException, InterruptedException {
        long start = System.nanoTime();
        while (applications < size && ManagementFactory.getRuntimeMXBean().getUptime() < SET_UP_LIMIT.toMillis()) {
            int next = Math.min(size, applications + APPLICATIONS_PER_STEP);
            add(applications, next);
            applications = next;
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Returns whether an audit was complete, right and in time. */
    private boolean measure(Duration setUp) throws IOException {
        AuditRun run = AuditRun.of("--bootstrap-servers", cluster.bootstrap(), "--format", "json");
        JsonNode report = run.json();
        long right = report.path("applications")
                .valueStream()
                .filter(each -> each.path("lag").asLong() == INPUT_PARTITIONS
                        && !each.path("risks").isEmpty())
                .count();
        boolean isRight = right == applications && report.path("complete").asBoolean();
        System.out.printf(
                Locale.ROOT,
                "%12d  %15d  %4d s  %.1f s%s%n",
                applications,
                applications * (INPUT_PARTITIONS + INTERNAL_PARTITIONS),
                setUp.toSeconds(),
                run.took().toMillis() / 1_000.0,
                isRight ? "" : ", but incomplete or wrong: " + right + " applications are right\n" + run.err());
        return isRight && run.took().compareTo(LIMIT) <= 0;
    }

    private void add(int from, int to) throws IOException, ExecutionException, InterruptedException {
        List<String> ids =
                IntStream.range(from, to).mapToObj(number -> "shop" + number).toList();
        NewTopics.create(admin, ids.stream().flatMap(AuditBenchmark::topics).toList());
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "enable.idempotence",
                false,
                "batch.size",
                256,
                "linger.ms",
                100);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            ids.forEach(id -> partitions(input(id), INPUT_PARTITIONS)
                    .forEach(each ->
                            producer.send(new ProducerRecord<>(each.topic(), each.partition(), "key", "order"))));
        }
        List<KafkaFuture<Void>> commits = new ArrayList<>();
        ids.forEach(id ->
                commits.add(admin.alterConsumerGroupOffsets(id, offsets(id)).all()));
        for (KafkaFuture<Void> commit : commits) {
            commit.get();
        }
        for (int i = 0; i < ids.size(); i++) {
            if (i % 5 != 4) {
                join(ids.get(i));
            }
        }
    }

    private static String input(String id) {
        return id + ".orders";
    }

    private static String repartition(String id) {
        return id + "-totals-repartition";
    }

    private static Stream<NewTopic> topics(String id) {
        return Stream.of(
                new NewTopic(input(id), INPUT_PARTITIONS, (short) 1),
                new NewTopic(repartition(id), INTERNAL_PARTITIONS, (short) 1).configs(Map.of("retention.ms", "-1")),
                new NewTopic(id + "-totals-changelog", INTERNAL_PARTITIONS, (short) 1)
                        .configs(Map.of("cleanup.policy", "compact")));
    }

    private static Stream<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count).mapToObj(number -> new TopicPartition(topic, number));
    }

    private static Stream<TopicPartition> read(String id) {
        return Stream.concat(partitions(input(id), INPUT_PARTITIONS), partitions(repartition(id), INTERNAL_PARTITIONS));
    }

    /** Kafka Streams commits a version and the stream time with each offset. */
    private static Map<TopicPartition, OffsetAndMetadata> offsets(String id) {
        String metadata = Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(9)
                        .put((byte) 1)
                        .putLong(System.currentTimeMillis())
                        .array());
        return read(id).collect(Collectors.toMap(each -> each, each -> new OffsetAndMetadata(0, metadata)));
    }

    /** Lets one stream thread join, and assign all tasks to itself. */
    private void join(String id) throws IOException {
        List<String> topics = List.of(input(id), repartition(id));
        Map<TopicPartition, String> tasks = read(id).collect(
                        Collectors.toMap(each -> each, each -> topics.indexOf(each.topic()) + "_" + each.partition()));
        DescribedGroupMember thread = DescribedClassicGroup.member(id, topics, tasks);
        try (RawClient client = RawClient.connect(coordinator(id), thread.clientId())) {
            var join = new JoinGroupRequestData()
                    .setGroupId(id)
                    .setSessionTimeoutMs(SESSION_MS)
                    .setRebalanceTimeoutMs(SESSION_MS)
                    .setProtocolType("consumer");
            join.protocols()
                    .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                            .setName("stream")
                            .setMetadata(thread.memberMetadata()));
            var joined = client.call(join, 3).as(JoinGroupResponseData.class);
            Errors.forCode(joined.errorCode()).maybeThrow();
            var sync = new SyncGroupRequestData()
                    .setGroupId(id)
                    .setGenerationId(joined.generationId())
                    .setMemberId(joined.memberId())
                    .setAssignments(List.of(new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(joined.memberId())
                            .setAssignment(thread.memberAssignment())));
            Errors.forCode(client.call(sync, 3).as(SyncGroupResponseData.class).errorCode())
                    .maybeThrow();
        }
    }

    private String coordinator(String id) throws IOException {
        try (RawClient client = RawClient.connect(cluster.broker(0).address())) {
            var found =
                    client.call(new FindCoordinatorRequestData().setKey(id), 3).as(FindCoordinatorResponseData.class);
            return found.host() + ":" + found.port();
        }
    }
}
