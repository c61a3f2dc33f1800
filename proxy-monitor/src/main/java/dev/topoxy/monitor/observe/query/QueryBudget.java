package dev.topoxy.monitor.observe.query;

import java.util.function.LongSupplier;

/**
 * Limits the rate of Topoxy's own queries to a cluster, as a token bucket. One query is one admin client call, which
 * may send requests to several brokers. Every query takes a token, but only work that can wait checks for tokens before
 * it starts.
 *
 * <p>The queries for the lag of the proxy's applications are never delayed. One {@code QueryRound} of these queries
 * takes fewer tokens than the bucket gains between two rounds. Thread-safe.
 */
public final class QueryBudget {
    /** The average number of queries per second. */
    public static final int PER_SECOND = 5;

    private static final int MAX_SAVED = 200;
    private static final double NANOS_PER_SECOND = 1e9;

    /** The kind of group that a query is for. */
    public enum Priority {
        /** Applications that use a proxy. */
        PROXIED(0),
        /** All other groups. Their queries only start while the bucket is more than half full. */
        OTHER(MAX_SAVED / 2);

        private final int reserve;

        Priority(int reserve) {
            this.reserve = reserve;
        }
    }

    private final LongSupplier nanoTime;
    private double saved = MAX_SAVED;
    private long savedAt;
    private long spent;

    public QueryBudget(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        savedAt = nanoTime.getAsLong();
    }

    /** Returns whether work may start. If it then overdraws the budget, the next work waits longer. */
    public synchronized boolean allows(Priority priority) {
        refill();
        return saved > priority.reserve;
    }

    public synchronized void spend(int queries) {
        refill();
        saved -= queries;
        spent += queries;
    }

    /** Returns the number of all queries so far. */
    public synchronized long spent() {
        return spent;
    }

    private void refill() {
        long now = nanoTime.getAsLong();
        saved = Math.min(MAX_SAVED, saved + (now - savedAt) / NANOS_PER_SECOND * PER_SECOND);
        savedAt = now;
    }
}
