package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.LegalTopicNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the {@link TrackedPartition}s of one group by topic and partition number, without allocating. The table
 * holds a limited number of partitions, and remembers whether a partition was left out for lack of room. Not
 * thread-safe.
 */
final class PartitionTable implements Iterable<TrackedPartition> {

    /** The partitions of each topic, sorted by number. */
    private final Map<String, List<TrackedPartition>> topics = new HashMap<>();

    private final List<TrackedPartition> all = new ArrayList<>();
    private final int capacity;
    private boolean overflowed;

    PartitionTable(int capacity) {
        this.capacity = capacity;
    }

    /** Returns a partition if it is known. Allocates nothing. */
    @Nullable
    TrackedPartition find(String topic, int number) {
        List<TrackedPartition> partitions = topics.get(topic);
        if (partitions == null) {
            return null;
        }
        int index = indexOf(partitions, number);
        return index < 0 ? null : partitions.get(index);
    }

    private static int indexOf(List<TrackedPartition> partitions, int number) {
        // Most groups read all partitions of a topic through one proxy.
        if (number >= 0 && number < partitions.size() && numberAt(partitions, number) == number) {
            return number;
        }
        int low = 0;
        int high = partitions.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int found = numberAt(partitions, middle);
            if (found == number) {
                return middle;
            } else if (found < number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    private static int numberAt(List<TrackedPartition> partitions, int index) {
        return partitions.get(index).name().partition();
    }

    /** Adds a partition that is not known yet. Returns null if its name is invalid, or if the table is full. */
    @Nullable
    TrackedPartition add(String topic, int number) {
        if (number < 0 || !(hasTopic(topic) || LegalTopicNames.isLegal(topic))) {
            return null;
        }
        if (all.size() == capacity) {
            overflowed = true;
            return null;
        }
        TrackedPartition partition = new TrackedPartition(new TopicPartition(topic, number));
        List<TrackedPartition> partitions = topics.computeIfAbsent(topic, first -> new ArrayList<>());
        partitions.add(-indexOf(partitions, number) - 1, partition);
        all.add(partition);
        return partition;
    }

    /** Removes the matching partitions, and returns whether there were any. */
    boolean removeIf(Predicate<TrackedPartition> condition) {
        if (!all.removeIf(condition)) {
            return false;
        }
        topics.values().forEach(partitions -> partitions.removeIf(condition));
        topics.values().removeIf(List::isEmpty);
        overflowed = false;
        return true;
    }

    boolean hasTopic(String topic) {
        return topics.containsKey(topic);
    }

    int size() {
        return all.size();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns whether a partition was left out for lack of room. Removing any partition resets this flag. */
    boolean hasOverflowed() {
        return overflowed;
    }

    Stream<TrackedPartition> stream() {
        return all.stream();
    }

    @Override
    public Iterator<TrackedPartition> iterator() {
        return all.iterator();
    }
}
