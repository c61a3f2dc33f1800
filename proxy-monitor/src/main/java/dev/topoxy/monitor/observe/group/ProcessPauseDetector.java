package dev.topoxy.monitor.observe.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the proxy's own process was paused for more than 20 seconds, or that its wall clock has jumped. The
 * proxy has seen no heartbeats during a pause, so their absence must not be taken for a failure of the clients.
 * Thread-safe.
 */
public final class ProcessPauseDetector {

    /** A longer time between two ticks counts as a pause. */
    private static final Duration MAX_GAP = Duration.ofSeconds(20);

    private final InstantSource clock;

    /** Null until the first tick. If nothing calls {@code tick}, the absence of ticks does not show a pause. */
    private volatile @Nullable Instant lastAwake;

    private volatile Instant resumedAt = Instant.EPOCH;

    ProcessPauseDetector(InstantSource clock) {
        this.clock = clock;
    }

    /** Notes that the process is running. Once you have called this method, keep calling it every few seconds. */
    public synchronized void tick() {
        Instant now = clock.instant();
        Instant before = lastAwake;
        if (before != null && isGap(before, now)) {
            resumedAt = now;
        }
        lastAwake = now;
    }

    /**
     * Notes that an event loop did not run for the given time. A long stall counts as a pause, because the clients and
     * brokers on that event loop seemed silent.
     */
    public void stalled(Duration length) {
        if (length.compareTo(MAX_GAP) >= 0) {
            resumedAt = clock.instant();
        }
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
