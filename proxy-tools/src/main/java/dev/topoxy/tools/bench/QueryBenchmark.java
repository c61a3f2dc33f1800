package dev.topoxy.tools.bench;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Counts Topoxy's own requests in the request log of a real broker that has 2,000 stopped groups. A gateway, one sidecar
 * and ten sidecars each carry an application that keeps up, and use a listener of their own. The sidecars run in this JVM.
 * At the end, a second broker is killed, which has the only replica of a partition that a stopped consumer needs.
 *
 * <p>The optional argument is another unpacked distribution, whose gateway runs beside this one for comparison.
 */
final class QueryBenchmark implements AutoCloseable {
    private static final int GROUPS = 2_000;
    private static final int PARTITIONS = 50;
    private static final int RECORDS = 120;
    private static final String FOREIGN_TOPIC = "clicks";

    /** The listeners of this build's gateway and of the other build's. Unlike the added ones, both brokers have them. */
    private static final String GATEWAY = KafkaBroker.CLIENT;

    private static final String OTHER = KafkaBroker.INTERNAL;
    private static final Duration WARM_UP = Duration.ofMinutes(1);
    private static final Duration RUN = Duration.ofMinutes(5);
    private static final Duration OUTAGE = Duration.ofSeconds(90);
    private static final String DAMAGED_TOPIC = "damaged";
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

    private final KafkaCluster cluster;
    private final KafkaProducer<String, String> producer;
    private final Path directory;
    private final Deque<Runnable> stops = new ArrayDeque<>();
    private final List<String> inputs = new ArrayList<>();

    private QueryBenchmark(KafkaCluster cluster) throws IOException {
        this.cluster = cluster;
        directory = Files.createDirectories(Workspace.target("bench-queries"));
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
        stops.push(producer::close);
    }

    public static void main(String[] args) throws Exception {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(0, 1)
                .withOnlyController(0)
                .withReplicationFactor(1)
                .withListener("ONE")
                .withListener("TEN")
                .withJvmArgs(ChildJvm.shortLived("-Xmx1g"));
        boolean passed;
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                QueryBenchmark benchmark = new QueryBenchmark(cluster)) {
            passed = benchmark.run(Stream.of(args).findFirst().map(Path::of));
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run(Optional<Path> otherBuild) throws Exception {
        // All other partitions belong on the first broker, whose requests are counted.
        cluster.broker(1).stop();
        cluster.awaitReady();
        Coordinators.awaitReady(cluster);
        abandonGroups();
        RequestLog log = RequestLog.turnOn(cluster);
        startApplication("one", startSidecars("ONE", 1));
        startApplication("ten", startSidecars("TEN", 10));
        String admin = "127.0.0.1:" + FreePorts.one();
        Map<String, String> gateways = new TreeMap<>();
        gateways.put(GATEWAY, startGateway(GATEWAY, Optional.empty(), admin));
        startApplication("shop", List.of(gateways.get(GATEWAY)));
        if (otherBuild.isPresent()) {
            gateways.put(OTHER, startGateway(OTHER, otherBuild, "127.0.0.1:" + FreePorts.one()));
            startApplication("other", List.of(gateways.get(OTHER)));
        }
        createDamagedTopic();
        gateways.forEach((listener, address) -> readSomeAndStop(address, "stopped-at-" + listener));

        feed(WARM_UP, admin);
        int before = log.queries().size();
        Set<String> statuses = feed(RUN, admin);
        List<RequestLog.Request> all = log.queries();
        List<RequestLog.Request> measured = all.subList(before, all.size());
        cluster.broker(1).kill9();
        statuses.addAll(feed(OUTAGE, admin));
        List<RequestLog.Request> outage =
                log.queries().stream().skip(all.size()).toList();

        System.out.println("Requests since the start, in the " + RUN.toMinutes() + " minutes after the warm-up, and in "
                + OUTAGE.toSeconds() + " s of an outage:");
        for (String listener : Stream.concat(gateways.keySet().stream(), Stream.of("ONE", "TEN"))
                .toList()) {
            System.out.printf(
                    Locale.ROOT,
                    "%-8s %5d %5d %5d  %s, in the outage %s%n",
                    Map.of(GATEWAY, "GATEWAY", OTHER, "OTHER").getOrDefault(listener, listener),
                    count(all, listener),
                    count(measured, listener),
                    count(outage, listener),
                    byApi(measured, listener),
                    byApi(outage, listener));
        }
        double perSecond = (double) count(all, GATEWAY) / RUN.toSeconds();
        long searches = all.stream()
                .flatMap(each -> each.searchedTopics().stream())
                .filter(topic -> !topic.equals(FOREIGN_TOPIC) && !topic.equals(DAMAGED_TOPIC))
                .count();
        System.out.printf(
                Locale.ROOT, "The gateway sent %.1f requests a second. Its application was %s.%n", perSecond, statuses);
        System.out.println("Searches by time for the applications: " + searches);
        return perSecond > 0
                && perSecond <= QueryBudget.PER_SECOND
                && statuses.equals(Set.of("healthy"))
                && count(measured, "TEN") <= 2 * count(measured, "ONE")
                && count(outage, GATEWAY) * RUN.toSeconds() <= 2 * count(measured, GATEWAY) * OUTAGE.toSeconds()
                && searches == 0;
    }

    private static Map<String, Long> byApi(List<RequestLog.Request> requests, String listener) {
        return requests.stream()
                .filter(each -> each.listener().equals(listener))
                .collect(Collectors.groupingBy(RequestLog.Request::api, TreeMap::new, Collectors.counting()));
    }

    /** Returns its address. */
    private String startGateway(String listener, Optional<Path> build, String admin) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        List<String> args = List.of(
                "--bootstrap-servers",
                cluster.broker(0).address(listener),
                "--listen",
                listen,
                "--admin-listen",
                admin);
        Path log = directory.resolve(listener.toLowerCase(Locale.ROOT) + ".log");
        stops.push(ProxyProcess.start(build, args, Map.of(), listen, log)::close);
        return listen;
    }

