package dev.topoxy.plugin;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The daemon thread on which a {@link TopologyDescriptionStore} looks up and expires descriptions. The thread's queue
 * is bounded. If the plugin's storage system hangs, lookups are delayed, but they do not exhaust memory.
 */
final class BackgroundThread implements Executor, AutoCloseable {

    private static final int QUEUE = 1_024;

    /**
     * The context class loader for the thread. The plugin's constructor creates this object, so this is the plugin's
     * class loader. The thread starts later, and would otherwise inherit the context class loader of another thread.
     */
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
