package dev.topoxy.filters.deploy;

import java.util.List;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * Converts the topology in a joining StreamsGroupHeartbeat request to the form that it has in a StreamsGroupDescribe
 * response.
 */
final class JoinTopologyConverter {

    private JoinTopologyConverter() {}

    /** Returns the topology as a broker describes it after it has accepted the join. */
    static Topology asDescribed(StreamsGroupHeartbeatRequestData.Topology joining) {
        return new Topology()
                .setEpoch(joining.epoch())
                .setSubtopologies(joining.subtopologies().stream()
                        .map(subtopology -> new Subtopology()
                                .setSubtopologyId(subtopology.subtopologyId())
                                .setSourceTopics(subtopology.sourceTopics())
                                .setRepartitionSinkTopics(subtopology.repartitionSinkTopics())
                                .setRepartitionSourceTopics(asDescribed(subtopology.repartitionSourceTopics()))
                                .setStateChangelogTopics(asDescribed(subtopology.stateChangelogTopics())))
                        .toList());
    }

    private static List<TopicInfo> asDescribed(List<StreamsGroupHeartbeatRequestData.TopicInfo> topics) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .setName(topic.name())
                        .setPartitions(topic.partitions())
                        .setReplicationFactor(topic.replicationFactor())
                        .setTopicConfigs(topic.topicConfigs().stream()
                                .map(config ->
                                        new KeyValue().setKey(config.key()).setValue(config.value()))
                                .toList()))
                .toList();
    }
}
