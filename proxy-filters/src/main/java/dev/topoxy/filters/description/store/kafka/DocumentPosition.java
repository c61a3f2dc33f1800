package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.GroupDocument;

/**
 * The partition and offset of the record with a group's current topology descriptions, in the topic of the
 * {@code kafka} description store.
 *
 * @param digest the digest of the newest description
 * @param qualified whether the record has the qualified key
 * @param complete false if the merged document has more versions than the record. This happens when two proxies write at the same
 *     time, because the later record lacks the versions of the other one
 */
record DocumentPosition(
        String digest, boolean qualified, int partition, long offset, long timestampMs, boolean complete) {

    /** Value of {@link TopicRecord#after} if the writer had no document of the group. */
    static final long AFTER_NONE = -1;

    static DocumentPosition of(String digest, RecordKey key, TopicRecord record, boolean complete) {
        return new DocumentPosition(
                digest, key.isQualified(), record.partition(), record.offset(), record.timestampMs(), complete);
    }

    /** Returns whether the record of this document has the key, which must be of the same group. */
    boolean isAt(RecordKey key) {
        return qualified == key.isQualified();
    }

    /**
     * Returns whether this document takes precedence over the record. Within a partition, the higher offset wins.
     * Across partitions, which happens after their number has changed, the later timestamp wins.
     */
    boolean supersedes(TopicRecord record) {
        return partition == record.partition() ? offset >= record.offset() : timestampMs > record.timestampMs();
    }

    /** Returns whether the later record was written by a proxy that did not know this document. */
    boolean isUnknownTo(TopicRecord record) {
        return partition == record.partition()
                && record.after().isPresent()
                && record.after().getAsLong() < offset;
    }

    /** Returns the offset that a record with the given document must name as its predecessor. */
    long after(GroupDocument document) {
        boolean derived = document.versions().stream()
                .anyMatch(version -> version.digest().equals(digest));
        // Otherwise this document was read while the new one was being derived from an older one.
        return derived ? offset : AFTER_NONE;
    }
}
