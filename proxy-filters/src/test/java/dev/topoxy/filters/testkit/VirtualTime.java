package dev.topoxy.filters.testkit;

import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Future;

/**
 * Time that only passes when a test says so. The tasks of all its processes run on the thread of the test, in the order
 * in which they are due, and take no time. Not thread-safe.
 */
public final class VirtualTime implements ModelClock {

    private record Task(long due, long sequence, VirtualProcess owner, Runnable action) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::sequence));
    private final Instant start;
    private long nanos;
    private long sequence;

    public VirtualTime(Instant start) {
        this.start = start;
    }

    @Override
    public Instant instant() {
        return start.plusNanos(nanos);
    }

    /** Returns the time since the start. */
    @Override
    public long nanoTime() {
        return nanos;
    }

    public VirtualProcess newProcess() {
        return new VirtualProcess();
    }

    /** Returns the runner of a process that the test does not disturb. */
    public TaskRunner newRunner() {
        return newProcess().runner();
    }

    /** Runs the tasks that are due now. */
    public void runDue() {
        advance(Duration.ZERO);
    }

    /** Lets time pass, and runs each task at its time. */
    public void advance(Duration time) {
        long end = nanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().due <= end) {
            Task task = tasks.remove();
            nanos = Math.max(nanos, task.due);
            task.owner.run(task.action);
        }
        nanos = Math.max(nanos, end);
    }

    public void advanceTo(Instant time) {
        advance(Duration.between(instant(), time));
    }

    /** The clock and the threads of one proxy. */
    public final class VirtualProcess implements TaskRunner.Backend, ModelClock {

        /** The steady times of two processes have nothing in common. */
        private final long origin = ++sequence * 1_000_000_000_000L;

        private Duration clockError = Duration.ZERO;
        private long pausedUntil;
        private boolean killed;

        public TaskRunner runner() {
            return new TaskRunner(this);
        }

        /** Holds back its tasks for a while, as a long garbage collection does. Its clocks go on. */
        public void pause(Duration time) {
            pausedUntil = nanos + time.toNanos();
        }

        public boolean isPaused() {
            return nanos < pausedUntil;
        }

        /** Runs none of its tasks any more. */
        public void kill() {
            killed = true;
        }

        /** Sets by how much its wall time is ahead. */
        public void setClockError(Duration error) {
            clockError = error;
        }

        private void run(Runnable action) {
            if (killed) {
                return;
            }
            if (isPaused()) {
                schedule(Duration.ofNanos(pausedUntil - nanos), action);
            } else {
                action.run();
            }
        }

        @Override
        public Instant instant() {
            return VirtualTime.this.instant().plus(clockError);
        }

        @Override
        public long nanoTime() {
            return origin + nanos;
        }

        @Override
        public ModelClock clock() {
            return this;
        }

        @Override
        public void execute(String queueName, Runnable work) {
            schedule(Duration.ZERO, work);
        }

        @Override
        public void schedule(Duration delay, Runnable action) {
            tasks.add(new Task(nanos + delay.toNanos(), sequence++, this, action));
        }

        @Override
        public void await(Future<?> work, Duration timeout) {
            runDue();
        }
    }
}
