package dev.topoxy.monitor.observe.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the proxy's own process or one of its event loops has not run, or that its wall clock has jumped. What the
 * proxy reads after such a stall may be old, which {@link Lateness} accounts for. A stall in which members would count
 * as silent is also a pause: the absence of heartbeats must then not be taken for a failure of the clients. Thread-safe.
 */
public final class ProcessPauseDetector {

    public static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

    /** A member counts as silent after this time without a heartbeat, so a longer stall is a pause. */
    private static final Duration MAX_GAP = Duration.ofSeconds(20);

    private final InstantSource clock;

    /** Null until the first tick. If nothing calls {@code tick}, the absence of ticks does not show a pause. */
    private volatile @Nullable Instant lastAwake;

    private volatile Instant resumedAt = Instant.EPOCH;
    private volatile Lateness lateness = Lateness.WITHOUT_STALL;

    ProcessPauseDetector(InstantSource clock) {
        this.clock = clock;
    }

    /** Notes that the process is running. Once you have called this method, call it at each {@link #TICK_INTERVAL}. */
    public synchronized void tick() {
        Instant now = clock.instant();
        Instant before = lastAwake;
        if (before != null && isGap(before, now)) {
            resumedAt = now;
        }
        // After the clock is set back, the last stall would otherwise lie in the future.
        lateness = before != null && now.isBefore(before) ? Lateness.WITHOUT_STALL : latenessAt(now);
        lastAwake = now;
    }

    /**
     * Notes that an event loop did not run for the given time. A long stall counts as a pause, because the clients and
     * brokers on that event loop seemed silent.
     */
    public synchronized void stalled(Duration length) {
        Instant now = clock.instant();
        if (length.compareTo(Lateness.USUAL) > 0) {
            lateness = new Lateness(now.minus(length), now);
        }
        if (length.compareTo(MAX_GAP) >= 0) {
            resumedAt = now;
        }
    }

    /** Returns how late observations may be. Includes a stall that no tick has followed yet. */
    public Lateness lateness() {
        return latenessAt(clock.instant());
    }

    private Lateness latenessAt(Instant now) {
        Instant before = lastAwake;
        return before != null && now.isAfter(before.plus(TICK_INTERVAL).plus(Lateness.USUAL))
                ? new Lateness(before, now)
                : lateness;
    }

    /**
     * Returns the end of the last pause, even if no tick has followed it yet. Returns {@code Instant.EPOCH} if there
     * was no pause.
     */
    public Instant resumedAt() {
        Instant before = lastAwake;
        // While recorded traffic is being processed, the clock shows the time of the current Kafka message, which is
        // slightly in the past. So a small step back is not a jump here.
        if (before != null && Duration.between(before, clock.instant()).abs().compareTo(MAX_GAP) > 0) {
            tick();
        }
        return resumedAt;
    }

    private static boolean isGap(Instant before, Instant now) {
        return now.isBefore(before) || now.isAfter(before.plus(MAX_GAP));
    }
}
