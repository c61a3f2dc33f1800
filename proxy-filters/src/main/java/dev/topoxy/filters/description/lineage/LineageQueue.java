package dev.topoxy.filters.description.lineage;

import dev.topoxy.core.limit.HeapShare;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A bounded queue with at most one description per group. A newer description replaces the queued one. If the queue is
 * full, the oldest entry is dropped. If the heap share is full, the new one is dropped. Thread-safe; only {@link #take}
 * and {@link #pause} block.
 */
final class LineageQueue {

    private final int capacity;
    private final HeapShare share;
    private final Map<String, StoredDescription> queued = new LinkedHashMap<>();
    private boolean closed;

    LineageQueue(int capacity, HeapShare share) {
        this.capacity = capacity;
        this.share = share;
    }

    /** Adds a description at the end. Returns the description that had to be dropped, if any. */
    synchronized Optional<StoredDescription> put(StoredDescription description) {
        if (closed) {
            return Optional.of(description);
        }
        StoredDescription replaced = queued.remove(description.groupId());
        if (replaced != null) {
            share.release(replaced.bytes());
        }
        if (!share.tryAcquire(description.bytes())) {
            return Optional.of(description);
        }
        Optional<StoredDescription> dropped = queued.size() >= capacity ? Optional.of(removeFirst()) : Optional.empty();
        queued.put(description.groupId(), description);
        notifyAll();
        return dropped;
    }

    /**
     * Requeues a description that could not be sent, unless a newer one of its group is queued. Returns the
     * description if it had to be dropped, because the queue or the heap share is full.
     */
    synchronized Optional<StoredDescription> putBack(StoredDescription description) {
        if (queued.containsKey(description.groupId())) {
            return Optional.empty();
        }
        if (queued.size() >= capacity || !share.tryAcquire(description.bytes())) {
            return Optional.of(description);
        }
        queued.put(description.groupId(), description);
        return Optional.empty();
    }

    /** Waits for the next description. Returns empty if the queue is closed and empty. */
    synchronized Optional<StoredDescription> take() throws InterruptedException {
        while (queued.isEmpty()) {
            if (closed) {
                return Optional.empty();
            }
            wait();
        }
        return Optional.of(removeFirst());
    }

    private StoredDescription removeFirst() {
        Iterator<StoredDescription> iterator = queued.values().iterator();
        StoredDescription first = iterator.next();
        iterator.remove();
        share.release(first.bytes());
        return first;
    }

    /** Waits for the given time or until the queue is closed. Returns whether the queue is still open. */
    synchronized boolean pause(long millis) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        for (long left = millis; !closed && left > 0; left = (end - System.nanoTime()) / 1_000_000) {
            wait(left);
        }
        return !closed;
    }

    /** Removes all descriptions and returns their number. */
    synchronized int clear() {
        int size = queued.size();
        while (!queued.isEmpty()) {
            removeFirst();
        }
        return size;
    }

    /** Rejects new descriptions. Queued ones can still be taken. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }
}
