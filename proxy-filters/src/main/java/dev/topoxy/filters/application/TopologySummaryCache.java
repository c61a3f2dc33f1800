package dev.topoxy.filters.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.util.Optional;

/**
 * Caches summaries of stored descriptions of all clusters. Lists and searches then do not have to read the descriptions
 * again. Thread-safe.
 */
public final class TopologySummaryCache {

    private record Key(String cluster, String groupId) {}

    private final HeapShare share;
    private final BoundedMap<Key, TopologySummary> summaries;

    /** Creates an empty cache in a quarter of the admin port's heap share. */
    public TopologySummaryCache(HeapShare share) {
        this.share = share;
        this.summaries = new BoundedMap<>(share.part(4));
    }

    /** Returns the heap size up to which a description may be worked with. */
    long maxDescriptionBytes() {
        return share.capacity();
    }

    /** Returns the summary of a description, if it is cached. */
    Optional<TopologySummary> find(String cluster, String groupId, String digest) {
        return Optional.ofNullable(summaries.use(new Key(cluster, groupId)))
                .filter(known -> known.digest().equals(digest));
    }

    void put(String cluster, String groupId, TopologySummary newest) {
        summaries.put(new Key(cluster, groupId), newest);
    }
}
