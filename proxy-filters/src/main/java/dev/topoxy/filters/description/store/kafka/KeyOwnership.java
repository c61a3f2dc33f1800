package dev.topoxy.filters.description.store.kafka;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which records of the {@code kafka} description store a proxy may replace or delete, when proxies of several
 * Kafka clusters share the topic. Thread-safe.
 *
 * <p>The plain key of a group belongs to the first cluster that uses it, because earlier releases read only that key.
 * Other clusters with the same group id use a key that is qualified with their cluster id. If the clusters A and B both
 * have a group {@code orders} and A writes first, A uses {@code topology:orders} and B uses {@code topology@B:orders}.
 *
 * <p>A record from an earlier release has no header that names its cluster. The proxies of all clusters serve such a
 * record until one cluster claims it, after a heartbeat has shown that the record describes the topology of that
 * cluster's group. An unclaimed record may only be replaced by the cluster that hosts the topic, and only while no
 * record of another cluster has been seen.
 */
final class KeyOwnership {

    private final ProxiedCluster cluster;
    private final boolean hasTopic;

    /** Plain keys with a document that this cluster does not use. */
    private final SkippedRecords taken = new SkippedRecords();

    private final SkippedRecords newer = new SkippedRecords();
    private final SkippedRecords damaged = new SkippedRecords();

    /** Groups whose document names no cluster. They are in the index of the store, which bounds this set. */
    private final Set<String> unclaimed = ConcurrentHashMap.newKeySet();

    private volatile boolean isShared;

    /** @param hasTopic whether the topic is in the proxied cluster */
    KeyOwnership(ProxiedCluster cluster, boolean hasTopic) {
        this.cluster = cluster;
        this.hasTopic = hasTopic;
    }

    Optional<RecordKey> keyOf(TopicRecord record) {
        return RecordKey.of(record.key(), cluster.id());
    }

    RecordKey qualified(String groupId) {
        return RecordKey.qualified(cluster.id(), groupId);
    }

    /** Returns whether the record names another cluster, and remembers if any did. */
    boolean noteIfForeign(TopicRecord record) {
        boolean isForeign = cluster.isForeign(record);
        if (isForeign) {
            isShared = true;
        }
        return isForeign;
    }

    void markTaken(String groupId, int partition) {
        taken.add(RecordKey.plain(groupId), partition);
    }

    void markNewer(RecordKey key, int partition) {
        newer.add(key, partition);
    }

    void markDamaged(RecordKey key, int partition) {
        damaged.add(key, partition);
    }

    /** Removes the marks of a record that a later one has replaced. */
    void unmark(RecordKey key, int partition) {
        taken.remove(key, partition);
        newer.remove(key, partition);
        damaged.remove(key, partition);
    }

    void markUnclaimed(String groupId) {
        unclaimed.add(groupId);
    }

    /** Returns whether the group was unclaimed. Does not block. */
    boolean removeUnclaimed(String groupId) {
        return unclaimed.remove(groupId);
    }

    boolean isUnclaimed(String groupId) {
        return unclaimed.contains(groupId);
    }

    /** Returns whether a document that names no cluster may be that of another one. */
    boolean requiresClaim() {
        return isShared || !hasTopic;
    }

    boolean isTaken(RecordKey key) {
        return !key.isQualified() && taken.mayHave(key);
    }

    boolean isNewer(RecordKey key) {
        return newer.mayHave(key);
    }

    boolean isUnreadable(RecordKey key) {
        return newer.mayHave(key) || damaged.mayHave(key);
    }

    void clear() {
        taken.clear();
        newer.clear();
        damaged.clear();
        unclaimed.clear();
    }
}
