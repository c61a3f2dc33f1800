package dev.topoxy.filters.support;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The backend of {@link TaskRunner} outside of tests, with real threads and the system's clock. Each busy queue takes
 * one daemon thread, and a thread ends after a minute without work.
 */
final class ThreadBackend implements TaskRunner.Backend {

    private final Executor workers = Executors.newCachedThreadPool(new DefaultThreadFactory("tasks", true));
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("task-timer", true));

    ThreadBackend() {
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public ModelClock clock() {
        return ModelClock.SYSTEM;
    }

    @Override
    public void execute(String queueName, Runnable work) {
        workers.execute(() -> {
            Thread thread = Thread.currentThread();
            String idleName = thread.getName();
            thread.setName(queueName);
            try {
                work.run();
            } finally {
                thread.setName(idleName);
            }
        });
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
        var unused = timer.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void await(Future<?> work, Duration timeout) {
        try {
            work.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException ignored) {
            // The queue logs failures, and the caller goes on in any case.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
