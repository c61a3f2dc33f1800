package dev.topoxy.testkit.broker;

import java.util.HashSet;
import java.util.Set;

/** A 4.3 broker with a heartbeat interval of one second and a session timeout of three seconds. */
public final class FastHeartbeatBroker {

    public static final String INPUT = "input";
    public static final String OTHER_INPUT = "other-input";

    private static final ClusterSpec SPEC = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withProperty("group.streams.min.session.timeout.ms", "1000")
            .withProperty("group.streams.session.timeout.ms", "3000")
            .withProperty("group.streams.min.heartbeat.interval.ms", "500")
            .withProperty("group.streams.heartbeat.interval.ms", "1000");

    private static final Set<KafkaCluster> PREPARED = new HashSet<>();

    private FastHeartbeatBroker() {}

    public static KafkaCluster cluster() {
        return prepared(SharedBrokers.of(SPEC));
    }

    /** Creates the input topics. */
    public static synchronized KafkaCluster prepared(KafkaCluster cluster) {
        if (PREPARED.add(cluster)) {
            cluster.createTopics(2, INPUT, OTHER_INPUT);
        }
        return cluster;
    }
}
