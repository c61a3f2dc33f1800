package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The {@code memory} description store: keeps topology descriptions in the heap. The descriptions are lost when the
 * process ends, and other proxies cannot return them.
 */
public final class MemoryTopologyStore extends HistoryStore {

    private final BoundedMap<String, PackedJson> documents;

    public MemoryTopologyStore(HeapShare share) {
        super(share, InstantSource.system());
        this.documents = new BoundedMap<>(share);
    }

    @Override
    protected CompletableFuture<Void> put(GroupDocument document) {
        return documents.tryPut(document.groupId(), PackedJson.written(json -> GroupDocumentJson.write(document, json)))
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(StoreFullException.of(share()));
    }

    @Override
    protected CompletableFuture<Void> delete(String groupId) {
        documents.remove(groupId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
        PackedJson packed = documents.get(groupId);
        if (packed == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        try {
            return CompletableFuture.completedFuture(GroupDocumentJson.read(packed.open(), versions));
        } catch (DamagedDocumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        super.close();
        documents.clear();
    }
}
