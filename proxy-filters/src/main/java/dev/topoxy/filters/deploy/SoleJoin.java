package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;

/**
 * Ensures that an instance only joins a group that has no members of other processes. This applies to an instance that
 * could not be compared with running instances of the same topics, and so may be of an incompatible version.
 *
 * <p>Kafka cannot make a join depend on an empty group, and two proxies may see the group empty at the same time. So the
 * group is described again after the join, and the client only gets the response if no other process is a member. Otherwise
 * the member leaves, without having heard of any task. Of two members that join, the later one always sees the earlier
 * one, so at most one stays.
 *
 * <p>If they see each other, both would leave. So the one with the lowest id gives the others a moment to go first.
 * Used only on the connection's event loop.
 */
final class SoleJoin {

    private static final int POLL_MS = 20;
    private static final int MAX_POLLS = 10;

    private final StreamsGroupHeartbeatRequestData join;
    private final Call call;

    SoleJoin(StreamsGroupHeartbeatRequestData join, Call call) {
        this.join = join;
        this.call = call;
    }

    /**
     * Returns whether the join must not be sent, because it would disturb other processes. If these have other topics, or
     * if the coordinator has an error, the response to the join says so.
     */
    CompletableFuture<Boolean> isGroupTaken() {
        return describe().thenCompose(group -> {
            if (!others(group).isEmpty() && group.members().stream().anyMatch(this::isJoiningMember)) {
                // An earlier attempt has failed between its join and its check.
                return leave().thenApply(left -> true);
            }
            return call.connection()
                    .clusterId()
                    .thenApply(clusterId -> group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()
                            || (!others(group).isEmpty() && hasSameTopics(group, clusterId)));
        });
    }

    /** Returns whether the member stays, after the broker has accepted its join. If it does not, it has left. */
    CompletableFuture<Boolean> stayIfAlone() {
        return stayIfAlone(MAX_POLLS);
    }

    private CompletableFuture<Boolean> stayIfAlone(int polls) {
        return describe().thenCompose(group -> {
            List<Member> others = others(group);
            if (group.errorCode() == Errors.NONE.code() && others.isEmpty()) {
                return CompletableFuture.completedFuture(true);
            }
            if (polls == 0 || others.isEmpty() || !hasLowestId(group)) {
                return leave().thenApply(left -> false);
            }
            Executor later = task -> call.connection().eventLoop().schedule(task, POLL_MS, TimeUnit.MILLISECONDS);
            return CompletableFuture.supplyAsync(() -> stayIfAlone(polls - 1), later)
                    .thenCompose(Function.identity());
        });
    }

    private CompletableFuture<DescribedGroup> describe() {
        return GroupQueries.describe(call, join.groupId());
    }

    private boolean isJoiningMember(Member member) {
        return member.memberId().equals(join.memberId());
    }

    /** Returns the members of other processes. */
    private List<Member> others(DescribedGroup group) {
        return group.members().stream()
                .filter(member ->
                        !isJoiningMember(member) && !member.processId().equals(join.processId()))
                .toList();
    }

    private boolean hasLowestId(DescribedGroup group) {
        return others(group).stream().allMatch(other -> join.memberId().compareTo(other.memberId()) < 0);
    }

    private boolean hasSameTopics(DescribedGroup group, String clusterId) {
        TopologyVersion joining =
                TopologyDescriptionIds.of(clusterId, join.groupId(), Objects.requireNonNull(join.topology()));
        return TopologyDescriptionIds.of(clusterId, group)
                .filter(joining::equals)
                .isPresent();
    }

    private CompletableFuture<?> leave() {
        return call.proceed(new StreamsGroupHeartbeatRequestData()
                .setGroupId(join.groupId())
                .setMemberId(join.memberId())
                .setInstanceId(join.instanceId())
                .setMemberEpoch(StreamsGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH));
    }
}
