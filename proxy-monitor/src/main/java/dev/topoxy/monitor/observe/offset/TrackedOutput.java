package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.ObservedOffsets.Output;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures the growth rate of a partition that a group writes to, using the base offsets in Produce responses. Not
 * thread-safe.
 */
final class TrackedOutput {

    /** A shorter pause in the writes does not lower the rate, because an application may only write when it commits. */
    private static final long SILENT_MS = 40_000;

    private static final long WINDOW_MS = 60_000;
    private static final long EXPIRY_MS = 3_600_000;

    private final OffsetCurve growth = new OffsetCurve(8);
    private long offset;
    private long time;

    void wrote(long baseOffset, long now) {
        offset = baseOffset;
        time = now;
    }

    boolean isExpired(long now) {
        return now - time > EXPIRY_MS;
    }

    void tick() {
        growth.add(time, offset);
        growth.forgetBefore(time - WINDOW_MS);
    }

    Optional<Output> snapshot(TopicPartition name, long now) {
        return growth.perSecond(WINDOW_MS, Math.max(growth.lastTime(), now - SILENT_MS)).stream()
                .mapToObj(rate -> new Output(name.topic(), name.partition(), rate))
                .findAny();
    }
}
