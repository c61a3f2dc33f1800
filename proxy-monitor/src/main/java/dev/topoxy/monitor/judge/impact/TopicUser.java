package dev.topoxy.monitor.judge.impact;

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
 * @param protocols the group protocols that a Streams application may have: one, unless it is unknown
 * @param downstream the other applications with state that get its output, directly or through others
 * @param isChanging whether another version than that of {@code topology} may run, or waits to run
 */
public record TopicUser(
        ApplicationTopics topics,
        Optional<DescribedTopology> topology,
        Map<String, Integer> runningTasks,
        List<GroupType> protocols,
        Reading reading,
        List<String> downstream,
        boolean isChanging) {

    public String name() {
        return topics.application();
    }
}
