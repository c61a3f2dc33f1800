package dev.topoxy.testkit.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;

/** A shared cluster with non-consecutive node ids. Tests may kill brokers, but must restart them. */
public final class ThreeBrokers {

    public static final List<Integer> IDS = List.of(1, 5, 4711);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ThreeBrokers() {}

    private static ClusterSpec spec() {
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(IDS.stream().mapToInt(Integer::intValue).toArray());
    }

    /** Returns a cluster for tests that kill no broker. A broker that stalls stays in its metadata. */
    public static KafkaCluster steadyCluster() {
        return SharedBrokers.of(spec().withProperty("broker.session.timeout.ms", "60000"));
    }

    public static KafkaCluster cluster() {
        return SharedBrokers.of(spec().withLinks()
                .withProperty("broker.session.timeout.ms", "4000")
                .withProperty("broker.heartbeat.interval.ms", "1000"));
    }

    /**
     * Makes the first of {@code replicas} the leader, and waits until the metadata of the cluster contains the change.
     */
    public static void moveLeader(Admin admin, TopicPartition partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get(30, TimeUnit.SECONDS);
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            if (leader(admin, partition) == replicas.get(0)) {
                return true;
            }
            electPreferred(admin, partition);
            return false;
        });
    }

    public static void electPreferred(Admin admin, TopicPartition partition) throws Exception {
        admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all().get(30, TimeUnit.SECONDS);
    }

    public static void awaitInSync(Admin admin, TopicPartition partition) {
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> isInSync(admin, partition, IDS.size()));
    }

    /** Starts all brokers that are not running. */
    public static void restoreAll() {
        KafkaCluster cluster = cluster();
        cluster.brokers().stream().filter(broker -> !broker.isAlive()).forEach(KafkaBroker::start);
        cluster.awaitReady();
    }

    public static int leader(Admin admin, TopicPartition partition) throws Exception {
        return Optional.ofNullable(describe(admin, partition).leader())
                .map(Node::id)
                .orElse(-1);
    }

    private static boolean isInSync(Admin admin, TopicPartition partition, int replicas) throws Exception {
        return describe(admin, partition).isr().size() == replicas;
    }

    private static TopicPartitionInfo describe(Admin admin, TopicPartition partition) throws Exception {
        return Objects.requireNonNull(admin.describeTopics(List.of(partition.topic()))
                        .allTopicNames()
                        .get(30, TimeUnit.SECONDS)
                        .get(partition.topic()))
                .partitions()
                .get(partition.partition());
    }
}
