package dev.topoxy.core.tap;

import dev.topoxy.core.filter.ObserverGuard;
import dev.topoxy.core.limit.HeapShare;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue that carries copied traffic from the event loops to the thread that runs observers. Observers watch the
 * traffic without changing it. Each entry of the queue is an action, such as showing a chunk of a response to the
 * observers. {@link #apply} runs the actions. The entries count against a heap share, which is a bounded part of the
 * heap. Thread-safe.
 *
 * <ul>
 *   <li>Appending takes no lock. If the heap share is too full, appending fails instead of waiting, so slow observers
 *       never delay clients.
 *   <li>All event loops share one queue. A JoinGroup on one connection therefore stays ahead of the Fetch that follows
 *       it on another connection.
 *   <li>Actions run one at a time. Within an action, {@link #nanoTime} returns the time at which the action was
 *       appended. This time never goes backwards.
 * </ul>
 *
 * <p>A busy connection must not crowd out the others. The more bytes a connection has in the queue, the more it must
 * leave free when it appends. It must leave 16 times its own bytes free, or a quarter of the heap share if that is
 * less. In any case, it must leave at least as many bytes free as it has in the queue.
 *
 * <p>For example, take a heap share of 16 MiB. A connection with 10 KiB in the queue can append while 160 KiB remain
 * free. A connection with 1 MiB needs 4 MiB free. No connection can have more than 8 MiB in the queue.
 */
public final class TrafficBacklog {
    /** The heap for an entry and a small action. */
    private static final int ENTRY_BYTES = 96;

    /**
     * New entries count as urgent once the queue holds this many bytes, or fewer in a small heap share. Larger batches
     * save no more CPU time.
     */
    private static final int MAX_BATCH_BYTES = 512 * 1024;

    private static final int BATCHES_PER_SHARE = 16;

    /** The heap share is divided by this number to get the part that is reserved for sources with few queued bytes. */
    private static final int RESERVED_PART = 4;

    /** While only the reserved part is left, a source may hold at most the free bytes divided by this number. */
    private static final int SMALL_PART = 16;

    private static final int MAX_IDLE_TAPS = 32;

    /** Arranges for a call of {@link #apply}. Must return at once. */
    @FunctionalInterface
    public interface Scheduler {
        /**
         * Called after an entry was appended that is the first of its batch, or urgent. An urgent entry must be
         * processed without waiting for the batch to fill.
         */
        void appended(boolean isUrgent);
    }

    private static final class Entry {
        private final long nanos;
        private final Source source;
        private final long bytes;
        private final Runnable action;
        /** The next older entry, or the next newer one after {@link #takeBatch}. */
        private @Nullable Entry link;

        Entry(long nanos, Source source, long bytes, Runnable action) {
            this.nanos = nanos;
            this.source = source;
            this.bytes = bytes;
            this.action = action;
        }
    }

    private final HeapShare share;
    private final long batchBytes;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Scheduler scheduler;

    /**
     * The entries form a stack, which is taken whole and reversed. Unlike with a {@code ConcurrentLinkedQueue}, an
     * event loop therefore never touches an older entry, which has left its CPU's cache by then.
     */
    private final AtomicReference<@Nullable Entry> newest = new AtomicReference<>();

    /** The lock is fair, so that a flood of entries does not starve a second thread that wants to catch up. */
    private final ReentrantLock applying = new ReentrantLock(true);

    private final TapPool idleTaps = new TapPool(MAX_IDLE_TAPS);
    private long appliedNanos;

    /**
     * The wall-clock time at which the monotonic clock was 0. With this value, event loops only have to read the
     * monotonic clock.
     */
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

    /**
     * Returns the taps that all playbacks share. Only actions may use them. If each connection had its own taps, every
     * garbage collection would have to scan all those that were used since the last one.
     */
    TapPool idleTaps() {
        return idleTaps;
    }

    public Source newSource() {
        return new Source();
    }

    /**
     * A producer of entries, such as a connection. The more heap a source's entries hold, the more the source must
     * leave free for other sources.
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

        /**
         * Appends an urgent action even if there is no room. Only use this method to finish work that is already under
         * way, such as closing a playback or failing a query, so that the number of such actions stays bounded.
         */
        void conclude(Runnable action) {
            append(new Entry(nanoTime.getAsLong(), this, 0, action), true);
        }
    }

    /**
     * Appends an action that reports that a source could not append even its first entry. Does nothing if such a report
     * is already in the queue.
     */
    void reportExhaustion(Runnable action) {
        if (isExhausted.compareAndSet(false, true)) {
            new Source().conclude(() -> {
                isExhausted.set(false);
                action.run();
            });
        }
    }

    private void append(Entry entry, boolean isUrgent) {
        Entry older;
        do {
            older = newest.get();
            entry.link = older;
        } while (!newest.compareAndSet(older, entry));
        if (closed) {
            clear();
        } else if (isUrgent || older == null) {
            scheduler.appended(isUrgent);
        }
    }

    /**
     * Runs all actions that were appended before this call, and then the given action. If another thread is running
     * actions, waits for that thread first. An action must not call this method.
     */
    public void apply(Runnable last) {
        applying.lock();
        try {
            long now = nanoTime.getAsLong();
            origin = clock.instant().minusNanos(now);
            runBatch();
            run(last, now);
        } finally {
            applying.unlock();
        }
    }

    /** Runs all queued actions, even if one throws an error, such as that for a thread that cannot be started. */
    private void runBatch() {
        Error failure = null;
        for (Entry entry = takeBatch(); entry != null; entry = release(entry)) {
            try {
                if (!closed) {
                    run(entry.action, entry.nanos);
                }
            } catch (Error e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void run(Runnable action, long nanos) {
        // Two event loops may read the clock in one order, and append in the other.
        appliedNanos += Math.max(0, nanos - appliedNanos);
        ObserverGuard.run("traffic", action);
    }

    /** Empties the queue, and returns the oldest entry. */
    private @Nullable Entry takeBatch() {
        Entry newer = null;
        Entry entry = newest.getAndSet(null);
        while (entry != null) {
            Entry older = entry.link;
            entry.link = newer;
            newer = entry;
            entry = older;
        }
        return newer;
    }

    /**
     * Returns the current time of the monotonic clock. When called from an action, returns the time at which the action
     * was appended.
     */
    public long nanoTime() {
        return applying.isHeldByCurrentThread() ? appliedNanos : nanoTime.getAsLong();
    }

    /** Like {@link #nanoTime}, for the wall clock. */
    public Instant instant() {
        return applying.isHeldByCurrentThread() ? origin.plusNanos(appliedNanos) : clock.instant();
    }

    /** Releases the heap of an entry, and returns the next one. */
    private @Nullable Entry release(Entry entry) {
        entry.source.held.addAndGet(-entry.bytes);
        share.release(entry.bytes);
        Entry next = entry.link;
        // An entry that has reached the old generation would keep all later ones alive.
        entry.link = null;
        return next;
    }

    private void clear() {
        Entry entry = takeBatch();
        while (entry != null) {
            entry = release(entry);
        }
    }

    /**
     * Drops all queued actions, and all that are appended later. Does not wait for a running action, which may hang.
     */
    public void close() {
        closed = true;
        clear();
    }
}
