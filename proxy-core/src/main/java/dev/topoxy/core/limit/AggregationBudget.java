package dev.topoxy.core.limit;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for partly received requests. A filter needs a whole request, so the proxy collects the request's
 * bytes until the last byte has arrived. All connections share the budget. When the budget is exhausted, a connection
 * that needs more memory stops reading and waits. An eighth of the budget is reserved for small requests, so that large
 * requests do not delay them.
 *
 * <p>Partly received requests could wait for each other forever. To prevent this, the connection that has waited
 * longest may exceed the budget until its request has been handled. Only one connection at a time may do so.
 * Thread-safe.
 */
public final class AggregationBudget {

    /** The maximum size of a small request. Most requests that filters read are smaller. */
    private static final int SMALL_BYTES = 32 * 1024;

    /** The budget is divided by this number to get the part that is reserved for small requests. */
    private static final int RESERVED_PART = 8;

    private final Set<Share> waiting = new LinkedHashSet<>();
    private @Nullable Share exempt;
    private long total;
    private long used;
    private long usedBySmall;

    /**
     * @param total size of the budget in bytes
     */
    public AggregationBudget(long total) {
        this.total = total;
    }

    /** Returns the size of the budget in bytes. */
    public synchronized long total() {
        return total;
    }

    /**
     * Changes the size of the budget. Waiting connections only notice the change when another connection releases
     * bytes.
     */
    public synchronized void setTotal(long total) {
        this.total = total;
    }

    /** Returns the bytes in use, which may exceed {@link #total()}. */
    public synchronized long used() {
        return used;
    }

    /**
     * Returns a new object that tracks how much of the budget one connection uses.
     *
     * @param resume callback for when the connection may resume reading; runs on any thread
     */
    public Share share(Runnable resume) {
        return new Share(resume);
    }

    /** Tracks how much of the budget one connection uses. */
    public final class Share {
        private final Runnable resume;
        private long held;

        private Share(Runnable resume) {
            this.resume = resume;
        }

        /**
         * Updates the number of bytes that the connection holds.
         *
         * @return whether the connection may continue reading; if not, the {@code resume} callback runs as soon as the
         *     connection may continue
         */
        public boolean resize(long bytes) {
            List<Share> next;
            boolean mayContinue;
            synchronized (AggregationBudget.this) {
                used += bytes - held;
                usedBySmall += small(bytes) - small(held);
                held = bytes;
                if (bytes == 0) {
                    waiting.remove(this);
                    exempt = exempt == this ? null : exempt;
                } else if (!fits() && exempt != this) {
                    waiting.add(this);
                }
                next = next();
                mayContinue = !waiting.contains(this);
            }
            next.remove(this);
            next.forEach(share -> share.resume.run());
            return mayContinue;
        }

        private boolean fits() {
            long reserved = total / RESERVED_PART;
            return held <= SMALL_BYTES ? usedBySmall <= reserved || used <= total : used <= total - reserved;
        }

        public boolean isWaiting() {
            synchronized (AggregationBudget.this) {
                return waiting.contains(this);
            }
        }

        /** Returns whether other connections are waiting while this one holds memory that they could use. */
        public boolean isBlockingOthers() {
            synchronized (AggregationBudget.this) {
                return held > 0 && !waiting.isEmpty() && !waiting.contains(this);
            }
        }
    }

    private static long small(long bytes) {
        return bytes <= SMALL_BYTES ? bytes : 0;
    }

    /** Removes the connections that may continue from the queue and returns them. */
    private List<Share> next() {
        List<Share> next = new ArrayList<>();
        waiting.removeIf(share -> share.fits() && next.add(share));
        if (exempt == null && !waiting.isEmpty()) {
            exempt = waiting.iterator().next();
            waiting.remove(exempt);
            next.add(exempt);
        }
        return next;
    }
}
