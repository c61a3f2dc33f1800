package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps a stream thread from dying if it sends OffsetFetch after an outage has removed it from its group, and before a
 * heartbeat has told it so.
 *
 * <p>Kafka's {@code StreamsGroup.validateOffsetFetch} rejects such a member, and the client's {@code CommitRequestManager}
 * passes the error on, which stops the thread. So the error becomes one that the client retries. Meanwhile, a heartbeat
 * fences the member. Until then it gets no offsets, and so cannot resume a task that has a new owner.
 *
 * <p>The requests of other clients are not decoded.
 */
final class FencedOffsetFetchFilter implements Filter<OffsetFetchRequestData, OffsetFetchResponseData> {

    /**
     * Kafka Streams puts this into the client id, whatever the application sets. With the classic protocol, its requests
     * name no member, and never get these errors.
     */
    private static final String STREAM_THREAD = "-StreamThread-";

    private final StreamsRepairs repairs;
    private final ClientConnection connection;

    FencedOffsetFetchFilter(StreamsRepairs repairs, ClientConnection connection) {
        this.repairs = repairs;
        this.connection = connection;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.OFFSET_FETCH;
    }

    @Override
    public boolean isInterested() {
        return connection.client().id().contains(STREAM_THREAD);
    }

    @Override
    public boolean onlyChangesResponses() {
        return true;
    }

    @Override
    public CompletableFuture<OffsetFetchResponseData> handle(OffsetFetchRequestData request, Call call) {
        return call.<OffsetFetchResponseData>proceed(request).thenApply(response -> {
            for (OffsetFetchResponseGroup group : response.groups()) {
                Errors error = Errors.forCode(group.errorCode());
                // The client retries a stale epoch by itself, but not if a heartbeat has just fenced it.
                if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.STALE_MEMBER_EPOCH) {
                    group.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
                    repairs.record(Repair.OFFSET_FETCH, group.groupId(), call);
                }
            }
            return response;
        });
    }
}
