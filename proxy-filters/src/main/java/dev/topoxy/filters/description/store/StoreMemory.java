package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;

/**
 * The memory of one store, taken from the heap share of all stores. A part of the share is reserved for work in
 * progress, which allows changes to a full store. Thread-safe and non-blocking.
 */
public final class StoreMemory {

    private final HeapShare share;

    public StoreMemory(HeapShare share) {
        this.share = share;
    }

    /** Acquires memory for permanent data: an index entry, or a document that exists nowhere else. */
    public boolean tryAcquireForStorage(long bytes) {
        return share.used() + bytes <= share.capacity() / 8 * 7 && share.tryAcquireQuietly(bytes);
    }

    /** Returns whether most of the share is free. Only then may the store cache data that it can read again. */
    public boolean mayCache() {
        return share.used() < share.capacity() / 4;
    }

    /** Acquires memory for cached data that can be read again. */
    public boolean tryAcquireForCache(long bytes) {
        return share.used() + bytes <= share.capacity() / 4 && share.tryAcquireQuietly(bytes);
    }

    /** Returns whether there is enough free memory to retry what did not fit before. */
    public boolean hasRoom() {
        return share.used() < share.capacity() / 4 * 3;
    }

    /** Acquires memory for short-lived work. */
    public boolean tryAcquireForWork(long bytes) {
        return share.tryAcquireQuietly(bytes);
    }

    /** Releases acquired memory. */
    public void release(long bytes) {
        share.release(bytes);
    }

    /** Returns the exception for a caller that needed this many more bytes. Counts and logs the rejection. */
    public StoreFullException full(long bytes) {
        share.reject(bytes);
        return new StoreFullException("The store for topology descriptions is full: " + share.used() + " of "
                + share.capacity() + " bytes of heap are in use, " + bytes + " more were needed. Raise -Xmx.");
    }

    /**
     * Acquires memory for work until it is closed.
     *
     * @throws StoreFullException if the share is full
     */
    Work work(long bytes) {
        Work work = new Work();
        work.add(bytes);
        return work;
    }

    /** Memory of one unit of work. Must not be used by several threads at the same time. */
    final class Work implements AutoCloseable {
        private long bytes;

        /**
         * Acquires more memory.
         *
         * @throws StoreFullException if the share is full
         */
        void add(long more) {
            if (!share.tryAcquireQuietly(more)) {
                throw full(more);
            }
            bytes += more;
        }

        @Override
        public void close() {
            share.release(bytes);
            bytes = 0;
        }
    }
}
