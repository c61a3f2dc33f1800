package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.PackedJson;
import java.util.Optional;

/**
 * The position of a group's document in the topic.
 *
 * @param document the cached copy, if there is enough memory
 * @param digest the digest of the newest description
 * @param complete false if the copy has more versions than the record. This happens when two proxies write at the same
 *     time, because the later record lacks the versions of the other one
 */
record TopicDocument(
        Optional<PackedJson> document, String digest, int partition, long offset, long timestampMs, boolean complete) {

    /** Value of {@link TopicRecord#after} if the writer had no document of the group. */
    static final long AFTER_NONE = -1;

    /** Returns a document that is identical to its record. */
    static TopicDocument of(Optional<PackedJson> document, String digest, TopicRecord record) {
        return new TopicDocument(document, digest, record.partition(), record.offset(), record.timestampMs(), true);
    }

    /** Returns a merged document, which has more versions than its record. */
    static TopicDocument merged(PackedJson document, String digest, TopicRecord record) {
        return new TopicDocument(
                Optional.of(document), digest, record.partition(), record.offset(), record.timestampMs(), false);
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

    /** Returns the size of the cached copy in bytes. */
    long bytes() {
        return document.map(PackedJson::bytes).orElse(0);
    }
}
