package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps descriptions in the heap. They are lost when the process ends, and only the proxy that received them can return
 * them.
 */
public final class MemoryTopologyStore extends HistoryStore {

    private static final int BYTES_PER_ENTRY = 100;

    private final ConcurrentHashMap<String, PackedJson> documents = new ConcurrentHashMap<>();

    /** Creates a store that uses the heap share of stores in this process. */
    public MemoryTopologyStore() {
        this(HeapShare.of(HeapOwner.STORE));
    }

    public MemoryTopologyStore(HeapShare share) {
        // Nothing here blocks. Running tasks directly lets even the first heartbeat of a group use the stored state.
        super(share, HistoryStore::monotonicMillis, Runnable::run, InstantSource.system());
    }

    @Override
    protected CompletableFuture<Void> put(GroupDocument document) {
        PackedJson packed = PackedJson.written(json -> GroupDocumentJson.write(document, json));
        PackedJson before = documents.get(document.groupId());
        long growth = size(packed) - size(before);
        if (growth > 0 && !memory().tryAcquireForStorage(growth)) {
            return CompletableFuture.failedFuture(memory().full(growth));
        }
        documents.put(document.groupId(), packed);
        if (growth < 0) {
            memory().release(-growth);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<Void> delete(String groupId) {
        memory().release(size(documents.remove(groupId)));
        return CompletableFuture.completedFuture(null);
    }

    private static long size(@Nullable PackedJson packed) {
        return packed == null ? 0 : BYTES_PER_ENTRY + packed.bytes();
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
        documents.keySet().forEach(this::delete);
    }
}
