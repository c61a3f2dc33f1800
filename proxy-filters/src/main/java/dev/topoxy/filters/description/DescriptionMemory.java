package dev.topoxy.filters.description;

import dev.topoxy.core.limit.HeapShare;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The heap for descriptions in responses. Large reservations wait in order of arrival. Small ones do not wait for them.
 * Thread-safe.
 */
final class DescriptionMemory {

    /** Divisor of the share for the part that only small reservations may use. */
    private static final int RESERVED_PART = 8;

    /** A small reservation is at most the share divided by this number. */
    private static final int SMALL_PART = 32;

    private static final int RETRY_MS = 20;

    private final HeapShare share;
    private final Queue<Object> waiting = new ConcurrentLinkedQueue<>();

    DescriptionMemory(HeapShare share) {
        this.share = share;
    }

    /** Returns the maximum size of a reservation. The other half also has to hold the responses of brokers. */
    long max() {
        return share.capacity() / 2;
    }

    private long reserved() {
        return share.capacity() / RESERVED_PART;
    }

    /**
     * Reserves heap as soon as there is enough.
     *
     * @return a future that is false if there was not enough heap in time
     */
    CompletableFuture<Boolean> acquire(long bytes, int maxWaitMs) {
        int retries = maxWaitMs / RETRY_MS;
        if (bytes <= share.capacity() / SMALL_PART) {
            return retry(() -> share.tryAcquireQuietly(bytes), retries);
        }
        Object turn = new Object();
        waiting.add(turn);
        return retry(() -> waiting.peek() == turn && share.tryAcquireQuietly(bytes, reserved()), retries)
                .whenComplete((acquired, failure) -> waiting.remove(turn));
    }

    private static CompletableFuture<Boolean> retry(BooleanSupplier attempt, int retries) {
        if (attempt.getAsBoolean()) {
            return CompletableFuture.completedFuture(true);
        }
        if (retries == 0) {
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS))
                .thenCompose(waited -> retry(attempt, retries - 1));
    }

    /** Counts and logs a reservation that did not succeed. */
    void reject(long bytes) {
        share.reject(bytes);
    }

    void release(long bytes) {
        share.release(bytes);
    }
}
