package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.deploy.HandoverSteps.Outcome;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.support.Failures;
import dev.topoxy.filters.topology.DescriptionDigest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides at each heartbeat what happens to a group member whose join the proxy holds back during a deployment. This
 * class first asks the member's application instance for its topology description. A <em>review</em> then compares that
 * description with the running version. Depending on the result, this class rejects the member, sends its join to the
 * broker, or lets it wait until the running version has stopped. Used only on event loops.
 *
 * <p>The state is in {@link WaitingInstance} and {@link NewVersion}. These invariants hold:
 *
 * <ul>
 *   <li>A failed step does not fail the heartbeat, because an error would stop the client. The member waits, and its
 *       next heartbeat tries again.
 *   <li>An instance whose version runs in the group may join, whatever the description store says.
 *   <li>A review only rejects an instance that is known to run a different version ({@link WaitingInstance#isChanged}).
 *   <li>With {@code allow-safe}, an instance that sends a description only joins after it has been compared with the
 *       stored version, and with each version that members are known to run. Until that is possible, it waits.
 *   <li>If committed offsets have expired while the group was empty, they are restored before the client learns that
 *       its join was accepted.
 * </ul>
 *
 * <p>Example: version 2 reads one more topic than the running version 1. The proxy answers the join of version 2 with a
 * request for the description, and the review allows the change. At the next heartbeat, the proxy sends the join to the
 * broker, which rejects it because the topics differ. The member then sends a heartbeat every 500 ms, and each
 * heartbeat runs {@link HandoverSteps}. The member joins when version 1 has left, or is rejected after 30 minutes by
 * default.
 */
final class Admission {

    private static final String TOO_MANY_VERSIONS = "Too many other versions are waiting. Stop them first.";

    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Admission.class), Duration.ofSeconds(10));
    private final RollingDeployments deployments;
    private final PreviousDescriptions previous;
    private final TopicContents contents;
    private final ChangeReviewer reviewer;
    private final Rejections rejections;
    private final UnreviewedJoins unreviewed;

    Admission(
            RollingDeployments deployments,
            PreviousDescriptions previous,
            TopicContents contents,
            ChangeReviewer reviewer,
            Rejections rejections,
            UnreviewedJoins unreviewed) {
        this.deployments = deployments;
        this.previous = previous;
        this.contents = contents;
        this.reviewer = reviewer;
        this.rejections = rejections;
        this.unreviewed = unreviewed;
    }

    /** Handles a heartbeat or join. If a step fails, the member continues to wait: an error would stop the client. */
    CompletableFuture<StreamsGroupHeartbeatResponseData> heartbeat(WaitingMember member, Call call) {
        String groupId = member.candidate().groupId();
        return advance(member, call).exceptionally(failure -> {
            Throwable cause = Failures.unwrap(failure);
            if (cause instanceof ReviewUnavailableException unavailable) {
                member.candidate().waitsFor(unavailable.reason());
            }
            String error = cause.toString();
            log.warn(
                    groupId,
                    "A new instance of application {} continues to wait after an error: {}",
                    LogText.quoted(groupId),
                    error);
            member.candidate().version().ifPresent(version -> version.handover().turnEnded(Optional.of(error)));
            return keepWaiting(member, false);
        });
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> advance(WaitingMember member, Call call) {
        WaitingInstance candidate = member.candidate();
        TopologyChanges allowed = deployments.allowed(candidate.groupId());
        if (allowed == TopologyChanges.REJECT) {
            // topology.changes has been set to reject while the member waited, so the broker decides about the join.
            deployments.remove(member);
            StreamsGroupHeartbeatRequestData join = member.join();
            return call.<StreamsGroupHeartbeatResponseData>proceed(join)
                    .thenCompose(response -> respond(member, join, response, call));
        }
        Optional<String> pushRejection = candidate.pushRejection();
        if (pushRejection.isPresent() && allowed == TopologyChanges.ALLOW_SAFE) {
            return CompletableFuture.completedFuture(rejections.cannotReview(member, pushRejection.get()));
        }
        if (candidate
                .decision()
                .filter(decision -> decision.allowed() != allowed)
                .isPresent()) {
            candidate.startOver(deployments.nanoTime());
        }
        Optional<ReviewDecision> decision = candidate.decision();
        if (decision.isPresent()) {
            return follow(decision.get(), member, call);
        }
        return switch (nextStep(member)) {
            case ASK -> CompletableFuture.completedFuture(keepWaiting(member, true));
            case WAIT -> CompletableFuture.completedFuture(keepWaiting(member, false));
            case SKIP -> candidate.isChanged() ? reviewTopics(member, call) : joinOrAdvance(member, call);
        };
    }

    private WaitingInstance.Step nextStep(WaitingMember member) {
        WaitingInstance candidate = member.candidate();
        return candidate.nextStep(member.id(), deployments.allowed(candidate.groupId()), deployments.nanoTime());
    }

    /**
     * Reviews the description that a member has pushed.
     *
     * @return a future that completes when the member's next heartbeat can use the result
     */
    CompletableFuture<Void> described(
            WaitingInstance candidate, StreamsGroupTopologyDescription description, Call call) {
        String digest = DescriptionDigest.of(description);
        if (allowsOnlySafeChanges(candidate)) {
            previous.requireStorable(description);
        }
        return groupBeforeJoin(candidate.groupId(), candidate.topology(), call)
                .thenCompose(group -> candidate.compareWithMembers(digest, group, deployments.nanoTime())
                        ? compareWithStore(candidate, description, digest, group, call)
                        : CompletableFuture.<Void>completedFuture(null))
                .exceptionallyCompose(failure -> {
                    if (!(Failures.unwrap(failure) instanceof ReviewUnavailableException unavailable)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    if (unavailable.reason() == WaitReason.DESCRIPTION_STORE) {
                        withoutStore(candidate);
                    } else {
                        candidate.awaitRunningDescription(deployments.nanoTime());
                        logWaitForDescription(candidate);
                    }
                    return CompletableFuture.completedFuture(null);
                });
    }

    CompletableFuture<GroupBeforeJoin> groupBeforeJoin(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, Call call) {
        return GroupBeforeJoin.ask(groupId, joining, contents, call);
    }

    private CompletableFuture<Void> compareWithStore(
            WaitingInstance candidate,
            StreamsGroupTopologyDescription description,
            String digest,
            GroupBeforeJoin group,
            Call call) {
        RunningVersions running = group.running();
        if (allowsOnlySafeChanges(candidate)) {
            previous.requireLatestVersions(candidate.groupId());
        }
        return previous.storedDigest(
                        deployments.allowed(candidate.groupId()),
                        candidate.groupId(),
                        candidate.topology(),
                        digest,
                        running,
                        call)
                .thenCompose(stored -> candidate.compareWithStore(digest, stored, running)
                        ? compareInFull(candidate, description, digest, group, call)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> compareInFull(
            WaitingInstance candidate,
            StreamsGroupTopologyDescription description,
            String digest,
            GroupBeforeJoin group,
            Call call) {
        return review(candidate, Optional.of(description), call).thenCompose(decision -> {
            if (decision.isEmpty()) {
                return askAgain(candidate, call);
            }
            if (allowsOnlySafeChanges(candidate) && !decision.get().ofDescriptions()) {
                requireNoAbandonedState(group);
            }
            if (!deployments.reviewed(candidate, Optional.of(digest), decision.get())) {
                throw Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(TOO_MANY_VERSIONS);
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Fails if a version that nobody knows may have left records, which the new one would take for its own state. */
    private static void requireNoAbandonedState(GroupBeforeJoin group) {
        group.abandonedState().ifPresent(reason -> {
            throw Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(reason);
        });
    }

    private void withoutStore(WaitingInstance candidate) {
        candidate.storeUnavailable(
                previous.isStoreLoading(),
                deployments.allowed(candidate.groupId()),
                deployments.now(),
                deployments.nanoTime());
        log.warn(
                candidate.groupId(),
                "Cannot review a new instance of application {}, because the description store or plugin is unavailable.{}",
                LogText.quoted(candidate.groupId()),
                allowsOnlySafeChanges(candidate)
                        ? " The instance waits. To start it without a review, set topology.changes to allow."
                        : "");
    }

    /**
     * Arranges to repeat a review that had no result. If the broker's group coordinator is available, the review had no
     * result because a classic group is rebalancing. A rebalance can take arbitrarily long, so the time limit for the
     * description starts again.
     */
    private CompletableFuture<Void> askAgain(WaitingInstance candidate, Call call) {
        return GroupQueries.checkReadAccess(call, candidate.groupId()).thenAccept(error -> {
            if (error == Errors.NONE) {
                candidate.postponeReview(deployments.nanoTime());
            } else {
                candidate.askAgain();
            }
        });
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> reviewTopics(WaitingMember member, Call call) {
        return review(member.candidate(), Optional.empty(), call).thenCompose(decision -> {
            if (decision.isEmpty()) {
                // The coordinator is loading or has moved.
                return GroupQueries.checkReadAccess(call, member.candidate().groupId())
                        .thenApply(error -> error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE
                                ? WaitingResponses.error(member.id(), error, null)
                                : keepWaiting(member, false));
            }
            return deployments.reviewed(member.candidate(), Optional.empty(), decision.get())
                    ? follow(decision.get(), member, call)
                    : CompletableFuture.completedFuture(rejections.cannotDeploy(member, TOO_MANY_VERSIONS));
        });
    }

    private CompletableFuture<Optional<ReviewDecision>> review(
            WaitingInstance candidate, Optional<StreamsGroupTopologyDescription> description, Call call) {
        String groupId = candidate.groupId();
        return reviewer.review(deployments.allowed(groupId), groupId, candidate.topology(), description, call);
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> follow(
            ReviewDecision decision, WaitingMember member, Call call) {
        WaitingInstance candidate = member.candidate();
        NewVersion version = candidate.version().orElseThrow();
        if (!decision.review().isAllowed() && candidate.isChanged()) {
            return CompletableFuture.completedFuture(rejectOrReviewAgain(decision, member));
        }
        if (!candidate.isRejectedByBroker() || version.isDeployed()) {
            return joinOrAdvance(member, call);
        }
        Handover handover = version.handover();
        if (!handover.takeTurn(deployments.nanoTime())) {
            return CompletableFuture.completedFuture(awaitHandover(member, version));
        }
        return new HandoverSteps(deployments, reviewer, member, handover, call, () -> join(member, call))
                .run(decision)
                .thenApply(outcome -> afterTurn(outcome, member, version));
    }

    private StreamsGroupHeartbeatResponseData rejectOrReviewAgain(ReviewDecision decision, WaitingMember member) {
        if (member.candidate().expectsRunningDescription(deployments.nanoTime())) {
            member.candidate().askAgain();
            return keepWaiting(member, false);
        }
        return rejections.notAllowed(member, decision);
    }

    private StreamsGroupHeartbeatResponseData afterTurn(Outcome outcome, WaitingMember member, NewVersion version) {
        version.handover().turnEnded(Optional.empty());
        if (outcome instanceof HandoverSteps.Wait) {
            return awaitHandover(member, version);
        }
        version.handover().passTurn();
        if (outcome instanceof HandoverSteps.Respond respond) {
            return respond.result();
        }
        if (outcome instanceof HandoverSteps.Refuse refuse) {
            return rejections.cannotDeploy(member, refuse.reason());
        }
        return startOver(member);
    }

    private StreamsGroupHeartbeatResponseData startOver(WaitingMember member) {
        member.candidate().startOver(deployments.nanoTime());
        return keepWaiting(member, nextStep(member) == WaitingInstance.Step.ASK);
    }

    private StreamsGroupHeartbeatResponseData awaitHandover(WaitingMember member, NewVersion version) {
        WaitingInstance candidate = member.candidate();
        if (version.handover().isPrepared() && !candidate.isRunning()) {
            candidate.mayRun();
            version.waiting();
            String clients = version.handover().oldClients();
            log.log(
                    Level.INFO,
                    candidate.groupId(),
                    "{} of application {} waits until {} for the instances of the running version to stop{}",
                    candidate.switchesProtocol() ? "The switch to the streams protocol" : "A new version",
                    LogText.quoted(candidate.groupId()),
                    version.deadline().truncatedTo(ChronoUnit.SECONDS),
                    clients.isEmpty() ? "." : ": " + clients);
        }
        return keepWaiting(member, false);
    }

    /** Lets the member wait until its next heartbeat, or rejects it if the deadline has passed. */
    StreamsGroupHeartbeatResponseData keepWaiting(WaitingMember member, boolean askForDescription) {
        long now = deployments.nanoTime();
        Optional<NewVersion> version = member.candidate().version();
        if (version.isPresent()
                && member.candidate().hasDeadline()
                && version.get().isExpired(now)) {
            return rejections.expired(member, version.get().handover());
        }
        if (version.isEmpty() || !member.candidate().isRunning()) {
            return WaitingResponses.underReview(member, askForDescription, now);
        }
        return WaitingResponses.waitingUntil(version.get().deadline(), member, now)
                .setTopologyDescriptionRequired(askForDescription);
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> joinOrAdvance(WaitingMember member, Call call) {
        return join(member, call).thenCompose(result -> {
            if (result.isPresent()) {
                return CompletableFuture.completedFuture(result.get());
            }
            member.candidate().rejectedByBroker();
            member.candidate().version().filter(NewVersion::isDeployed).ifPresent(NewVersion::waiting);
            return advance(member, call);
        });
    }

    /** Lets the member join if it may. Returns empty if the broker rejects the join because of the running version. */
    private CompletableFuture<Optional<StreamsGroupHeartbeatResponseData>> join(WaitingMember member, Call call) {
        WaitingInstance candidate = member.candidate();
        StreamsGroupHeartbeatRequestData join = member.join();
        deployments.tagVersion(join, candidate.instance());
        Optional<JoinEvidence.Companions> companions = candidate.companions(deployments.nanoTime());
        if (!allowsOnlySafeChanges(candidate) || companions.isEmpty()) {
            return send(member, join, call, accepted -> respond(member, join, accepted, call));
        }
        GuardedJoin guard = new GuardedJoin(join, candidate.instance().digest(), companions.get(), call);
        return guard.isGroupTaken()
                .thenCompose(isTaken -> isTaken
                        ? CompletableFuture.completedFuture(Optional.of(awaitComparison(member)))
                        : send(member, join, call, accepted -> respondIfNoOthers(guard, member, join, accepted, call)));
    }

    private boolean allowsOnlySafeChanges(WaitingInstance candidate) {
        return deployments.allowed(candidate.groupId()) == TopologyChanges.ALLOW_SAFE;
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> respondIfNoOthers(
            GuardedJoin guard,
            WaitingMember member,
            StreamsGroupHeartbeatRequestData join,
            StreamsGroupHeartbeatResponseData accepted,
            Call call) {
        return guard.stayIfNoOthers()
                .thenCompose(stays -> stays
                        ? respond(member, join, accepted, call)
                        : CompletableFuture.completedFuture(awaitComparison(member)));
    }

    /**
     * Restarts the review of a member that has found other versions in the group. The member waits until it has been
     * compared with them, or until those members have left.
     */
    private StreamsGroupHeartbeatResponseData awaitComparison(WaitingMember member) {
        WaitingInstance candidate = member.candidate();
        if (candidate.foundOthers(deployments.nanoTime())) {
            logWaitForDescription(candidate);
        }
        return startOver(member);
    }

    private void logWaitForDescription(WaitingInstance candidate) {
        log.log(
                Level.INFO,
                "description of " + candidate.groupId(),
                "A new instance of application {} waits for the description of the instances that have joined first."
                        + " If that was rejected, 'topoxy groups' at their proxy says why.",
                LogText.quoted(candidate.groupId()));
    }

    /** Sends a join. Returns empty if the broker rejects it because of the running version. */
    private CompletableFuture<Optional<StreamsGroupHeartbeatResponseData>> send(
            WaitingMember member,
            StreamsGroupHeartbeatRequestData join,
            Call call,
            Function<StreamsGroupHeartbeatResponseData, CompletableFuture<StreamsGroupHeartbeatResponseData>>
                    ifAccepted) {
        return JoinResult.send(join, call).thenCompose(result -> {
            StreamsGroupHeartbeatResponseData response = result.response();
            if (result.isRejected()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            if (response.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) {
                // Clients retry immediately in this case.
                return CompletableFuture.completedFuture(Optional.of(keepWaiting(member, false)));
            }
            return response.errorCode() == Errors.NONE.code()
                    ? ifAccepted.apply(response).thenApply(Optional::of)
                    : CompletableFuture.completedFuture(Optional.of(response));
        });
    }

    /**
     * Passes on the response to a join. An accepted member only gets the response after expired offsets are restored.
     */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> respond(
            WaitingMember member,
            StreamsGroupHeartbeatRequestData join,
            StreamsGroupHeartbeatResponseData response,
            Call call) {
        if (response.errorCode() != Errors.NONE.code()) {
            return CompletableFuture.completedFuture(response);
        }
        if (response.status() == null) {
            response.setStatus(List.of());
        }
        return restoreOffsets(member, join, response.memberEpoch(), call)
                .thenApply(restored -> joined(member, response));
    }

    private CompletableFuture<Void> restoreOffsets(
            WaitingMember member, StreamsGroupHeartbeatRequestData join, int memberEpoch, Call call) {
        Optional<Handover> handover = member.candidate().version().map(NewVersion::handover);
        Optional<OffsetSnapshot> offsets = handover.flatMap(Handover::offsets);
        if (offsets.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return offsets.get()
                .restore(call, member.id(), join.instanceId(), memberEpoch, deployments::nanoTime)
                .whenComplete((count, failure) -> {
                    if (failure != null) {
                        // The group has this topology now, so the next heartbeat only needs to join again.
                        deployed(member.candidate());
                    }
                })
                .thenAccept(count -> {
                    handover.ifPresent(Handover::offsetsRestored);
                    if (count > 0) {
                        log.log(
                                Level.INFO,
                                join.groupId(),
                                "Restored {} committed offsets of application {} that expired while it had no members.",
                                count,
                                LogText.quoted(join.groupId()));
                    }
                });
    }

    private StreamsGroupHeartbeatResponseData joined(WaitingMember member, StreamsGroupHeartbeatResponseData response) {
        WaitingInstance candidate = member.candidate();
        if (candidate.instance().passReview() && !candidate.isReviewed()) {
            unreviewed.add(
                    candidate.groupId(),
                    candidate.instance(),
                    member.details().processId(),
                    candidate.lacksStore() ? UnreviewedJoins.Cause.NO_STORE : UnreviewedJoins.Cause.NO_DESCRIPTION);
        }
        deployed(candidate);
        deployments.remove(member);
        return response;
    }

    /** Records that the broker has accepted a member of a waiting instance. */
    private void deployed(WaitingInstance candidate) {
        boolean isFirst = candidate.version().map(NewVersion::deploy).orElse(false);
        if (!isFirst || !candidate.isRejectedByBroker()) {
            return;
        }
        deployments.joined();
        log.log(
                Level.INFO,
                candidate.groupId(),
                candidate.switchesProtocol()
                        ? "Application {} has switched to the streams protocol."
                        : "The new version of application {} has replaced the running one.",
                LogText.quoted(candidate.groupId()));
    }
}
