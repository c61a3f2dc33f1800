package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.OversizedRequest;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.description.plugin.PushFailedException;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Handles StreamsGroupTopologyDescriptionUpdate, the request with which a Streams client pushes its topology
 * description (KIP-1331). The filter checks the request and passes the description to the proxy's description store or
 * plugin. If the broker serves descriptions itself, the request is forwarded instead.
 */
final class DescriptionUpdateFilter
        implements Filter<
                StreamsGroupTopologyDescriptionUpdateRequestData, StreamsGroupTopologyDescriptionUpdateResponseData> {

    private final TopologyDescriptionFilters descriptions;
    private final ClientConnection connection;
    private final NativeSupport nativeSupport;
    private final PushChecks checks;
    private final PushOutcomes outcomes;
    private CompletableFuture<?> pendingPushes = CompletableFuture.completedFuture(null);

    DescriptionUpdateFilter(
            TopologyDescriptionFilters descriptions, ClientConnection connection, NativeSupport nativeSupport) {
        this.descriptions = descriptions;
        this.connection = connection;
        this.nativeSupport = nativeSupport;
        this.checks = new PushChecks(descriptions);
        this.outcomes = new PushOutcomes(descriptions);
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;
    }

    @Override
    public Optional<ApiVersionRange> offer(BrokerApis broker) {
        ApiVersionRange supported = ApiVersionRange.supported(apiKey());
        Optional<ApiVersionRange> range = broker.range(apiKey());
        if (range.isPresent()) {
            return range.get().intersect(supported);
        }
        return broker.range(ApiKeys.STREAMS_GROUP_HEARTBEAT).map(any -> supported);
    }

    /**
     * Returns a future that completes when all description pushes on this connection have ended. The future never
     * fails. A later request waits for it in order to see the pushed descriptions, as it would with a broker, which
     * processes the requests of a connection in order.
     */
    CompletableFuture<?> pendingPushes() {
        return pendingPushes;
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        String groupId = request.groupId();
        CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> response = nativeSupport
                .server(call, groupId)
                .thenCompose(
                        server -> server == NativeSupport.Server.PROXY ? serve(request, call) : forward(request, call));
        pendingPushes = CompletableFuture.allOf(pendingPushes, response).handle((done, failure) -> null);
        return response;
    }

    private CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> serve(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        descriptions.listener().pushReceived();
        PushHeader push = PushHeader.of(request);
        CompletableFuture<TopologyVersion> checked = checks.check(push, call);
        return checked.thenCompose(topology -> descriptions.store(push, topology, detachDescription(request), call))
                .handle((stored, failure) -> {
                    if (failure == null) {
                        return outcomes.stored(push);
                    }
                    return checked.isCompletedExceptionally()
                            ? outcomes.failedCheck(push, failure, call)
                            : outcomes.notStored(push, failure, call);
                });
    }

    private CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> forward(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        PushHeader push = PushHeader.of(request);
        return call.<StreamsGroupTopologyDescriptionUpdateResponseData>proceed(request)
                .thenApply(response -> outcomes.answeredByBroker(push, response, call));
    }

    /**
     * Decodes the description and removes it from the request. This frees heap, because the request is kept until the
     * response is sent.
     */
    static StreamsGroupTopologyDescription detachDescription(StreamsGroupTopologyDescriptionUpdateRequestData request) {
        TopologyDescription pushed = request.topologyDescription();
        request.setTopologyDescription(new TopologyDescription());
        return DescriptionCodec.decode(pushed);
    }

    @Override
    public int maxRequestBytes() {

        boolean proxyServes = connection
                .knownBrokerApis()
                .map(apis -> nativeSupport.knownServer(apis) == NativeSupport.Server.PROXY)
                .orElse(true);
        return proxyServes ? PushSizeCheck.maxRequestBytes(descriptions.settings()) : Integer.MAX_VALUE;
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handleOversized(
            OversizedRequest request, Call call) {
        descriptions.listener().pushReceived();
        PushHeader push;
        try {
            push = PushHeader.of(request);
        } catch (InvalidRequestException e) {
            return CompletableFuture.completedFuture(outcomes.failedCheck(new PushHeader("", "", 0, () -> 0), e, call));
        }
        ApiException tooLarge =
                new PushFailedException(PushFailedException.Reason.TOO_LARGE, request.problem(maxRequestBytes()));
        return checks.checkRequest(push, call)
                .handle((allowed, failure) -> outcomes.failedCheck(push, failure == null ? tooLarge : failure, call));
    }
}
