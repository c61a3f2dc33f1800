package dev.topoxy.filters.topology.diff;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * The settings of the internal topics of two versions of an application, which topology descriptions do not contain:
 * the topic configuration that the application requests, and the replication factor if it is set. Topics are identified
 * by their names, which include the application id.
 *
 * @param before changelog and repartition topics of the running version
 * @param after changelog and repartition topics of the new version
 */
public record InternalTopicSettings(Map<String, Map<String, String>> before, Map<String, Map<String, String>> after) {

    /** Used if only the descriptions of the versions are known. */
    public static final InternalTopicSettings UNKNOWN = new InternalTopicSettings(Map.of(), Map.of());

    static final String REPLICATION_FACTOR = "replication.factor";

    public InternalTopicSettings {
        before = Map.copyOf(before);
        after = Map.copyOf(after);
    }

    /**
     * Returns the settings of both versions.
     *
     * @param running the group's initialized topology, as the broker describes it
     * @param joining the topology in the join request of a member with the new version
     */
    public static InternalTopicSettings of(
            StreamsGroupDescribeResponseData.Topology running, StreamsGroupHeartbeatRequestData.Topology joining) {
        Map<String, Map<String, String>> before = new HashMap<>();
        running.subtopologies().forEach(subtopology -> {
            subtopology.stateChangelogTopics().forEach(topic -> before.put(topic.name(), described(topic)));
            subtopology.repartitionSourceTopics().forEach(topic -> before.put(topic.name(), described(topic)));
        });
        Map<String, Map<String, String>> after = new HashMap<>();
        joining.subtopologies().forEach(subtopology -> {
            subtopology.stateChangelogTopics().forEach(topic -> after.put(topic.name(), requested(topic)));
            subtopology.repartitionSourceTopics().forEach(topic -> after.put(topic.name(), requested(topic)));
        });
        return new InternalTopicSettings(before, after);
    }

    private static Map<String, String> described(StreamsGroupDescribeResponseData.TopicInfo topic) {
        Map<String, String> settings = withReplicationFactor(topic.replicationFactor());
        topic.topicConfigs().forEach(config -> settings.put(config.key(), config.value()));
        return settings;
    }

    private static Map<String, String> requested(StreamsGroupHeartbeatRequestData.TopicInfo topic) {
        Map<String, String> settings = withReplicationFactor(topic.replicationFactor());
        topic.topicConfigs().forEach(config -> settings.put(config.key(), config.value()));
        return settings;
    }

    private static Map<String, String> withReplicationFactor(short replicationFactor) {
        Map<String, String> settings = new HashMap<>();
        if (replicationFactor > 0) {
            settings.put(REPLICATION_FACTOR, String.valueOf(replicationFactor));
        }
        return settings;
    }
}
