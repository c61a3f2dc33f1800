package dev.topoxy.monitor.observe.broker;

import java.time.Duration;

/**
 * Statistics about the stalls of a proxy in the last minute. A stall is a period in which the proxy relayed nothing,
 * because it lacked CPU time or was paused.
 */
public record ProxyStalls(int count, Duration total, Duration longest) {

    public static final ProxyStalls NONE = new ProxyStalls(0, Duration.ZERO, Duration.ZERO);

    /** Returns the total without the longest stall. The result is only large if the proxy has stalled repeatedly. */
    public Duration repeated() {
        return total.minus(longest);
    }
}
