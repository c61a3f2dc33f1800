package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Left;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Reads from LeaveGroup requests which members leave their classic group, or are removed from it by an admin client.
 */
record LeaveGroupObserver(ConnectionId connection, GroupRegistry groups) {

    void observe(LeaveGroupRequestData request, LeaveGroupResponseData response, AuthorizableRequestContext client) {
        if (response.errorCode() != Errors.NONE.code()) {
            return;
        }
        String groupId = request.groupId();
        if (request.members().isEmpty()) {
            // Before version 3, a request has one member.
            left(groupId, request.memberId(), RebalanceTrigger.UNKNOWN, client);
        }
        // The broker responds for each member, in their order.
        for (int i = 0;
                i < Math.min(request.members().size(), response.members().size());
                i++) {
            MemberIdentity member = request.members().get(i);
            if (response.members().get(i).errorCode() != Errors.NONE.code()) {
                continue;
            }
            if (member.memberId().isEmpty()) {
                staticMember(groupId, member.groupInstanceId())
                        .ifPresent(id -> left(groupId, id, RebalanceTrigger.REMOVED, client));
            } else {
                String reason = Objects.requireNonNullElse(member.reason(), "");
                left(groupId, member.memberId(), JoinAndLeaveReasons.trigger(reason), client);
            }
        }
    }

    private Optional<String> staticMember(String groupId, @Nullable String instanceId) {
        return groups.membership(groupId).stream()
                .flatMap(membership -> membership.members().stream())
                .filter(member ->
                        member.instanceId().filter(id -> id.equals(instanceId)).isPresent())
                .map(Member::id)
                .findFirst();
    }

    private void left(String groupId, String memberId, RebalanceTrigger trigger, AuthorizableRequestContext client) {
        groups.record(
                new Left(new Origin(groupId, memberId, Protocol.CLASSIC, connection, Client.of(client)), trigger));
    }
}
