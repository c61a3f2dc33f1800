package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.LegalTopicNames;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Holds a value for each partition of one group, and looks it up by topic and partition number without allocating. The
 * table holds a limited number of partitions, and remembers whether one was left out for lack of room. Not thread-safe.
 */
final class PartitionTable<V> {

    private final Map<String, IntObjectHashMap<V>> topics = new HashMap<>();
    private final int capacity;
    private final transient Function<TopicPartition, V> newValue;
    private int size;
    private boolean overflowed;

    PartitionTable(int capacity, Function<TopicPartition, V> newValue) {
        this.capacity = capacity;
        this.newValue = newValue;
    }

    @Nullable
    V find(String topic, int number) {
        IntObjectHashMap<V> partitions = topics.get(topic);
        return partitions == null ? null : partitions.get(number);
    }

    /** Returns a partition, and adds it if it is new. Returns null if its name is invalid, or if the table is full. */
    @Nullable
    V add(String topic, int number) {
        V value = find(topic, number);
        if (value != null || number < 0 || !(hasTopic(topic) || LegalTopicNames.isLegal(topic))) {
            return value;
        } else if (size == capacity) {
            overflowed = true;
            return null;
        }
        value = newValue.apply(new TopicPartition(topic, number));
        topics.computeIfAbsent(topic, first -> new IntObjectHashMap<>()).put(number, value);
        size++;
        return value;
    }

    /** Removes the matching partitions, and returns whether there were any. */
    boolean removeIf(Predicate<V> condition) {
        int before = size;
        topics.values().forEach(partitions -> partitions.values().removeIf(condition));
        topics.values().removeIf(Map::isEmpty);
        size = topics.values().stream().mapToInt(Map::size).sum();
        overflowed &= size == before;
        return size < before;
    }

    boolean hasTopic(String topic) {
        return topics.containsKey(topic);
    }

    int size() {
        return size;
    }

    /** Returns whether a partition was left out for lack of room. Removing any partition resets this flag. */
    boolean hasOverflowed() {
        return overflowed;
    }

    List<V> values() {
        List<V> values = new ArrayList<>(size);
        topics.values().forEach(partitions -> values.addAll(partitions.values()));
        return values;
    }

    /** Returns the results of a function for all partitions that have one. */
    <R> List<R> collect(BiFunction<TopicPartition, V, Optional<R>> function) {
        List<R> results = new ArrayList<>();
        topics.forEach((topic, partitions) -> partitions.forEach((number, value) ->
                function.apply(new TopicPartition(topic, number), value).ifPresent(results::add)));
        return results;
    }
}
