package dev.topoxy.core.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that an event loop completes. Waiting for this future on the same event loop would block that event loop and
 * all its connections forever. If {@code get} or {@code join} would block the event loop, they throw an exception
 * instead. The same applies to all futures derived from this one.
 */
final class EventLoopFuture<T> extends CompletableFuture<T> {

    private final EventExecutor eventLoop;

    EventLoopFuture(EventExecutor eventLoop) {
        this.eventLoop = eventLoop;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new EventLoopFuture<>(eventLoop);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        requireNoDeadlock();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        requireNoDeadlock();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        requireNoDeadlock();
        return super.join();
    }

    private void requireNoDeadlock() {
        if (!isDone() && eventLoop.inEventLoop()) {
            throw new IllegalStateException("A filter must not block the event loop to wait for a response."
                    + " Use thenCompose or thenApply instead.");
        }
    }
}
