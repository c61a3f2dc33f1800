package dev.topoxy.core.limit;

/** Memory of one share that a task reserves step by step and releases all at once. Not thread-safe. */
public final class HeapReservation implements AutoCloseable {

    private final HeapShare share;
    private long rest;
    private long bytes;

    /** Creates an empty reservation. */
    public HeapReservation(HeapShare share) {
        this.share = share;
    }

    /** Keeps {@code 1 / divisor} of the share free for other reservations from now on. */
    public void setHeadroom(int divisor) {
        rest = share.capacity() / divisor;
    }

    /**
     * Reserves more memory. Call this method before you allocate the memory.
     *
     * @throws HeapShareFullException if the share has too little left; earlier reservations remain
     */
    public void acquire(long more) {
        if (!share.tryAcquireQuietly(more, rest)) {
            share.reject(more);
            throw new HeapShareFullException(bytes + more, share.capacity() - rest);
        }
        bytes += more;
    }

    /** Releases all but the given number of bytes. */
    public void shrinkTo(long keep) {
        if (keep < bytes) {
            share.release(bytes - keep);
            bytes = keep;
        }
    }

    /** Returns the number of reserved bytes. */
    public long bytes() {
        return bytes;
    }

    /** Releases all reserved memory. Further calls have no effect. */
    @Override
    public void close() {
        shrinkTo(0);
    }
}
