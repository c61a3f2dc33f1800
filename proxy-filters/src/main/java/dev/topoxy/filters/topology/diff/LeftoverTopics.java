package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
     * Returns the consequence of using topics again, or empty if there is none.
     *
     * @param empty whether each leftover topic is empty; topics that could not be checked are omitted
     */
    public static Optional<Consequence> reuse(Set<String> leftover, Map<String, Boolean> empty) {
        List<String> filled = leftover.stream()
                .filter(topic -> !empty.getOrDefault(topic, false))
                .toList();
        String names = filled.stream()
                .map(topic -> name(topic) + (empty.containsKey(topic) ? "" : " (could not be checked)"))
                .collect(Collectors.joining(", "));
        return filled.isEmpty()
                ? Optional.empty()
                : Optional.of(ChangeRule.LEFTOVER_RECORDS.of(names).withTopics(filled));
    }
}
