package dev.topoxy.core.limit;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A map that keeps track of its own heap size. Use it for a large map inside a value of a {@link BoundedMap}, which
 * measures the whole value after each change. This map measures each entry once, when the entry is put, so a change to
 * one entry does not cause all entries to be measured again. Values must be immutable. Not thread-safe.
 */
public final class MeasuredMap<K, V> {
    private static final int BYTES_PER_ENTRY = 48;

    private final Map<K, V> entries = new LinkedHashMap<>();
    private long bytes;

    public @Nullable V get(K key) {
        return entries.get(key);
    }

    /** Adds an entry at the end. If the key exists, replaces its value and keeps its position. */
    public void replace(K key, V value) {
        bytes += sizeOf(key, value) - sizeOf(key, entries.put(key, value));
    }

    /** Removes an entry, and returns its value if there was one. */
    public @Nullable V remove(K key) {
        V removed = entries.remove(key);
        bytes -= sizeOf(key, removed);
        return removed;
    }

    /** Returns a view of the entries in their order. */
    public Map<K, V> asMap() {
        return Collections.unmodifiableMap(entries);
    }

    /** Returns a view of the values in their order. */
    public Collection<V> values() {
        return Collections.unmodifiableCollection(entries.values());
    }

    public int size() {
        return entries.size();
    }

    long bytes() {
        return bytes;
    }

    private long sizeOf(K key, @Nullable V value) {
        return value == null ? 0 : BYTES_PER_ENTRY + HeapSize.of(key) + HeapSize.of(value);
    }
}
