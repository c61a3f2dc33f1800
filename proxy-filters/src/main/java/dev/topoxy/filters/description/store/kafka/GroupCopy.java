package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Adds what one topic has of a group to another topic. Histories and timelines are merged. A
 * checkpoint is the state at one moment, so only one of two is kept.
 *
 * @param topic the target
 * @param prefersTarget whether the target's current version and checkpoint win even if those of the source are later
 */
record GroupCopy(String topic, ClusterIdentity cluster, GroupMove.TimelineMerger timelines, boolean prefersTarget) {

    /**
     * Writes the {@link #records} one by one, and returns whether there were any. Blocks.
     *
     * @throws IOException if this group cannot be copied; the message says why
     * @throws ExecutionException if the target cannot be written
     */
    boolean write(StoredGroup source, StoredGroup target, Function<ProducerRecord<String, byte[]>, Future<?>> writer)
            throws IOException, ExecutionException, InterruptedException {
        List<ProducerRecord<String, byte[]>> records = records(source, target);
        try {
            for (ProducerRecord<String, byte[]> record : records) {
                writer.apply(record).get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RecordTooLargeException) {
                throw new IOException("it is too large for " + topic + ": raise max.message.bytes of that topic", e);
            }
            throw e;
        }
        return !records.isEmpty();
    }

    /**
     * Returns the records to write, which are none if the target has everything.
     *
     * @throws IOException if something cannot be copied; the message says why
     */
    List<ProducerRecord<String, byte[]>> records(StoredGroup source, StoredGroup target) throws IOException {
        List<ProducerRecord<String, byte[]>> records = new ArrayList<>();
        // The history comes first, because any record makes a viewer show the group from the target.
        history(source, target).ifPresent(records::add);
        for (TopicRecord record : source.records()) {
            if (!RecordKey.isOfHistory(record.key())) {
                byte[] value = source.valueOf(record);
                Optional<TopicRecord> existing = target.find(record.key());
                byte[] kept = existing.isPresent()
                        ? combine(record, value, existing.get(), target.valueOf(existing.get()))
                        : value;
                if (existing.flatMap(TopicRecord::value)
                        .filter(own -> Arrays.equals(own, kept))
                        .isEmpty()) {
                    records.add(new ProducerRecord<>(topic, record.key(), kept));
                }
            }
        }
        return records;
    }

    private byte[] combine(TopicRecord moved, byte[] movedValue, TopicRecord own, byte[] ownValue) throws IOException {
        if (Arrays.equals(movedValue, ownValue)) {
            return ownValue;
        }
        if (moved.key().startsWith(TopicGroupRecords.TIMELINE + "@")) {
            return timelines.merge(ownValue, movedValue);
        }
        if (moved.key().startsWith(TopicGroupRecords.CHECKPOINT + "@")) {
            return prefersTarget || own.timestampMs() >= moved.timestampMs() ? ownValue : movedValue;
        }
        throw new IOException(
                "both topics have the record " + LogText.quoted(moved.key()) + " of a newer release: use that release");
    }

    private Optional<ProducerRecord<String, byte[]>> history(StoredGroup source, StoredGroup target)
            throws IOException {
        Optional<GroupDocument> own = target.history();
        return source.history()
                .map(moved -> own.map(existing -> merge(existing, moved)).orElse(moved))
                .filter(merged -> !own.equals(Optional.of(merged)))
                .map(merged -> record(merged, source, target));
    }

    /** The moved versions keep their numbers, whichever document has the current version. */
    private GroupDocument merge(GroupDocument own, GroupDocument moved) {
        return prefersTarget
                        || !moved.current().storedAt().isAfter(own.current().storedAt())
                ? own.mergedWith(moved, Integer.MAX_VALUE)
                : moved.joinedWith(own.numberedAfter(moved), Integer.MAX_VALUE);
    }

    private ProducerRecord<String, byte[]> record(GroupDocument document, StoredGroup source, StoredGroup target) {
        String key = target.documentKey().text();
        Optional<TopicRecord> replaced = target.find(key);
        var record = new ProducerRecord<>(topic, key, GroupDocumentJson.write(document));
        TopicRecord.addSummary(record, document.summary());
        // If a proxy of the team has written meanwhile, this header makes all readers merge both records.
        TopicRecord.addAfter(record, replaced.map(TopicRecord::offset).orElse(DocumentPosition.AFTER_NONE));
        target.retention().or(source::retention).ifPresent(ofOwner -> TopicRecord.addRetention(record, ofOwner));
        return cluster.label(record);
    }
}