    /** Starts the second broker, and gives it the only replica of the topic's second partition. */
    private void createDamagedTopic() throws ExecutionException, InterruptedException {
        cluster.broker(1).start();
        cluster.awaitReady();
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(DAMAGED_TOPIC, Map.of(0, List.of(0), 1, List.of(1)))))
                    .all()
                    .get();
        }
        IntStream.range(0, RECORDS)
                .forEach(each -> producer.send(new ProducerRecord<>(DAMAGED_TOPIC, each % 2, "key", "value")));
        producer.flush();
    }

    private static void readSomeAndStop(String gateway, String group) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                gateway,
                "group.id",
                group,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(DAMAGED_TOPIC));
            if (consumer.poll(Duration.ofMinutes(2)).isEmpty()) {
                throw new IllegalStateException(group + " gets no records");
            }
            consumer.commitSync(consumer.assignment().stream()
                    .collect(Collectors.toMap(each -> each, each -> new OffsetAndMetadata(1))));
        }
    }

    private static long count(List<RequestLog.Request> requests, String listener) {
        return requests.stream()
                .filter(each -> each.listener().equals(listener))
                .count();
    }

    /** Writes a record for each minute of the last two hours, and leaves the groups at different ones. */
    private void abandonGroups() throws IOException {
        cluster.createTopics(PARTITIONS, FOREIGN_TOPIC);
        for (int minutes = RECORDS; minutes > 0; minutes--) {
            long time = Instant.now().minus(Duration.ofMinutes(minutes)).toEpochMilli();
            IntStream.range(0, PARTITIONS)
                    .forEach(partition ->
                            producer.send(new ProducerRecord<>(FOREIGN_TOPIC, partition, time, "key", "click")));
        }
        producer.flush();
        try (RawClient client = RawClient.connect(cluster.bootstrap())) {
            for (int i = 0; i < GROUPS; i++) {
                abandon(client, "foreign-" + i, i % RECORDS);
            }
        }
    }

    private static void abandon(RawClient client, String group, long offset) throws IOException {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(FOREIGN_TOPIC);
        IntStream.range(0, PARTITIONS)
                .forEach(partition -> topic.partitions()
                        .add(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)));
        var committed = client.call(
                        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)), 7)
                .as(OffsetCommitResponseData.class);
        Errors.forCode(committed.topics().get(0).partitions().get(0).errorCode())
                .maybeThrow();

        // Only a group that has had a member can have stopped.
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(45_000)
                .setRebalanceTimeoutMs(45_000)
                .setProtocolType("consumer");
        join.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(
                                new ConsumerPartitionAssignor.Subscription(List.of(FOREIGN_TOPIC))))));
        var joined = client.call(join, 3).as(JoinGroupResponseData.class);
        Errors.forCode(joined.errorCode()).maybeThrow();
        client.call(new LeaveGroupRequestData().setGroupId(group).setMemberId(joined.memberId()), 2);
    }

    /** Returns their addresses. */
    private List<String> startSidecars(String listener, int count) throws Exception {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
            String config = """
                    mode: sidecar
                    admin: {listen: "127.0.0.1:%d"}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description: {group.streams.topology.description.class: kafka}
                    """.formatted(FreePorts.one(), cluster.broker(0).address(listener), listen);
            stops.push(
                    RunningProxy.start(new ConfigLoader(directory, Map.of()).fromText("sidecar.yaml", config))::close);
            addresses.add(listen);
        }
        return addresses;
    }

    /** Starts an instance behind each proxy. */
    private void startApplication(String id, List<String> proxies) {
        String input = id + ".orders";
        cluster.createTopics(10, input);
        inputs.add(input);
        List<StreamsApp> instances = proxies.stream()
                .map(proxy -> StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy, id)
                        .withSetting("commit.interval.ms", "30000")
                        .withTopology(any -> counting(input))))
                .toList();
        instances.forEach(each -> stops.push(each::close));
        instances.forEach(StreamsApp::awaitRunning);
    }

    private static Topology counting(String input) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        return builder.build();
    }

    /** Writes records for a while, and returns the statuses that the gateway has shown for its application. */
    private Set<String> feed(Duration time, String admin) throws IOException, InterruptedException {
        URI details = URI.create("http://" + admin + "/api/v1/clusters/main/applications/shop");
        Set<String> statuses = new TreeSet<>();
        for (Instant end = Instant.now().plus(time); Instant.now().isBefore(end); ) {
            inputs.forEach(topic -> IntStream.range(0, 50)
                    .forEach(key -> producer.send(new ProducerRecord<>(topic, "key" + key, "order"))));
            Thread.sleep(BETWEEN_LOOKS.toMillis());
            try (InputStream in = details.toURL().openStream()) {
                statuses.add(JsonRecords.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .path("status")
                        .asText());
            }
        }
        return statuses;
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
