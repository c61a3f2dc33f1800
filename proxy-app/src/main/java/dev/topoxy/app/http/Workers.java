package dev.topoxy.app.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The thread pools that handle requests to the admin port. Each type of work has its own pool, so that the slow layout
 * of a diagram cannot delay a scrape of metrics. Within a pool, the callers (see {@link Party}) take turns, so that a
 * caller with many requests cannot starve the others. The number of connections bounds the queues, because each
 * connection has at most one waiting request.
 */
final class Workers implements AutoCloseable {

    /** The type of work that a request causes. */
    enum Work {
        /** Runs on the event loop. */
        IMMEDIATE(0, 0),
        /** The files of the page, which anyone may request. */
        FILES(1, 1_024),
        DATA(2, 1_024),
        METRICS(1, 32),
        /** Requests that may need much memory and CPU time, and therefore run one at a time. */
        HEAVY(1, 32),
        /** Requests that wait for the brokers, which takes long if one of them is silent. */
        QUERIES(1, 32);

        private final int threads;
        private final int maxWaitingPerParty;

        Work(int threads, int maxWaitingPerParty) {
            this.threads = threads;
            this.maxWaitingPerParty = maxWaitingPerParty;
        }
    }

    private final Map<Work, Pool> pools = new EnumMap<>(Work.class);

    Workers() {
        EnumSet.complementOf(EnumSet.of(Work.IMMEDIATE)).forEach(work -> pools.put(work, new Pool(work)));
    }

    /**
     * Runs a task when it is the party's turn. Cancelling the result drops a task that still waits. A running task learns
     * of it from its argument, and decides where to stop. It is not interrupted, because an interrupt would also break
     * the files and logins that it shares with others.
     *
     * @throws RejectedExecutionException if too many tasks of the party wait
     */
    <T> CompletableFuture<T> submit(Work work, Party party, Function<BooleanSupplier, T> task) {
        if (work == Work.IMMEDIATE) {
            return CompletableFuture.completedFuture(task.apply(() -> false));
        }
        Pool pool = Objects.requireNonNull(pools.get(work));
        Job<T> job = new Job<>(pool, party, task);
        pool.add(job);
        return job;
    }

    @Override
    public void close() {
        pools.values().forEach(pool -> pool.threads.shutdownNow());
    }

    private static final class Job<T> extends CompletableFuture<T> {
        private final Pool pool;
        private final Party party;
        private final Function<BooleanSupplier, T> task;
        private volatile boolean isUnwanted;

        private Job(Pool pool, Party party, Function<BooleanSupplier, T> task) {
            this.pool = pool;
            this.party = party;
            this.task = task;
        }

        private void run() {
            completeAsync(() -> task.apply(() -> isUnwanted), Runnable::run);
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            isUnwanted = true;
            return pool.remove(this) && super.cancel(mayInterrupt);
        }
    }

    /**
     * The threads of one type of work, and the jobs that wait for them. For each job, the pool submits itself to the
     * executor instead of the job. The next job is thus only chosen when a thread is free, which lets the parties take
     * turns.
     */
    private static final class Pool implements Runnable {
        private final Work work;
        private final ThreadPoolExecutor threads;

        /** The waiting jobs of each party. The party whose turn is next comes first. Empty queues are removed. */
        private final Map<Party, Queue<Job<?>>> waiting = new LinkedHashMap<>();

        private Pool(Work work) {
            this.work = work;
            threads = new ThreadPoolExecutor(
                    work.threads,
                    work.threads,
                    30,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory("admin-worker", true));
            threads.allowCoreThreadTimeOut(true);
        }

        private synchronized void add(Job<?> job) {
            Queue<Job<?>> jobs = waiting.computeIfAbsent(job.party, first -> new ArrayDeque<>());
            if (jobs.size() >= work.maxWaitingPerParty) {
                throw new RejectedExecutionException();
            }
            jobs.add(job);
            threads.execute(this);
        }

        @Override
        public void run() {
            next().ifPresent(Job::run);
        }

        private synchronized Optional<Job<?>> next() {
            return waiting.keySet().stream().findFirst().map(party -> {
                Queue<Job<?>> jobs = Objects.requireNonNull(waiting.remove(party));
                Job<?> job = jobs.remove();
                if (!jobs.isEmpty()) {
                    waiting.put(party, jobs);
                }
                return job;
            });
        }

        private synchronized boolean remove(Job<?> job) {
            Queue<Job<?>> jobs = waiting.get(job.party);
            if (jobs == null || !jobs.remove(job)) {
                return false;
            }
            if (jobs.isEmpty()) {
                waiting.remove(job.party);
            }
            threads.remove(this);
            return true;
        }
    }
}
