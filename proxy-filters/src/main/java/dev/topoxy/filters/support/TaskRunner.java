package dev.topoxy.filters.support;

import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Gives the coordinator and the monitor their background threads and their clock. Each {@link TaskQueue} that it
 * creates runs one task at a time. A test replaces the {@link Backend} with virtual time, and so runs hours of
 * background work on its own thread. Thread-safe.
 */
public final class TaskRunner {

    /** Uses the time of the system, and threads that exist only while there is work. */
    public static final TaskRunner SYSTEM = new TaskRunner(new ThreadBackend());

    /** The source of time and threads. */
    public interface Backend {

        ModelClock clock();

        /** Starts work that may block, without waiting for other work. */
        void execute(String queueName, Runnable work);

        /** Runs a short action after a delay. The action must not block. */
        void schedule(Duration delay, Runnable action);

        /** Blocks until work is done, or the time is up. */
        void await(Future<?> work, Duration timeout);
    }

    private final Backend backend;

    public TaskRunner(Backend backend) {
        this.backend = backend;
    }

    public Backend backend() {
        return backend;
    }

    public ModelClock clock() {
        return backend.clock();
    }

    /** Creates a queue. A thread has its name while it runs one of its tasks. */
    public TaskQueue newQueue(String name) {
        return new TaskQueue(name, backend);
    }
}
