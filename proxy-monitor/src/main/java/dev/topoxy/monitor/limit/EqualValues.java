package dev.topoxy.monitor.limit;

import java.util.HashMap;
import java.util.Map;

/**
 * Lets equal immutable values share one object. For example, the partitions of a member were mostly fetched and
 * committed at the same time. The monitor replaces its results every few seconds, so they are always young, and each of
 * their objects lengthens every pause of the garbage collector. Use one instance per result. Not thread-safe.
 */
public final class EqualValues {
    private final Map<Object, Object> known = new HashMap<>();

    /** Returns the first value that was passed and is equal to this one. Equal values must be of the same type. */
    @SuppressWarnings("unchecked")
    public <T> T share(T value) {
        Object first = known.putIfAbsent(value, value);
        return first == null ? value : (T) first;
    }
}
