package dev.topoxy.filters.topology.diff;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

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

    /**
     * Returns as much of the versions as decides the verdict on one change: the last run of each store that the change adds,
     * and which of the new inputs were read since. That is nothing for most changes.
     */
    public List<StoresAndInputs> relevantTo(StoresAndInputs running, StoresAndInputs next) {
        Set<String> stores = without(next.stores(), running.stores());
        Set<String> inputs = without(next.inputs(), running.inputs());
        Set<String> globalStores =
                without(next.globalStores().keySet(), running.globalStores().keySet());
        List<StoresAndInputs> relevant = new ArrayList<>();
        int needed = 0;
        Iterator<StoresAndInputs> earlier = versions.iterator();
        while (!(stores.isEmpty() && globalStores.isEmpty()) && earlier.hasNext()) {
            StoresAndInputs version = earlier.next();
            Map<String, Set<String>> global = new HashMap<>(version.globalStores());
            global.keySet().retainAll(take(globalStores, global.keySet()));
            var part = new StoresAndInputs(
                    take(stores, version.stores()), take(inputs, version.inputs()), global, version.isKnown());
            boolean decides = !part.isKnown() || !part.stores().isEmpty() || !global.isEmpty();
            if (decides || !part.inputs().isEmpty()) {
                relevant.add(part);
            }
            needed = decides ? relevant.size() : needed;
        }
        return List.copyOf(relevant.subList(0, needed));
    }

    private static Set<String> without(Set<String> names, Set<String> unwanted) {
        Set<String> rest = new HashSet<>(names);
        rest.removeAll(unwanted);
        return rest;
    }

    /** Removes those of the sought names that were found, and returns them. */
    private static Set<String> take(Set<String> sought, Set<String> found) {
        return found.stream().filter(sought::remove).collect(Collectors.toSet());
    }

    public EarlierRuns withEmptyTopics(Set<String> topics) {
        return new EarlierRuns(includeNext, versions, topics);
    }
}
