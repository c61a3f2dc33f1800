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
 * What event loops have seen and another thread has yet to apply. Appending takes no lock, and fails if the heap share is
 * full. There is one queue for all event loops, so a join on one connection stays ahead of the fetch that it causes on
 * another. Thread-safe.
 */
public final class TrafficBacklog {
    /** The heap for an entry, its place in the queue, and a small action. */
    private static final int ENTRY_BYTES = 128;

    /** Larger batches save no more CPU time. */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    private static final int BATCHES_PER_SHARE = 16;

    /** Divisor of the share for its last part, which is kept for sources that hold little. */
    private static final int RESERVED_PART = 4;

    /** Divisor of what is left of that part for the most that one source may hold. */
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

    /** Something that appends, such as a connection. The more it holds, the more it must leave free for the others. */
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
