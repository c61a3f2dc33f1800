package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.group.ApiVersionSelector;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lets clients use StreamsGroupHeartbeat v1, which KIP-1331 needs, with brokers that only support v0. The filter
 * converts requests to v0 and responses to v1, so it must be the last heartbeat filter before the broker.
 */
final class HeartbeatFilter implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    /** The acceptable recovery lag that is reported when the broker does not support that field. */
    private static final long NO_RECOVERY_LAG = -1;

    /**
     * The default task offset interval of a Kafka 4.4 broker. Older brokers return 0, which would make clients collect
     * their task offsets for every heartbeat.
     */
    private static final int TASK_OFFSET_INTERVAL_MS = 60_000;

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public Optional<ApiVersionRange> offer(BrokerApis broker) {
        return ApiVersionSelector.offer(broker, apiKey(), 1);
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        return call.connection().brokerApis().thenCompose(apis -> {
            if (ApiVersionSelector.newest(apis, apiKey(), call.version()) == call.version()) {
                return call.proceed(request);
            }
            toOlder(request);
            return call.<StreamsGroupHeartbeatResponseData>proceed(request).thenApply(HeartbeatFilter::toNewer);
        });
    }

    /** Removes the fields that v0 brokers reject. A client only sends these fields because the proxy advertised v1. */
    private static void toOlder(StreamsGroupHeartbeatRequestData request) {
        request.setTaskOffsets(null).setTaskEndOffsets(null);
        // Leave a join (member epoch 0) unchanged, because every Kafka release rejects a join with warm-up tasks.
        if (request.memberEpoch() != 0 && request.warmupTasks() != null) {
            // Send an empty list, not null: v0 brokers require either all three kinds of tasks or none.
            request.setWarmupTasks(List.of());
        }
    }

    private static StreamsGroupHeartbeatResponseData toNewer(StreamsGroupHeartbeatResponseData response) {
        boolean staysMember = response.errorCode() == Errors.NONE.code() && response.memberEpoch() >= 0;
        if (staysMember && response.taskOffsetIntervalMs() == 0) {
            response.setTaskOffsetIntervalMs(TASK_OFFSET_INTERVAL_MS);
        }
        return response.setAcceptableRecoveryLagLegacy(0).setAcceptableRecoveryLag(NO_RECOVERY_LAG);
    }
}
