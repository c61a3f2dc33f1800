package dev.topoxy.filters.description.store.kafka;

import java.util.HashMap;
import java.util.Map;

/**
 * A set of record keys whose latest record the {@code kafka} description store has skipped, for example because the
 * record is damaged. The proxy must not overwrite such records blindly. To bound the memory, the set keeps only hashes
 * of the keys, and at most 10,000 hashes. If more keys are added, every key counts as skipped. Thread-safe.
 */
final class SkippedRecords {

    private static final int MAX_KEYS = 10_000;

    /**
     * Maps the hash of a key to a bit set of the partitions that have a skipped record with that key. A key can have
     * records in several partitions after the partition count has changed.
     */
    private final Map<Long, Long> partitions = new HashMap<>();

    private boolean tooMany;

    synchronized void add(RecordKey key, int partition) {
        long hash = hash(key);
        if (partitions.size() < MAX_KEYS || partitions.containsKey(hash)) {
            partitions.merge(hash, bit(partition), (known, added) -> known | added);
        } else {
            tooMany = true;
        }
    }

    /** Forgets a skipped record, because a later record in the same partition has replaced it. */
    synchronized void remove(RecordKey key, int partition) {
        if (!partitions.isEmpty()) {
            long bit = bit(partition);
            partitions.computeIfPresent(hash(key), (hash, known) -> known == bit ? null : known & ~bit);
        }
    }

    synchronized void clear() {
        partitions.clear();
        tooMany = false;
    }

    synchronized boolean mayHave(RecordKey key) {
        return tooMany || (!partitions.isEmpty() && partitions.containsKey(hash(key)));
    }

    synchronized boolean isEmpty() {
        return partitions.isEmpty() && !tooMany;
    }

    private static long bit(int partition) {
        return 1L << (partition % Long.SIZE);
    }

    private static long hash(RecordKey key) {
        long hash = key.isQualified() ? 11 : 7;
        for (int i = 0; i < key.groupId().length(); i++) {
            hash = 1_000_003 * hash + key.groupId().charAt(i);
        }
        return hash;
    }
}
