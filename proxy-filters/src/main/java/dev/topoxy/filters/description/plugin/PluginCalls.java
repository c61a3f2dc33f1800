package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.plugin.PluginCallException.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a description store or plugin, and protects the proxy from failures and delays in these calls. Methods that
 * must not block, such as {@code requiresTopologyPush}, run on the calling thread. Reads, writes and deletions run on a
 * small thread pool with a bounded queue. Each call on the pool completes or fails within the timeout, regardless of
 * the plugin's behavior. If a call times out, its thread is interrupted. Thread-safe.
 */
final class PluginCalls implements AutoCloseable {

    private static final int IDLE_SECONDS = 30;

    /**
     * How many reads and deletions may be queued for each write that may be queued. One request can describe or delete
     * hundreds of groups, and only a queued write holds a description in the heap.
     */
    private static final int OTHERS_PER_PUSH = 16;

    /**
     * A call of {@code requiresTopologyPush} that takes longer than this counts as blocking. Such a call delays every
     * client on the same event loop.
     */
    private static final long BLOCKING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The number of consecutive blocking calls that causes a warning. A single slow call may be caused by garbage
     * collection or a busy machine.
     */
    private static final int SLOW_IN_A_ROW = 3;

    private static final int WARNINGS_PER_MINUTE = 10;

    private static final Logger log = LoggerFactory.getLogger(PluginCalls.class);

