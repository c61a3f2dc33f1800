package dev.topoxy.monitor.observe.query;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Divides the keys of a batch that has timed out, because one key can make a broker withhold its response for all
 * keys. A part that times out again is divided again. So one hanging key among 500 is alone after three timeouts. Not
 * thread-safe.
 */
final class BatchParts<K> {
    /** How long a healthy broker may take to answer a part. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int PARTS = 8;

    private final Deque<Set<K>> remaining = new ArrayDeque<>();

    /** How many more parts may time out in a row. */
    private int timeoutsLeft = PARTS;

    /** Adds the parts of a batch, which come before those of earlier batches. */
    void add(Set<K> timedOut) {
        divide(timedOut).forEach(remaining::addFirst);
        timeoutsLeft = PARTS;
    }

    /** Makes {@link #hasNext} false if this many of the next parts time out before any is answered. */
    void pauseAfterTimeouts(int count) {
        timeoutsLeft = count;
    }

    /** Returns false if all parts were tried, or so many in a row have timed out that a whole broker seems to hang. */
    boolean hasNext() {
        return !remaining.isEmpty() && timeoutsLeft > 0;
    }

    Set<K> next() {
        return remaining.removeFirst();
    }

    /** Records which keys of a part have timed out. */
    void tried(Set<K> part, Set<K> timedOut) {
        timeoutsLeft = timedOut.size() == part.size() ? timeoutsLeft - 1 : PARTS;
        remaining.addAll(divide(timedOut));
    }

    /** Goes on with the remaining parts, without the keys that have been answered meanwhile. */
    void resumeWith(Set<K> unanswered) {
        remaining.forEach(part -> part.retainAll(unanswered));
        remaining.removeIf(Set::isEmpty);
        timeoutsLeft = PARTS;
    }

    /** Returns no parts for a single key. */
    private static <K> List<Set<K>> divide(Set<K> keys) {
        List<K> all = List.copyOf(keys);
        int count = all.size() > 1 ? Math.min(PARTS, all.size()) : 0;
        List<Set<K>> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(new HashSet<>(all.subList(all.size() * i / count, all.size() * (i + 1) / count)));
        }
        return parts;
    }
}
