package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 * Ensures that an application instance only joins a group that has no members from other processes. The proxy requires
 * this if it could not compare the instance's topology description with that of the running instances. The instance may
 * then be an incompatible version, even though it has the same topics.
 *
 * <p>Kafka cannot make a join depend on an empty group, and two proxies may see the group empty at the same time. So
 * the proxy describes the group again after the join. The client only gets the join response if no other process is a
 * member. Otherwise the proxy makes the member leave, before the client has learned of any task. If two members join,
 * the later one always sees the earlier one, so at most one stays.
 *
 * <p>If two members see each other, both would leave. To avoid that, the member with the lowest id waits briefly for
 * the others to leave.
 *
 * <p>Processes that are known to run the same version do not count as others, see {@link RunningVersions}.
 *
 * <p>Used only on the connection's event loop.
 */
final class SoleJoin {

    private static final int POLL_MS = 20;
    private static final int MAX_POLLS = 10;

    private final StreamsGroupHeartbeatRequestData join;
    private final Optional<String> digest;
    private final Call call;

    /** Prepares the join of a member whose description has this digest, if that is known. */
    SoleJoin(StreamsGroupHeartbeatRequestData join, Optional<String> digest, Call call) {
        this.join = join;
        this.digest = digest;
        this.call = call;
    }

    /**
     * Returns whether the join must not be sent, because it would disturb other processes in the group. Returns false
     * if those processes have different topics, or if the coordinator has an error, because the broker then rejects the
     * join itself.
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

    /**
     * Checks whether the member is alone, after the broker has accepted its join. If the result is false, the member
     * has been made to leave the group.
     */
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

    /** Returns the members of the processes that may run another version. */
    private List<Member> others(DescribedGroup group) {
        RunningVersions running = RunningVersions.of(group);
        return group.members().stream()
                .filter(member ->
                        !isJoiningMember(member) && !member.processId().equals(join.processId()))
                .filter(member -> digest.filter(own -> running.runs(member.memberId(), own))
                        .isEmpty())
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
