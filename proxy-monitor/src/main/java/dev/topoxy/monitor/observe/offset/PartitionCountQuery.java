package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds added partitions that the traffic shows late or never. A group that has stopped sends no metadata request, and the
 * consumer of a global table only sends one every {@code metadata.max.age.ms}.
 */
record PartitionCountQuery(TrafficTracker traffic) {

    /** Returns the number of these partitions in each topic. */
    static Map<String, Integer> count(Collection<TopicPartition> partitions) {
        return partitions.stream().collect(Collectors.toMap(TopicPartition::topic, each -> 1, Integer::sum));
    }

    /**
     * Asks the brokers, and reports each input that has further partitions to the {@link TrafficTracker}. Blocks.
     *
     * @param known the known number of partitions, by group and topic
     * @return the errors by topic
     */
    Map<String, Throwable> ask(BrokerQueries brokers, Map<String, Map<String, Integer>> known) {
        Set<String> topics =
                known.values().stream().flatMap(each -> each.keySet().stream()).collect(Collectors.toSet());
        if (topics.isEmpty()) {
            return Map.of();
        }
        Answers<String, Integer> counts = brokers.topics().partitionCounts(topics);
        known.forEach((group, ofGroup) -> ofGroup.forEach((topic, knownCount) -> {
            int count = counts.values().getOrDefault(topic, 0);
            if (count > knownCount) {
                traffic.learnPartitionCount(group, topic, count);
            }
        }));
        return counts.errors();
    }
}
