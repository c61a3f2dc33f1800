package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, before a member joins a streams group, that the group was deleted or has changed its topology without this
 * proxy seeing it. The join does not show this, because its topics and epoch may be those that this proxy saw last. So
 * this filter describes the group before it forwards the join, and discards the proxy's outdated state. It must come
 * before the filter that holds back joins during a deployment.
 */
final class RestartDetector implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private static final Logger log = LoggerFactory.getLogger(RestartDetector.class);

    private final TopologyDescriptionFilters descriptions;

    RestartDetector(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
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
                .thenCompose(apis ->
                        descriptions.nativeSupport().isExcluded(apis) || !descriptions.remembers(request.groupId())
                                ? call.proceed(request)
                                : examine(request.groupId(), call).thenCompose(examined -> call.proceed(request)));
    }

    /** Never fails. */
    private CompletableFuture<Void> examine(String groupId, Call call) {
        long now = descriptions.nanoTime();
        return GroupQueries.describe(call, groupId)
                .thenCompose(group -> group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                        ? forgetIfDeleted(groupId, now, call)
                        : call.connection()
                                .clusterId()
                                .thenAccept(clusterId -> TopologyDescriptionIds.of(clusterId, group)
                                        .ifPresent(descriptions.pushRequests()::described)))
                .exceptionally(failure -> {
                    log.debug("Cannot determine whether group {} was deleted", LogText.quoted(groupId), failure);
                    return null;
                });
    }

    private CompletableFuture<Void> forgetIfDeleted(String groupId, long askedAt, Call call) {
        return GroupQueries.isAbsent(call, groupId).thenAccept(isAbsent -> {
            // When several members join at once, the first of them may have created the group after the broker was
            // asked.
            if (isAbsent && !descriptions.groups().isNewSince(groupId, askedAt)) {
                descriptions.disappeared(groupId, call);
            }
        });
    }
}
