package dev.topoxy.filters.description.store.kafka;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which records of the topic a proxy may replace or delete. The plain key of a group belongs to the first
 * cluster that uses it, so that proxies of earlier releases see the group. Other clusters with the same group id use
 * their qualified keys.
 *
 * <p>A document of an earlier release names no cluster. All clusters serve it until one of them claims it, after a
 * heartbeat has shown that the document describes its topology. Without a claim, only the cluster that has the topic
 * may change it, and only while there is no sign of another cluster. Thread-safe.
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
