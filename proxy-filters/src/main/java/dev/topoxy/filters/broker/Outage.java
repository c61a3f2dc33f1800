package dev.topoxy.filters.broker;

import java.time.Instant;

/**
 * A broker that serves no clients.
 *
 * @param broker its node id
 * @param address its own host and port; empty if it was down before the proxy had connected to it
 * @param down whether the cluster no longer lists it. Otherwise only the proxy's attempts to connect fail.
 * @param error why the last such attempt has failed; empty if there was none
 * @param last when a failed attempt or an offline replica last showed this
 */
public record Outage(int broker, String address, boolean down, String error, Instant since, Instant last) {

    Outage asDown() {
        return new Outage(broker, address, true, error, since, last);
    }

    Outage seenAt(Instant time) {
        return new Outage(broker, address, down, error, since, time);
    }
}
