package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.deploy.ChangedTopologyHandler;
import dev.topoxy.filters.deploy.Exchange;
import dev.topoxy.filters.deploy.HeartbeatResult;
import dev.topoxy.filters.deploy.QuickStart;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.BrokerVersions;
import dev.topoxy.filters.group.HeartbeatListener;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Supports StreamsGroupHeartbeat v1 for brokers that only support v0, and asks members to push their topology
 * descriptions. The filter forwards the heartbeat before it decides about the push. A failed decision never fails the
 * response.
 */
final class HeartbeatFilter implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    /** The value in responses of brokers that do not support the acceptable recovery lag. */
    private static final long NO_RECOVERY_LAG = -1;

    /**
     * The default of a 4.4 broker. Older brokers return 0, which would make clients collect offsets for every
     * heartbeat.
     */
    private static final int TASK_OFFSET_INTERVAL_MS = 60_000;

    private static final ClientWarnings LOG = new ClientWarnings(HeartbeatFilter.class);

    private final NativeSupport broker;
    private final ChangedTopologyHandler changes;
    private final QuickStart quickStart;
    private final RestartDetector restarts;
    private final PushDecision decision;
    private final HeartbeatListener listener;

    HeartbeatFilter(
            TopologyDescriptionFilters cluster,
            NativeSupport broker,
            AcceptedMembers members,
            ChangedTopologyHandler changes,
            HeartbeatListener listener) {
        this.broker = broker;
        this.quickStart = new QuickStart(cluster::nanoTime);
        this.listener = listener;
        this.changes = changes;
        this.restarts = new RestartDetector(cluster, broker);
        this.decision = new PushDecision(cluster, broker, members, restarts);
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public Optional<ApiVersionRange> offer(BrokerApis broker) {
        return BrokerVersions.offer(broker, apiKey(), 1);
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        return call.connection().brokerApis().thenCompose(apis -> {
            Exchange exchange = new Exchange(call, heartbeat -> forward(heartbeat, call, apis));
            return changes.heartbeat(request, exchange)
                    .map(response -> response.thenCompose(result -> finish(result, exchange)))
                    .orElseGet(() -> restarts.beforeHeartbeat(request, call, apis)
                            .thenCompose(emptyAt -> holdOrForward(request, emptyAt, exchange)))
                    .thenApply(quickStart::apply);
        });
    }

    /** Holds back the join of a new instance that must be reviewed. A broker with a plugin keeps the descriptions. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> holdOrForward(
            StreamsGroupHeartbeatRequestData request, OptionalLong emptyAt, Exchange exchange) {
        if (!changes.needsReview(request, exchange.call())) {
            return handle(request, emptyAt, exchange);
        }
        return broker.server(exchange.call(), request.groupId())
                .thenCompose(server -> server == NativeSupport.Server.BROKER
                        ? handle(request, emptyAt, exchange)
                        : changes.hold(request, emptyAt, exchange)
                                .thenCompose(held -> held.map(result -> finish(result, exchange))
                                        .orElseGet(() -> handle(request, emptyAt, exchange))));
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, OptionalLong emptyAt, Exchange exchange) {
        return exchange.broker().send(request).thenCompose(response -> {
            if (ChangedTopologyHandler.isRejected(request, response)) {
                return changes.rejected(request, response, exchange).thenCompose(result -> finish(result, exchange));
            }
            if (response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
                return changes.groupNotFound(request, response, exchange)
                        .thenCompose(corrected -> requestPush(request, corrected, emptyAt, exchange));
            }
            return requestPush(request, response, emptyAt, exchange);
        });
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> finish(HeartbeatResult result, Exchange exchange) {
        if (result.afterHandover()) {
            quickStart.begin();
        }
        return result.join()
                .map(join -> requestPush(join, result.response(), result.emptyAt(), exchange))
                .orElseGet(() -> CompletableFuture.completedFuture(result.response()));
    }

    /** Returns the response, in which the member is asked for its description if a push is required. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> requestPush(
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            OptionalLong emptyAt,
            Exchange exchange) {
        return CompletableFuture.completedFuture(response)
                .thenCompose(each -> decision.afterHeartbeat(request, each, emptyAt, exchange.call()))
                .handle((decided, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                exchange.call(),
                                () -> "Could not decide whether to request a topology description from member "
                                        + LogText.quoted(request.memberId()) + " of group "
                                        + LogText.quoted(request.groupId())
                                        + ". Did not request it: " + LogText.quoted(failure.toString()));
                    }
                    return response;
                });
    }

    /** Sends a heartbeat to the broker, in a version that the broker supports. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> forward(
            StreamsGroupHeartbeatRequestData request, Call call, BrokerApis apis) {
        short version = BrokerVersions.newest(apis, apiKey(), call.version());
        boolean isConverted = version != call.version();
        if (isConverted) {
            toOlder(request);
        }
        return call.<StreamsGroupHeartbeatResponseData>sendToBroker(request, version)
                .thenApply(response -> {
                    listener.heartbeatCompleted(request, response, call);
                    return isConverted ? toNewer(response) : response;
                });
    }

    /** Removes the fields that a client sends because v1 was advertised, and that brokers with only v0 reject. */
    private static void toOlder(StreamsGroupHeartbeatRequestData request) {
        request.setTaskOffsets(null).setTaskEndOffsets(null);
        // All releases reject a join with warm-up tasks.
        if (request.memberEpoch() != 0 && request.warmupTasks() != null) {
            // Not null, because these brokers require either all three kinds of tasks or none.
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
