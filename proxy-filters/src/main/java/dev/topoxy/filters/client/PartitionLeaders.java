package dev.topoxy.filters.client;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** The leaders of partitions, for questions that the broker of a client's connection cannot answer. */
@FunctionalInterface
public interface PartitionLeaders {

    /** For a proxy whose own clients cannot connect to the brokers. */
    PartitionLeaders UNREACHABLE = partitions -> CompletableFuture.completedFuture(Map.of());

    /**
     * Returns whether each partition is empty, and omits those for which that is unknown. Does not block. The future
     * never fails, and may complete on any thread.
     */
    CompletableFuture<Map<TopicPartition, Boolean>> areEmpty(Set<TopicPartition> partitions);
}
