package dev.topoxy.filters.description.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the operations that wait for a slow description store. Their callers give up after a timeout and
 * start new operations, so the number of threads is no bound. An operation that exceeds the limit fails, unless no
 * other operation is waiting. Thread-safe and non-blocking.
 */
public final class OperationBacklog {

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    /** Creates a backlog for this many bytes. */
    public OperationBacklog(long limit) {
        this.limit = limit;
    }

    /** Starts an operation that holds this many bytes until it ends, or fails with {@link StoreFullException}. */
    public <T extends @Nullable Object> CompletableFuture<T> run(long bytes, Supplier<CompletableFuture<T>> operation) {
        long before = used.getAndAdd(bytes);
        CompletableFuture<T> result = before > 0 && before + bytes > limit
                ? CompletableFuture.failedFuture(new StoreFullException(
                        "Too many operations are waiting for the store for topology descriptions. Try again."))
                : CompletableFuture.completedFuture(true).thenCompose(admitted -> operation.get());
        return result.whenComplete((value, failure) -> used.addAndGet(-bytes));
    }
}
