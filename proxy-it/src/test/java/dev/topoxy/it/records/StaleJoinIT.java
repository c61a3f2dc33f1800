package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.BreakpointLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.internals.AsyncKafkaConsumer;
import org.apache.kafka.clients.consumer.internals.StreamsRebalanceData;
import org.apache.kafka.clients.consumer.internals.StreamsRebalanceListener;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

/**
 * Delays a heartbeat response until the member has left and is joining again. The member is the consumer of a stream
 * thread, which the test polls itself. The fault needs a group that is not ready, so the input does not exist at first.
 */
class StaleJoinIT {

    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(5);

    private final KafkaCluster cluster =
            SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withLinks().withFastHeartbeats());
    private final String id = "stale-" + UUID.randomUUID();
    private final StreamsRebalanceData group = new StreamsRebalanceData(
            UUID.randomUUID(),
            Optional.empty(),
            Optional.empty(),
            Map.of("0", new StreamsRebalanceData.Subtopology(Set.of(id), Set.of(), Map.of(), Map.of(), List.of())),
            Map.of(),
            Map::of,
            Map::of);

    private boolean hasJoined;
    private boolean hasLostTasks;

    @Test
    void a_member_that_joins_with_its_old_epoch_gets_its_tasks() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), id);
                Consumer<String, String> member = subscribe(proxy)) {
            joinWithOldEpoch(link, member);

            pollUntil(member, () -> proxy.repairs("join") > 0);
            cluster.createTopics(1, id);
            pollUntil(member, () -> !member.assignment().isEmpty());

            assertThat(member.assignment()).hasSize(1);
        }
    }

    @Test
    void without_the_repair_it_dies() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), id, RepairingProxy.OFF);
                Consumer<String, String> member = subscribe(proxy)) {
            joinWithOldEpoch(link, member);

            assertThatThrownBy(() -> pollUntil(member, () -> false))
                    .hasMessageContaining("Topology can only be provided when (re-)joining");
        }
    }

    private void joinWithOldEpoch(BreakpointLink link, Consumer<String, String> member) {
        pollUntil(member, () -> hasJoined);
        link.holdHeartbeatResponses();
        pollUntil(member, link::holdsHeartbeatResponse);
        await().pollInterval(MAX_POLL_INTERVAL.plusSeconds(2)).until(() -> {
            member.poll(Duration.ofSeconds(1));
            return hasLostTasks;
        });
        // This returns when the consumer's network thread has handled the poll, and so has begun to join.
        member.seekToBeginning(List.of());
        link.releaseHeartbeatResponses();
    }

    private static void pollUntil(Consumer<String, String> member, Callable<Boolean> condition) {
        await().until(() -> {
            member.poll(Duration.ofMillis(100));
            return condition.call();
        });
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInSameThread();
    }

    private Consumer<String, String> subscribe(RepairingProxy proxy) {
        var settings = new ConsumerConfig(Map.of(
                "bootstrap.servers",
                proxy.bootstrap(),
                "group.id",
                id,
                "group.protocol",
                "consumer",
                "max.poll.interval.ms",
                (int) MAX_POLL_INTERVAL.toMillis(),
                "allow.auto.create.topics",
                false,
                "enable.auto.commit",
                false,
                "key.deserializer",
                StringDeserializer.class,
                "value.deserializer",
                StringDeserializer.class));
        var consumer = new AsyncKafkaConsumer<>(
                settings, new StringDeserializer(), new StringDeserializer(), Optional.of(group));
        consumer.subscribe(List.of(id), new StreamsRebalanceListener() {
            @Override
            public void onTasksAssigned(StreamsRebalanceData.Assignment assignment) {
                group.setReconciledAssignment(assignment);
                hasJoined = true;
            }

            @Override
            public void onTasksRevoked(Set<StreamsRebalanceData.TaskId> tasks) {}

            @Override
            public void onAllTasksLost() {
                hasLostTasks = true;
            }
        });
        return consumer;
    }
}
