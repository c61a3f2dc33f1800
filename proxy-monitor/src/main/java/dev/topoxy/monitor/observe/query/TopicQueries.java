package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The read-only requests that Topoxy itself sends to the brokers about the settings and sizes of topics. The methods
 * block, and return no answers while the brokers cannot be asked.
 */
public interface TopicQueries {

    /** The key of an answer that is about all of the cluster. */
    String CLUSTER = "";

    /** Returns the configuration of each topic. Needs DESCRIBE_CONFIGS on the topics. */
    Answers<String, LogSettings> settings(Set<String> topics);

    /** Like {@link #settings}, with all entries as the brokers return them. */
    Answers<String, Config> configs(Set<String> topics);

    /** Returns the lowest number of replicas that a partition of each topic has. Needs DESCRIBE on the topics. */
    Answers<String, Integer> replicas(Set<String> topics);

    /** Returns the number of partitions of each topic. Needs DESCRIBE on the topics. */
    Answers<String, Integer> partitionCounts(Set<String> topics);

    /** Like {@link #partitionCounts}, with 0 for a topic that does not exist, and without the topics that failed. */
    default Map<String, Integer> knownPartitionCounts(Set<String> topics) {
        Answers<String, Integer> answers = partitionCounts(topics);
        Map<String, Integer> counts = new HashMap<>(answers.values());
        answers.errors().forEach((topic, error) -> {
            if (error instanceof UnknownTopicOrPartitionException) {
                counts.put(topic, 0);
            }
        });
        return counts;
    }

    /** Returns the ids of the brokers that run. */
    Answers<String, Set<Integer>> brokers();

    /** Returns the feature levels of the cluster. Needs no ACL. */
    Answers<String, ClusterFeatures> features();

    /** Returns for how long a broker keeps the offsets of an empty group. Needs DESCRIBE_CONFIGS on the cluster. */
    Answers<String, Duration> offsetsRetention(int broker);

    /**
     * Returns whether any broker creates a missing topic when a client asks for it. Needs DESCRIBE_CONFIGS on the
     * cluster.
     */
    Answers<String, Boolean> createsTopics();

    /**
     * Returns the type of each group of the cluster. If groups may be missing, the answer has the others and also an error.
     * Needs DESCRIBE on the cluster to be complete.
     */
    Answers<String, Map<String, GroupType>> groups();

    /** Returns the names of all topics that Topoxy may describe. */
    Answers<String, Set<String>> topicNames();

    /**
     * Returns the bytes in the largest replica of each partition of the cluster. If only some brokers respond, the answer
     * has their replicas and also an error. Needs DESCRIBE on the cluster.
     */
    Answers<String, Map<TopicPartition, Long>> sizes(Set<Integer> brokers);
}
