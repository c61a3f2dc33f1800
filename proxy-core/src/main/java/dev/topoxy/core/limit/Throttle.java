package dev.topoxy.core.limit;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.LoggerFactory;

/**
 * Slows down clients whose large requests keep the garbage collector busy. Other limits bound the heap that requests
 * use at one time. But a client that allocates up to those limits again and again still causes garbage collection
 * pauses, which delay all other clients.
 *
 * <p>While the pauses are within their budget, nothing is throttled. Otherwise, each client gets a token bucket for the
 * heap that its large requests need: 200 MB at once, and then 1 MB per second. The bucket is large for two reasons.
 * First, a busy machine also prolongs the pauses, through no fault of a client. Second, many application instances
 * behind one IP address may restart together, and then all send their topology descriptions at once. Thread-safe.
 *
 * <p>Requests that the proxy forwards without decoding are never throttled, but they can wait behind a throttled
 * request on the same connection.
 */
public final class Throttle {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Throttle.class), Duration.ofMinutes(1));

    /** The heap that a client may use at once. */
    static final long BUCKET_BYTES = 200_000_000;

    /** Requests up to this size are never throttled. */
    private static final long SMALL_BYTES = 300_000;

    /** The time in which an empty bucket fills up. */
    private static final long REFILL_NANOS = Duration.ofSeconds(200).toNanos();

    /**
     * Clients are assigned to buckets by their hash codes, so that the number of clients does not affect memory use.
     */
    private static final int BUCKETS = 1024;

    private static final double NANOS_PER_MINUTE = Duration.ofMinutes(1).toNanos();

    private final LongSupplier pausesMs;
    private final LongSupplier nanoTime;
    private final long startNanos;

    /** The time at which each bucket is full again, in nanoseconds since {@link #startNanos}. */
    private final long[] fullAt = new long[BUCKETS];

    /** The time at which the buckets of all clients that were refused are full again. */
    private long throttledUntil;

    private double maxPauseMsPerMinute;

    /**
     * The accumulated pause time. It grows with each pause, and shrinks over time at the rate of the budget. Clients
     * are throttled while it exceeds the budget of one minute. It is capped at twice that budget.
     */
    private double debtMs;

    private long lastPausesMs;
    private long lastUpdate;

    /**
     * Creates a throttle for the pauses of this process. Throttling is disabled until {@code setMaxPausePerMinute} sets
     * a budget.
     */
    public Throttle() {
        this(new GcPauses(), System::nanoTime);
    }

    /**
     * @param pausesMs supplier of the total pause time in milliseconds, like {@link GcPauses}
     */
    Throttle(LongSupplier pausesMs, LongSupplier nanoTime) {
        this.pausesMs = pausesMs;
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
    }

    /** Sets the budget for the pauses of the garbage collector. Zero disables throttling. */
    public synchronized void setMaxPausePerMinute(Duration budget) {
        maxPauseMsPerMinute = (double) budget.toMillis();
    }

    /** Like {@link #tryAcquire(String, long)}. All connections with the same user and address are one client. */
    public boolean tryAcquire(KafkaPrincipal user, InetAddress address, long heapBytes) {
        return isSmall(heapBytes)
                || tryAcquire(LogText.quoted(user.toString()) + " at " + address.getHostAddress(), heapBytes);
    }

    /**
     * Returns whether a client may start work that needs this much heap. If not, the caller should try again later.
     *
     * @param client the name of the client; must be safe to log
     */
    public boolean tryAcquire(String client, long heapBytes) {
        if (isSmall(heapBytes) || tryTakeTokens(client, heapBytes)) {
            return true;
        }
        log.warn(
                client,
                "Garbage collection pauses exceed limits.gc.pause.ms.per.minute. Large requests from {} are"
                        + " throttled. If they are legitimate, raise that limit.",
                client);
        return false;
    }

    private static boolean isSmall(long heapBytes) {
        return heapBytes <= SMALL_BYTES;
    }

    private synchronized boolean tryTakeTokens(String client, long heapBytes) {
        long now = nanoTime.getAsLong() - startNanos;
        if (!arePausesOverBudget(now)) {
            return true;
        }
        int bucket = Math.floorMod(client.hashCode(), BUCKETS);
        long refillNanos = (long) (REFILL_NANOS * Math.min(1, (double) heapBytes / BUCKET_BYTES));
        long full = Math.max(now, fullAt[bucket]) + refillNanos;
        if (full - now > REFILL_NANOS) {
            throttledUntil = Math.max(throttledUntil, fullAt[bucket]);
            return false;
        }
        fullAt[bucket] = full;
        return true;
    }

    private boolean arePausesOverBudget(long now) {
        if (maxPauseMsPerMinute == 0) {
            return false;
        }
        long total = pausesMs.getAsLong();
        long pausedMs = Math.max(0, total - lastPausesMs);
        double allowedMs = maxPauseMsPerMinute * ((now - lastUpdate) / NANOS_PER_MINUTE);
        debtMs = Math.max(0, Math.min(2 * maxPauseMsPerMinute, debtMs + pausedMs - allowedMs));
        lastPausesMs = total;
        lastUpdate = now;
        return debtMs > maxPauseMsPerMinute;
    }

    /**
     * Returns whether any client is being throttled. This is true while the pauses exceed their budget, and the bucket
     * of a client that was refused has not filled up again.
     */
    public synchronized boolean isActive() {
        long now = nanoTime.getAsLong() - startNanos;
        return arePausesOverBudget(now) && now < throttledUntil;
    }
}
