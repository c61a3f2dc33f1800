package dev.topoxy.filters.description.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Limits how many groups a sweep updates or expires at once, which bounds its memory. Thread-safe. */
final class SweepThrottle {

    private static final int MAX_CONCURRENT_CHANGES = 100;
    private static final int TIMEOUT_SECONDS = 10;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_CHANGES);

    /** Starts a change. If too many are in progress, blocks for a limited time first. */
    CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> change) {
        try {
            if (!permits.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return CompletableFuture.failedFuture(new TimeoutException("the store is too slow"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(e);
        }
        return change.get().whenComplete((done, failure) -> permits.release());
    }
}
