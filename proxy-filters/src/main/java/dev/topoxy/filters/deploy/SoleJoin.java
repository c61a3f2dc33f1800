package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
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
 * <p>Processes that provably run the same version do not count as others. The proof is a client tag with the digest of
 * the description, which the proxy adds to the join and the broker returns with each member. So the instances that
 * have waited for a deployment can all join even if the description store rejects their description. A process that
 * has joined without a full review, or through a proxy before 0.3.0, has no tag and counts as another version.
 *
 * <p>Used only on the connection's event loop.
 */
final class SoleJoin {

    /** Proxies of different releases read this key, so it must not change. */
    private static final String VERSION_TAG = "topoxy.description.digest";

    private static final int POLL_MS = 20;
    private static final int MAX_POLLS = 10;

    private final StreamsGroupHeartbeatRequestData join;
    private final Call call;

    SoleJoin(StreamsGroupHeartbeatRequestData join, Call call) {
        this.join = join;
        this.call = call;
    }

    /** Adds the digest of the member's description to its join. The broker keeps it until the member joins again. */
    static void tagVersion(StreamsGroupHeartbeatRequestData join, String digest) {
        List<KeyValue> tags = new ArrayList<>(tagsOf(join));
        tags.removeIf(tag -> tag.key().equals(VERSION_TAG));
        tags.add(new KeyValue().setKey(VERSION_TAG).setValue(digest));
        join.setClientTags(tags);
    }

    private static List<KeyValue> tagsOf(StreamsGroupHeartbeatRequestData join) {
        return Objects.requireNonNullElse(join.clientTags(), List.of());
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
        // One tag is enough for a process, because threads that start after its review join without a tag.
        Set<String> sameVersion = new HashSet<>();
        sameVersion.add(join.processId());
        group.members().stream().filter(this::hasSameVersion).forEach(member -> sameVersion.add(member.processId()));
        return group.members().stream()
                .filter(member -> !isJoiningMember(member) && !sameVersion.contains(member.processId()))
                .toList();
    }

    private boolean hasSameVersion(Member member) {
        return member.clientTags().stream()
                .filter(tag -> tag.key().equals(VERSION_TAG))
                .anyMatch(tag ->
                        tagsOf(join).contains(new KeyValue().setKey(VERSION_TAG).setValue(tag.value())));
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
