package dev.topoxy.filters.description.store.kafka;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the record keys under which the {@code kafka} description store writes or deletes a group's document, the
 * JSON with the group's topology descriptions. A group has two possible keys: a plain key, and a key that is qualified
 * with the cluster id. The choice depends on which cluster owns the plain key. It also depends on whether a key has a
 * record that this proxy has skipped, because the record was unreadable or did not fit into memory.
 *
 * <p>Any thread may read from this object, but only one thread at a time may change it.
 */
final class DocumentKeys {

    private final KeyOwnership ownership;
    private final Function<String, Optional<DocumentPosition>> held;

    /** The keys of the documents that did not fit into memory. */
    private volatile SkippedRecords omitted = new SkippedRecords();

    /** The keys that were in {@code omitted} when the proxy began to read the topic again. Empty at other times. */
    private volatile SkippedRecords omittedBefore = new SkippedRecords();

    /**
     * Creates an instance. The function {@code held} returns the position of a group's document, or empty if this proxy
     * has not loaded the group.
     */
    DocumentKeys(KeyOwnership ownership, Function<String, Optional<DocumentPosition>> held) {
        this.ownership = ownership;
        this.held = held;
    }

    /** Returns whether the topic may have a document of the group that did not fit into memory. */
    boolean isOmitted(String groupId) {
        return held.apply(groupId).isEmpty() && keys(groupId).anyMatch(this::isOmitted);
    }

    private boolean isOmitted(RecordKey key) {
        return omitted.mayHave(key) || omittedBefore.mayHave(key);
    }

    private Stream<RecordKey> keys(String groupId) {
        return Stream.of(RecordKey.plain(groupId), ownership.qualified(groupId));
    }

    RecordKey keyOf(String groupId, DocumentPosition document) {
        return document.qualified() ? ownership.qualified(groupId) : RecordKey.plain(groupId);
    }

    /** Returns whether the group's current document may have a format that this Topoxy release cannot read. */
    boolean isNewer(String groupId) {
        boolean isQualified =
                held.apply(groupId).filter(DocumentPosition::qualified).isPresent();
        return ownership.isNewer(ownership.qualified(groupId))
                || (!isQualified && ownership.isNewer(RecordKey.plain(groupId)));
    }

    /**
     * Returns the key for the next document of a group. Empty if the write would replace a record that cannot be read.
     */
    Optional<RecordKey> keyToWrite(String groupId) {
        return isNewer(groupId)
                ? Optional.empty()
                : keys(groupId).filter(this::mayChange).findFirst();
    }

    /** Returns the keys that may have a document of the group, and that this proxy may delete. */
    List<RecordKey> keysToDelete(String groupId, boolean hasExpired) {
        DocumentPosition found = held.apply(groupId).orElse(null);
        return keys(groupId)
                .filter(key -> found == null ? isOmitted(key) : found.isAt(key))
                // An expired document may be deleted even if it is unknown which cluster owns it. The proxies of every
                // cluster keep such a document from expiring while they use it.
                .filter(key -> hasExpired ? !ownership.isUnreadable(key) : mayChange(key))
                .toList();
    }

    private boolean mayChange(RecordKey key) {
        if (ownership.isUnreadable(key)) {
            return false;
        }
        if (key.isQualified()) {
            return true;
        }
        DocumentPosition found = held.apply(key.groupId()).orElse(null);
        if (found == null) {
            return !ownership.isTaken(key) && !(isOmitted(key) && ownership.requiresClaim());
        }
        return !found.qualified() && !(ownership.isUnclaimed(key.groupId()) && ownership.requiresClaim());
    }

    void markOmitted(RecordKey key, int partition) {
        omitted.add(key, partition);
    }

    void unmarkOmitted(RecordKey key, int partition) {
        omitted.remove(key, partition);
    }

    boolean hasOmitted() {
        return !omitted.isEmpty();
    }

    /** Starts a new set of omitted keys. The old keys still count as omitted until the topic has been read again. */
    void startRereading() {
        omittedBefore = omitted;
        omitted = new SkippedRecords();
    }

    void finishReading() {
        omittedBefore.clear();
    }

    void clear() {
        omitted.clear();
        omittedBefore.clear();
    }
}
