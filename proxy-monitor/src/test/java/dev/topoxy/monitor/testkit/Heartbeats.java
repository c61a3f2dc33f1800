package dev.topoxy.monitor.testkit;

import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.StreamsObserver;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Shows heartbeats of the streams protocol to a registry, as its observer does. */
public final class Heartbeats {
    private Heartbeats() {}

    public static void observe(
            GroupRegistry groups,
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            AuthorizableRequestContext client) {
        new StreamsObserver(new ConnectionId("c1"), groups::record).observe(request, response, client);
    }

    public static void leave(GroupRegistry groups, String groupId, String memberId) {
        observe(
                groups,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(groupId)
                        .setMemberId(memberId)
                        .setMemberEpoch(-1),
                new StreamsGroupHeartbeatResponseData(),
                TestClient.ALICE);
    }
}
