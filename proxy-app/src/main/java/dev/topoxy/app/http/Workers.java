package dev.topoxy.app.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that handle requests. Each type of work has separate threads, so none waits for another. */
final class Workers implements AutoCloseable {

    private static final int MAX_WAITING = 32;

    /** The type of work that a request causes. */
    enum Work {
        /** Runs on the event loop. */
        IMMEDIATE(0),
        DATA(2),
        METRICS(1),
        /** One request at a time, which may use much memory, and a processor for a while. */
        HEAVY(1);

        private final int threads;

        Work(int threads) {
            this.threads = threads;
        }
    }

    private final Map<Work, ThreadPoolExecutor> executors = new EnumMap<>(Work.class);

    Workers() {
        for (Work work : EnumSet.complementOf(EnumSet.of(Work.IMMEDIATE))) {
            ThreadPoolExecutor executor = new ThreadPoolExecutor(
                    work.threads,
                    work.threads,
                    30,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING),
                    new DefaultThreadFactory("admin-worker", true));
            executor.allowCoreThreadTimeOut(true);
            executors.put(work, executor);
        }
    }

    /** Returns the executor for a type of work. It rejects tasks when its queue is full. */
    Executor of(Work work) {
        return work == Work.IMMEDIATE ? Runnable::run : Objects.requireNonNull(executors.get(work));
    }

    @Override
    public void close() {
        executors.values().forEach(ThreadPoolExecutor::shutdownNow);
    }
}
