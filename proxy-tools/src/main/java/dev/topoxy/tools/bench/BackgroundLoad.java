package dev.topoxy.tools.bench;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Repeats tasks while something is measured, and remembers if one fails. */
final class BackgroundLoad implements AutoCloseable {

    interface Task {
        void run() throws Exception;
    }

    private static final int THREADS = 16;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS);
    private volatile @Nullable Exception failure;

    /** Starts at a random time within the first pause, so that many tasks make an even load. */
    void repeat(Duration pause, Task task) {
        long first = ThreadLocalRandom.current().nextLong(pause.toNanos());
        var unused = threads.scheduleWithFixedDelay(() -> attempt(task), first, pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void attempt(Task task) {
        try {
            task.run();
        } catch (Exception e) {
            failure = e;
        }
    }

    /** Throws if a task has failed, because the figures would then be those of a lighter load. */
    void check() {
        if (failure != null) {
            throw new IllegalStateException("The background load has failed", failure);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
