package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The in-memory index of a description store. For each group, the index has the ids and times of the stored topology
 * descriptions (a {@link GroupSummary}), and the time of the group's last heartbeat at this proxy. When memory is full,
 * new groups are refused, and no group is evicted. Thread-safe and non-blocking.
 */
final class SummaryIndex {

    /**
     * The index entry of one group. The heap size of an entry is measured only once, because the size does not change.
     */
    static final class Entry {
        private volatile GroupSummary summary;
        private volatile long heartbeatMs = Long.MIN_VALUE;
        private volatile long leaseCheckedMs;

        private Entry(GroupSummary summary) {
            this.summary = summary;
        }

        GroupSummary summary() {
            return summary;
        }

        /** Returns the time of the last heartbeat at this proxy, or a time long ago if there was none. */
        Instant heartbeat() {
            return Instant.ofEpochMilli(heartbeatMs);
        }

        boolean hasHeartbeat() {
            return heartbeatMs != Long.MIN_VALUE;
        }

        /** Returns whether to check the group's lease now, which is the case once in each interval. */
        boolean startLeaseCheck(long nowMs, long intervalMs) {
            boolean isDue = Math.abs(nowMs - leaseCheckedMs) >= intervalMs;
            if (isDue) {
                leaseCheckedMs = nowMs;
            }
            return isDue;
        }
    }

    private final BoundedMap<String, Entry> groups;

    SummaryIndex(HeapShare share) {
        this.groups = new BoundedMap<>(share);
    }

    Optional<Entry> entry(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    Optional<GroupSummary> find(String groupId) {
        return entry(groupId).map(Entry::summary);
    }

    /** Adds or replaces the summary of a group. Returns false if there is no memory for another group. */
    synchronized boolean put(GroupSummary summary) {
        return update(summary.groupId(), known -> summary) || groups.tryPut(summary.groupId(), new Entry(summary));
    }

    /** Changes the summary of a group. Returns false if the index has no entry for the group. */
    synchronized boolean update(String groupId, UnaryOperator<GroupSummary> change) {
        Entry entry = groups.get(groupId);
        if (entry != null) {
            entry.summary = change.apply(entry.summary);
        }
        return entry != null;
    }

    void heartbeat(String groupId, long epochMs) {
        entry(groupId).ifPresent(entry -> entry.heartbeatMs = epochMs);
    }

    void remove(String groupId) {
        groups.remove(groupId);
    }

    void clear() {
        groups.clear();
    }

    List<String> groups() {
        return groups.keys();
    }
}
