package dev.topoxy.filters.group;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;

/**
 * All members of a group as its coordinator describes them, including those that do not use this proxy.
 *
 * @param epoch the epoch of the group
 */
public record Roster(int epoch, List<Entry> members) {
    /** One member. */
    public record Entry(String memberId, String processId, Tasks tasks) {}

    /** Returns the members of a streams group. */
    public static Roster of(DescribedGroup group) {
        return new Roster(
                group.groupEpoch(),
                group.members().stream()
                        .map(member -> new Entry(member.memberId(), member.processId(), tasks(member.assignment())))
                        .toList());
    }

    private static Tasks tasks(StreamsGroupDescribeResponseData.Assignment assignment) {
        return Tasks.of(
                assignment.activeTasks(),
                assignment.standbyTasks(),
                assignment.warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
    }
}
