package dev.topoxy.filters.topology.diff;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;

/**
 * Finds the internal topics that a new version of a topology needs, and that already exist although the running version
 * does not use them. Usually an earlier version has left these topics behind, and the new version would read the old
 * records in them.
 */
public final class LeftoverTopics {

    private LeftoverTopics() {}

    /**
     * Returns the topics that a new version would use again, with their partition counts.
     *
     * @param joining the topology in the join request of a member with the new version
     * @param partitions the partition counts of the topics that the new version reads; 0 if a topic does not exist
     * @param topics the internal topics of both versions
     */
    public static Map<String, Integer> of(
            Topology joining, Map<String, Integer> partitions, InternalTopicSettings topics) {
        Map<String, Integer> leftover = new TreeMap<>(partitions);
        leftover.keySet().retainAll(topics.after().keySet());
        leftover.keySet().removeAll(topics.before().keySet());
        // The input topic of a table can also be its changelog.
        joining.subtopologies().forEach(subtopology -> leftover.keySet().removeAll(subtopology.sourceTopics()));
        leftover.values().removeIf(number -> number == 0);
        return leftover;
    }

    /**
     * Returns the topics that are known to have no records.
     *
     * @param partitions partition counts; 0 if a topic does not exist
     * @param empty whether each leftover topic is empty; topics that could not be checked are omitted
     */
    public static Set<String> withoutRecords(Map<String, Integer> partitions, Map<String, Boolean> empty) {
        return partitions.entrySet().stream()
                .filter(topic -> topic.getValue() == 0 || empty.getOrDefault(topic.getKey(), false))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the consequence of using topics again, or empty if there is none. Topics that could not be checked are
     * only reported if no topic is known to have records.
     *
     * @param empty whether each leftover topic is empty; topics that could not be checked are omitted
     */
    public static Optional<Consequence> reuse(Set<String> leftover, Map<String, Boolean> empty) {
        return about(ChangeRule.LEFTOVER_RECORDS, leftover, topic -> !empty.getOrDefault(topic, true))
                .or(() -> about(ChangeRule.LEFTOVERS_UNCHECKED, leftover, topic -> !empty.containsKey(topic)));
    }

    private static Optional<Consequence> about(ChangeRule rule, Set<String> leftover, Predicate<String> filter) {
        List<String> topics = leftover.stream().filter(filter).toList();
        String names = topics.stream().map(Consequence::name).collect(Collectors.joining(", "));
        return topics.isEmpty() ? Optional.empty() : Optional.of(rule.of(names).withTopics(topics));
    }
}
