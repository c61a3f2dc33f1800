package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.support.CoordinatorHeapParts;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides each group's document, the JSON with the group's topology descriptions, for the {@code kafka} description
 * store. Documents are cached while plenty of memory is free, and are otherwise read from the topic again. When two
 * proxies have written a group's document concurrently, this class also keeps the merged document until that is written
 * to the topic. Thread-safe.
 */
final class DocumentContents implements AutoCloseable {

    private final HeapShare share;
    private final TopicDocuments.Records records;

    /** Copies of documents that can be read from the topic again. */
    private final BoundedMap<DocumentPosition, PackedJson> copies;

    /** Merged documents that no record contains yet. */
    private final BoundedMap<DocumentPosition, PackedJson> unwritten;

    private final AtomicLong unaskedBytesLeft = new AtomicLong(Long.MAX_VALUE);

    DocumentContents(HeapShare share, TopicDocuments.Records records) {
        this.share = share;
        this.records = records;
        this.copies = new BoundedMap<>(share.part(CoordinatorHeapParts.DOCUMENT_COPIES));
        this.unwritten = new BoundedMap<>(share);
    }

    /**
     * Opens the document at a position. Returns empty if the record is no longer in the topic. Blocks if the document
     * must be read from the topic.
     *
     * @param whenFetched gets the document if it had to be read from the topic
     */
    Optional<InputStream> open(DocumentPosition found, Consumer<byte[]> whenFetched) {
        PackedJson kept = (found.complete() ? copies : unwritten).get(found);
        if (kept != null) {
            return Optional.of(kept.open());
        }
        Optional<byte[]> fetched = records.read(found.partition(), found.offset());
        fetched.ifPresent(whenFetched);
        return fetched.map(ByteArrayInputStream::new);
    }

    /** Limits the total size of the documents that {@link #copyUnasked} caches. */
    void limitUnasked(long bytes) {
        unaskedBytesLeft.set(bytes);
    }

    /** Like {@link #copy}, for a document that nobody has asked for yet. */
    void copyUnasked(DocumentPosition document, byte[] json) {
        if (unaskedBytesLeft.addAndGet(-json.length) >= 0) {
            copy(document, json);
        }
    }

    boolean isInMemory(DocumentPosition document) {
        return (document.complete() ? copies : unwritten).get(document) != null;
    }

    /**
     * Caches a document if less than a quarter of the heap budget is in use. Empties the cache when three quarters are
     * in use, to leave the memory to the index of groups.
     */
    void copy(DocumentPosition document, byte[] json) {
        if (share.used() < share.capacity() / 4) {
            copies.tryPut(document, PackedJson.of(json));
        } else if (!hasRoom()) {
            copies.clear();
        }
    }

    boolean hasRoom() {
        return share.used() < share.capacity() / 4 * 3;
    }

    /** Keeps a merged document. Returns false if there is no memory for it. */
    boolean tryKeepUnwritten(DocumentPosition document, PackedJson json) {
        return unwritten.tryPut(document, json);
    }

    void release(@Nullable DocumentPosition document) {
        if (document != null) {
            copies.remove(document);
            unwritten.remove(document);
        }
    }

    @Override
    public void close() {
        records.close();
    }
}
