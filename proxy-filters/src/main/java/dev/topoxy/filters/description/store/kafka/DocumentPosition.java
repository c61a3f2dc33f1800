package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.GroupDocument;

/**
 * The partition and offset of a group's current document in the topic of the {@code kafka} description store. A
 * document is the JSON with the group's topology descriptions.
 *
 * @param digest the digest of the newest description
 * @param qualified whether the record's key includes the cluster id
 * @param complete false if the document in memory has more versions than the record. When two proxies write at the same
 *     time, the later record lacks the versions of the earlier record, and the proxy merges both in memory.
 */
record DocumentPosition(
        String digest, boolean qualified, int partition, long offset, long timestampMs, boolean complete) {

    /** Value of {@link TopicRecord#after} if the writer had no document of the group. */
    static final long AFTER_NONE = -1;

    static DocumentPosition of(String digest, RecordKey key, TopicRecord record, boolean complete) {
        return new DocumentPosition(
                digest, key.isQualified(), record.partition(), record.offset(), record.timestampMs(), complete);
    }

    /** Returns whether this document is stored under the given key. The key must belong to the same group. */
    boolean isAt(RecordKey key) {
        return qualified == key.isQualified();
    }

    /**
     * Returns whether this document takes precedence over the record. Within a partition, the higher offset wins. If
     * the two are in different partitions, because the partition count has changed, the later timestamp wins.
     */
    boolean supersedes(TopicRecord record) {
        return partition == record.partition() ? offset >= record.offset() : timestampMs > record.timestampMs();
    }

    /** Returns whether the given, later record was written by a proxy that had not read this document yet. */
    boolean isUnknownTo(TopicRecord record) {
        return partition == record.partition()
                && record.after().isPresent()
                && record.after().getAsLong() < offset;
    }

    /**
     * Returns the value of the {@code after} header for writing the given document. The header tells readers which
     * earlier record the new document is based on.
     */
    long after(GroupDocument document) {
        boolean derived = document.versions().stream()
                .anyMatch(version -> version.digest().equals(digest));
        // If the new document lacks this document's newest description, it was built from an older record. AFTER_NONE
        // then makes readers merge the two documents.
        return derived ? offset : AFTER_NONE;
    }
}
