package dev.topoxy.monitor.testkit;

import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

/** Clocks for tests of single parts, which set the time themselves. A whole model runs in {@link VirtualTime}. */
public final class Clocks {

    private Clocks() {}

    public static ModelClock of(LongSupplier nanoTime, InstantSource wall) {
        return new ModelClock() {
            @Override
            public Instant instant() {
                return wall.instant();
            }

            @Override
            public long nanoTime() {
                return nanoTime.getAsLong();
            }
        };
    }

    /** Returns a clock with this steady time, and the wall time of the system. */
    public static ModelClock steady(LongSupplier nanoTime) {
        return of(nanoTime, InstantSource.system());
    }

    /** Returns a clock with this wall time, and the steady time of the system. */
    public static ModelClock wall(InstantSource wall) {
        return of(System::nanoTime, wall);
    }

    /** Returns a runner that runs a task at once on the calling thread, and a scheduled one never. */
    public static TaskRunner inline(ModelClock clock) {
        return new TaskRunner(new TaskRunner.Backend() {
            @Override
            public ModelClock clock() {
                return clock;
            }

            @Override
            public void execute(String queueName, Runnable work) {
                work.run();
            }

            @Override
            public void schedule(Duration delay, Runnable action) {}

            @Override
            public void await(Future<?> work, Duration timeout) {}
        });
    }
}
