package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.group.Instance;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.LoggerFactory;

/**
 * Decides which members wait in the proxy instead of joining their group, and handles their requests. These are members
 * of a new instance, whose version is not known yet, and members that the broker rejects because the topology changed.
 * They get successful responses without tasks until {@link Admission} has decided. Used only on event loops.
 */
public final class ChangedTopologyHandler {

    /**
     * The broker's message for a changed topology. Other invalid requests have the same error code. Brokers that
     * support changes will not send this message, so their groups will never be reset.
     */
    private static final String REJECTION = "Topology updates are not supported yet.";

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(ChangedTopologyHandler.class), Duration.ofMinutes(1));

    private final RollingDeployments deployments;
    private final GroupRegistry registry;
    private final ChangeReviewer reviewer;
    private final Admission admission;
    private final HeapShare heap;

    /**
     * Creates a handler.
     *
     * @param service the plugin, which has the description of the running version
     * @param heap the heap share for decoded joins and for comparisons
     */
    public ChangedTopologyHandler(
            RollingDeployments deployments,
            GroupRegistry registry,
            TopologyDescriptionService service,
            HeapShare heap) {
        this.deployments = deployments;
        this.registry = registry;
        this.reviewer = new ChangeReviewer(service, registry, heap);
        this.admission = new Admission(deployments, reviewer, new Rejections(deployments, service));
        this.heap = heap;
    }

    /** Returns whether the broker has rejected a join because the group has a different topology. */
    public static boolean isRejected(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        return response.errorCode() == Errors.INVALID_REQUEST.code()
                && request.topology() != null
                && REJECTION.equals(response.errorMessage());
    }

    /** Returns whether this is the join of a new instance in a group whose versions are reviewed. */
    public boolean needsReview(StreamsGroupHeartbeatRequestData request, Call call) {
        return request.memberEpoch() == 0
                && request.topology() != null
                && call.version() >= 1
                && !request.memberId().isBlank()
                && deployments.isEnabled(request.groupId())
                && (deployments.isWaiting(request.groupId(), request.memberId()) || !isAdmitted(request, call));
    }

    private boolean isAdmitted(StreamsGroupHeartbeatRequestData join, Call call) {
        return registry.knownInstance(join, call.context().clientId())
                .filter(Instance::isAdmitted)
                .isPresent();
    }

    /**
     * Holds back a join that {@link #needsReview}. The broker only compares topics, so it would accept versions that
     * corrupt each other's state.
     *
     * @param emptyAt the time at which the group had no members, if the application has restarted
     * @return empty if there is nothing to compare with, or if the member cannot wait; the join must then be sent to
     *     the broker
     */
    public CompletableFuture<Optional<HeartbeatResult>> hold(
            StreamsGroupHeartbeatRequestData join, OptionalLong emptyAt, Exchange exchange) {
        return reviewer.mayHaveDescription(join.groupId(), Objects.requireNonNull(join.topology()), exchange.call())
                .thenCompose(mayHave -> mayHave || deployments.isWaiting(join.groupId(), join.memberId())
                        ? holdIfAuthorized(join, emptyAt, exchange)
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    private CompletableFuture<Optional<HeartbeatResult>> holdIfAuthorized(
            StreamsGroupHeartbeatRequestData join, OptionalLong emptyAt, Exchange exchange) {
        return GroupQueries.checkReadAccess(exchange.call(), join.groupId()).thenCompose(error -> {
            if (error != Errors.NONE) {
                return CompletableFuture.completedFuture(
                        Optional.of(HeartbeatResult.error(join.memberId(), error, null)));
            }
            return add(join, emptyAt, exchange.call())
                    .map(member -> admission.heartbeat(member, exchange).thenApply(Optional::of))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        });
    }

    /** Handles a join that the broker has rejected because of its topology. */
    public CompletableFuture<HeartbeatResult> rejected(
            StreamsGroupHeartbeatRequestData join, StreamsGroupHeartbeatResponseData rejection, Exchange exchange) {
        if (!deployments.isEnabled(join.groupId())) {
            String group = LogText.quoted(join.groupId());
            log.warn(
                    group,
                    "The broker rejected a new version of application {}, because its topology changed. The instance"
                            + " stops. To deploy changed topologies under the same application id, set {} to"
                            + " allow-safe.",
                    group,
                    TopologyChangeSettings.CHANGES_NAME);
            return CompletableFuture.completedFuture(HeartbeatResult.of(rejection));
        }
        Optional<WaitingMember> member = add(join, OptionalLong.empty(), exchange.call());
        member.ifPresent(added -> added.candidate().rejectedByBroker());
        return member.map(added -> admission.heartbeat(added, exchange))
                .orElseGet(() -> CompletableFuture.completedFuture(HeartbeatResult.of(rejection)));
    }

    private Optional<WaitingMember> add(StreamsGroupHeartbeatRequestData join, OptionalLong emptyAt, Call call) {
        Instance instance = registry.instance(join, call.context().clientId());
        Optional<WaitingMember> member = deployments.add(join, instance, emptyAt, call, heap.capacity() / 2);
        if (member.isEmpty()) {
            log.warn(
                    join.groupId(),
                    "A new instance of application {} cannot wait in the proxy, because its topology or the number of"
                            + " waiting members is too large. The broker decides without a review. Raise -Xmx.",
                    LogText.quoted(join.groupId()));
        }
        return member;
    }

    /**
     * Handles a later heartbeat from a waiting client.
     *
     * @return empty if the client is not waiting; the heartbeat must then be sent to the broker
     */
    public Optional<CompletableFuture<HeartbeatResult>> heartbeat(
            StreamsGroupHeartbeatRequestData request, Exchange exchange) {
        if (request.memberEpoch() == 0) {
            return Optional.empty();
        }
        Optional<WaitingMember> member = deployments.member(request.groupId(), request.memberId());
        if (request.memberEpoch() > 0 && request.memberEpoch() != HeartbeatResult.WAITING_EPOCH) {
            // The client has joined the group through another proxy.
            member.ifPresent(deployments::remove);
            return Optional.empty();
        }
        return member.map(waiting -> heartbeat(request, waiting, exchange));
    }

    private CompletableFuture<HeartbeatResult> heartbeat(
            StreamsGroupHeartbeatRequestData request, WaitingMember member, Exchange exchange) {
        if (request.memberEpoch() < 0) {
            deployments.remove(member);
            return CompletableFuture.completedFuture(HeartbeatResult.left(request));
        }
        member.seen(deployments.nanoTime());
        return withHeapForJoin(member, () -> admission.heartbeat(member, exchange))
                .orElseGet(() -> CompletableFuture.completedFuture(admission.keepWaiting(member, false)));
    }

    /**
     * Handles the push of a waiting member. A push that was not asked for is ignored.
     *
     * @param description the pushed description; fails if the push is invalid or not permitted
     * @return a future that completes when the versions have been compared
     */
    public CompletableFuture<Void> described(
            String groupId,
            String memberId,
            CompletableFuture<StreamsGroupTopologyDescription> description,
            Call call) {
        Optional<WaitingMember> asked = deployments
                .member(groupId, memberId)
                .filter(member -> member.candidate().startReview());
        if (asked.isEmpty()) {
            return description.thenAccept(ignored -> {});
        }
        Candidate candidate = asked.get().candidate();
        return description
                .thenCompose(pushed -> withHeapForJoin(asked.get(), () -> admission.described(candidate, pushed, call))
                        .orElseThrow(() ->
                                Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("The proxy has too little memory.")))
                .whenComplete((reviewed, failure) -> {
                    if (failure == null) {
                        return;
                    }
                    if (Errors.maybeUnwrapException(failure) instanceof RetriableException) {
                        candidate.askAgain();
                    } else {
                        candidate.cannotDescribe(memberId, deployments.nanoTime());
                    }
                });
    }

    /**
     * Runs a step that decodes the member's join, which can be much larger than the request that caused the step.
     *
     * @return empty if there is too little heap; a later heartbeat then repeats the step
     */
    private <T> Optional<CompletableFuture<T>> withHeapForJoin(
            WaitingMember member, Supplier<CompletableFuture<T>> step) {
        if (!heap.tryAcquire(member.decodedBytes())) {
            return Optional.empty();
        }
        return Optional.of(CompletableFuture.completedFuture(step)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> heap.release(member.decodedBytes())));
    }

    /**
     * Corrects the response that the group does not exist, which stops the client, where the proxy has caused it. That
     * is the case for a member of the previous version that sent no heartbeats while its group was reset, and for a
     * waiting member that the proxy has forgotten. An unknown member joins again instead.
     */
    public CompletableFuture<StreamsGroupHeartbeatResponseData> groupNotFound(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response, Exchange exchange) {
        if (request.memberEpoch() == HeartbeatResult.WAITING_EPOCH) {
            return CompletableFuture.completedFuture(unknownMember(response, "The member was waiting in the proxy."));
        }
        if (!deployments.isEnabled(request.groupId())) {
            return CompletableFuture.completedFuture(response);
        }
        return GroupQueries.isReset(exchange.call(), request.groupId())
                .thenCompose(isReset -> isReset
                        ? CompletableFuture.completedFuture(
                                unknownMember(response, "The group was reset for a new version of the application."))
                        // A new version may have joined since.
                        : exchange.broker().send(request));
    }

    private static StreamsGroupHeartbeatResponseData unknownMember(
            StreamsGroupHeartbeatResponseData response, String message) {
        return response.setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()).setErrorMessage(message);
    }
}
