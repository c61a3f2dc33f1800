package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.GroupQueries.GroupState;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, before a member joins, that its group was deleted or that all members had left. The application may have
 * changed in both cases. The broker reports neither, because the topics and the epoch may be the same as before. The
 * detector therefore describes the group before it forwards the join. The first filter of its API.
 */
final class RestartDetector implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private static final Logger log = LoggerFactory.getLogger(RestartDetector.class);

    private final TopologyDescriptionFilters cluster;

    RestartDetector(TopologyDescriptionFilters cluster) {
        this.cluster = cluster;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        if (request.memberEpoch() != 0 || request.topology() == null) {
            return call.proceed(request);
        }
        return call.connection()
                .brokerApis()
                .thenCompose(apis -> cluster.nativeSupport().isExcluded(apis) || !cluster.remembers(request.groupId())
                        ? call.proceed(request)
                        : examine(request.groupId(), call).thenCompose(examined -> call.proceed(request)));
    }

    /** Forgets the group if it was deleted, and records if it is empty. Never fails. */
    private CompletableFuture<Void> examine(String groupId, Call call) {
        long now = cluster.nanoTime();
        return GroupQueries.state(call, groupId)
                .thenAccept(state -> {
                    // When several members join at once, the first of them may have created the group after the broker
                    // was asked.
                    if (state == GroupState.NOT_FOUND && !cluster.groups().isNewSince(groupId, now)) {
                        cluster.disappeared(groupId, call);
                    } else if (state == GroupState.EMPTY) {
                        cluster.pushRequests().foundEmpty(groupId, now);
                    }
                })
                .exceptionally(failure -> {
                    log.debug("Cannot determine whether group {} is empty", LogText.quoted(groupId), failure);
                    return null;
                });
    }
}
