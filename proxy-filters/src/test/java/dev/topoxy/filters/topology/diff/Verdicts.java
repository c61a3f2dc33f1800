package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.testkit.ClientTopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/** Judges real topologies by what the proxy has: pushed descriptions, a join, and the broker's view of the group. */
final class Verdicts {

    static final String APPLICATION = "shop";

    private Verdicts() {}

    static ChangeVerdict of(ClientTopology running, ClientTopology next, boolean hasRun) {
        return hasRun ? after(List.of(next, running), next) : of(running, next, EarlierRuns.UNKNOWN);
    }

    /** Judges a version after these deployments, of which the last one is running. */
    static ChangeVerdict after(List<ClientTopology> deployed, ClientTopology next) {
        List<ClientTopology> history = new ArrayList<>(deployed);
        Collections.reverse(history);
        return of(
                history.get(0),
                next,
                EarlierRuns.of(history.contains(next), history, each -> StoresAndInputs.of(each.description())));
    }

    private static ChangeVerdict of(ClientTopology running, ClientTopology next, EarlierRuns earlier) {
        InternalTopicSettings settings = InternalTopicSettings.of(running(running), next.joined());
        return ChangeVerdict.of(APPLICATION, running.description(), next.description(), settings, earlier);
    }

    private static StreamsGroupDescribeResponseData.Topology running(ClientTopology version) {
        return new StreamsGroupDescribeResponseData.Topology()
                .setSubtopologies(version.joined().subtopologies().stream()
                        .map(joined -> new StreamsGroupDescribeResponseData.Subtopology()
                                .setSubtopologyId(joined.subtopologyId())
                                .setStateChangelogTopics(topics(joined.stateChangelogTopics()))
                                .setRepartitionSourceTopics(topics(joined.repartitionSourceTopics())))
                        .toList());
    }

    private static List<StreamsGroupDescribeResponseData.TopicInfo> topics(
            List<StreamsGroupHeartbeatRequestData.TopicInfo> joined) {
        return joined.stream()
                .map(topic -> new StreamsGroupDescribeResponseData.TopicInfo()
                        .setName(topic.name())
                        .setTopicConfigs(topic.topicConfigs().stream()
                                .map(config -> new StreamsGroupDescribeResponseData.KeyValue()
                                        .setKey(config.key())
                                        .setValue(config.value()))
                                .toList()))
                .toList();
    }
}
