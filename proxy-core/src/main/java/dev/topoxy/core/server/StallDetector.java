package dev.topoxy.core.server;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Notices that an event loop is late with its work, because it lacks CPU time or the process was paused. Its connections
 * wait as long. Runs on that event loop, until it shuts down.
 */
final class StallDetector implements Runnable {

    /** The time between two checks, and the shortest stall. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Consumer<Duration> listener;
    private long lastNanos = System.nanoTime();

    private StallDetector(Consumer<Duration> listener) {
        this.listener = listener;
    }

    /** Tells a listener the length of each stall, when it has ended. */
    static void watch(EventExecutor loop, Consumer<Duration> listener) {
        var unused = loop.scheduleWithFixedDelay(
                new StallDetector(listener), INTERVAL_NANOS, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
        long now = System.nanoTime();
        long late = now - lastNanos - INTERVAL_NANOS;
        lastNanos = now;
        if (late >= INTERVAL_NANOS) {
            listener.accept(Duration.ofNanos(late));
        }
    }
}
