package dev.topoxy.plugin.internal;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;

/**
 * A compact, immutable set of a few names that keeps their order. A topology description has thousands of these sets,
 * for the topics, stores and successors of its nodes, and a {@link LinkedHashSet} would take more heap than the names
 * in it.
 */
public final class NameSet extends AbstractSet<String> {

    /** Larger sets use a hash table, because lookups in this class are linear. */
    private static final int MAX_SIZE = 16;

    private final String[] names;

    private NameSet(String[] names) {
        this.names = names;
    }

    /** Returns the distinct names in the order of their first occurrence. */
    public static Set<String> of(List<String> names) {
        if (names.isEmpty()) {
            return Collections.emptySet();
        }
        if (names.size() == 1) {
            return Collections.singleton(names.get(0));
        }
        if (names.size() > MAX_SIZE || hasDuplicates(names)) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(names));
        }
        return new NameSet(names.toArray(String[]::new));
    }

    private static boolean hasDuplicates(List<String> names) {
        for (int i = 1; i < names.size(); i++) {
            if (names.indexOf(names.get(i)) < i) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int size() {
        return names.length;
    }

    @Override
    public Iterator<String> iterator() {
        return Arrays.asList(names).iterator();
    }

    @Override
    public Spliterator<String> spliterator() {
        return Spliterators.spliterator(names, Spliterator.DISTINCT | Spliterator.ORDERED);
    }
}
