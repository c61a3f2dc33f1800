package dev.topoxy.monitor.observe.offset;

import dev.topoxy.filters.support.LegalTopicNames;
import java.util.Comparator;
import org.apache.kafka.common.TopicPartition;

/**
 * Implemented by Java records that describe one partition. They have the topic and the partition number as separate
 * components, because records that proxies exchange or store cannot contain a {@link TopicPartition}.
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

    /** Rejects a partition that cannot exist. Anyone may have written its record. */
    static void check(String topic, int partition) {
        if (!LegalTopicNames.isLegal(topic) || partition < 0) {
            throw new IllegalArgumentException("Invalid partition");
        }
    }
}
