package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps a stream thread from dying if its joining heartbeat carries a stale member epoch instead of 0. The filter
 * changes the broker's INVALID_REQUEST to FENCED_MEMBER_EPOCH, so that the member joins again.
 *
 * <p>Kafka's {@code StreamsMembershipManager.onHeartbeatSuccess} takes the epoch from a late response to an earlier
 * heartbeat, also while the member is joining. {@code GroupCoordinatorService} then answers "Topology can only be
 * provided when (re-)joining", which stops the stream thread. A fenced member resets its epoch and joins instead.
 */
final class StaleJoinFilter implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private final StreamsRepairs repairs;

    StaleJoinFilter(StreamsRepairs repairs) {
        this.repairs = repairs;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public boolean onlyChangesResponses() {
        return true;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        if (request.topology() == null || request.memberEpoch() <= 0) {
            return call.proceed(request);
        }
        return call.<StreamsGroupHeartbeatResponseData>proceed(request).thenApply(response -> {
            if (response.errorCode() == Errors.INVALID_REQUEST.code()) {
                response.setErrorCode(Errors.FENCED_MEMBER_EPOCH.code());
                repairs.record(Repair.JOIN, request.groupId(), call);
            }
            return response;
        });
    }
}
