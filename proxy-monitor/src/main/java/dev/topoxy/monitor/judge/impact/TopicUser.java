package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.GroupType;

/**
 * An application or other group that uses a topic, with the facts that decide what a change of the topic does to it.
 *
 * @param topology empty if it is unknown, as for plain consumers
 * @param runningTasks the number of tasks that run, by the id of their subtopology
 * @param protocols the group protocols that it may have: one, unless it is unknown
 * @param feedsState whether its output reaches another application that may keep state
 * @param isChanging whether another version than that of {@code topology} may run, or waits to run
 * @param review its setting {@code topology.changes}, if that is known
 */
public record TopicUser(
        ApplicationTopics topics,
        Optional<DescribedTopology> topology,
        Map<String, Integer> runningTasks,
        List<GroupType> protocols,
        Reading reading,
        boolean feedsState,
        boolean isChanging,
        Optional<TopologyChanges> review) {

    public String name() {
        return topics.application();
    }

    boolean mayUse(GroupType protocol) {
        return protocols.contains(protocol);
    }

    boolean isShareGroup() {
        return mayUse(GroupType.SHARE);
    }

    /** Returns whether a running topology names all topics that the application reads. */
    boolean showsAllInputs() {
        return topology.filter(known -> !known.flow().hasPattern()).isPresent() && !runningTasks.isEmpty();
    }

    /** Returns how long it may take to find new partitions, as part of a sentence. */
    String timeToFindPartitions() {
        return protocols.equals(List.of(GroupType.STREAMS))
                ? "`streams.heartbeat.interval.ms` (5 seconds by default) and a rebalance"
                : "`metadata.max.age.ms` (5 minutes by default) and a rebalance";
    }
}
