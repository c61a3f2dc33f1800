package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Cuts connections behind the proxy, so that it never sees the responses that move two of four tasks. */
class LostAssignmentIT {

    private static final int PARTITIONS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String id = "lost-" + UUID.randomUUID();
    private final Set<Integer> runningTasks = ConcurrentHashMap.newKeySet();
    private final Set<Integer> ownedTwice = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> processedBy = new ConcurrentHashMap<>();

    static Stream<Arguments> setups() {
        return Stream.of(
                Arguments.of(KafkaArtifacts.V4_2, "monitor.applications: true"),
                Arguments.of(KafkaArtifacts.V4_2, "monitor.applications: false"),
                Arguments.of(KafkaArtifacts.V4_4, "monitor.applications: true"),
                Arguments.of(KafkaArtifacts.V4_4, "monitor.applications: false"),
                Arguments.of(KafkaArtifacts.V4_3, "monitor.applications: true"),
                Arguments.of(KafkaArtifacts.V4_3, "monitor.applications: false"),
                Arguments.of(
                        KafkaArtifacts.V4_3, "topology.description: {group.streams.topology.description.class: none}"));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void tasks_move_although_their_revocation_and_their_assignment_are_lost(String version, String setting)
            throws Exception {
        KafkaCluster cluster = clusterWithInput(version);
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), id, setting);
                StreamsApp first = start(proxy, "first")) {
            Awaitility.await().until(() -> runningTasks.size() == PARTITIONS);
            CompletableFuture<Void> revocation = link.cutAt("first", LostAssignmentIT::hasTasks);
            CompletableFuture<Void> assignment = link.cutAt("second", LostAssignmentIT::hasTasks);

            try (StreamsApp second = start(proxy, "second")) {
                assertThat(revocation).succeedsWithin(TIMEOUT);
                assertThat(assignment).succeedsWithin(TIMEOUT);
                produce(cluster);

                awaitProcessedBy("first", "first", "second", "second");
                assertThat(proxy.repairs("assignment")).isGreaterThanOrEqualTo(2);
                assertThat(ownedTwice).isEmpty();
                assertThat(first.failure().or(second::failure)).isEmpty();
            }
        }
    }

    @Test
    void without_the_repair_the_tasks_of_a_lost_assignment_do_not_run() throws Exception {
        KafkaCluster cluster = clusterWithInput(KafkaArtifacts.V4_3);
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), id, RepairingProxy.OFF);
                StreamsApp first = start(proxy, "first")) {
            Awaitility.await().until(() -> runningTasks.size() == PARTITIONS);
            CompletableFuture<Void> assignment = link.cutAt("second", LostAssignmentIT::hasTasks);

            try (StreamsApp second = start(proxy, "second")) {
                assertThat(assignment).succeedsWithin(TIMEOUT);
                produce(cluster);
                AtomicInteger heartbeats = new AtomicInteger();
                assertThat(link.cutAt("second", any -> heartbeats.incrementAndGet() == 8))
                        .succeedsWithin(TIMEOUT);

                awaitProcessedBy("first", "first");
                assertThat(runningTasks).hasSize(2);
                assertThat(first.failure().or(second::failure)).isEmpty();
            }
        }
    }

    static boolean hasTasks(StreamsGroupHeartbeatResponseData response) {
        return response.activeTasks() != null && !response.activeTasks().isEmpty();
    }

    private KafkaCluster clusterWithInput(String version) {
        KafkaCluster cluster =
                SharedBrokers.of(ClusterSpec.of(version).withLinks().withFastHeartbeats());
        cluster.createTopics(PARTITIONS, id);
        return cluster;
    }

    private void produce(KafkaCluster cluster) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(id, partition, "key", "value"));
            }
        }
    }

    private void awaitProcessedBy(String... instances) {
        Awaitility.await().untilAsserted(() -> assertThat(processedBy.values()).containsExactlyInAnyOrder(instances));
    }

    private StreamsApp start(RepairingProxy proxy, String instance) {
        return StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), id)
                .withSetting("client.id", instance)
                .withTopology(topics -> new Topology()
                        .addSource("input", new StringDeserializer(), new StringDeserializer(), id)
                        .addProcessor("owner", () -> new Owner(instance), "input")));
    }

    /** Records which instance runs a task. */
    private final class Owner implements Processor<String, String, Void, Void> {
        private final String instance;
        private int partition;

        Owner(String instance) {
            this.instance = instance;
        }

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            partition = context.taskId().partition();
            if (!runningTasks.add(partition)) {
                ownedTwice.add(partition);
            }
        }

        @Override
        public void process(Record<String, String> record) {
            processedBy.put(partition, instance);
        }

        @Override
        public void close() {
            runningTasks.remove(partition);
        }
    }
}
