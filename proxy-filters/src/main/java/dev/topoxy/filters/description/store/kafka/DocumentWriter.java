package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.Lease;
import dev.topoxy.filters.description.store.OperationBacklog;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Writes the records of the {@code kafka} description store for a group's document, with their keys and headers. */
final class DocumentWriter {

    private final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(KafkaTopologyStore.class), Duration.ofMinutes(1));
    private final SharedTopic topic;
    private final TopicDocuments documents;
    private final KeyOwnership ownership;
    private final ClusterIdentity cluster;
    private final OperationBacklog writes;
    private final Function<String, Lease> nextLease;

    /** @param nextLease returns the lease that the next record of a group starts */
    DocumentWriter(
            SharedTopic topic,
            TopicDocuments documents,
            KeyOwnership ownership,
            ClusterIdentity cluster,
            OperationBacklog writes,
            Function<String, Lease> nextLease) {
        this.topic = topic;
        this.documents = documents;
        this.ownership = ownership;
        this.cluster = cluster;
        this.writes = writes;
        this.nextLease = nextLease;
    }

    /**
     * Writes a group's document.
     *
     * @param mayShorten tells whether a document that is too large for the topic may lose its oldest entry
     */
    CompletableFuture<Void> put(GroupDocument document, Predicate<GroupDocument> mayShorten) {
        String groupId = document.groupId();
        Optional<RecordKey> writable = documents.keys().keyToWrite(groupId);
        if (writable.isEmpty()) {
            return CompletableFuture.failedFuture(unreadable(groupId));
        }
        RecordKey key = writable.get();
        Optional<DocumentPosition> before = documents.find(groupId).filter(known -> known.isAt(key));
        long after = before.map(known -> known.after(document)).orElse(DocumentPosition.AFTER_NONE);
        return writeFitting(key, document, after, mayShorten)
                .thenCompose(record -> before.isEmpty() || before.get().partition() == record.partition()
                        ? CompletableFuture.completedFuture(null)
                        : clear(key, Optional.of(before.get().partition())));
    }

    /** Returns the failure for a group whose record must not be replaced, because it cannot be read. */
    DescriptionStoreException unreadable(String groupId) {
        return new DescriptionStoreException(
                documents.keys().isNewer(groupId)
                        ? "A newer version of Topoxy has stored the descriptions of this group in topic " + topic.name()
                                + ". They are kept unchanged. Upgrade this proxy."
                        : "The record of this group in topic " + topic.name()
                                + " is damaged. Write a tombstone for the key "
                                + LogText.quoted(ownership.qualified(groupId).text()) + ".");
    }

    /** Writes a tombstone. */
    CompletableFuture<Void> clear(RecordKey key, Optional<Integer> partition) {
        return topic.write(new ProducerRecord<>(topic.name(), partition.orElse(null), key.text(), null))
                .thenAccept(cleared -> {});
    }

    /** Writes the document. If the document is too large for the topic, retries with fewer versions. */
    private CompletableFuture<TopicRecord> writeFitting(
            RecordKey key, GroupDocument document, long after, Predicate<GroupDocument> mayShorten) {
        return writes.run(document.jsonBytes() + document.observed().jsonBytes(), () -> write(key, document, after))
                .exceptionallyCompose(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (!(cause instanceof RecordTooLargeException)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    return mayShorten.test(document)
                            ? writeFitting(key, document.shortened(), after, mayShorten)
                                    .whenComplete((written, again) -> warnAboutShortening(document.groupId(), written))
                            : tooLarge(GroupDocumentJson.write(document).length);
                });
    }

    private CompletableFuture<TopicRecord> write(RecordKey key, GroupDocument document, long after) {
        byte[] json = GroupDocumentJson.write(document);
        var record = new ProducerRecord<>(topic.name(), key.text(), json);
        TopicRecord.addSummary(record, document.summary());
        TopicRecord.addAfter(record, after);
        nextLease.apply(document.groupId()).retention().ifPresent(ofOwner -> TopicRecord.addRetention(record, ofOwner));
        return topic.write(cluster.label(record)).thenApply(written -> {
            documents.cache(document.groupId(), written.partition(), written.offset(), json);
            return written;
        });
    }

    private void warnAboutShortening(String groupId, @Nullable TopicRecord record) {
        if (record != null) {
            warnings.warn(
                    groupId,
                    "The history of group {} is larger than topic {} allows. Removed the oldest descriptions. Raise"
                            + " max.message.bytes of the topic, or lower history in plugin.config.",
                    LogText.quoted(groupId),
                    topic.name());
        }
    }

    private CompletableFuture<TopicRecord> tooLarge(int bytes) {
        return topic.maxMessageBytes()
                .thenCompose(limit -> CompletableFuture.failedFuture(
                        new TopologyDescriptionTooLargeException("The topology description takes " + bytes
                                + " bytes in the store, more than " + TopicConfig.MAX_MESSAGE_BYTES_CONFIG + " ("
                                + limit + ") of topic " + topic.name() + " allows.")));
    }

    /**
     * Writes the time at which the group was last seen as a separate record. Rewriting the document instead could
     * overwrite a document that another proxy has just written.
     */
    CompletableFuture<Void> touch(String groupId, Instant seen) {
        Optional<DocumentPosition> found = documents.find(groupId);
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        byte[] value = seen.toString().getBytes(StandardCharsets.UTF_8);
        RecordKey key = documents.keys().keyOf(groupId, found.get()).seen();
        var record = new ProducerRecord<>(topic.name(), found.get().partition(), key.text(), value);
        nextLease.apply(groupId).retention().ifPresent(ofOwner -> TopicRecord.addRetention(record, ofOwner));
        return topic.write(ownership.isUnclaimed(groupId) ? record : cluster.label(record))
                .thenAccept(written -> {});
    }
}
