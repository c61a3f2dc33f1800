package dev.topoxy.filters.description.store.kafka;

import java.util.HashMap;
import java.util.Map;

/**
 * A set of record keys whose latest record the {@code kafka} description store has skipped, for example because the
 * record is damaged. The proxy must not overwrite such records blindly. The keys are kept as hashes, and with more than
 * 10,000 of them every key counts as skipped. Thread-safe.
 */
final class SkippedRecords {

    private static final int MAX_KEYS = 10_000;

    /** One bit for each partition with a record. A key moves to another partition when their number changes. */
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

    /** Forgets a record that a later one in the same partition has replaced. */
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
