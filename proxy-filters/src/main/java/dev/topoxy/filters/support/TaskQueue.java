package dev.topoxy.filters.support;

import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after another, in the background. A task may block, which only delays the later tasks of the same
 * queue. The queue is unbounded, so its owner must not add tasks faster than they run. Thread-safe; only
 * {@code executeAndWait} and {@code closeAndWait} block.
 */
public final class TaskQueue implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(TaskQueue.class), Duration.ofMinutes(10));

    private final String name;
    private final TaskRunner.Backend backend;
    private final Queue<Runnable> due = new ArrayDeque<>();

    /** Whether the backend has been asked to run the due tasks, and has not finished them. */
    private boolean busy;

    private boolean closed;
    private @Nullable Thread running;

    TaskQueue(String name, TaskRunner.Backend backend) {
        this.name = name;
        this.backend = backend;
    }

    /** Runs a task after the tasks that are already queued. Does nothing if the queue is closed. */
    public synchronized void execute(Runnable task) {
        if (!closed) {
            add(task);
        }
    }

    /** Like {@link #execute}, but blocks until the task has run, or the time is up. */
    public void executeAndWait(Runnable task, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            add(task);
            add(() -> done.complete(null));
        }
        backend.await(done, timeout);
    }

    /** Runs a task after a delay, unless the queue is closed by then. */
    public void schedule(Duration delay, Runnable task) {
        backend.schedule(delay, () -> execute(task));
    }

    /**
     * Runs a task repeatedly until the queue is closed, with a pause before each run. The task is repeated even if it
     * fails.
     */
    public void repeat(Supplier<Duration> pause, Runnable task) {
        schedule(pause.get(), () -> {
            try {
                task.run();
            } finally {
                repeat(pause, task);
            }
        });
    }

    /** Returns whether no task is running or waiting to run. Tasks whose delay has not passed yet do not count. */
    public synchronized boolean isIdle() {
        return !busy;
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    private void add(Runnable task) {
        due.add(task);
        if (!busy) {
            busy = true;
            try {
                backend.execute(name, this::runDue);
            } catch (OutOfMemoryError noThread) {
                // No thread could be started. Adding the next task tries to start a thread again.
                busy = false;
                throw noThread;
            }
        }
    }

    private void runDue() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | LinkageError | StackOverflowError e) {
                log.warn(name, "A task of the queue {} failed. What Topoxy shows may be out of date.", name, e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        if (closed && running != null) {
            // The interrupt was meant for the task that has just ended.
            Thread.interrupted();
        }
        Runnable task = due.poll();
        busy = task != null;
        running = busy ? Thread.currentThread() : null;
        return task;
    }

    /** Drops the waiting tasks, and interrupts the running task. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            due.clear();
            if (running != null) {
                running.interrupt();
            }
        }
    }

    /** Closes the queue, and runs a last task after the running task has ended. Repeated calls have no effect. */
    public synchronized void closeWith(Runnable last) {
        if (!closed) {
            close();
            add(last);
        }
    }

    /** Like {@link #closeWith}, but blocks until the last task has run, or the time is up. */
    public void closeAndWait(Runnable last, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            closeWith(last);
            add(() -> done.complete(null));
        }
        backend.await(done, timeout);
    }
}
