package dev.topoxy.filters.deploy;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * Shortens the heartbeat interval of a member to 200 ms for its first 6 s in the group, if it has waited in the proxy
 * for the previous version to stop. A member only gets its tasks in a heartbeat response, and nothing is processed
 * until then. There is one object for each connection, used only on its event loop.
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

    /** Changes the interval in a response if the handover is recent, and returns the response. */
    StreamsGroupHeartbeatResponseData apply(StreamsGroupHeartbeatResponseData response) {
        if (beganAt.isPresent() && nanoTime.getAsLong() - beganAt.getAsLong() < DURATION_NANOS) {
            response.setHeartbeatIntervalMs(Math.min(INTERVAL_MS, response.heartbeatIntervalMs()));
        }
        return response;
    }
}
