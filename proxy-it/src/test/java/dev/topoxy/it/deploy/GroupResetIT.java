package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.ALLOW_SAFE;
import static dev.topoxy.testkit.streams.DeployedApplication.CONFIRMED;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.streams.Topology;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the reset of a group harms neither the brokers nor the committed offsets. */
class GroupResetIT {

    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final String INITIAL_DELAY = "streams.initial.rebalance.delay.ms";

    @TempDir
    Path directory;

    private final AtomicInteger processed = new AtomicInteger();

    private Topology before(Topologies.Topics topics) {
        return Versions.observing(topics, processed::incrementAndGet);
    }

    private Topology after(Topologies.Topics topics) {
        return Versions.observingAndCounting(topics, processed::incrementAndGet);
    }

    @Test
    void brokers_of_4_2_0_are_not_reset_because_their_coordinator_would_not_load_again() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(compacting(KafkaArtifacts.V4_2_0))) {
            DeployedApplication application = DeployedApplication.create(cluster, "unconfirmed", Map.of());
            try (ProxyProcess proxy =
                            application.startProxy(directory.resolve("topoxy.yaml"), "topology.changes: allow");
                    StreamsApp old = application.start(proxy, this::before);
                    StreamsApp refused = application.startWithoutWaiting(proxy, this::after)) {
                assertThat(awaitFailure(refused)).contains("4.2.0", "topology.changes.min.broker.version");
                assertThat(refused.hasReportedRunning()).isFalse();
                assertThat(old.failure()).isEmpty();
            }

            // This shows that the next test would notice the damage.
            deployAndCompact(DeployedApplication.create(cluster, "wrongly-confirmed", Map.of()));
            cluster.broker().stop();
            cluster.broker().start();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> Files.readString(cluster.broker().log()).contains("is not a streams group"));
        }
    }

    static Stream<String> releases() {
        return Stream.of(KafkaArtifacts.V4_2, KafkaArtifacts.V4_3, KafkaArtifacts.V4_4)
                .map(KafkaArtifacts::checkedOr)
                .distinct();
    }

    /** The brokers also exclude the session timeout that the reset tries first. */
    @ParameterizedTest
    @MethodSource("releases")
    void the_coordinator_loads_again_after_a_deployment_and_a_compaction(String release) throws Exception {
        ClusterSpec spec = compacting(release)
                .withProperty("group.min.session.timeout.ms", "100000")
                .withProperty("group." + INITIAL_DELAY, "3000");
        try (KafkaCluster cluster = KafkaCluster.start(spec)) {
            DeployedApplication application = DeployedApplication.create(cluster, "compacted-" + release, Map.of());
            deployAndCompact(application);
            Map<TopicPartition, Long> offsets = application.offsets();

            cluster.restart(cluster.broker());

            assertThat(application.offsets()).hasSize(2).isEqualTo(offsets);
            try (Admin admin = cluster.admin()) {
                ConfigResource group = new ConfigResource(
                        ConfigResource.Type.GROUP, application.setup().applicationId());
                assertThat(Objects.requireNonNull(admin.describeConfigs(List.of(group))
                                        .all()
                                        .get()
                                        .get(group))
                                .get(INITIAL_DELAY)
                                .value())
                        .isEqualTo("3000");
            }
        }
    }

    private static ClusterSpec compacting(String release) {
        return ClusterSpec.of(release)
                .withFastHeartbeats()
                .withProperty("offsets.topic.num.partitions", "1")
                .withProperty("log.cleaner.backoff.ms", "200");
    }

    /** Leaves an offset of the old version as the oldest record of the group. */
    private void deployAndCompact(DeployedApplication application) throws Exception {
        try (ProxyProcess proxy = application.startProxy(directory.resolve("confirmed.yaml"), ALLOW_SAFE, CONFIRMED);
                StreamsApp old = application.start(proxy, this::before);
                Admin admin = application.cluster().admin()) {
            application.produce(0);
            application.produce(1);
            application.awaitCommit(0, 1);
            application.awaitCommit(1, 1);
            try (StreamsApp changed = application.start(proxy, this::after)) {
                old.close();
                awaitTasks(changed);
                long end = endOfOffsetsTopic(admin);
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, OFFSETS_TOPIC),
                                List.of(set("segment.ms", "500"), set("min.cleanable.dirty.ratio", "0"))))
                        .all()
                        .get();
                // Only a new record rolls the segment.
                Awaitility.await()
                        .atMost(Duration.ofSeconds(90))
                        .pollInterval(Duration.ofMillis(500))
                        .until(() -> {
                            application.produce(1);
                            return compactedUpTo(application.cluster().broker()) >= end;
                        });
            }
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static long endOfOffsetsTopic(Admin admin) throws Exception {
        TopicPartition partition = new TopicPartition(OFFSETS_TOPIC, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static long compactedUpTo(KafkaBroker broker) throws IOException {
        try (Stream<String> lines = Files.lines(broker.data().resolve("cleaner-offset-checkpoint"))) {
            return lines.filter(line -> line.startsWith(OFFSETS_TOPIC))
                    .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                    .max()
                    .orElse(0);
        }
    }

    @Test
    void a_reset_that_the_brokers_would_reject_is_reported_before_the_old_version_stops() throws Exception {
        ClusterSpec spec = ClusterSpec.of(DeployedApplication.BROKER_VERSION)
                .withFastHeartbeats()
                .withProperty("group.min.session.timeout.ms", "46001")
                .withProperty("group.max.session.timeout.ms", "46002");
        try (KafkaCluster cluster = KafkaCluster.start(spec)) {
            DeployedApplication application = DeployedApplication.create(cluster, "no-reset", Map.of());
            try (ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(30));
                    StreamsApp old = application.start(proxy, this::before);
                    StreamsApp refused = application.startWithoutWaiting(proxy, this::after)) {
                assertThat(awaitFailure(refused)).contains("INVALID_SESSION_TIMEOUT", "group.min.session.timeout.ms");
                assertThat(refused.hasReportedRunning()).isFalse();
                assertThat(old.failure()).isEmpty();
            }
        }
    }

    /** If all partitions are idle, the broker deletes the whole group. */
    @Test
    void idle_partitions_keep_their_offsets_although_the_broker_cleans_up_during_the_handover() throws Exception {
        ClusterSpec spec = ClusterSpec.of(DeployedApplication.BROKER_VERSION)
                .withFastHeartbeats()
                .withProperty("offsets.retention.minutes", "1")
                .withProperty("offsets.retention.check.interval.ms", "5");
        try (KafkaCluster cluster = KafkaCluster.start(spec)) {
            DeployedApplication idle = DeployedApplication.create(cluster, "idle", Map.of());
            DeployedApplication partlyIdle = DeployedApplication.create(
                    cluster, "partly-idle", Map.of("processing.guarantee", "exactly_once_v2"));
            try (ProxyProcess one = DeployedApplication.startSidecar(cluster.bootstrap(), "idle", directory);
                    ProxyProcess two = DeployedApplication.startSidecar(cluster.bootstrap(), "idle", directory);
                    StreamsApp oldIdle = idle.start(one, this::before);
                    StreamsApp oldPartlyIdle = partlyIdle.start(one, this::before)) {
                for (DeployedApplication each : List.of(idle, partlyIdle)) {
                    each.produce(0);
                    each.awaitCommit(0, 1);
                }
                awaitExpiryOfAnOffsetCommittedNow(idle);
                partlyIdle.produce(1);
                partlyIdle.awaitCommit(1, 1);

                deployWithoutLosingOffsets(idle, oldIdle, one, two);
                deployWithoutLosingOffsets(partlyIdle, oldPartlyIdle, one, two);
                assertThat(processed).hasValue(5);
                assertThat(Files.readString(one.jvm().log())
                                + Files.readString(two.jvm().log()))
                        .contains(
                                "offsets of application 'idle' that expired",
                                "offsets of application 'partly-idle' that expired");
            }
        }
    }

    private static void awaitExpiryOfAnOffsetCommittedNow(DeployedApplication application) throws Exception {
        try (Admin admin = application.cluster().admin()) {
            TopicPartition partition =
                    new TopicPartition(application.setup().topics().orders(), 0);
            admin.alterConsumerGroupOffsets("clock", Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> admin.listConsumerGroupOffsets("clock")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .isEmpty());
        }
    }

    private void deployWithoutLosingOffsets(
            DeployedApplication application, StreamsApp old, ProxyProcess one, ProxyProcess two) throws Exception {
        Map<TopicPartition, Long> offsets = application.offsets();
        try (StreamsApp first = application.start(one, this::after);
                StreamsApp second = application.start(two, this::after)) {
            old.close();
            awaitTasks(first);
            awaitTasks(second);
            assertThat(application.offsets()).isEqualTo(offsets);
            application.produce(0);
            application.awaitCommit(0, 2);
        }
    }
}