    private final LoadedPlugin plugin;
    private final Duration timeout;
    private final int queue;
    private final PluginListener listener;
    private final LongSupplier nanoTime;
    private final ThreadPoolExecutor pool;
    private final Semaphore pushes;
    private final Semaphore others;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1), WARNINGS_PER_MINUTE);
    private final AtomicInteger slowInARow = new AtomicInteger();
    private final AtomicBoolean slowReported = new AtomicBoolean();

    /** One task for each pending call. The task fails its call when the plugin is closed. */
    private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();

    /**
     * Whether a call of {@code requiresTopologyPush} has finished. Calls that start before then never count as
     * blocking, because they load the plugin's classes, possibly on several event loops at once.
     */
    private volatile boolean warm;

    private volatile boolean closed;

    PluginCalls(
            String clusterName,
            LoadedPlugin plugin,
            Duration timeout,
            int threads,
            int queue,
            PluginListener listener,
            LongSupplier nanoTime) {
        this.plugin = plugin;
        this.timeout = timeout;
        this.queue = queue;
        this.listener = listener;
        this.nanoTime = nanoTime;
        var number = new AtomicInteger();
        pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    var thread = new Thread(task, "plugin-" + clusterName + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        pushes = new Semaphore(threads + queue);
        others = new Semaphore(threads + OTHERS_PER_PUSH * queue);
        pool.allowCoreThreadTimeOut(true);
    }

    /**
     * Asks the plugin whether a member must push its description. The call runs on this thread, which may be an event
     * loop. Returns UNKNOWN if the plugin fails. Logs failures, and warns if the plugin repeatedly blocks.
     */
    PushNeed decide(AuthorizableRequestContext context, String groupId, Supplier<PushNeed> decision) {
        if (closed) {
            return PushNeed.NOT_NEEDED;
        }
        boolean wasWarm = warm;
        long start = nanoTime.getAsLong();
        Optional<PushNeed> need =
                callHere(decision, failure -> logFailure(PluginOperation.REQUIRES_PUSH, context, groupId, failure));
        long nanos = nanoTime.getAsLong() - start;
        listener.called(PluginOperation.REQUIRES_PUSH, nanos, need.isEmpty());
        if (wasWarm) {
            reportIfBlocking(nanos);
        } else {
            warm = true;
        }
        return need.orElse(PushNeed.UNKNOWN);
    }

    /**
     * Calls any other non-blocking method of the plugin on this thread. If the method fails, logs the failure and
     * returns empty.
     */
    <T> Optional<T> callHere(String method, Supplier<T> call) {
        return closed
                ? Optional.empty()
                : callHere(
                        call,
                        failure -> warnings.warn(
                                method,
                                "Plugin {} failed in {}: {}",
                                plugin.name(),
                                method,
                                PluginFailures.describe(failure)));
    }

    private <T> Optional<T> callHere(Supplier<T> call, Consumer<Throwable> onFailure) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(plugin.loader());
        try {
            return Optional.of(call.get());
        } catch (Throwable failure) {
            onFailure.accept(failure);
            return Optional.empty();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private void reportIfBlocking(long nanos) {
        if (nanos <= BLOCKING_NANOS) {
            if (slowInARow.get() != 0) {
                slowInARow.set(0);
            }
        } else if (slowInARow.incrementAndGet() >= SLOW_IN_A_ROW && slowReported.compareAndSet(false, true)) {
            log.warn(
                    "Plugin {} repeatedly blocks in requiresTopologyPush, most recently for {} ms. This delays all"
                            + " clients on the same event loop. The method must return immediately and do lookups"
                            + " in the background. (Logged once.)",
                    plugin.name(),
                    TimeUnit.NANOSECONDS.toMillis(nanos));
        }
    }

    /**
     * Like {@link #call}, for a call that stores a description. A plugin that rejects the description works as it
     * should, so a rejection is neither logged nor counted as a failure. The caller reports it.
     *
     * @param isRejection whether an exception is the plugin's way to reject a description
     */
    CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            String groupId,
            Predicate<Throwable> isRejection,
            Supplier<@Nullable CompletableFuture<Void>> call) {
        return call(PluginOperation.SET, context, groupId, isRejection, call);
    }

    /**
     * Starts a call on the thread pool, and logs a failure of the call. Never blocks or throws.
     *
     * @param context the context of the request that caused the call, for the log
     * @return a future with the result of the plugin's future; it fails with {@link PluginCallException} if the call
     *     returned no future or timed out
     */
    <T extends @Nullable Object> CompletableFuture<T> call(
            PluginOperation operation,
            AuthorizableRequestContext context,
            String groupId,
            Supplier<@Nullable CompletableFuture<T>> call) {
        return call(operation, context, groupId, failure -> false, call);
    }

    private <T extends @Nullable Object> CompletableFuture<T> call(
            PluginOperation operation,
            AuthorizableRequestContext context,
            String groupId,
            Predicate<Throwable> isRejection,
            Supplier<@Nullable CompletableFuture<T>> call) {
        var promise = new CompletableFuture<T>();
        long start = nanoTime.getAsLong();
        var timer = new CompletableFuture<Boolean>();
        Runnable abort = () -> promise.completeExceptionally(closing());
        aborts.add(abort);
        CompletableFuture<T> result = promise.whenComplete((value, failure) -> {
            aborts.remove(abort);
            timer.cancel(false);
            boolean failed = failure != null && !isRejection.test(failure);
            listener.called(operation, nanoTime.getAsLong() - start, failed);
            if (failed) {
                logFailure(operation, context, groupId, PluginFailures.cause(failure));
            }
        });
        Semaphore permits = operation == PluginOperation.SET ? pushes : others;
        if (!permits.tryAcquire()) {
            promise.completeExceptionally(busy());
            return result;
        }
        var task = new PooledTask(() -> run(call, promise), permits);
        CompletableFuture<Void> unused = timer.thenRun(() -> timeOut(task, promise));
        try {
            pool.execute(task);
            timer.completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            task.cancel(false);
            promise.completeExceptionally(closing());
        }
        if (closed) {
            abort.run();
        }
        return result;
    }

    private <T extends @Nullable Object> void run(
            Supplier<@Nullable CompletableFuture<T>> call, CompletableFuture<T> promise) {
        Thread.currentThread().setContextClassLoader(plugin.loader());
        try {
            CompletableFuture<T> future = call.get();
            if (future == null) {
                promise.completeExceptionally(new PluginCallException(
                        Reason.RETURNED_NULL, "The topology description plugin returned null.", null));
                return;
            }
            CompletableFuture<T> unused = future.whenComplete((value, failure) -> {
                if (failure != null) {
                    promise.completeExceptionally(failure);
                } else {
                    promise.complete(value);
                }
            });
        } catch (Throwable failure) {
            promise.completeExceptionally(new PluginCallException(Reason.THREW, PluginFailures.UNEXPECTED, failure));
        }
    }

    private void timeOut(PooledTask task, CompletableFuture<?> promise) {
        pool.remove(task);
        task.releasePermit();
        promise.completeExceptionally(new PluginCallException(
                Reason.TIMED_OUT,
                "The topology description plugin did not respond within " + timeout.toMillis() + " ms.",
                null));
        task.cancel(true);
    }

    private PluginCallException busy() {
        return new PluginCallException(
                Reason.REFUSED,
                "The topology description plugin is busy: its queue is full (plugin.queue = " + queue + ").",
                null);
    }

    private static PluginCallException closing() {
        return new PluginCallException(Reason.CLOSED, "The topology description plugin is closing.", null);
    }

    private void logFailure(
            PluginOperation operation, AuthorizableRequestContext context, String groupId, Throwable failure) {
        log.debug("Plugin {} failed to {}", plugin.name(), operation.text(), failure);
        String text = "Plugin " + plugin.name() + " failed to " + operation.text() + " of group "
                + LogText.quoted(groupId) + " for client " + LogText.quoted(context.clientId()) + ", principal "
                + LogText.quoted(String.valueOf(context.principal())) + ", address "
                + context.clientAddress().getHostAddress() + ": " + PluginFailures.describe(failure);
        warnings.warn(text, "{}", text);
    }

    /** Fails all pending calls and interrupts the threads. */
    void stop() {
        closed = true;
        pool.shutdownNow();
        aborts.forEach(Runnable::run);
    }

    /** Stops the calls and closes the plugin. */
    @Override
    public void close() {
        stop();
        plugin.close(timeout);
    }

    /**
     * A call on the thread pool. The call releases its permit when it ends or is cancelled, even if its thread is still
     * blocked in the plugin.
     */
    private static final class PooledTask extends FutureTask<@Nullable Void> {
        private final Semaphore permits;
        private final AtomicBoolean hasPermit = new AtomicBoolean(true);

        private PooledTask(Runnable call, Semaphore permits) {
            super(call, null);
            this.permits = permits;
        }

        @Override
        protected void done() {
            releasePermit();
        }

        private void releasePermit() {
            if (hasPermit.compareAndSet(true, false)) {
                permits.release();
            }
        }
    }
}
