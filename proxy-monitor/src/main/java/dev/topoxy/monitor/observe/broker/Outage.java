package dev.topoxy.monitor.observe.broker;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The outage of one broker: either the cluster no longer lists the broker, or the proxy cannot reach it.
 *
 * @param broker its node id
 * @param address its own host and port; empty if it was down before the proxy had connected to it
 * @param down whether the cluster no longer lists it. Otherwise only the proxy's attempts to reach it fail.
 * @param error why the last such attempt has failed; empty if there was none
 * @param last when a failed attempt or an offline replica last showed this
 */
public record Outage(int broker, String address, boolean down, String error, Instant since, Instant last) {

    /** The other criteria only make the order total. */
    private static final Comparator<Outage> LATEST = Comparator.comparing(Outage::last)
            .thenComparing(Outage::down)
            .thenComparing(Outage::address)
            .thenComparing(Outage::error);

    /** Returns the later of two views of one outage, with the earlier start. A load balancer spreads the attempts. */
    Outage merge(Outage other) {
        Outage later = Collections.max(List.of(this, other), LATEST);
        Instant start = since.isBefore(other.since) ? since : other.since;
        return new Outage(broker, later.address, later.down, later.error, start, later.last);
    }

    Outage asDown() {
        return new Outage(broker, address, true, error, since, last);
    }

    Outage seenAt(Instant time) {
        return new Outage(broker, address, down, error, since, time);
    }
}
