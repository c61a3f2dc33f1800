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
 * Keeps a stream thread from dying when it sends OffsetFetch without knowing that it is no longer a group member. This
 * happens if the broker has removed the member during an outage, and no heartbeat response has reported the removal
 * yet.
 *
 * <p>Kafka's {@code StreamsGroup.validateOffsetFetch} rejects the removed member. The client's
 * {@code CommitRequestManager} passes the error on, and the error stops the thread. This filter therefore replaces the
 * error with a retriable one. While the client retries, its next heartbeat is fenced. The member gets no offsets in the
 * meantime, so it cannot resume a task that has a new owner.
 *
 * <p>A request that has waited for longer than the consumer's {@code default.api.timeout.ms} is still sent after the
 * outage, but is not retried. The thread can then die with the substitute error. That error is therefore
 * {@code REQUEST_TIMED_OUT}, which names the real cause.
 *
 * <p>Requests from clients other than stream threads are not decoded.
 */
final class FencedOffsetFetchFilter implements Filter<OffsetFetchRequestData, OffsetFetchResponseData> {

    /**
     * Text that Kafka Streams always puts into the client id of a stream thread. Threads with the classic protocol
     * match too, but their OffsetFetch requests name no member, so they never get the errors that this filter replaces.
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
                // The client retries STALE_MEMBER_EPOCH by itself, except when a heartbeat has just fenced the member.
                if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.STALE_MEMBER_EPOCH) {
                    group.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
                    repairs.record(Repair.OFFSET_FETCH, group.groupId(), call);
                }
            }
            return response;
        });
    }
}
