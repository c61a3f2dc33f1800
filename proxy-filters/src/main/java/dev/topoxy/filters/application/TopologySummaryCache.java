package dev.topoxy.filters.application;

import dev.topoxy.core.limit.HeapCache;
import dev.topoxy.core.limit.HeapShare;
import java.util.Optional;

/**
 * Caches summaries of stored descriptions of all clusters. Lists and searches then do not have to read the descriptions
 * again. Thread-safe. No method blocks.
 */
public final class TopologySummaryCache {

    /** Part of the heap share that the cache may use (one in four). Requests use the rest. */
    private static final int PART_OF_SHARE = 4;

    /** Part of the cache that one group may use (one in eight). */
    private static final int PART_OF_CACHE = 8;

    private final HeapShare share;
    private final HeapCache<Key, TopologySummary> summaries;

    private record Key(String cluster, String groupId) {}

    /**
     * Creates an empty cache.
     *
     * @param share heap share that is charged for cached summaries, and for descriptions while they are read
     */
    public TopologySummaryCache(HeapShare share) {
        this.share = share;
        long capacity = share.capacity() / PART_OF_SHARE;
        this.summaries = new HeapCache<>(share, capacity, capacity / PART_OF_CACHE, TopologySummary::heapBytes);
    }

    HeapShare share() {
        return share;
    }

    /** Returns the summary of a description, if it is cached. */
    Optional<TopologySummary> find(String cluster, String groupId, String digest) {
        return summaries
                .get(new Key(cluster, groupId))
                .filter(known -> known.digest().equals(digest));
    }

    /** Caches the summary of the group's newest description, unless it is large. */
    void put(String cluster, String groupId, TopologySummary newest) {
        summaries.put(new Key(cluster, groupId), newest);
    }
}
