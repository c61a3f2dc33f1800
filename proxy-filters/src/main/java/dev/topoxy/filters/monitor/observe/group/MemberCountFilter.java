package dev.topoxy.filters.monitor.observe.group;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.support.FeatureLoggers;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;

/**
 * Asks the broker for all members after a streams group has changed, because some of them may use other proxies. It is a
 * filter because it needs the client's connection. It never changes or fails a heartbeat.
 */
public final class MemberCountFilter
        implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
    private static final Logger log = FeatureLoggers.of(MemberCountFilter.class);

    private final GroupRegistry groups;

    public MemberCountFilter(GroupRegistry groups) {
        this.groups = groups;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        String groupId = request.groupId();
        return call.<StreamsGroupHeartbeatResponseData>proceed(request).thenCompose(response -> {
            boolean isMember = response.errorCode() == Errors.NONE.code() && request.memberEpoch() >= 0;
            if (!isMember) {
                return CompletableFuture.completedFuture(response);
            }
            return CompletableFuture.completedFuture(groupId)
                    .thenCompose(id -> countIfDue(id, call))
                    .handle((counted, failure) -> {
                        if (failure != null) {
                            log.debug("Cannot count the members of group {}", LogText.quoted(groupId), failure);
                        }
                        return response;
                    });
        });
    }

    private CompletableFuture<Void> countIfDue(String groupId, Call call) {
        return groups.startCounting(groupId).isEmpty()
                ? CompletableFuture.completedFuture(null)
                : GroupQueries.describe(call, groupId).thenAccept(this::record);
    }

    private void record(DescribedGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            groups.described(group.groupId(), Roster.of(group));
        }
    }
}
