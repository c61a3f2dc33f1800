package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.OversizedRequest;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.deploy.ChangedTopologyHandler;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/** Handles pushes of topology descriptions, which brokers before 4.4 do not support, and passes them to the plugin. */
final class DescriptionUpdateFilter
        implements Filter<
                StreamsGroupTopologyDescriptionUpdateRequestData, StreamsGroupTopologyDescriptionUpdateResponseData> {

    private static final ClientWarnings LOG = new ClientWarnings(DescriptionUpdateFilter.class);

    private final TopologyDescriptionFilters cluster;
    private final ClientConnection connection;
    private final NativeSupport broker;
    private final AcceptedMembers members;
    private final PushChecks checks;
    private final ChangedTopologyHandler changes;
    private CompletableFuture<?> pendingPushes = CompletableFuture.completedFuture(null);

    DescriptionUpdateFilter(
            TopologyDescriptionFilters cluster,
            ClientConnection connection,
            NativeSupport broker,
            AcceptedMembers members,
            ChangedTopologyHandler changes) {
        this.cluster = cluster;
        this.connection = connection;
        this.broker = broker;
        this.members = members;
        this.checks = new PushChecks(cluster, members);
        this.changes = changes;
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
     * Returns a future that completes when all pushes of this connection have ended. It never fails. A broker processes
     * the requests of a connection in order, so a later request must see the results of these pushes.
     */
    CompletableFuture<?> pendingPushes() {
        return pendingPushes;
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        String groupId = request.groupId();
        if (cluster.deployments().isWaiting(groupId, request.memberId())) {
            return review(request, call);
        }
        CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> response = broker.server(call, groupId)
                .thenCompose(server -> server == NativeSupport.Server.PROXY
                        ? serve(request, call)
                        : call.sendToBroker(request, call.version()));
        pendingPushes = CompletableFuture.allOf(pendingPushes, response).handle((done, failure) -> null);
        return response;
    }

    /**
     * Handles the description of a member that is waiting to join. It is not stored, because that version may never
     * run.
     */
    private CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> review(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        PushHeader push = PushHeader.of(request);
        return changes.described(
                        push.groupId(),
                        push.memberId(),
                        checks.checkRequest(push, call).thenApply(allowed -> detachDescription(request)),
                        call)
                .handle((reviewed, failure) -> failure == null
                        ? new StreamsGroupTopologyDescriptionUpdateResponseData()
                        : errorResponse(push, errorOf(failure), failure, call));
    }

    private CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> serve(
            StreamsGroupTopologyDescriptionUpdateRequestData request, Call call) {
        cluster.listener().pushReceived();
        PushHeader push = PushHeader.of(request);
        return checks.check(push, call)
                .thenCompose(topology -> {
                    // The size is unknown after the description has been detached.
                    int bytes = push.descriptionBytes().getAsInt();
                    return store(request, topology, call).thenApply(stored -> bytes);
                })
                .handle((bytes, failure) -> failure == null ? accept(push, bytes) : reject(push, failure, call));
    }

    /** Converts the description and removes it from the request, which stays in the heap until the response is sent. */
    private static StreamsGroupTopologyDescription detachDescription(
            StreamsGroupTopologyDescriptionUpdateRequestData request) {
        TopologyDescription pushed = request.topologyDescription();
        request.setTopologyDescription(new TopologyDescription());
        return DescriptionCodec.decode(pushed);
    }

    private CompletableFuture<Void> store(
            StreamsGroupTopologyDescriptionUpdateRequestData request, TopologyVersion topology, Call call) {
        StreamsGroupTopologyDescription description = detachDescription(request);
        MemberContext context = new MemberContext(call.context(), request.memberId(), topology);
        if (!cluster.groups().isRepetitionDue(topology.groupId())) {
            boolean isOfNewInstance = members.find(topology.groupId(), request.memberId())
                    .flatMap(AcceptedMembers.MemberState::instance)
                    .filter(Instance::answer)
                    .isPresent();
            return isOfNewInstance
                    ? replace(context, topology, description)
                    : cluster.plugin().setTopology(context, topology, description);
        }
        return cluster.plugin().refreshTopology(context, topology, description).whenComplete((stored, failure) -> {
            if (failure == null || isPermanent(Errors.maybeUnwrapException(failure))) {
                cluster.groups().repeated(topology.groupId());
            }
        });
    }

    /** Stores the description of a new instance if it differs. If that fails for now, the group is asked again. */
    private CompletableFuture<Void> replace(
            MemberContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        return cluster.plugin().refreshTopology(context, topology, description).whenComplete((stored, failure) -> {
            if (failure != null && !isPermanent(Errors.maybeUnwrapException(failure))) {
                cluster.groups().repeatPush(topology.groupId(), cluster.nanoTime());
            }
        });
    }

    /** Returns whether the plugin would reject the same description again. */
    private static boolean isPermanent(Throwable failure) {
        return failure instanceof InvalidRequestException
                || failure.getCause() instanceof TopologyDescriptionTooLargeException;
    }

    /**
     * Returns the size above which a request cannot contain an acceptable description, even if all ids have the maximum
     * length.
     */
    @Override
    public int maxRequestBytes() {
        int maxBytes = cluster.settings().maxBytes();
        boolean proxyServes = connection
                .knownBrokerApis()
                .map(apis -> broker.knownServer(apis) == NativeSupport.Server.PROXY)
                .orElse(true);
        return maxBytes <= 0 || !proxyServes
                ? Integer.MAX_VALUE
                : (int) Math.min(Integer.MAX_VALUE, (long) maxBytes + PushHeader.MAX_OTHER_BYTES);
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handleOversized(
            OversizedRequest request, Call call) {
        cluster.listener().pushReceived();
        PushHeader push;
        try {
            push = PushHeader.of(request);
        } catch (InvalidRequestException e) {
            return CompletableFuture.completedFuture(reject(new PushHeader("", "", 0, () -> 0), e, call));
        }
        ApiException tooLarge = Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(
                "The request of " + request.frameBytes() + " bytes is larger than the proxy accepts.");
        return checks.checkRequest(push, call)
                .handle((allowed, failure) -> reject(push, failure == null ? tooLarge : failure, call));
    }

    private StreamsGroupTopologyDescriptionUpdateResponseData accept(PushHeader push, int descriptionBytes) {
        cluster.groups().pushed(push.groupId(), Optional.empty());
        cluster.groups().setDescriptionBytes(push.groupId(), descriptionBytes);
        cluster.listener().pushStored();
        return new StreamsGroupTopologyDescriptionUpdateResponseData();
    }

    private StreamsGroupTopologyDescriptionUpdateResponseData reject(PushHeader push, Throwable failure, Call call) {
        ApiError error = errorOf(failure);
        // The other errors say nothing about the group, because the client may not be a member.
        if (error.error() == Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED) {
            cluster.groups().pushed(push.groupId(), Optional.of(error.messageWithFallback()));
        }
        return errorResponse(push, error, failure, call);
    }

    private static ApiError errorOf(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        return cause instanceof ApiException
                ? ApiError.fromThrowable(cause)
                : new ApiError(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, "Internal error. See the proxy log.");
    }

    private StreamsGroupTopologyDescriptionUpdateResponseData errorResponse(
            PushHeader push, ApiError error, Throwable failure, Call call) {
        LOG.warn(
                call,
                () -> "Topology description " + push + " was rejected with " + error.error() + ": "
                        + LogText.quoted(String.valueOf(
                                Errors.maybeUnwrapException(failure).getMessage())));
        cluster.listener().pushRejected(error.error());
        return new StreamsGroupTopologyDescriptionUpdateResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
