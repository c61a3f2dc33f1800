package dev.topoxy.core.session;

import dev.topoxy.core.limit.ConnectionMemory;

/**
 * Limits the number of requests on one connection that are waiting for a response. The limit starts low. When the
 * client reaches the limit, the limit is doubled, up to the configured maximum, provided that there is heap for the
 * additional requests. Runs on the connection's event loop.
 */
final class InFlightLimit {

    /**
     * The initial limit, for which no additional heap is reserved. Kafka's Java clients send at most five requests at a
     * time by default.
     */
    private static final int INITIAL = 6;

    /** Heap of a pending request, including its recording, and the buffer of a response that waits for its turn. */
    private static final int BYTES_PER_REQUEST = 320;

    /**
     * Heap per request that remains in use after a request is complete, because the queues of the connection never
     * shrink.
     */
    private static final int BYTES_PER_QUEUE_SLOT = 16;

    private final int max;
    private final ConnectionMemory.Lease memory;
    private int limit;
    private int highestLimit;

    InFlightLimit(int max, ConnectionMemory.Lease memory) {
        this.max = max;
        this.memory = memory;
        limit = Math.min(INITIAL, max);
    }

    int current() {
        return limit;
    }

    /** Returns whether the limit has reached the configured maximum. */
    boolean isAtMax() {
        return limit == max;
    }

    /** Doubles the limit. Returns false if the limit is already at the maximum, or if there is too little heap. */
    boolean tryRaise() {
        return !isAtMax() && trySet(Math.min(max, 2 * limit));
    }

    /**
     * Returns to the initial limit, and releases the heap for the additional requests. Called when no request is
     * pending.
     */
    void reset() {
        if (limit > INITIAL) {
            boolean unused = trySet(INITIAL);
        }
    }

    private boolean trySet(int next) {
        int highest = Math.max(highestLimit, next);
        long bytes = (long) BYTES_PER_REQUEST * (next - INITIAL) + (long) BYTES_PER_QUEUE_SLOT * highest;
        if (!memory.tryResizeExtra(bytes)) {
            return false;
        }
        limit = next;
        highestLimit = highest;
        return true;
    }
}
