package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.LeftoverTopics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * What the broker has of an application before a new instance joins.
 *
 * @param running the versions of the members; none if the client may not describe the group
 * @param isNewApplication whether there is neither a group, nor an internal topic of the new instance that may have
 *     records. A broker forgets an empty group after some days, but keeps its changelogs.
 * @param abandonedState a sentence that names an internal topic of the new instance which may have records, if there is
 *     no group
 */
record GroupBeforeJoin(RunningVersions running, boolean isNewApplication, Optional<String> abandonedState) {

    /** Asks the broker. The future fails with a retriable error if the broker cannot look the group up. */
    static CompletableFuture<GroupBeforeJoin> ask(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, TopicContents contents, Call call) {
        return unlessDescribed(
                groupId,
                call,
                () -> GroupQueries.isAbsent(call, groupId)
                        .thenCompose(isAbsent ->
                                isAbsent ? absent(groupId, joining, contents, call) : existing(RunningVersions.NONE)));
    }

    /** Returns the streams group, or the alternative if the broker finds none. */
    private static CompletableFuture<GroupBeforeJoin> unlessDescribed(
            String groupId, Call call, Supplier<CompletableFuture<GroupBeforeJoin>> alternative) {
        return GroupQueries.describe(call, groupId)
                .thenApply(GroupQueries::requireAnswer)
                .thenCompose(group -> group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                        ? alternative.get()
                        : existing(RunningVersions.of(group)));
    }

    private static CompletableFuture<GroupBeforeJoin> existing(RunningVersions running) {
        return CompletableFuture.completedFuture(new GroupBeforeJoin(running, false, Optional.empty()));
    }

    private static CompletableFuture<GroupBeforeJoin> without(Optional<String> abandonedState) {
        return CompletableFuture.completedFuture(
                new GroupBeforeJoin(RunningVersions.NONE, abandonedState.isEmpty(), abandonedState));
    }

    private static CompletableFuture<GroupBeforeJoin> absent(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, TopicContents contents, Call call) {
        InternalTopicSettings topics = InternalTopicSettings.of(
                new StreamsGroupDescribeResponseData.Topology().setSubtopologies(List.of()), joining);
        if (topics.after().isEmpty()) {
            return without(Optional.empty());
        }
        return GroupQueries.partitions(call, topics.after().keySet())
                .thenApply(partitions -> LeftoverTopics.of(joining, partitions, topics))
                .thenCompose(leftover -> contents.areEmpty(call, leftover)
                        .thenApply(empty -> LeftoverTopics.reuse(leftover.keySet(), empty)
                                .map(reuse -> reuse.topics().get(0))
                                .map(topic -> describe(topic, empty.containsKey(topic)))))
                // The topics may be those of another instance that has joined meanwhile.
                .thenCompose(state ->
                        state.isEmpty() ? without(state) : unlessDescribed(groupId, call, () -> without(state)));
    }

    private static String describe(String topic, boolean isChecked) {
        return isChecked
                ? "Its group was deleted or has expired, and the topic " + LogText.quoted(topic)
                        + " has records of an unknown version. To discard them, see docs/risks.md#delete-a-topic."
                : "It has no group, and Topoxy cannot see whether the topic " + LogText.quoted(topic)
                        + " has records of an unknown version: see docs/limits.md#deployments.";
    }
}
