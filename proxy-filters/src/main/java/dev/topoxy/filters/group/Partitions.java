package dev.topoxy.filters.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The topic partitions that are assigned to one member of a group.
 *
 * @param byTopic sorted partition numbers, by sorted topic names
 * @param shared whether other members may read them too, as in a share group
 */
public record Partitions(Map<String, List<Integer>> byTopic, boolean shared) {

    public static final Partitions NONE = new Partitions(Map.of());

    /** Maximum number of partitions of one member. Further ones are ignored. */
    private static final int MAX_PARTITIONS = 2_000;

    public Partitions {
        Map<String, List<Integer>> sorted = new TreeMap<>();
        int room = MAX_PARTITIONS;
        for (Map.Entry<String, List<Integer>> topic : new TreeMap<>(byTopic).entrySet()) {
            List<Integer> numbers =
                    topic.getValue().stream().sorted().limit(room).toList();
            room -= numbers.size();
            if (!numbers.isEmpty()) {
                sorted.put(topic.getKey(), numbers);
            }
        }
        byTopic = Collections.unmodifiableMap(sorted);
    }

    public Partitions(Map<String, List<Integer>> byTopic) {
        this(byTopic, false);
    }

    public static Partitions of(Collection<TopicPartition> partitions) {
        return new Partitions(partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList()))));
    }

    public Partitions asShared() {
        return new Partitions(byTopic, true);
    }

    public boolean contains(String topic, int partition) {
        return Collections.binarySearch(byTopic.getOrDefault(topic, List.of()), partition) >= 0;
    }

    public boolean overlaps(Partitions others) {
        for (Map.Entry<String, List<Integer>> topic : byTopic.entrySet()) {
            List<Integer> theirs = others.byTopic.getOrDefault(topic.getKey(), List.of());
            for (Integer number : topic.getValue()) {
                if (Collections.binarySearch(theirs, number) >= 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns names such as {@code orders-3}. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        byTopic.forEach((topic, numbers) -> numbers.forEach(number -> names.add(topic + "-" + number)));
        return names;
    }

    Partitions without(Partitions others) {
        Map<String, List<Integer>> rest = new HashMap<>();
        byTopic.forEach((topic, numbers) -> rest.put(
                topic,
                numbers.stream()
                        .filter(number -> !others.contains(topic, number))
                        .toList()));
        return new Partitions(rest, shared);
    }
}
