package dev.topoxy.core.limit;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Monitors the direct memory that the buffers of all connections use. The usage is only checked while some connections
 * have full buffers, because such connections hold their memory for as long as a slow peer does not read. Thread-safe.
 */
public final class DirectMemory {

    /**
     * If more than this fraction of the direct memory is in use, memory must be freed. The rest serves clients that
     * read their responses promptly.
     */
    private static final double LOW = 0.75;

    /** Memory is freed until only this fraction is in use. */
    private static final double ENOUGH = 0.625;

    private static final int CHECK_DELAY_MS = 10;

    private final LongSupplier used;
    private final long total;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile LongConsumer onLow = bytes -> {};

    /**
     * @param used supplier of the number of bytes in use
     * @param total maximum number of bytes
     */
    public DirectMemory(LongSupplier used, long total) {
        this.used = used;
        this.total = total;
    }

    /** Sets the callback for low memory. The callback receives the number of bytes to free. */
    public void onLow(LongConsumer relief) {
        onLow = relief;
    }

    /** Returns the maximum number of bytes. */
    public long total() {
        return total;
    }

    /** Returns the number of bytes in use. */
    public long used() {
        return used.getAsLong();
    }

    /**
     * Schedules a memory check because the buffers of a connection are full. Calls are cheap: many of them lead to
     * one check.
     *
     * @param executor executor that runs the check after a few milliseconds
     */
    public void scheduleCheck(EventExecutor executor) {
        if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
            executor.schedule(this::check, CHECK_DELAY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        checkScheduled.set(false);
        long now = used();
        if (now > LOW * total) {
            onLow.accept(now - (long) (ENOUGH * total));
        }
    }

    /** Frees some memory immediately. Called after an allocation has failed. */
    public void freeMemory() {
        onLow.accept((long) ((LOW - ENOUGH) * total));
    }
}
