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

    /** More time between two signs of life is a pause. */
    private static final Duration MAX_GAP = Duration.ofSeconds(20);

    private final InstantSource clock;

    /** Null until the first tick, because a proxy without ticks may just be idle. */
    private volatile @Nullable Instant lastAwake;

    private volatile Instant resumedAt = Instant.EPOCH;

    ProcessPauseDetector(InstantSource clock) {
        this.clock = clock;
    }

    /** Notes that the process runs. After the first call, others must follow every few seconds. */
    public synchronized void tick() {
        Instant now = clock.instant();
        Instant before = lastAwake;
        if (before != null && isGap(before, now)) {
            resumedAt = now;
        }
        lastAwake = now;
    }

    /** Notes that an event loop has stood still until now. Its clients and their brokers then look silent, as in a pause. */
    public void stalled(Duration length) {
        if (length.compareTo(MAX_GAP) >= 0) {
            resumedAt = clock.instant();
        }
    }

    /** Returns the end of the last pause, even if no tick has followed it yet, or the epoch if there was none. */
    public Instant resumedAt() {
        Instant before = lastAwake;
        // While an observer runs, the clock shows the time of its frame, which is slightly in the past. So a small step
        // back is not a jump here.
        if (before != null && Duration.between(before, clock.instant()).abs().compareTo(MAX_GAP) > 0) {
            tick();
        }
        return resumedAt;
    }

    private static boolean isGap(Instant before, Instant now) {
        return now.isBefore(before) || now.isAfter(before.plus(MAX_GAP));
    }
}
