package dev.topoxy.core.session;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A timeout that restarts whenever a measure of progress, such as a count of reads, changes. The measure is only
 * sampled once per time limit. For example, with a limit of 10 seconds, the action runs 10 to 20 seconds after the last
 * change. It then runs again every 10 seconds while nothing changes. Runs on the event loop.
 */
final class ProgressTimeout {

    private final EventLoop eventLoop;
    private final Duration limit;
    private @Nullable Future<?> timer;

    /**
     * @param limit the time limit, or zero for none
     */
    ProgressTimeout(EventLoop eventLoop, Duration limit) {
        this.eventLoop = eventLoop;
        this.limit = limit;
    }

    /** Starts the timer. Has no effect if it is running. */
    void start(Supplier<Object> progress, Runnable action) {
        if (timer == null && !limit.isZero()) {
            schedule(progress, action);
        }
    }

    private void schedule(Supplier<Object> progress, Runnable action) {
        Object before = progress.get();
        timer = eventLoop.schedule(
                () -> {
                    boolean unchanged = progress.get().equals(before);
                    schedule(progress, action);
                    if (unchanged) {
                        action.run();
                    }
                },
                limit.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
