package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.LeftoverTopics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * What the broker has of an application before a new instance joins.
 *
 * @param running the versions of the members; none if the client may not describe the group
 * @param isNewApplication whether there is neither a group, nor an internal topic of the new instance that may have
 *     records. A broker forgets an empty group after some days, but keeps its changelogs.
 */
record GroupBeforeJoin(RunningVersions running, boolean isNewApplication) {

    static CompletableFuture<GroupBeforeJoin> ask(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, Call call) {
        return GroupQueries.describe(call, groupId).thenCompose(group -> {
            if (group.errorCode() != Errors.GROUP_ID_NOT_FOUND.code()) {
                return CompletableFuture.completedFuture(new GroupBeforeJoin(RunningVersions.of(group), false));
            }
            return GroupQueries.isAbsent(call, groupId)
                    .thenCompose(
                            isAbsent -> isAbsent ? lacksState(joining, call) : CompletableFuture.completedFuture(false))
                    .thenApply(isNew -> new GroupBeforeJoin(RunningVersions.NONE, isNew));
        });
    }

    private static CompletableFuture<Boolean> lacksState(StreamsGroupHeartbeatRequestData.Topology joining, Call call) {
        InternalTopicSettings topics = InternalTopicSettings.of(
                new StreamsGroupDescribeResponseData.Topology().setSubtopologies(List.of()), joining);
        if (topics.after().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return GroupQueries.partitions(call, topics.after().keySet()).thenCompose(partitions -> {
            Map<String, Integer> leftover = LeftoverTopics.of(joining, partitions, topics);
            return GroupQueries.areEmpty(call, leftover)
                    .thenApply(empty ->
                            LeftoverTopics.reuse(leftover.keySet(), empty).isEmpty());
        });
    }
}
