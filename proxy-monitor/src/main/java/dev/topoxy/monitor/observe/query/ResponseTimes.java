package dev.topoxy.monitor.observe.query;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Remembers how long each broker of a cluster has recently taken to respond, and lengthens timeouts to match, as TCP does
 * for retransmissions. After a response that has taken 4 s, a query gets 12 s. This shrinks by 1 s every 10 s, unless
 * another slow response follows. Only responses count, and no timeouts or failed connections. Thread-safe.
 */
public final class ResponseTimes {

    /** A broker is slow if a response takes this long. */
    public static final Duration SLOW = Duration.ofSeconds(1);

    /** A query may have to look up its broker, and to wait for another query to that broker. */
    private static final int MARGIN = 3;

    /** A response time is forgotten by one second in this many seconds. */
    private static final int FADING = 30;

    private record Peak(long nanos, long at) {
        long nanosAt(long now) {
            return Math.max(0, nanos - (now - at) / FADING);
        }
    }

    private final long maxNanos;
    private final LongSupplier nanoTime;
    private final Map<String, Peak> peaks = new HashMap<>();

    /** @param longestTimeout no timeout is lengthened beyond this */
    public ResponseTimes(Duration longestTimeout, LongSupplier nanoTime) {
        this.maxNanos = longestTimeout.toNanos() / MARGIN;
        this.nanoTime = nanoTime;
    }

    /** Records that the broker with this node id has just responded to a request. */
    public synchronized void responded(String broker, Duration after) {
        long now = nanoTime.getAsLong();
        peaks.values().removeIf(peak -> peak.nanosAt(now) == 0);
        long nanos = Math.max(Math.min(after.toNanos(), maxNanos), of(broker).toNanos());
        peaks.put(broker, new Peak(nanos, now));
    }

    synchronized Duration of(String broker) {
        Peak peak = peaks.get(broker);
        return Duration.ofNanos(peak == null ? 0 : peak.nanosAt(nanoTime.getAsLong()));
    }

    private synchronized Duration ofSlowest() {
        return peaks.keySet().stream().map(this::of).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    public boolean isAnyBrokerSlow() {
        return ofSlowest().compareTo(SLOW) >= 0;
    }

    /** Returns the given timeout, or a longer one if any broker has recently needed it. */
    public Duration lengthen(Duration timeout) {
        return Collections.max(List.of(timeout, ofSlowest().multipliedBy(MARGIN)));
    }

    /** Returns whether a broker has had enough time to respond to a request. */
    boolean isOverdue(String broker, Duration waited) {
        return waited.compareTo(SLOW) >= 0 && waited.compareTo(of(broker).multipliedBy(MARGIN)) >= 0;
    }
}
