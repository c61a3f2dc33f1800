package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.GroupType;

/**
 * An application or other group that uses a topic, with the facts that decide what a change of the topic does to it.
 *
 * @param topology empty if it is unknown, as for plain consumers
 * @param runningTasks the number of tasks that run, by the id of their subtopology
 * @param protocols the group protocols that a Streams application may have: one, unless it is unknown
 * @param backlog the records of the topic that wait; 0 if the group keeps up, and empty if that is unknown
 * @param isChanging whether another version than that of {@code topology} may run, or waits to run
 */
public record TopicUser(
        ApplicationTopics topics,
        Optional<DescribedTopology> topology,
        Map<String, Integer> runningTasks,
        List<GroupType> protocols,
        OptionalLong backlog,
        boolean isChanging) {

    /**
     * Returns the backlog in one topic. Processed records count as lag until the next commit, so a lag is only a backlog
     * if records are overdue, or if a burst has brought more than the group processes until they would be.
     */
    public static OptionalLong backlog(GroupOffsets all, String topic) {
        GroupOffsets offsets = all.only(each -> each.topic().equals(topic));
        if (offsets.partitions().isEmpty() || offsets.lag().isEmpty() || offsets.isLagEstimated()) {
            return OptionalLong.empty();
        }
        double usual = offsets.consumedPerSecond().orElse(0)
                * 2
                * offsets.commitInterval().toSeconds();
        boolean keepsUp =
                offsets.overdue().equals(OptionalLong.of(0)) && offsets.lag().getAsLong() <= usual;
        return keepsUp ? OptionalLong.of(0) : offsets.lag();
    }

    public String name() {
        return topics.application();
    }
}
