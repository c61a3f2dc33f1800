package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.HistoryLimits;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.Lease;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.description.store.kafka.batch.BatchReader;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines each group's current document from the records of the {@code kafka} description store. A document is the
 * JSON with a group's topology descriptions. This class keeps the partition and offset of each current document in
 * memory. Thread-safe.
 *
 * <p>The last record of a key wins, so every proxy gets the same result. If a group has records under both its plain
 * key and the key that includes the cluster id, the key with the cluster id wins. If a key has records in two
 * partitions, because partitions were added, the later timestamp wins.
 *
 * <p>Kafka has no conditional write, so two proxies can overwrite each other's versions. To detect that, each record
 * has the header {@code after} with the offset of the document that its writer knew. If that offset is lower than the
 * offset of the current document, the two documents are merged.
 *
 * <p>For example, the record at offset 10 has the version v1. Proxy A writes [v2, v1] at offset 11, and proxy B writes
 * [v3, v1] at offset 12. Both records have the header {@code after=10}. At offset 12, every reader sees that B had not
 * read offset 11, and merges both documents into [v3, v2, v1]. The merged document exists only in memory until a proxy
 * writes it. Each proxy tries that write after a random delay of 0.2 to 2 seconds.
 *
 * <p>The merge also gives v3 another number, because v2 has the same one. Releases up to 0.10.0 do not store
 * numbers. If one of their records would change a number, the numbers in memory are applied to it, and written after it.
 *
 * <p>A record that is damaged, has a newer format or does not fit into memory stays in the topic. Its key is marked, so
 * that this proxy does not overwrite it.
 */
