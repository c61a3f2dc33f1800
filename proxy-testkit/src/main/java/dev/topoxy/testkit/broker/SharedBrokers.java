package dev.topoxy.testkit.broker;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Brokers that all tests in one JVM share. They start on first use and run at least until the end of the test class.
 * Tests must not stop them, and must use topics and groups with unique names.
 */
public final class SharedBrokers {

    /** Idle brokers use memory and CPU time. If all kept running, later tests would have less and less of both. */
    private static final int MAX_IDLE_BROKERS = 2;

    /** Most classes use this cluster, so it is never the one that is stopped. */
    private static final ClusterSpec USUAL = ClusterSpec.of(KafkaArtifacts.V4_3);

    /** The least recently used cluster comes first. */
    private static final Map<ClusterSpec, KafkaCluster> RUNNING = new LinkedHashMap<>(16, 0.75f, true);

    private SharedBrokers() {}

    /** Returns a single broker of that version. */
    public static KafkaCluster of(String version) {
        return of(ClusterSpec.of(version));
    }

    /**
     * Returns a single 4.4.0 broker with the topology description plugin of the test kit. It is the reference for a
     * proxy.
     */
    public static KafkaCluster nativeWithPlugin() {
        return of(ClusterSpec.of(KafkaArtifacts.V4_4).withTopologyPlugin());
    }

    /** Returns a cluster whose group coordinators are ready, so that no test depends on an earlier one for that. */
    public static synchronized KafkaCluster of(ClusterSpec spec) {
        KafkaCluster cluster = RUNNING.get(spec);
        if (cluster == null) {
            cluster = KafkaCluster.start(spec);
            RUNNING.put(spec, cluster);
            Coordinators.awaitReady(cluster);
        }
        return cluster;
    }

    /** Stops all but the usual and the most recently used clusters. Must not be called while a test class runs. */
    public static synchronized void stopLeastRecentlyUsed() {
        if (RUNNING.containsKey(USUAL)) {
            RUNNING.put(USUAL, RUNNING.remove(USUAL));
        }
        stopAllBut(MAX_IDLE_BROKERS);
    }

    public static void stopAll() {
        stopAllBut(0);
    }

    private static synchronized void stopAllBut(int keptBrokers) {
        Iterator<KafkaCluster> clusters = RUNNING.values().iterator();
        while (runningBrokers() > keptBrokers) {
            KafkaCluster oldest = clusters.next();
            clusters.remove();
            oldest.close();
        }
    }

    private static int runningBrokers() {
        return RUNNING.keySet().stream().mapToInt(spec -> spec.nodeIds().size()).sum();
    }
}
