package dev.topoxy.core.limit;

/** Signals that a share of the heap has too little room for a task. */
public final class HeapShareFullException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long needed;
    private final long capacity;

    /**
     * Describes the task that did not fit.
     *
     * @param needed total size of the task's reservation if it had succeeded, in bytes
     * @param capacity size of the whole share in bytes
     */
    HeapShareFullException(long needed, long capacity) {
        super("at least " + needed + " bytes are needed from a heap share of " + capacity, null, false, false);
        this.needed = needed;
        this.capacity = capacity;
    }

    /** Returns whether the task needs more than the whole share. If so, a retry cannot succeed. */
    public boolean isPermanent() {
        return needed > capacity;
    }

    /** Returns the size of the whole share in bytes. */
    public long capacity() {
        return capacity;
    }
}
