package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.NativeSupport;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.push.PushReason;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.Instances;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/**
 * The StreamsGroupHeartbeat filter that holds back the joins of new application versions, and answers the heartbeats of
 * these waiting members in place of the broker. A member waits in two cases: its instance is new and has not been
 * reviewed (compared with the running version) yet, or the broker rejects its join because the topology or the group
 * protocol has changed. A waiting member gets successful responses without tasks, until {@link Admission} lets it join
 * or rejects it.
 */
final class DeploymentFilter implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DeploymentFilter.class), Duration.ofMinutes(1));

    private final RollingDeployments deployments;
    private final TopologyDescriptionFilters descriptions;
    private final Instances instances;
    private final NativeSupport nativeSupport;
    private final PreviousDescriptions previous;
    private final Admission admission;
    private final RejectedJoins rejectedJoins;
    private final UnreviewedJoins unreviewed;
    private final HeartbeatSpeedup heartbeatSpeedup;

    DeploymentFilter(
            RollingDeployments deployments,
            TopologyDescriptionFilters descriptions,
            PreviousDescriptions previous,
            Admission admission,
            RejectedJoins rejectedJoins,
            UnreviewedJoins unreviewed) {
        this.deployments = deployments;
        this.descriptions = descriptions;
        this.instances = descriptions.groups().instances();
        this.nativeSupport = descriptions.nativeSupport();
        this.previous = previous;
        this.admission = admission;
        this.rejectedJoins = rejectedJoins;
        this.unreviewed = unreviewed;
        this.heartbeatSpeedup = new HeartbeatSpeedup(deployments::nanoTime);
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        return waitingMember(request)
                .map(member -> heartbeat(request, member, call))
                .orElseGet(() -> needsReview(request, call) ? holdIfComparable(request, call) : forward(request, call))
                .thenApply(heartbeatSpeedup::apply);
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> forward(
            StreamsGroupHeartbeatRequestData request, Call call) {
        boolean isJoin = request.topology() != null;
        if (isJoin && deployments.isEnabled(request.groupId())) {
            return forwardJoin(request, call);
        }
        return call.<StreamsGroupHeartbeatResponseData>proceed(request).thenCompose(response -> {
            if (isJoin) {
                passReview(request, response, call);
                rejectedJoins.log(
                        request.groupId(),
                        Objects.requireNonNull(request.topology()).subtopologies(),
                        response);
            }
            return !isJoin && response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                    ? groupNotFound(request, response, call)
                    : CompletableFuture.completedFuture(response);
        });
    }

    /** Forwards a join in a group that allows changes. Its instance has passed the review, or cannot get one. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> forwardJoin(
            StreamsGroupHeartbeatRequestData join, Call call) {
        instances.find(join, call.context().clientId()).ifPresent(instance -> deployments.tagVersion(join, instance));
        CompletableFuture<Boolean> needsNoReview = hasPassedReview(join, call)
                ? CompletableFuture.completedFuture(true)
                : admission
                        .groupBeforeJoin(join.groupId(), Objects.requireNonNull(join.topology()), call)
                        .handle((group, failure) -> failure == null && group.isNewApplication());
        return needsNoReview.thenCompose(isSafe -> JoinResult.send(join, call).thenCompose(result -> {
            if (passReview(join, result.response(), call) && !isSafe) {
                unreviewed.add(
                        join.groupId(),
                        instances.of(join, call.context().clientId()),
                        Objects.requireNonNullElse(join.processId(), ""),
                        UnreviewedJoins.Cause.NO_DESCRIPTION);
            }
            return result.isRejected()
                    ? rejected(join, result.response(), call)
                    : CompletableFuture.completedFuture(result.response());
        }));
    }

    /** Records an accepted join. Returns whether it is the first of its instance. */
    private boolean passReview(
            StreamsGroupHeartbeatRequestData join, StreamsGroupHeartbeatResponseData response, Call call) {
        return response.errorCode() == Errors.NONE.code()
                && instances.of(join, call.context().clientId()).passReview();
    }

    /** Returns whether this is the join of a new instance in a group whose versions are reviewed. */
    private boolean needsReview(StreamsGroupHeartbeatRequestData request, Call call) {
        return request.memberEpoch() == 0
                && request.topology() != null
                && call.version() >= 1
                && !request.memberId().isBlank()
                && deployments.isEnabled(request.groupId())
                && (deployments.isWaiting(request.groupId(), request.memberId()) || !hasPassedReview(request, call));
    }

    private boolean hasPassedReview(StreamsGroupHeartbeatRequestData join, Call call) {
        return instances
                .find(join, call.context().clientId())
                .filter(Instance::hasPassedReview)
                .isPresent();
    }

    /**
     * Holds back the join of a new instance to learn its version. The broker only compares topics, so it would accept
     * versions that corrupt each other's state. With {@code allow}, that is only worth the delay if there is a
     * description to compare it with. The join is also forwarded if the proxy leaves descriptions to the
     * broker.
     */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> holdIfComparable(
            StreamsGroupHeartbeatRequestData join, Call call) {
        String groupId = join.groupId();
        if (deployments.allowed(groupId) == TopologyChanges.ALLOW_SAFE) {
            return hold(join, call);
        }
        return nativeSupport.server(call, groupId).thenCompose(server -> {
            if (descriptions.staysOut(server)) {
                return forward(join, call);
            }
            if (deployments.isWaiting(groupId, join.memberId())) {
                return hold(join, call);
            }
            return previous.mayHaveDescription(groupId, Objects.requireNonNull(join.topology()), call)
                    .thenCompose(mayHave -> mayHave ? hold(join, call) : forward(join, call));
        });
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> hold(
            StreamsGroupHeartbeatRequestData join, Call call) {
        return GroupQueries.checkReadAccess(call, join.groupId())
                .thenCompose(error -> error == Errors.NONE
                        ? add(join, call).map(member -> advance(member, call)).orElseGet(() -> cannotHold(join, call))
                        : CompletableFuture.completedFuture(WaitingResponses.error(join.memberId(), error, null)));
    }

    /** Handles a join for which the proxy has no room. With {@code allow-safe}, the client must repeat it. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> cannotHold(
            StreamsGroupHeartbeatRequestData join, Call call) {
        return deployments.allowed(join.groupId()) == TopologyChanges.ALLOW_SAFE
                ? CompletableFuture.completedFuture(WaitingResponses.error(
                        join.memberId(),
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        "The proxy has too little memory to review this instance."))
                : forward(join, call);
    }

    /** Handles a join that the broker has rejected because of the running version. */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> rejected(
            StreamsGroupHeartbeatRequestData join, StreamsGroupHeartbeatResponseData rejection, Call call) {
        Optional<WaitingMember> member = add(join, call);
        if (member.isEmpty()) {
            return CompletableFuture.completedFuture(rejection);
        }
        member.get().candidate().rejectedByBroker();
        return advance(member.get(), call);
    }

    private Optional<WaitingMember> add(StreamsGroupHeartbeatRequestData join, Call call) {
        Instance instance = instances.of(join, call.context().clientId());
        Optional<WaitingMember> member = deployments.add(join, instance, call);
        if (member.isEmpty()) {
            log.warn(
                    join.groupId(),
                    "A new instance of application {} cannot wait in the proxy, because its topology or the number of"
                            + " waiting members is too large. It cannot be reviewed. Raise -Xmx.",
                    LogText.quoted(join.groupId()));
        }
        return member;
    }

    /** Returns the waiting member that has sent this heartbeat. Empty for a join, and if the member is not waiting. */
    private Optional<WaitingMember> waitingMember(StreamsGroupHeartbeatRequestData request) {
        if (request.memberEpoch() == 0) {
            return Optional.empty();
        }
        Optional<WaitingMember> member = deployments.member(request.groupId(), request.memberId());
        if (request.memberEpoch() > 0 && request.memberEpoch() != WaitingResponses.WAITING_EPOCH) {
            // The client has joined the group through another proxy.
            member.ifPresent(deployments::remove);
            return Optional.empty();
        }
        return member;
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> heartbeat(
            StreamsGroupHeartbeatRequestData request, WaitingMember member, Call call) {
        if (request.memberEpoch() < 0) {
            deployments.remove(member);
            return CompletableFuture.completedFuture(WaitingResponses.left(request));
        }
        member.seen(deployments.nanoTime());
        return member.tryReserveJoin(call)
                ? advance(member, call)
                : CompletableFuture.completedFuture(admission.keepWaiting(member, false));
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> advance(WaitingMember member, Call call) {
        return admission.heartbeat(member, call).thenCompose(response -> {
            boolean waits = response.memberEpoch() == WaitingResponses.WAITING_EPOCH;
            if (waits && response.topologyDescriptionRequired()) {
                descriptions.pushRequested(PushReason.REVIEW, member.candidate().groupId(), call);
            }
            boolean hasJoined = response.errorCode() == Errors.NONE.code() && !waits;
            if (hasJoined && member.candidate().hasWaitedForHandover()) {
                heartbeatSpeedup.begin();
            }
            return waits && member.candidate().isRunning()
                    ? RunningEndpoints.addTo(response, member, call, deployments.nanoTime())
                    : CompletableFuture.completedFuture(response);
        });
    }

    /**
     * Replaces GROUP_ID_NOT_FOUND, which stops the client, with UNKNOWN_MEMBER_ID, which makes it join again. The error
     * is only replaced in the two cases in which the proxy has caused it. Either the proxy has reset the group while a
     * member of the previous version sent no heartbeats, or the proxy has forgotten a waiting member.
     */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> groupNotFound(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response, Call call) {
        if (request.memberEpoch() == WaitingResponses.WAITING_EPOCH) {
            return CompletableFuture.completedFuture(unknownMember(response, "The member was waiting in the proxy."));
        }
        if (!deployments.isEnabled(request.groupId())) {
            return CompletableFuture.completedFuture(response);
        }
        return GroupQueries.isReset(call, request.groupId())
                .thenCompose(isReset -> isReset
                        ? CompletableFuture.completedFuture(
                                unknownMember(response, "The group was reset for a new version of the application."))
                        // A new version may have joined since.
                        : call.proceed(request));
    }

    private static StreamsGroupHeartbeatResponseData unknownMember(
            StreamsGroupHeartbeatResponseData response, String message) {
        return response.setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()).setErrorMessage(message);
    }
}
