package dev.topoxy.core.limit;

/**
 * An immutable value together with its size in the heap. A {@link BoundedMap} measures a whole entry each time the
 * entry changes. Wrap a large part of an entry in this record, so that this part is measured only once.
 */
public record SizedValue<T>(T value, long bytes) {

    public static <T> SizedValue<T> of(T value) {
        return new SizedValue<>(value, HeapSize.of(value));
    }
}
