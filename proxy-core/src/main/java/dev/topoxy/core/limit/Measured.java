package dev.topoxy.core.limit;

/**
 * A large, immutable part of a value in a {@link BoundedMap}. It is measured once, and not with each change of the other
 * parts.
 */
public record Measured<T>(T value, long bytes) {

    public static <T> Measured<T> of(T value) {
        return new Measured<>(value, HeapSize.of(value));
    }
}
