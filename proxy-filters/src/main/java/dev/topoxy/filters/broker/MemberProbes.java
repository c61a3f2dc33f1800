package dev.topoxy.filters.broker;

import dev.topoxy.core.filter.Call;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks the broker about a member with requests that it is certain to reject, so that they have no effect. The error
 * shows which check failed. Unlike the description of a group, a response has only a few bytes.
 */
public final class MemberProbes {

    private static final int HEARTBEAT_VERSION = 4;
    private static final int SHARE_HEARTBEAT_VERSION = 1;

    /** The first version with a member id. */
    private static final short OFFSET_FETCH_VERSION = 9;

    /** An epoch or generation that no member has. */
    private static final int WRONG_EPOCH = Integer.MAX_VALUE;

    private MemberProbes() {}

    /** Returns whether the client has READ on the group. All brokers check that first. */
    public static CompletableFuture<Boolean> mayRead(Call call, String groupId) {
        return classicHeartbeat(call, groupId, "").thenApply(error -> error != Errors.GROUP_AUTHORIZATION_FAILED);
    }

    /**
     * Returns false if the broker coordinates the group and does not know the member, whichever protocol the group
     * uses. Other brokers know nothing about the group, so the result is true for them.
     */
    public static CompletableFuture<Boolean> mayBeMember(Call call, String groupId, String memberId) {
        return classicHeartbeat(call, groupId, memberId)
                .thenCompose(error -> error == Errors.UNKNOWN_MEMBER_ID
                        ? mayUseNewerProtocol(call, groupId, memberId)
                        : CompletableFuture.completedFuture(true));
    }

    private static CompletableFuture<Boolean> mayUseNewerProtocol(Call call, String groupId, String memberId) {
        boolean isSupported = call.connection()
                .knownBrokerApis()
                .filter(apis -> apis.supports(ApiKeys.OFFSET_FETCH, OFFSET_FETCH_VERSION))
                .isPresent();
        if (!isSupported) {
            return CompletableFuture.completedFuture(false);
        }
        return fetchNoOffsets(call, groupId, memberId).thenCompose(error -> switch (error) {
            case UNKNOWN_MEMBER_ID -> CompletableFuture.completedFuture(false);
            // Brokers only check the member if the group uses the consumer or streams protocol.
            case NONE, GROUP_ID_NOT_FOUND -> isShareMember(call, groupId, memberId);
            default -> CompletableFuture.completedFuture(true);
        });
    }

    private static CompletableFuture<Errors> classicHeartbeat(Call call, String groupId, String memberId) {
        HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId(groupId)
                .setMemberId(memberId)
                .setGenerationId(WRONG_EPOCH);
        return GroupQueries.<HeartbeatResponseData>send(call, request, HEARTBEAT_VERSION)
                .thenApply(response -> Errors.forCode(response.errorCode()));
    }

    private static CompletableFuture<Errors> fetchNoOffsets(Call call, String groupId, String memberId) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(groupId)
                        .setMemberId(memberId)
                        .setMemberEpoch(WRONG_EPOCH)
                        .setTopics(List.of())));
        return GroupQueries.<OffsetFetchResponseData>send(call, request, OFFSET_FETCH_VERSION)
                .thenApply(response -> Errors.forCode(response.groups().get(0).errorCode()));
    }

    private static CompletableFuture<Boolean> isShareMember(Call call, String groupId, String memberId) {
        ShareGroupHeartbeatRequestData request = new ShareGroupHeartbeatRequestData()
                .setGroupId(groupId)
                .setMemberId(memberId)
                .setMemberEpoch(WRONG_EPOCH);
        return GroupQueries.<ShareGroupHeartbeatResponseData>send(call, request, SHARE_HEARTBEAT_VERSION)
                .thenApply(response -> response.errorCode() == Errors.FENCED_MEMBER_EPOCH.code());
    }
}
