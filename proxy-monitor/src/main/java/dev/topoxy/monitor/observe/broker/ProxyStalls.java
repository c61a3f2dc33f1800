package dev.topoxy.monitor.observe.broker;

import java.time.Duration;

/** The times in the last minute in which a proxy relayed nothing, because it lacked CPU time or was paused. */
public record ProxyStalls(int count, Duration total, Duration longest) {

    public static final ProxyStalls NONE = new ProxyStalls(0, Duration.ZERO, Duration.ZERO);

    /** Returns the total without the longest stall, which is little after a single pause. */
    public Duration repeated() {
        return total.minus(longest);
    }
}
