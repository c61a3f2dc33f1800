package dev.topoxy.filters.description.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory held by operations that wait for a slow description store. The number of calling threads does not
 * limit that memory, because a caller gives up after a timeout and starts a new operation while the old operation still
 * waits. An operation that would exceed the limit fails, unless no other operation is waiting. Thread-safe and
 * non-blocking.
 */
public final class OperationBacklog {

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    /** Creates a backlog with a limit in bytes. */
    public OperationBacklog(long limit) {
        this.limit = limit;
    }

    /**
     * Starts an operation, and counts {@code bytes} towards the limit until the operation ends. Fails with
     * {@link StoreFullException} if the operation would exceed the limit.
     */
    public <T extends @Nullable Object> CompletableFuture<T> run(long bytes, Supplier<CompletableFuture<T>> operation) {
        long before = used.getAndAdd(bytes);
        CompletableFuture<T> result = before > 0 && before + bytes > limit
                ? CompletableFuture.failedFuture(new StoreFullException(
                        "Too many operations are waiting for the store for topology descriptions. Try again."))
                : CompletableFuture.completedFuture(true).thenCompose(admitted -> operation.get());
        return result.whenComplete((value, failure) -> used.addAndGet(-bytes));
    }
}
