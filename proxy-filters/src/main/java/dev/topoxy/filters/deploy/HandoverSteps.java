package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.DescribedMembers;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.topology.diff.RequiredTopics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs one step, called a <em>turn</em>, of the handover from the running version of an application to an allowed new
 * version. The broker rejects the new version's joins while the group has a different topology or protocol. So the new
 * members wait in the proxy, and their heartbeats start the turns. Used only on the connection's event loop.
 *
 * <p>A {@link GroupReset} makes the broker forget the topology of an empty group. While the running version has
 * members, a turn copies the committed offsets and checks that the broker accepts the reset request. Once those members
 * have left, a turn resets the group and sends the waiting member's join. A classic group needs no reset. These
 * invariants hold:
 *
 * <ul>
 *   <li>Nothing is reset unless all brokers are known to run {@link GroupReset#FIRST_SAFE_RELEASE} or later.
 *   <li>Offsets are read before the group is described, and the copy is only kept if the group still has members.
 *       Offsets can expire once the group is empty, so a later copy could be incomplete.
 *   <li>If the group no longer runs the version that the new version was compared with, the comparison starts again.
 * </ul>
 *
 * <p>Example: version 2 starts to wait at 0 s. Its turns describe the group every 500 ms, and copy the offsets about
 * every 10 s. Version 1 leaves at 25 s. The next turn resets the group and joins. {@link Admission} then restores any
 * expired offsets from the copy that was taken at 20 s.
 */
final class HandoverSteps {

    /**
     * How long a newly arrived instance waits before it takes over an empty group, if this proxy has no copy of the
     * offsets. Another proxy may have a copy, and the delay lets a member at that proxy go first.
     */
    private static final long COURTESY_NANOS = TimeUnit.MILLISECONDS.toNanos(WaitingResponses.WAITING_INTERVAL_MS) * 2;

    private static final int MAX_RESETS_WITHOUT_EFFECT = 3;

    private static final String UNSAFE_RELEASE = ", after which a broker of Kafka 4.2.0 can"
            + " fail to load all groups of an offsets partition (KAFKA-20254). Brokers do not tell their patch level."
            + " When all of them run " + GroupReset.FIRST_SAFE_RELEASE + " or later, set "
            + TopologyChangeSettings.MIN_BROKER_VERSION_NAME + " to " + GroupReset.FIRST_SAFE_RELEASE + ".";

    /** The result of a turn. */
    sealed interface Outcome {}

    /** The member continues to wait. */
    record Wait() implements Outcome {}

    /** The group no longer runs the version that the member was compared with. */
    record Outdated() implements Outcome {}

    /** The client gets this response, which says that it has joined, or that it must find another coordinator. */
    record Respond(StreamsGroupHeartbeatResponseData result) implements Outcome {}

    /** The version cannot be deployed. The reason contains no topic names, so any member may see it. */
    record Refuse(String reason) implements Outcome {}

    private final RollingDeployments deployments;
    private final ChangeReviewer reviewer;
    private final WaitingMember member;
    private final Handover handover;
    private final Call call;
    private final Supplier<CompletableFuture<Optional<StreamsGroupHeartbeatResponseData>>> join;
    private final String groupId;

    /**
     * Prepares a turn.
     *
     * @param join sends the member's join; its result is empty if the broker rejects the topology
     */
    HandoverSteps(
            RollingDeployments deployments,
            ChangeReviewer reviewer,
            WaitingMember member,
            Handover handover,
            Call call,
            Supplier<CompletableFuture<Optional<StreamsGroupHeartbeatResponseData>>> join) {
        this.deployments = deployments;
        this.reviewer = reviewer;
        this.member = member;
        this.handover = handover;
        this.call = call;
        this.join = join;
        this.groupId = member.candidate().groupId();
    }

    /** Runs the turn. The future fails if a request to the broker fails temporarily. */
    CompletableFuture<Outcome> run(ReviewDecision decision) {
        return brokersSurviveReset()
                .thenCompose(survive -> survive
                        ? copyOffsets().thenCompose(offsets -> describeGroup(decision, offsets))
                        : end(new Refuse((decision.review().switchesProtocol()
                                        ? "It converts the group"
                                        : "It needs a reset of the group")
                                + UNSAFE_RELEASE)))
                .exceptionallyCompose(this::failed);
    }

    private CompletableFuture<Boolean> brokersSurviveReset() {
        Optional<KafkaRelease> stated = deployments.settings().minBrokerVersion();
        return stated.filter(release -> release.isAtLeast(GroupReset.FIRST_SAFE_RELEASE))
                        .isPresent()
                ? CompletableFuture.completedFuture(true)
                : GroupReset.isKnownToBeSafe(call);
    }

    private CompletableFuture<Optional<OffsetSnapshot>> copyOffsets() {
        return handover.needsOffsets(deployments.nanoTime())
                ? OffsetSnapshot.take(
                                call,
                                groupId,
                                RequiredTopics.names(member.candidate().topology()))
                        .thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletableFuture<Outcome> describeGroup(ReviewDecision decision, Optional<OffsetSnapshot> offsets) {
        if (offsets.filter(copy -> !deployments.canKeep(copy)).isPresent()) {
            return end(new Refuse("The proxy has too little memory to protect the committed offsets. Raise its -Xmx."));
        }
        return call.connection()
                .clusterId()
                .thenCompose(clusterId -> GroupQueries.describe(call, groupId)
                        .thenCompose(group -> switch (Errors.forCode(group.errorCode())) {
                            case NONE, GROUP_ID_NOT_FOUND ->
                                reviewer.isCurrent(decision, group, clusterId)
                                        ? follow(decision, group, offsets)
                                        : end(new Outdated());
                            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED -> tryBlindly(offsets);
                            default -> throw Errors.forCode(group.errorCode()).exception();
                        }));
    }

    private CompletableFuture<Outcome> follow(
            ReviewDecision decision, DescribedGroup group, Optional<OffsetSnapshot> offsets) {
        return ChangeReviewer.classicInstead(group, groupId, call).thenCompose(classic -> {
            if (classic.isPresent() != decision.review().switchesProtocol()) {
                return end(new Outdated());
            }
            return classic.isPresent() ? followClassic(classic.get(), offsets) : followStreams(group, offsets);
        });
    }

    private CompletableFuture<Outcome> followStreams(DescribedGroup group, Optional<OffsetSnapshot> offsets) {
        boolean hasOtherMembers =
                handover.running(DescribedMembers.of(group, deployments.now()), deployments.nanoTime());
        if (group.members().isEmpty()) {
            return takeOver(() -> reset(() -> join(this::resetWithoutEffect)));
        }
        keep(offsets);
        // If the members have changed, this version may have been deployed through another proxy, so try the join.
        return prepare(() -> hasOtherMembers ? join(Wait::new) : end(new Wait()));
    }

    /**
     * Handles a classic group, which needs no reset. The broker converts an empty classic group at the first join with
     * the streams protocol, and keeps its offsets.
     */
    private CompletableFuture<Outcome> followClassic(
            DescribeGroupsResponseData.DescribedGroup group, Optional<OffsetSnapshot> offsets) {
        handover.running(DescribedMembers.of(group, deployments.now()), deployments.nanoTime());
        if (group.members().isEmpty()) {
            return takeOver(() -> join(Wait::new));
        }
        keep(offsets);
        handover.prepared();
        return end(new Wait());
    }

    /**
     * Runs the steps that make this member the first of an empty group. Waits instead if a member at another proxy
     * should go first, or if the old members may return after an outage.
     */
    private CompletableFuture<Outcome> takeOver(Supplier<CompletableFuture<Outcome>> steps) {
        long now = deployments.nanoTime();
        boolean letsOthersGoFirst = handover.offsets().isEmpty()
                && now - member.candidate().arrival().nanoTime() < COURTESY_NANOS;
        return letsOthersGoFirst || handover.isInterrupted(now)
                ? end(new Wait())
                : InitialRebalanceDelay.shortenFor(call, groupId, steps);
    }

    /** Tries the reset for a client that may not describe the group. The broker checks that the group is empty. */
    private CompletableFuture<Outcome> tryBlindly(Optional<OffsetSnapshot> offsets) {
        return reset(() -> join(() -> {
            keep(offsets);
            handover.prepared();
            return new Wait();
        }));
    }

    private void keep(Optional<OffsetSnapshot> offsets) {
        offsets.ifPresent(copy -> handover.keep(copy, deployments.nanoTime()));
        deployments.changed(groupId);
    }

    /**
     * Sends the reset request once while the group still has members. The request has no effect then, but it reveals
     * any error before the running version stops.
     */
    private CompletableFuture<Outcome> prepare(Supplier<CompletableFuture<Outcome>> next) {
        return handover.isPrepared()
                ? next.get()
                : reset(() -> {
                    handover.prepared();
                    return next.get();
                });
    }

    private CompletableFuture<Outcome> reset(Supplier<CompletableFuture<Outcome>> next) {
        return GroupReset.resetIfEmpty(call, groupId).thenCompose(error -> switch (error) {
            case NONE -> next.get();
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> throw error.exception();
            default -> end(new Refuse(resetFailure(error)));
        });
    }

    private static String resetFailure(Errors error) {
        String fix = switch (error) {
            case INVALID_SESSION_TIMEOUT ->
                "Let the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms include 45000.";
            case REBALANCE_IN_PROGRESS ->
                "Its topology description plugin may have failed to delete the description. See the coordinator's log.";
            default -> error.message();
        };
        return "It needs a reset of the group, which the broker rejects with " + error + ". " + fix;
    }

    private Outcome resetWithoutEffect() {
        return handover.resetWithoutEffect() < MAX_RESETS_WITHOUT_EFFECT
                ? new Wait()
                : new Refuse("The group has no members, but the broker keeps its topology after a reset. See the"
                        + " coordinator's log.");
    }

    private CompletableFuture<Outcome> join(Supplier<Outcome> ifRejected) {
        return join.get().thenApply(result -> result.<Outcome>map(Respond::new).orElseGet(ifRejected));
    }

    /**
     * Tells the client if the coordinator has moved. The client can only learn of the move from a heartbeat response.
     */
    private CompletableFuture<Outcome> failed(Throwable failure) {
        Errors error = Errors.forException(failure);
        if (error != Errors.NOT_COORDINATOR && error != Errors.COORDINATOR_NOT_AVAILABLE) {
            return CompletableFuture.failedFuture(failure);
        }
        return end(new Respond(WaitingResponses.error(member.id(), error, null)));
    }

    private static CompletableFuture<Outcome> end(Outcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }
}
