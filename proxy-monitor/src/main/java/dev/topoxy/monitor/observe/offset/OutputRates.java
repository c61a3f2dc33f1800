package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.ObservedOffsets.Output;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the growth rate of each partition that one group writes to, using the base offsets in Produce responses. Not
 * thread-safe.
 */
final class OutputRates {

    /** A shorter pause in the writes does not lower the rate, because an application may only write when it commits. */
    private static final long SILENT_MS = 40_000;

    private static final long WINDOW_MS = 60_000;
    private static final long EXPIRY_MS = 3_600_000;

    private final Map<String, IntObjectHashMap<Written>> topics = new HashMap<>();
    private int room;

    private static final class Written {
        private final OffsetCurve growth = new OffsetCurve(8);
        private long offset;
        private long time;
    }

    OutputRates(int maxPartitions) {
        room = maxPartitions;
    }

    /** Returns the number of further partitions that fit. */
    int room() {
        return room;
    }

    /** Records the offset of a batch. Returns whether the partition is new. Allocates nothing for a known partition. */
    boolean wrote(String topic, int partition, long offset, long now) {
        IntObjectHashMap<Written> partitions = topics.get(topic);
        Written known = partitions == null ? null : partitions.get(partition);
        if (known == null && room == 0) {
            return false;
        }
        Written written = known == null ? new Written() : known;
        written.offset = offset;
        written.time = now;
        if (known == null) {
            room--;
            topics.computeIfAbsent(topic, first -> new IntObjectHashMap<>()).put(partition, written);
        }
        return known == null;
    }

    void tick(long now) {
        for (IntObjectHashMap<Written> partitions : topics.values()) {
            room += partitions.size();
            partitions.values().removeIf(each -> now - each.time > EXPIRY_MS);
            room -= partitions.size();
            for (Written each : partitions.values()) {
                each.growth.add(each.time, each.offset);
                each.growth.forgetBefore(each.time - WINDOW_MS);
            }
        }
        topics.values().removeIf(Map::isEmpty);
    }

    List<Output> view(long now) {
        List<Output> outputs = new ArrayList<>();
        topics.forEach((topic, partitions) -> partitions.forEach((partition, each) -> each.growth
                .perSecond(WINDOW_MS, Math.max(each.growth.lastTime(), now - SILENT_MS))
                .ifPresent(rate -> outputs.add(new Output(topic, partition, rate)))));
        return outputs;
    }
}
