package dev.topoxy.filters.deploy;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * Shortens a member's heartbeat interval to 200 ms for its first 6 s in the group. This applies only to a member that
 * has waited in the proxy for the previous version of its application to stop. A member only gets its tasks in a
 * heartbeat response, so faster heartbeats shorten the pause in processing. Each connection has its own object, which
 * is used only on the connection's event loop.
 */
final class HeartbeatSpeedup {

    private static final int INTERVAL_MS = 200;

    /** Covers the broker's initial rebalance delay, the creation of new internal topics, and members that join late. */
    private static final long DURATION_NANOS = Duration.ofSeconds(6).toNanos();

    private final LongSupplier nanoTime;
    private OptionalLong beganAt = OptionalLong.empty();

    HeartbeatSpeedup(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void begin() {
        beganAt = OptionalLong.of(nanoTime.getAsLong());
    }

    /** Shortens the heartbeat interval in a response if the member has joined recently, and returns the response. */
    StreamsGroupHeartbeatResponseData apply(StreamsGroupHeartbeatResponseData response) {
        if (beganAt.isPresent() && nanoTime.getAsLong() - beganAt.getAsLong() < DURATION_NANOS) {
            response.setHeartbeatIntervalMs(Math.min(INTERVAL_MS, response.heartbeatIntervalMs()));
        }
        return response;
    }
}
