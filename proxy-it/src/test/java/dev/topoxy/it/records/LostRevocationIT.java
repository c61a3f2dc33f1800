package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

/**
 * Loses the response that revokes four tasks of an exactly-once counter, while its thread is busy creating all eight.
 * Other tests revoke running tasks, on a broker that describes them as assigned until they are released.
 * Prints the figures of docs/operations.md.
 */
class LostRevocationIT {

    private static final int PARTITIONS = 8;
    private static final int RECORDS_PER_PARTITION = 100;
    private static final int RECORDS = PARTITIONS * RECORDS_PER_PARTITION;
    private static final Duration SLOW = Duration.ofMillis(3_300);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.checkedOr(KafkaArtifacts.V4_4))
            .withLinks()
            .withFastHeartbeats());

    @Test
    void without_a_proxy_both_owners_of_the_revoked_tasks_commit_their_results() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker())) {
            assertThat(new Counter("directly", link, link.address()).repeatedResults(0))
                    .isEqualTo(RECORDS / 2);
        }
    }

    @Test
    void through_the_proxy_no_result_is_repeated_even_if_the_first_four_descriptions_are_slow() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), "revocation")) {
            assertThat(new Counter("proxy", link, proxy.bootstrap()).repeatedResults(0))
                    .isZero();
            assertThat(new Counter("slow", link, proxy.bootstrap()).repeatedResults(4))
                    .isZero();
        }
    }

    @Test
    void on_the_next_broker_a_slow_revocation_after_a_reconnect_repeats_no_result() throws Exception {
        try (BreakpointLink link = BreakpointLink.beforeNextReleaseOf(cluster.broker());
                RepairingProxy proxy =
                        RepairingProxy.start(link.address(), "slow-revocation", "monitor.applications: false")) {
            assertThat(new Counter("slow revocation", link, proxy.bootstrap()).repeatedAfterSlowRevocation())
                    .isZero();
            assertThat(proxy.repairs("assignment"))
                    .as("only the repair after the reconnect")
                    .isOne();
        }
    }

    @Test
    void on_the_next_broker_a_lost_revocation_is_repaired_also_with_standbys() throws Exception {
        try (BreakpointLink link = BreakpointLink.beforeNextReleaseOf(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), "standbys")) {
            assertThat(new Counter("standbys", link, proxy.bootstrap()).repeatedWithStandbys())
                    .isZero();
        }
    }

    @Test
    void a_member_that_leaves_during_a_slow_description_gets_no_tasks() throws Exception {
        String id = "leaving-" + UUID.randomUUID();
        cluster.createTopics(1, id);
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), id);
                RawClient broken = RawClient.connect(proxy.bootstrap());
                RawClient reconnected = RawClient.connect(proxy.bootstrap(), "reconnected")) {
            RawMember joined = RawMember.older(broken, id, "member");
            await().until(() -> {
                broken.call(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(id)), 6);
                return joined.join(id).errorCode() == 0;
            });
            RawMember member = joined.over(reconnected);
            link.delay("reconnected", ApiKeys.STREAMS_GROUP_DESCRIBE, 1, Duration.ofMillis(2_500));

            member.sendHeartbeat();
            await().until(() -> link.remainingDelays() == 0);
            reconnected.send(member.leaveRequest(), 0);

            assertThat(member.readHeartbeat().activeTasks()).isNull();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInSameThread();
    }

    /** An application with two instances, which emits the new count of a key for each record. */
    private final class Counter {

        private final String name;
        private final BreakpointLink link;
        private final String bootstrap;
        private final String input = "revocation-" + UUID.randomUUID();
        private final String output = input + "-counts";
        private final CompletableFuture<Void> isCreatingTasks = new CompletableFuture<>();
        private final CompletableFuture<Void> mayCreateTasks = new CompletableFuture<>();
        private final Semaphore mayCloseTasks = new Semaphore(Integer.MAX_VALUE);
        private final AtomicInteger processed = new AtomicInteger();

        Counter(String name, BreakpointLink link, String bootstrap) {
            this.name = name;
            this.link = link;
            this.bootstrap = bootstrap;
            cluster.createTopics(PARTITIONS, input);
            cluster.createTopics(1, output);
        }

        int repeatedResults(int slowDescriptions) {
            try (StreamsApp busy = start("busy", this::createTaskSlowly)) {
                try {
                    assertThat(isCreatingTasks).succeedsWithin(TIMEOUT);
                    link.delay("busy", ApiKeys.STREAMS_GROUP_DESCRIBE, slowDescriptions, SLOW);
                    countWithSecondInstance(busy);
                } finally {
                    mayCreateTasks.complete(null);
                }
            }
            return countRepeated();
        }

        /** The revocation is not lost, but lasts until the proxy has looked up the assignment again. */
        int repeatedAfterSlowRevocation() {
            try (StreamsApp busy = start("busy", () -> {})) {
                await().until(() -> tasks(busy) == PARTITIONS);
                assertThat(link.cutAt("busy", any -> true)).succeedsWithin(TIMEOUT);
                // Lookups are now so far apart that a wrong assignment would last while the records are counted.
                AtomicInteger heartbeats = new AtomicInteger();
                assertThat(link.watch("busy", any -> heartbeats.incrementAndGet() > 8))
                        .succeedsWithin(TIMEOUT);
                CompletableFuture<Void> revocation = link.watch("busy", LostAssignmentIT::hasTasks);
                mayCloseTasks.drainPermits();
                try (StreamsApp second = start("second", () -> {})) {
                    try {
                        assertThat(revocation).succeedsWithin(TIMEOUT);
                        awaitLookup("busy");
                    } finally {
                        mayCloseTasks.release(Integer.MAX_VALUE);
                    }
                    await().until(() -> tasks(second) == PARTITIONS / 2);
                    count(busy, second);
                }
            }
            return countRepeated();
        }

        /** Waits for a lookup, and for the next heartbeat, which shows that the member has got the result. */
        private void awaitLookup(String instance) {
            link.delay(instance, ApiKeys.STREAMS_GROUP_DESCRIBE, 1, Duration.ZERO);
            await().until(() -> link.remainingDelays() == 0);
            assertThat(link.watch(instance, any -> true)).succeedsWithin(TIMEOUT);
        }

        /** Loses a revocation of active tasks, and then one of standby tasks that must become active. */
        int repeatedWithStandbys() throws Exception {
            try (Admin admin = cluster.admin()) {
                var standbys = new AlterConfigOp(
                        new ConfigEntry("streams.num.standby.replicas", "1"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.GROUP, input), List.of(standbys)))
                        .all()
                        .get();
            }
            try (StreamsApp first = start("first", () -> {})) {
                await().until(() -> tasks(first) == PARTITIONS);
                CompletableFuture<Void> ofActiveTasks = link.cutAt("first", LostAssignmentIT::hasTasks);
                CompletableFuture<Void> ofStandbys;
                try (StreamsApp second = start("second", () -> {})) {
                    await().until(() -> tasks(second) == PARTITIONS / 2 && standbys(first) == PARTITIONS / 2);
                    count(first, second);
                    ofStandbys = link.cutAt("first", LostAssignmentIT::hasTasks);
                }
                await().until(() -> tasks(first) == PARTITIONS);
                assertThat(List.of(ofActiveTasks, ofStandbys)).allMatch(CompletableFuture::isDone);
                assertThat(first.failure()).isEmpty();
            }
            return countRepeated();
        }

        private int countRepeated() {
            List<String> results = committedResults();
            assertThat(Set.copyOf(results)).hasSize(RECORDS);
            System.out.printf("%s: %d repeated results for %d records%n", name, results.size() - RECORDS, RECORDS);
            return results.size() - RECORDS;
        }

        private void countWithSecondInstance(StreamsApp busy) {
            CompletableFuture<Void> revocation = link.cutAt("busy", LostAssignmentIT::hasTasks);
            try (StreamsApp second = start("second", () -> {})) {
                assertThat(revocation).succeedsWithin(TIMEOUT);
                await().until(() -> tasks(second) == PARTITIONS / 2);
                mayCreateTasks.complete(null);
                count(busy, second);
            }
        }

        private void count(StreamsApp busy, StreamsApp second) {
            busy.awaitRunning();
            await().until(() -> tasks(busy) > 0);
            produce();
            // Each task that is open gets all records of its partition. Closing an instance commits its results.
            await().until(() ->
                    processed.get() >= Math.max(RECORDS, RECORDS_PER_PARTITION * (tasks(busy) + tasks(second))));
            assertThat(busy.failure().or(second::failure)).isEmpty();
        }

        private void createTaskSlowly() {
            // Kafka Streams also calls the supplier of a processor while it builds the topology.
            if (Thread.currentThread().getName().contains("StreamThread")) {
                isCreatingTasks.complete(null);
                mayCreateTasks.join();
            }
        }

        private StreamsApp start(String instance, Runnable onNewTask) {
            return StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(bootstrap, input)
                    .withSetting("client.id", instance)
                    .withSetting("processing.guarantee", "exactly_once_v2")
                    .withSetting("transaction.timeout.ms", "60000")
                    .withSetting("statestore.cache.max.bytes", "0")
                    .withTopology(topics -> topology(onNewTask)));
        }

        private Topology topology(Runnable onNewTask) {
            StreamsBuilder builder = new StreamsBuilder();
            KStream<String, String> records = builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()));
            records.groupByKey()
                    .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                    .toStream()
                    .to(output, Produced.with(Serdes.String(), Serdes.Long()));
            records.process(() -> {
                onNewTask.run();
                return new Processor<String, String, Void, Void>() {
                    @Override
                    public void process(Record<String, String> record) {
                        processed.incrementAndGet();
                    }

                    @Override
                    public void close() {
                        mayCloseTasks.acquireUninterruptibly();
                    }
                };
            });
            return builder.build();
        }

        private void produce() {
            Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < RECORDS; i++) {
                    var unused = producer.send(new ProducerRecord<>(input, i % PARTITIONS, "k" + i % PARTITIONS, ""));
                }
            }
        }

        private List<String> committedResults() {
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", cluster.bootstrap(), "isolation.level", "read_committed");
            TopicPartition partition = new TopicPartition(output, 0);
            List<String> results = new ArrayList<>();
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
                consumer.assign(List.of(partition));
                consumer.seekToBeginning(List.of(partition));
                long end = endOffset(partition);
                await().until(() -> {
                    consumer.poll(Duration.ofMillis(200)).forEach(each -> results.add(each.key() + "=" + each.value()));
                    return consumer.position(partition) >= end;
                });
            }
            return results;
        }
    }

    /** Returns the end of a partition, including transactions whose markers are not written yet. */
    private long endOffset(TopicPartition partition) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            return Collections.max(consumer.endOffsets(List.of(partition)).values());
        }
    }

    private static int standbys(StreamsApp instance) {
        return instance.streams().metadataForLocalThreads().stream()
                .mapToInt(thread -> thread.standbyTasks().size())
                .sum();
    }

    private static int tasks(StreamsApp instance) {
        return instance.streams().metadataForLocalThreads().stream()
                .mapToInt(thread -> thread.activeTasks().size())
                .sum();
    }
}
