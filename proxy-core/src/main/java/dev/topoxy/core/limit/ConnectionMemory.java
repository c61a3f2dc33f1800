package dev.topoxy.core.limit;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the heap that client connections use. Each connection reserves bytes in a heap share, which is a bounded part
 * of the heap.
 *
 * <p>When the share is full, a new connection replaces the oldest connection whose client has not been accepted by a
 * broker yet. Clients that never log in therefore cannot keep other clients out. If brokers have accepted all clients,
 * the new connection is rejected. Thread-safe.
 */
public final class ConnectionMemory {

    /** Heap of a session with both channels, its filters, a few pending requests and a few unsent buffers. */
    public static final int BYTES_PER_CONNECTION = 8 * 1024;

    private final HeapShare share;

    /** The leases of connections whose clients no broker has accepted yet, oldest first. */
    private final Set<Lease> evictable = new LinkedHashSet<>();

    public ConnectionMemory(HeapShare share) {
        this.share = share;
    }

    /**
     * Reserves heap for a new connection.
     *
     * @param close callback that closes this connection if another connection needs its memory; runs on any thread and
     *     must not block
     * @return the lease, which the caller releases when the connection is closed; empty if the share is full
     */
    public Optional<Lease> tryAcquire(long bytes, Runnable close) {
        Lease lease = new Lease(close);
        while (!lease.tryStart(bytes)) {
            share.reject(bytes);
            Optional<Lease> oldest = releaseOldest();
            if (oldest.isEmpty()) {
                return Optional.empty();
            }
            oldest.get().close.run();
        }
        return Optional.of(lease);
    }

    private synchronized Optional<Lease> releaseOldest() {
        Optional<Lease> oldest = evictable.stream().findFirst();
        oldest.ifPresent(Lease::release);
        return oldest;
    }

    /**
     * The heap that is reserved for one connection. Except for {@link #release}, methods are called on the connection's
     * event loop.
     */
    public final class Lease {
        private volatile Runnable close;
        private boolean clientAccepted;

        /** Guarded by the lock of the {@link ConnectionMemory}. 0 after the release. */
        private long baseBytes;

        private long extraBytes;

        private Lease(Runnable close) {
            this.close = close;
        }

        private boolean tryStart(long bytes) {
            synchronized (ConnectionMemory.this) {
                if (!share.tryAcquireQuietly(bytes)) {
                    return false;
                }
                baseBytes = bytes;
                evictable.add(this);
                return true;
            }
        }

        /** Replaces the callback that closes this connection if another connection needs its memory. */
        public void onEviction(Runnable close) {
            this.close = close;
        }

        /** Protects the connection from eviction, because the broker has accepted its client. Cheap to repeat. */
        public void clientAccepted() {
            if (!clientAccepted) {
                clientAccepted = true;
                synchronized (ConnectionMemory.this) {
                    evictable.remove(this);
                }
            }
        }

        /**
         * Changes the heap that the connection uses in addition to its initial reservation. Returns false if less than
         * half of the share would remain for new connections.
         */
        public boolean tryResizeExtra(long bytes) {
            synchronized (ConnectionMemory.this) {
                long more = bytes - extraBytes;
                if (baseBytes == 0 || (more > 0 && !share.tryAcquireQuietly(more, share.capacity() / 2))) {
                    return false;
                }
                share.release(Math.max(0, -more));
                extraBytes = bytes;
                return true;
            }
        }

        /** Releases all heap of the connection. Further calls have no effect. */
        public void release() {
            synchronized (ConnectionMemory.this) {
                evictable.remove(this);
                share.release(baseBytes + extraBytes);
                baseBytes = 0;
                extraBytes = 0;
            }
        }
    }
}
