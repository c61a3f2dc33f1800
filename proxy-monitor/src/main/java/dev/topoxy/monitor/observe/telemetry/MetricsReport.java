package dev.topoxy.monitor.observe.telemetry;

import org.apache.kafka.common.Uuid;

/**
 * The latest metrics that one group member or one Streams process has pushed (KIP-714), with the proxy that received
 * them and the time.
 */
public sealed interface MetricsReport permits MemberMetrics, ProcessMetrics {

    /** Stands for this proxy in {@link #proxy}. */
    Uuid HERE = Uuid.ZERO_UUID;

    /** Returns the proxy that received the push. */
    Uuid proxy();

    /** Returns the time of the push on this proxy's {@link System#nanoTime}. */
    long reportedNanos();

    default boolean isFrom(Uuid proxy) {
        return proxy().equals(proxy);
    }

    default boolean isOlderThan(long nanos) {
        return reportedNanos() - nanos < 0;
    }
}
