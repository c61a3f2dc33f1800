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
 * Detects that a streams group was deleted, or has changed its topology, while this proxy was not watching. The join of
 * a member does not reveal that, because the join may have the same topics and epoch that this proxy saw last. So
 * before forwarding a join, this filter describes the group at the broker and discards any outdated state in the proxy.
 *
 * <p>This filter must come before the filter that holds back joins during a deployment.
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

    /** Describes the group at the broker, and discards the proxy's state if it is outdated. The future never fails. */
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
            // When several members join at once, the first member may have created the group after the broker reported
            // it as absent. The state of that new group must be kept.
            if (isAbsent && !descriptions.groups().isNewSince(groupId, askedAt)) {
                descriptions.disappeared(groupId, call);
            }
        });
    }
}
