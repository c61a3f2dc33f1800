package dev.topoxy.monitor.recording;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * What the brokers told a client with all rights about one application. What they could not answer is missing. The
 * answers were collected just before {@code at}, so the frames may be ahead of them by a second or two.
 *
 * @param brokers the node ids of the brokers that run
 * @param topics the application's topics that exist, by name
 * @param logs the partitions of those topics whose leaders have answered
 * @param commits the offsets of the group; empty if its coordinator has not answered. For a share group, each is the end
 *     minus the lag.
 * @param descriptions the coordinator's responses about the group, to the requests in {@link #DESCRIBE_VERSIONS}
 * @param transactions the transactional id of the oldest open transaction in each partition, which starts at the last
 *     stable offset
 */
public record Truth(
        long at,
        Set<Integer> brokers,
        Map<String, Topic> topics,
        Map<TopicPartition, Log> logs,
        Optional<Map<TopicPartition, OffsetAndMetadata>> commits,
        Map<ApiKeys, ApiMessage> descriptions,
        Map<TopicPartition, String> transactions) {

    /** The requests that describe a group, with the versions of their recorded responses. */
    public static final Map<ApiKeys, Short> DESCRIBE_VERSIONS = Map.of(
            ApiKeys.DESCRIBE_GROUPS,
            (short) 5,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            (short) 1,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            (short) 1,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            (short) 0);

    public record Topic(Uuid id, int partitions) {}

    public record Log(long start, long lastStable, long end) {}
}
