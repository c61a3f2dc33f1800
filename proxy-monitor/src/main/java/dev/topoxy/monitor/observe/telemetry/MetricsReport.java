package dev.topoxy.monitor.observe.telemetry;

import org.apache.kafka.common.Uuid;

/**
 * The metrics in the last push (PushTelemetry request, KIP-714) of one group member or one Streams process. A report
 * also says which proxy received the push, and when.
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
