package dev.topoxy.core.filter;

import dev.topoxy.core.limit.HeapShare;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The queue that carries copied traffic from the event loops to the thread that runs observers. Each entry is an
 * action, such as showing a chunk of a response to them, and {@link #apply} runs the actions. Thread-safe.
 *
 * <ul>
 *   <li>Appending takes no lock. It fails if the heap share is too full, so slow observers never delay clients.
 *   <li>All event loops share one queue. A JoinGroup on one connection therefore stays ahead of the Fetch that it
 *       causes on another.
 *   <li>Actions run one at a time. Within an action, {@link #nanoTime} is the time at which it was appended, and it
 *       never goes back.
 * </ul>
 *
 * <p>A busy connection must not crowd out the others. So a source must leave 16 times as much free as it holds, up to a
 * quarter of the share, and always at least as much as it holds. With a share of 16 MiB, a connection that holds 10 KiB
 * can append while 160 KiB remain free. One that holds 1 MiB needs 4 MiB free, and none can hold more than 8 MiB.
 */
public final class TrafficBacklog {
    /** The heap for an entry, its place in the queue, and a small action. */
    private static final int ENTRY_BYTES = 128;

    /** Larger batches save no more CPU time. */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    private static final int BATCHES_PER_SHARE = 16;

    /** Divisor of the share for its last part, which is kept for sources that hold little. */
    private static final int RESERVED_PART = 4;

    /** While only the reserved part is left, a source may hold at most the free bytes divided by this. */
    private static final int SMALL_PART = 16;

    /** Arranges for a call of {@link #apply}. Called for each entry, and must return at once. */
    @FunctionalInterface
    public interface Scheduler {
        /** Is told whether the entry must not wait for others. */
        void appended(boolean isUrgent);
    }

    private record Entry(long nanos, Source source, long bytes, Runnable action) {}

    private final HeapShare share;
    private final long batchBytes;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Scheduler scheduler;
    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

    /** Fair, so that a flood of entries does not starve a second thread that wants to catch up. */
    private final ReentrantLock applying = new ReentrantLock(true);

    private long appliedNanos;

    /** The wall time at which the steady time was 0. It saves event loops the reading of a second clock. */
    private Instant origin = Instant.EPOCH;

    private final AtomicBoolean isExhausted = new AtomicBoolean();
    private volatile boolean closed;

    public TrafficBacklog(HeapShare share, LongSupplier nanoTime, InstantSource clock, Scheduler scheduler) {
        this.share = share;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.scheduler = scheduler;
        batchBytes = Math.min(MAX_BATCH_BYTES, share.capacity() / BATCHES_PER_SHARE);
        appliedNanos = nanoTime.getAsLong();
    }

    public Source newSource() {
        return new Source();
    }

    /**
     * A producer of entries, such as a connection. The more heap its entries hold, the more it must leave free for
     * other sources.
     */
    public final class Source {
        private final AtomicLong held = new AtomicLong();

        private Source() {}

        /**
         * Appends an action, or returns false if there is no room.
         *
         * @param dataBytes the heap for the data that the action holds
         */
        public boolean offer(long dataBytes, boolean isUrgent, Runnable action) {
            long bytes = ENTRY_BYTES + dataBytes;
            long total = held.get() + bytes;
            long rest = Math.max(total, Math.min(SMALL_PART * total, share.capacity() / RESERVED_PART));
            if (!share.tryAcquireQuietly(bytes, rest)) {
                share.reject(bytes);
                return false;
            }
            held.addAndGet(bytes);
            append(new Entry(nanoTime.getAsLong(), this, bytes, action), isUrgent || share.used() >= batchBytes);
            return true;
        }

        /** Appends an urgent action even if there is no room. It must end something that was offered or applied. */
        void conclude(Runnable action) {
            append(new Entry(nanoTime.getAsLong(), this, 0, action), true);
        }
    }

    /** Appends an action for a source that has found no room at all, unless such an action waits already. */
    void reportExhaustion(Runnable action) {
        if (isExhausted.compareAndSet(false, true)) {
            new Source().conclude(() -> {
                isExhausted.set(false);
                action.run();
            });
        }
    }

    private void append(Entry entry, boolean isUrgent) {
        entries.add(entry);
        if (closed) {
            clear();
        } else {
            scheduler.appended(isUrgent);
        }
    }

    /** Runs all actions that were appended before this call, and then the given one. Waits while another thread does so. */
    @SuppressWarnings("ReferenceEquality")
    public void apply(Runnable last) {
        applying.lock();
        try {
            Entry end = new Entry(nanoTime.getAsLong(), new Source(), 0, last);
            origin = clock.instant().minusNanos(end.nanos);
            entries.add(end);
            for (Entry entry = entries.poll(); entry != null; entry = entry == end ? null : entries.poll()) {
                release(entry);
                // Two event loops may read the clock in one order, and append in the other.
                appliedNanos += Math.max(0, entry.nanos - appliedNanos);
                ObserverGuard.run("traffic", entry.action);
            }
        } finally {
            applying.unlock();
        }
    }

    /** Returns the present, or within an action the time at which it was appended. */
    public long nanoTime() {
        return applying.isHeldByCurrentThread() ? appliedNanos : nanoTime.getAsLong();
    }

    /** Like {@link #nanoTime}, for the wall clock. */
    public Instant instant() {
        return applying.isHeldByCurrentThread() ? origin.plusNanos(appliedNanos) : clock.instant();
    }

    private void release(Entry entry) {
        entry.source.held.addAndGet(-entry.bytes);
        share.release(entry.bytes);
    }

    private void clear() {
        for (Entry entry = entries.poll(); entry != null; entry = entries.poll()) {
            release(entry);
        }
    }

    /** Drops all present and future actions. Does not wait for one that hangs. */
    public void close() {
        closed = true;
        clear();
    }
}
