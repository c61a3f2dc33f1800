package dev.topoxy.monitor.observe.telemetry;

import org.apache.kafka.common.Uuid;

/** What is known of a member or a process since its latest push. */
public sealed interface Report permits MemberMetrics, ProcessMetrics {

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
