package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.LegalTopicNames;
import java.util.Comparator;
import org.apache.kafka.common.TopicPartition;

/**
 * A Java record that describes one partition. The topic and the partition number are separate components, because the
 * format in which proxies exchange and store Java records does not support {@link TopicPartition}.
 */
public interface PartitionScoped {

    Comparator<PartitionScoped> BY_NAME =
            Comparator.comparing(PartitionScoped::topic).thenComparingInt(PartitionScoped::partition);

    Comparator<TopicPartition> NAME_ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    String topic();

    int partition();

    default TopicPartition name() {
        return new TopicPartition(topic(), partition());
    }

    /**
     * Throws if the topic name or the partition number is invalid. Values that were received or stored are untrusted.
     */
    static void check(String topic, int partition) {
        if (!LegalTopicNames.isLegal(topic) || partition < 0) {
            throw new IllegalArgumentException("Invalid partition");
        }
    }
}
