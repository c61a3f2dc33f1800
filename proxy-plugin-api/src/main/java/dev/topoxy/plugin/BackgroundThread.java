package dev.topoxy.plugin;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A daemon thread with a bounded queue. A store that hangs therefore delays lookups but does not exhaust memory. */
final class BackgroundThread implements Executor, AutoCloseable {

    private static final int QUEUE = 1_024;

    /** That of the plugin, whose constructor creates this object. A thread would inherit that of an event loop. */
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE), task -> {
                var thread = new Thread(task, "topology-store");
                thread.setDaemon(true);
                thread.setContextClassLoader(loader);
                return thread;
            });

    BackgroundThread() {
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
