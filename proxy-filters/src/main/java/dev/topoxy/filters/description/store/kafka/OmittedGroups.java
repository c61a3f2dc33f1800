package dev.topoxy.filters.description.store.kafka;

import java.util.HashSet;
import java.util.Set;

/**
 * The groups of the topic that did not fit into memory, stored as hashes of their ids. If there are too many, every
 * group counts as omitted. Thread-safe.
 */
final class OmittedGroups {

    private static final int MAX_GROUPS = 10_000;

    private final Set<Long> hashes = new HashSet<>();
    private boolean tooMany;

    /** Whether there were too many omitted groups when the topic was last read. */
    private boolean tooManyBefore;

    synchronized void add(String groupId) {
        long hash = hash(groupId);
        if (tooMany || hashes.contains(hash)) {
            return;
        }
        if (hashes.size() < MAX_GROUPS) {
            hashes.add(hash);
        } else {
            tooMany = true;
        }
    }

    synchronized void remove(String groupId) {
        hashes.remove(hash(groupId));
    }

    synchronized void clear() {
        hashes.clear();
        tooMany = false;
        tooManyBefore = false;
    }

    synchronized boolean mayHave(String groupId) {
        return tooMany || tooManyBefore || (!hashes.isEmpty() && hashes.contains(hash(groupId)));
    }

    synchronized boolean isEmpty() {
        return hashes.isEmpty() && !tooMany && !tooManyBefore;
    }

    /** Called when the topic is about to be read again from its beginning. */
    synchronized void readingAgain() {
        if (tooMany) {
            clear();
            tooManyBefore = true;
        }
    }

    /** Called when the topic has been read to its end. */
    synchronized void readAll() {
        tooManyBefore = false;
    }

    private static long hash(String text) {
        long hash = 7;
        for (int i = 0; i < text.length(); i++) {
            hash = 1_000_003 * hash + text.charAt(i);
        }
        return hash;
    }
}
