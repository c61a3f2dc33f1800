package dev.topoxy.core.limit;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * A cache that uses at most a fixed part of a heap share. When this part is full, the least recently used values are
 * evicted. Thread-safe.
 *
 * <p>Use this class for values that can be recomputed. An {@link BoundedMap} is for state: it may fill the whole
 * share, and warns when it has to evict.
 */
public final class HeapCache<K, V> {

    private final HeapShare share;
    private final long capacity;
    private final long largest;
    private final ToLongFunction<V> size;
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /**
     * Creates an empty cache.
     *
     * @param share heap share that is charged for the values
     * @param capacity maximum size of all values together, in bytes
     * @param largest maximum size of one value; larger ones are not cached, because they would evict many others
     * @param size heap size of a value, which must not change
     */
    public HeapCache(HeapShare share, long capacity, long largest, ToLongFunction<V> size) {
        this.share = share;
        this.capacity = capacity;
        this.largest = largest;
        this.size = size;
    }

    /** Returns a cached value and marks it as used. */
    public synchronized Optional<V> get(K key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Caches a value, unless it is large or the share is full. */
    public synchronized void put(K key, V value) {
        V before = values.remove(key);
        if (before != null) {
            release(before);
        }
        long added = size.applyAsLong(value);
        if (added > largest) {
            return;
        }
        Iterator<V> eldest = values.values().iterator();
        while (bytes + added > capacity) {
            release(eldest.next());
            eldest.remove();
        }
        if (share.tryAcquireQuietly(added)) {
            values.put(key, value);
            bytes += added;
        }
    }

    private void release(V evicted) {
        long removed = size.applyAsLong(evicted);
        share.release(removed);
        bytes -= removed;
    }
}
