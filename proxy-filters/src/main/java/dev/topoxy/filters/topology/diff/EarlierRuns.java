package dev.topoxy.filters.topology.diff;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * What is known of an application's past when its next version is judged.
 *
 * @param includeNext whether the next version has run before
 * @param versions the versions that have run, starting with the one that was deployed last. They are only read if the
 *     next version adds a store, and one at a time, because each may be large.
 * @param emptyTopics the internal topics that are known to be empty, or not to exist
 */
public record EarlierRuns(boolean includeNext, Iterable<StoresAndInputs> versions, Set<String> emptyTopics) {

    public static final EarlierRuns UNKNOWN = new EarlierRuns(false, List.of(), Set.of());

    /** Returns the past for a history whose entries are read on demand. */
    public static <T> EarlierRuns of(boolean includeNext, List<T> history, Function<T, StoresAndInputs> read) {
        return new EarlierRuns(includeNext, () -> history.stream().map(read).iterator(), Set.of());
    }

    public EarlierRuns withEmptyTopics(Set<String> topics) {
        return new EarlierRuns(includeNext, versions, topics);
    }
}
