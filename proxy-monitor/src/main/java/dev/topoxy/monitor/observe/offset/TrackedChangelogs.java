package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.LegalTopicNames;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the changelog partitions that one group has recently used. For each partition, this class records how far the
 * group has written it, and the range of offsets from which a state store was restored. The number of partitions is
 * limited. Not thread-safe.
 */
final class TrackedChangelogs {
    private final Map<String, IntObjectHashMap<TrackedReads>> topics = new HashMap<>();
    private final int capacity;
    private int size;

    TrackedChangelogs(int capacity) {
        this.capacity = capacity;
    }

    int size() {
        return size;
    }

    /**
     * Returns a partition, and adds it if it is new. Returns null if it cannot be added. Allocates nothing for a known
     * partition.
     */
    @Nullable
    TrackedReads add(String topic, int partition) {
        IntObjectHashMap<TrackedReads> partitions = topics.get(topic);
        TrackedReads reads = partitions == null ? null : partitions.get(partition);
        if (reads == null && size < capacity && partition >= 0 && LegalTopicNames.isLegal(topic)) {
            reads = new TrackedReads();
            topics.computeIfAbsent(topic, first -> new IntObjectHashMap<>()).put(partition, reads);
            size++;
        }
        return reads;
    }

    /** Removes expired entries. Returns whether any memory was freed. */
    boolean tick(long now) {
        boolean freed = false;
        int before = size;
        size = 0;
        for (IntObjectHashMap<TrackedReads> partitions : topics.values()) {
            for (TrackedReads each : partitions.values()) {
                freed |= each.tick(now);
            }
            partitions.values().removeIf(TrackedReads::isEmpty);
            size += partitions.size();
        }
        topics.values().removeIf(Map::isEmpty);
        return freed || size < before;
    }

    List<RecentReads> snapshot(ClockReading now) {
        List<RecentReads> all = new ArrayList<>();
        topics.forEach((topic, partitions) -> partitions.forEach((partition, each) ->
                each.snapshot(new TopicPartition(topic, partition), now).ifPresent(all::add)));
        return all;
    }
}
