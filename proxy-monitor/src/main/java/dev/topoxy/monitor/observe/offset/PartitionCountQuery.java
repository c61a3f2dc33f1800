package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the partitions that were added to the inputs of stopped groups. Such a group has no offsets there, and sends no
 * metadata request that would show them.
 */
record PartitionCountQuery(TrafficTracker traffic) {

    /**
     * Asks the brokers, and reports each input that has further partitions to the {@link TrafficTracker}. Blocks.
     *
     * @param known the known partitions of each group
     */
    void ask(BrokerQueries brokers, Map<String, Set<TopicPartition>> known) {
        Set<String> topics = known.values().stream()
                .flatMap(Set::stream)
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        if (topics.isEmpty()) {
            return;
        }
        Map<String, Integer> counts = brokers.topics().partitionCounts(topics).values();
        known.forEach((group, partitions) -> partitions.stream()
                .collect(Collectors.groupingBy(TopicPartition::topic, Collectors.counting()))
                .forEach((topic, knownCount) -> {
                    int count = counts.getOrDefault(topic, 0);
                    if (count > knownCount) {
                        traffic.learnPartitionCount(group, topic, count);
                    }
                }));
    }
}