final class TopicDocuments implements TopicSink, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(TopicDocuments.class);

    /** Maximum length of a group id in the Kafka protocol. */
    private static final int MAX_ID_CHARS = Short.MAX_VALUE;

    /** Enough for the documents of one team, see {@link #cacheOnDemand}. */
    private static final long SMALL_TOPIC_BYTES = 1 << 20;

    private final String topic;
    private final HistoryLimits limits = new HistoryLimits(HistoryStore.MAX_HISTORY);
    private final DocumentContents contents;
    private final DocumentKeys keys;
    private final KeyOwnership ownership;
    private final Store store;

    /**
     * The position of each group's current document. This map is bounded, because each of its groups is also in the
     * description store's bounded index.
     */
    private final ConcurrentHashMap<String, DocumentPosition> held = new ConcurrentHashMap<>();

    /** The lease of each group in {@code held}, from the latest record about the group. */
    private final ConcurrentHashMap<String, Lease> leases = new ConcurrentHashMap<>();

    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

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

    /** The description store that owns the documents, and is told about their changes. */
    interface Store {

        /** Registers the first or a new document of a group. Returns false if there is no memory for another group. */
        boolean register(GroupSummary summary);

        /** Unregisters a group that no longer has a document. */
        void unregister(String groupId);

        /** Updates the time at which a group is known to have been alive. */
        void updateLastSeen(String groupId, Instant seen);

        /** Schedules the write of a merged document that so far exists only in memory. Does not block. */
        void writeLater(String groupId);

        /** Returns whether the store has recently read all records of the topic. */
        boolean isUpToDate();
    }

    /**
     * Creates an empty collection.
     *
     * @param topic the name of the topic, for messages
     * @param records reads documents from the topic; is closed together with this object
     */
    TopicDocuments(String topic, HeapShare share, Records records, KeyOwnership ownership, Store store) {
        this.topic = topic;
        this.contents = new DocumentContents(share, records);
        this.keys = new DocumentKeys(ownership, this::find);
        this.ownership = ownership;
        this.store = store;
    }

    /**
     * Caches only the first megabyte of documents, and then those that this proxy reads or writes. Compressing the
     * documents of all other teams would only delay the start of a sidecar.
     */
    void cacheOnDemand() {
        contents.limitUnasked(SMALL_TOPIC_BYTES);
    }

    /** Caches the value of a record, if that is still the group's current document. */
    synchronized void cache(String groupId, int partition, long offset, byte[] json) {
        find(groupId)
                .filter(current -> current.partition() == partition && current.offset() == offset)
                .filter(current -> !contents.isInMemory(current))
                .ifPresent(current -> contents.copy(current, json));
    }

    Optional<DocumentPosition> find(String groupId) {
        return Optional.ofNullable(held.get(groupId));
    }

    Optional<Lease> lease(String groupId) {
        return Optional.ofNullable(leases.get(groupId));
    }

    DocumentKeys keys() {
        return keys;
    }

    /** Stops using the group's document, but leaves its record in the topic. */
    synchronized void abandon(String groupId) {
        find(groupId).ifPresent(document -> {
            if (!document.qualified()) {
                ownership.markTaken(groupId, document.partition());
            }
            remove(groupId);
        });
    }

    /**
     * Returns the group's document from memory or from the topic. Blocks if it reads the topic. A document that is
     * damaged or no longer in the topic is removed from memory.
     *
     * @param versions the maximum number of versions to read, newest first
     * @throws KafkaException if the topic currently cannot be read
     */
    Optional<GroupDocument> document(String groupId, int versions) {
        for (DocumentPosition found = held.get(groupId); found != null; found = held.get(groupId)) {
            try {
                Optional<InputStream> json = openAndCache(groupId, found);
                if (json.isPresent()) {
                    return GroupDocumentJson.read(json.get(), versions);
                }
                if (found.equals(held.get(groupId))) {
                    dropDeleted(groupId, found);
                }
            } catch (DamagedDocumentException e) {
                damaged(keys.keyOf(groupId, found), found.partition(), found.offset(), e);
                drop(groupId, found);
            }
        }
        return Optional.empty();
    }

    private Optional<InputStream> openAndCache(String groupId, DocumentPosition document) {
        return contents.open(document, json -> cache(groupId, document.partition(), document.offset(), json));
    }

    /**
     * Drops a document whose record is no longer in the topic.
     *
     * @throws TimeoutException if this proxy lags behind the topic. Compaction may then have removed the record in
     *     favor of a later record that has not been read yet.
     */
    private void dropDeleted(String groupId, DocumentPosition document) {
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

    private void drop(String groupId, DocumentPosition document) {
        if (held.remove(groupId, document)) {
            leases.remove(groupId);
            ownership.removeUnclaimed(groupId);
            contents.release(document);
        }
    }

    private void remove(String groupId) {
        contents.release(held.remove(groupId));
        leases.remove(groupId);
        ownership.removeUnclaimed(groupId);
        store.unregister(groupId);
    }

    @Override
    public synchronized void read(TopicRecord record) {
        boolean isForeign = ownership.noteIfForeign(record);
        ownership.keyOf(record).ifPresent(key -> {
            if (key.kind() == RecordKey.Kind.SEEN) {
                record.value().ifPresent(value -> readSeen(key, value, record, isForeign));
            } else {
                readTopology(key, record, isForeign);
            }
        });
    }

    /**
     * Handles a record again, to load the groups that did not fit into memory before. Ignores the record if its group
     * is neither loaded nor marked as left out, because a later record in the topic has then deleted the group.
     */
    @Override
    public synchronized void readAgain(TopicRecord record) {
        boolean isOfInterest = ownership
                .keyOf(record)
                .map(RecordKey::groupId)
                .filter(groupId -> held.containsKey(groupId) || keys.isOmitted(groupId))
                .isPresent();
        if (isOfInterest) {
            read(record);
        }
    }

    @Override
    public void startOver() {
        log.error(
                "Topic {} was deleted or has lost records, or the cluster was replaced. Reading it again. Topoxy will"
                        + " request missing topology descriptions from running applications.",
                topic);
        clear();
    }

    @Override
    public synchronized void forget(String groupId) {
        remove(groupId);
    }

    private synchronized void clear() {
        keys.clear();
        ownership.clear();
        held.keySet().forEach(this::remove);
    }

    /** Removes all documents from memory. */
    @Override
    public void close() {
        contents.close();
        clear();
    }

    @Override
    public synchronized void readAll() {
        keys.finishReading();
        if (keys.hasOmitted()) {
            log.warn(
                    "Topic {} has more groups than fit into memory. Loaded {} groups. The descriptions of the others"
                            + " are unavailable, but stay in the topic. Raise -Xmx.",
                    topic,
                    held.size());
        }
    }

    @Override
    public synchronized boolean shouldReread() {
        if (!keys.hasOmitted() || !contents.hasRoom()) {
            return false;
        }
        keys.startRereading();
        return true;
    }

    private void readTopology(RecordKey key, TopicRecord record, boolean isForeign) {
        String groupId = key.groupId();
        Optional<DocumentPosition> before = find(groupId).filter(document -> document.isAt(key));
        keys.unmarkOmitted(key, record.partition());
        // A record can arrive twice, or after a later record. This happens when the topic is read again, and when this
        // proxy applies its own write directly because reading it back takes too long.
        if (before.isPresent() && before.get().supersedes(record)) {
            return;
        }
        ownership.unmark(key, record.partition());
        // True if the group's current document is under the group's other key. The key with the cluster id wins over
        // the plain key.
        boolean isShadowed = before.isEmpty() && held.containsKey(groupId);
        if (record.value().isEmpty()) {
            // A tombstone in another partition only deletes a record from before the number of partitions changed.
            before.filter(document -> document.partition() == record.partition())
                    .ifPresent(deleted -> remove(groupId));
        } else if (record.isUnreadable()) {
            ownership.markDamaged(key, record.partition());
        } else if (!key.isQualified() && (isForeign || isShadowed)) {
            ownership.markTaken(groupId, record.partition());
            before.ifPresent(replaced -> remove(groupId));
        } else {
            readDocument(key, before, record.value().get(), record);
        }
    }

    private void readDocument(RecordKey key, Optional<DocumentPosition> before, byte[] json, TopicRecord record) {
        try {
            if (key.groupId().length() > MAX_ID_CHARS) {
                throw new DamagedDocumentException("the group id is too long");
            }
            Optional<GroupSummary> ofHeader =
                    record.summary().flatMap(header -> SummaryHeader.read(header, key.groupId(), json));
            Optional<GroupSummary> summary = ofHeader.isPresent() ? ofHeader : GroupDocumentJson.readSummary(json);
            if (summary.isEmpty()) {
                ownership.markNewer(key, record.partition());
                remove(key.groupId());
                warnings.warn(
                        "newer",
                        "Topic {} contains records of a newer version of Topoxy, such as that of group {}. They stay"
                                + " unchanged, and their descriptions are unavailable at this proxy. Upgrade it.",
                        topic,
                        LogText.quoted(key.groupId()));
            } else if (!summary.get().groupId().equals(key.groupId())) {
                throw new DamagedDocumentException("the key belongs to a different group");
            } else {
                // The header of a release that does not know the numbers is of no use for a document that has some.
                boolean ignoredNumbers =
                        record.summary().isPresent() && ofHeader.isEmpty() && GroupDocumentJson.hasStoredNumbers(json);
                hold(key, before, json, summary.get(), record, ignoredNumbers);
            }
        } catch (DamagedDocumentException e) {
            damaged(key, record.partition(), record.offset(), e);
        }
    }

    /** @param ignoredNumbers whether the writer has passed on the numbers of versions without knowing them */
    private void hold(
            RecordKey key,
            Optional<DocumentPosition> before,
            byte[] json,
            GroupSummary summary,
            TopicRecord record,
            boolean ignoredNumbers)
            throws DamagedDocumentException {
        String groupId = summary.groupId();
        if (before.isEmpty()) {
            find(groupId).ifPresent(plain -> ownership.markTaken(groupId, plain.partition()));
        }
        if (key.isQualified() || record.clusterId().isPresent()) {
            ownership.removeUnclaimed(groupId);
        } else {
            ownership.markUnclaimed(groupId);
        }
        leases.put(groupId, record.lease());
        if (before.isPresent()) {
            Optional<GroupDocument> merged = reconciled(before.get(), json, record, ignoredNumbers);
            if (merged.isPresent() && holdMerged(merged.get(), key, record)) {
                return;
            }
        }
        DocumentPosition document = DocumentPosition.of(summary.digest(), key, record, true);
        if (before.filter(contents::isInMemory).isPresent()) {
            contents.copy(document, json);
        } else {
            contents.copyUnasked(document, json);
        }
        // Add the position before adding the group to the index. Otherwise a concurrent read could find no document,
        // and remove the group from the index.
        DocumentPosition previous = held.put(groupId, document);
        if (store.register(summary)) {
            contents.release(previous);
            return;
        }
        keys.markOmitted(key, record.partition());
        if (previous == null) {
            drop(groupId, document);
        } else {
            contents.release(document);
            held.put(groupId, previous);
        }
    }

    /** Keeps a merged document that no record contains yet. Returns false if it is too large for the memory. */
    private boolean holdMerged(GroupDocument merged, RecordKey key, TopicRecord record) {
        GroupSummary summary = merged.summary();
        DocumentPosition document = DocumentPosition.of(summary.digest(), key, record, false);
        PackedJson json = GroupDocumentJson.pack(merged);
        if (json.jsonBytes() > BatchReader.MAX_RECORD_BYTES || !contents.tryKeepUnwritten(document, json)) {
            return false;
        }
        contents.release(held.put(summary.groupId(), document));
        boolean unused = store.register(summary);
        store.writeLater(summary.groupId());
        return true;
    }

    /** Returns the document that replaces that of a record, if the record lacks something of the current document. */
    private Optional<GroupDocument> reconciled(
            DocumentPosition current, byte[] json, TopicRecord record, boolean ignoredNumbers)
            throws DamagedDocumentException {
        // If the writer of this record had not read the current document, the record may lack that document's versions.
        if (current.isUnknownTo(record)) {
            HistoryLimits ofOwner = limits.keeping(record.lease().history());
            return combined(
                    current,
                    json,
                    (later, earlier) -> Optional.of(ofOwner.merge(later, earlier))
                            .filter(merged -> ignoredNumbers || !merged.hasSameVersionsAs(later)));
        }
        if (!ignoredNumbers) {
            return Optional.empty();
        }
        return combined(
                current,
                json,
                (later, earlier) -> Optional.of(later.numberedAfter(earlier))
                        .filter(numbered -> !current.complete() || !numbered.hasSameVersionsAs(later)));
    }

    /** Combines a later document with an earlier one. Returns empty if the earlier document is gone. */
    private Optional<GroupDocument> combined(
            DocumentPosition earlier,
            byte[] later,
            BiFunction<GroupDocument, GroupDocument, Optional<GroupDocument>> combine)
            throws DamagedDocumentException {
        Optional<InputStream> json = contents.open(earlier, aboutToBeReplaced -> {});
        if (json.isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<GroupDocument> older = GroupDocumentJson.read(json.get(), Integer.MAX_VALUE);
            Optional<GroupDocument> newer = GroupDocumentJson.read(later);
            return older.isEmpty() || newer.isEmpty() ? Optional.empty() : combine.apply(newer.get(), older.get());
        } catch (DescriptionStoreException e) {
            warnings.warn(
                    "merge",
                    "Cannot merge two records of topic {}. Using the later one: {}",
                    topic,
                    String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /**
     * Reads a record with the time of a group's last heartbeat. If the group's document has no cluster header and this
     * later record has such a header, the document belongs to the named cluster from then on.
     */
    private void readSeen(RecordKey key, byte[] value, TopicRecord record, boolean isForeign) {
        String groupId = key.groupId();
        DocumentPosition document = held.get(groupId);
        if (document == null || !document.isAt(key)) {
            return;
        }
        boolean isClaim = record.clusterId().isPresent() && !document.supersedes(record);
        if (isClaim && ownership.removeUnclaimed(groupId) && isForeign) {
            abandon(groupId);
            return;
        }
        if (!isForeign && !document.supersedes(record)) {
            leases.put(groupId, record.lease());
        }
        try {
            store.updateLastSeen(groupId, Instant.parse(new String(value, StandardCharsets.UTF_8)));
        } catch (DateTimeException e) {
            log.debug("Ignored a record of topic {} that is not a timestamp", topic, e);
        }
    }

    private void damaged(RecordKey key, int partition, long offset, DamagedDocumentException problem) {
        ownership.markDamaged(key, partition);
        warnings.warn(
                partition + "@" + offset,
                "Ignored a damaged record of group {} in topic {}, partition {}, offset {}: {}",
                LogText.quoted(key.groupId()),
                topic,
                partition,
                offset,
                String.valueOf(problem.getMessage()));
    }
}
