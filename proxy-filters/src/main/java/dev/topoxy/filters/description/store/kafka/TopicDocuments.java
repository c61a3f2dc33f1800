package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.PackedJson;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The documents in the topic. The order of the records decides which document is current, and every reader gets the
 * same result. The position of each document is kept in memory, with a copy of the document while there is plenty of
 * room. If two proxies write a group's document at the same time, both documents are merged. Thread-safe.
 */
final class TopicDocuments implements SharedTopic.Sink, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(TopicDocuments.class);

    /** Maximum length of a group id in the Kafka protocol. */
    private static final int MAX_ID_CHARS = Short.MAX_VALUE;

    private final String topic;
    private final int history;
    private final HeapShare share;
    private final Records records;
    private final Store store;

    /** One position for each group in the index of the store, which bounds this map. */
    private final ConcurrentHashMap<String, TopicDocument> held = new ConcurrentHashMap<>();

    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

    private final OmittedGroups omitted = new OmittedGroups();

    /** Copies of documents that can be read from the topic again. */
    private final BoundedMap<TopicDocument, PackedJson> copies;

    /** Merged documents that no record contains yet. */
    private final BoundedMap<TopicDocument, PackedJson> unwritten;

    /** Reads documents that are not cached in memory. */
    @FunctionalInterface
    interface Records extends AutoCloseable {

        /**
         * Reads the value of one record. Blocks.
         *
         * @return the value, or empty if the record is no longer in the topic
         * @throws KafkaException if the topic currently cannot be read
         */
        Optional<byte[]> read(int partition, long offset);

        @Override
        default void close() {}
    }

    /** The store that the documents belong to, which follows their changes. */
    interface Store {

        /** Registers the first or a new document of a group. Returns false if there is no memory for another group. */
        boolean register(GroupSummary summary);

        /** Unregisters a group that no longer has a document. */
        void unregister(String groupId);

        /** Updates the time at which a group is known to have been alive. */
        void updateLastSeen(String groupId, Instant seen);

        /** Writes a merged document, which only exists in memory, to the topic. Does not block. */
        void writeLater(String groupId);

        /** Returns whether the store has recently read all records of the topic. */
        boolean isUpToDate();
    }

    /**
     * Creates an empty collection.
     *
     * @param topic the name of the topic, for messages
     * @param history the maximum number of versions in a merged document
     * @param records closed with this object
     */
    TopicDocuments(String topic, int history, HeapShare share, Records records, Store store) {
        this.topic = topic;
        this.history = history;
        this.share = share;
        this.copies = new BoundedMap<>(share.part(4));
        this.unwritten = new BoundedMap<>(share);
        this.records = records;
        this.store = store;
    }

    Optional<TopicDocument> find(String groupId) {
        return Optional.ofNullable(held.get(groupId));
    }

    /** Returns whether the topic may have a document of the group that did not fit into memory. */
    boolean isOmitted(String groupId) {
        return !held.containsKey(groupId) && omitted.mayHave(groupId);
    }

    /**
     * Returns the group's document from memory or from the topic. Blocks if it reads the topic. A document that is
     * damaged or no longer in the topic is removed from memory.
     *
     * @param versions the maximum number of versions to read, newest first
     * @throws KafkaException if the topic currently cannot be read
     */
    Optional<GroupDocument> document(String groupId, int versions) {
        for (TopicDocument found = held.get(groupId); found != null; found = held.get(groupId)) {
            try {
                Optional<InputStream> json = open(found);
                if (json.isPresent()) {
                    return GroupDocumentJson.read(json.get(), versions);
                }
                if (found.equals(held.get(groupId))) {
                    dropDeleted(groupId, found);
                }
            } catch (DamagedDocumentException e) {
                damaged(found.partition(), found.offset(), e);
                drop(groupId, found);
            }
        }
        return Optional.empty();
    }

    private Optional<InputStream> open(TopicDocument found) {
        return Optional.ofNullable((found.complete() ? copies : unwritten).get(found))
                .map(PackedJson::open)
                .or(() -> records.read(found.partition(), found.offset()).map(ByteArrayInputStream::new));
    }

    /**
     * Drops a document whose record is no longer in the topic.
     *
     * @throws TimeoutException if a later record may have replaced it, because compaction then removes the earlier one
     */
    private void dropDeleted(String groupId, TopicDocument document) {
        if (!store.isUpToDate()) {
            throw new TimeoutException(
                    "A record of topic " + topic + " was replaced by one that has not been read yet.");
        }
        warnings.warn(
                "deleted",
                "Topic {} has deleted the topology descriptions of a group. Topoxy will request them again. If"
                        + " cleanup.policy of the topic contains delete, remove it.",
                topic);
        drop(groupId, document);
    }

    private void drop(String groupId, TopicDocument document) {
        if (held.remove(groupId, document)) {
            release(document);
        }
    }

    private void release(@Nullable TopicDocument document) {
        if (document != null) {
            copies.remove(document);
            unwritten.remove(document);
        }
    }

    private void remove(String groupId) {
        release(held.remove(groupId));
        store.unregister(groupId);
    }

    @Override
    public synchronized void read(TopicRecord record) {
        RecordKey.of(record.key()).ifPresent(key -> {
            if (key.kind() == RecordKey.Kind.SEEN) {
                record.value().ifPresent(value -> readSeen(key.groupId(), value));
            } else if (record.value().isPresent()) {
                readDocument(key.groupId(), record.value().get(), record);
            } else {
                readTombstone(key.groupId(), record);
            }
        });
    }

    /** Ignores groups that are neither in memory nor omitted. A later record in the topic has deleted them. */
    @Override
    public synchronized void readAgain(TopicRecord record) {
        boolean isOfInterest = RecordKey.of(record.key())
                .map(RecordKey::groupId)
                .filter(groupId -> held.containsKey(groupId) || omitted.mayHave(groupId))
                .isPresent();
        if (isOfInterest) {
            read(record);
        }
    }

    @Override
    public void startOver() {
        log.error(
                "Topic {} was deleted or has lost records. Reading it again. Topoxy will request missing topology"
                        + " descriptions from running applications.",
                topic);
        clear();
    }

    private synchronized void clear() {
        omitted.clear();
        held.keySet().forEach(this::remove);
    }

    /** Removes all documents from memory. */
    @Override
    public void close() {
        records.close();
        clear();
    }

    @Override
    public synchronized void readAll() {
        omitted.readAll();
        if (!omitted.isEmpty()) {
            log.warn(
                    "Topic {} has more groups than fit into memory. Loaded {} groups. The descriptions of the others"
                            + " are unavailable, but stay in the topic. Raise -Xmx.",
                    topic,
                    held.size());
        }
    }

    @Override
    public boolean shouldReread() {
        if (omitted.isEmpty() || !hasRoom()) {
            return false;
        }
        omitted.readingAgain();
        return true;
    }

    private void readDocument(String groupId, byte[] json, TopicRecord record) {
        Optional<TopicDocument> before = find(groupId);
        if (before.isPresent() && before.get().supersedes(record)) {
            return;
        }
        try {
            if (groupId.length() > MAX_ID_CHARS) {
                throw new DamagedDocumentException("the group id is too long");
            }
            Optional<GroupSummary> summary = GroupDocumentJson.readSummary(json);
            if (summary.isEmpty()) {
                warnings.warn(
                        "newer",
                        "Topic {} contains records of a newer version of Topoxy. Ignored them. Upgrade this proxy.",
                        topic);
            } else if (!summary.get().groupId().equals(groupId)) {
                throw new DamagedDocumentException("the key belongs to a different group");
            } else {
                hold(before, json, summary.get(), record);
            }
        } catch (DamagedDocumentException e) {
            damaged(record.partition(), record.offset(), e);
        }
    }

    private void hold(Optional<TopicDocument> before, byte[] json, GroupSummary summary, TopicRecord record)
            throws DamagedDocumentException {
        if (before.isPresent() && before.get().isUnknownTo(record)) {
            Optional<GroupDocument> merged = merged(before.get(), json);
            if (merged.isPresent() && holdMerged(merged.get(), record)) {
                return;
            }
        }
        String groupId = summary.groupId();
        TopicDocument document = TopicDocument.of(summary.digest(), record, true);
        copy(document, json);
        // The document comes first, because readers remove groups without a document from the index.
        TopicDocument previous = held.put(groupId, document);
        if (store.register(summary)) {
            omitted.remove(groupId);
            release(previous);
            return;
        }
        omitted.add(groupId);
        release(document);
        if (previous == null) {
            held.remove(groupId, document);
        } else {
            held.put(groupId, previous);
        }
    }

    /** Keeps a copy while most of the share is free. Drops all copies when the index needs their memory. */
    private void copy(TopicDocument document, byte[] json) {
        if (share.used() < share.capacity() / 4) {
            copies.tryPut(document, PackedJson.of(json));
        } else if (!hasRoom()) {
            copies.clear();
        }
    }

    private boolean hasRoom() {
        return share.used() < share.capacity() / 4 * 3;
    }

    /** Keeps a merged document that no record contains yet. Returns false if there is no memory for it. */
    private boolean holdMerged(GroupDocument merged, TopicRecord record) {
        GroupSummary summary = merged.summary();
        TopicDocument document = TopicDocument.of(summary.digest(), record, false);
        if (!unwritten.tryPut(document, PackedJson.of(GroupDocumentJson.write(merged)))) {
            return false;
        }
        release(held.put(summary.groupId(), document));
        boolean unused = store.register(summary);
        store.writeLater(summary.groupId());
        return true;
    }

    /** Merges two documents. Returns empty if the earlier one is gone or adds nothing to the later one. */
    private Optional<GroupDocument> merged(TopicDocument earlier, byte[] later) throws DamagedDocumentException {
        Optional<InputStream> json = open(earlier);
        if (json.isEmpty()) {
            return Optional.empty();
        }
        Optional<GroupDocument> older = GroupDocumentJson.read(json.get(), Integer.MAX_VALUE);
        Optional<GroupDocument> newer = GroupDocumentJson.read(later);
        return older.isEmpty() || newer.isEmpty()
                ? Optional.empty()
                : Optional.of(newer.get().mergedWith(older.get(), history))
                        .filter(merged -> !merged.versions().equals(newer.get().versions())
                                || !merged.rejected().equals(newer.get().rejected()));
    }

    private void readTombstone(String groupId, TopicRecord record) {
        omitted.remove(groupId);
        TopicDocument before = held.get(groupId);
        // A tombstone in another partition only deletes a record from before the number of partitions changed.
        if (before != null && before.partition() == record.partition() && before.offset() < record.offset()) {
            remove(groupId);
        }
    }

    private void readSeen(String groupId, byte[] value) {
        try {
            store.updateLastSeen(groupId, Instant.parse(new String(value, StandardCharsets.UTF_8)));
        } catch (DateTimeException e) {
            log.debug("Ignored a record of topic {} that is not a timestamp", topic, e);
        }
    }

    private void damaged(int partition, long offset, DamagedDocumentException problem) {
        warnings.warn(
                "damaged",
                "Ignored a damaged record in topic {}, partition {}, offset {}: {}",
                topic,
                partition,
                offset,
                String.valueOf(problem.getMessage()));
    }
}
