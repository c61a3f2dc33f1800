package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.filters.TopologyChangeSettings;
import dev.topoxy.filters.broker.GroupQueries;
import dev.topoxy.filters.deploy.Deployment.State;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.plugin.TopologyDescriptionService;
import dev.topoxy.filters.plugin.TopologyVersion;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Handles heartbeats of members that the broker rejects because the topology changed. Such a member gets a successful
 * response without tasks. With each of its heartbeats, its join is sent to the broker again. When the group has no
 * members left, it is reset, which keeps its offsets, and the next join defines its topology. Used only on event loops.
 */
public final class ChangedTopologyHandler {

    /**
     * The broker's message for a changed topology. Other invalid requests have the same error code. Brokers that
     * support changes will not send this message, so this class will have no effect on them.
     */
    private static final String REJECTION = "Topology updates are not supported yet.";

    /**
     * The epoch of a waiting member. It is higher than all epochs of a group. If the response to an accepted join is
     * lost, the broker therefore requires the client to join again. With an epoch that the group can reach, the client
     * could remain a member without ever getting tasks.
     */
    static final int WAITING_EPOCH = Integer.MAX_VALUE;

    /** Shorter than the default, so that the new version starts soon after the old one has stopped. */
    private static final int HEARTBEAT_INTERVAL_MS = 2_000;

    private static final int TASK_OFFSET_INTERVAL_MS = 60_000;

    private static final Logger log = LoggerFactory.getLogger(ChangedTopologyHandler.class);
    private static final RateLimitedLog progress = new RateLimitedLog(log, Duration.ofSeconds(10));
    private static final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofSeconds(10));
    private static final RateLimitedLog rejections = new RateLimitedLog(log, Duration.ofMinutes(1));

    private final RollingDeployments deployments;
    private final ChangeReviewer reviewer;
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
        this.reviewer = new ChangeReviewer(service, registry, heap);
        this.heap = heap;
    }

    /** Sends a heartbeat to the broker, in a version that the broker supports. */
    @FunctionalInterface
    public interface HeartbeatSender {
        CompletableFuture<StreamsGroupHeartbeatResponseData> send(StreamsGroupHeartbeatRequestData request);
    }

    /**
     * The client's heartbeat that is being handled.
     *
     * @param broker sends heartbeats to the broker
     */
    public record Exchange(Call call, HeartbeatSender broker) {}

    /**
     * The response to a heartbeat.
     *
     * @param join the join that the broker has accepted; empty if the client is not a member of the group
     * @param isFirst whether this join has replaced the running version
     */
    public record Result(
            Optional<StreamsGroupHeartbeatRequestData> join,
            boolean isFirst,
            StreamsGroupHeartbeatResponseData response) {

        private Result(Optional<StreamsGroupHeartbeatRequestData> join, StreamsGroupHeartbeatResponseData response) {
            this(join, false, response);
        }
    }

    /** Returns whether the broker has rejected a join because the group has a different topology. */
    public static boolean isRejected(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        return response.errorCode() == Errors.INVALID_REQUEST.code()
                && request.topology() != null
                && REJECTION.equals(response.errorMessage());
    }

    /** Handles a join that the broker has rejected because of its topology. */
    public CompletableFuture<Result> rejected(
            StreamsGroupHeartbeatRequestData join, StreamsGroupHeartbeatResponseData rejection, Exchange exchange) {
        String group = LogText.quoted(join.groupId());
        if (!deployments.isEnabled(join.groupId())) {
            rejections.warn(
                    group,
                    "The broker rejected a new version of application {}, because its topology changed. The instance"
                            + " stops. To deploy changed topologies under the same application id, set {} to"
                            + " allow-safe.",
                    group,
                    TopologyChangeSettings.CHANGES_NAME);
            return CompletableFuture.completedFuture(new Result(Optional.empty(), rejection));
        }
        Optional<WaitingMember> member =
                deployments.add(join, exchange.call().context().clientId(), heap.capacity() / 2);
        if (member.isEmpty()) {
            rejections.warn(
                    group,
                    "A new version of application {} was rejected, because its topology or the number of its members is"
                            + " too large to wait in the proxy. Raise -Xmx, or stop the running version first.",
                    group);
            return CompletableFuture.completedFuture(new Result(Optional.empty(), rejection));
        }
        return advance(member.get(), exchange);
    }

    /**
     * Handles a later heartbeat from a waiting client.
     *
     * @return empty if the client is not waiting; the heartbeat must then be sent to the broker
     */
    public Optional<CompletableFuture<Result>> heartbeat(StreamsGroupHeartbeatRequestData request, Exchange exchange) {
        if (request.memberEpoch() == 0) {
            return Optional.empty();
        }
        Optional<WaitingMember> member = deployments.member(request.groupId(), request.memberId());
        if (request.memberEpoch() > 0 && request.memberEpoch() != WAITING_EPOCH) {
            // The client has joined the group through another proxy.
            member.ifPresent(this::remove);
            return Optional.empty();
        }
        return member.map(waiting -> heartbeat(request, waiting, exchange));
    }

    private CompletableFuture<Result> heartbeat(
            StreamsGroupHeartbeatRequestData request, WaitingMember member, Exchange exchange) {
        if (request.memberEpoch() < 0) {
            remove(member);
            return CompletableFuture.completedFuture(new Result(
                    Optional.empty(),
                    new StreamsGroupHeartbeatResponseData()
                            .setMemberId(request.memberId())
                            .setMemberEpoch(request.memberEpoch())
                            .setStatus(List.of())));
        }
        member.seen(deployments.nanoTime());
        return withHeapForJoin(member, () -> joinOrAdvance(member, exchange))
                .orElseGet(() -> keepWaiting(member, false));
    }

    private CompletableFuture<Result> joinOrAdvance(WaitingMember member, Exchange exchange) {
        return join(member, exchange)
                .thenCompose(result -> result.isPresent()
                        ? CompletableFuture.completedFuture(result.get())
                        : advance(member, exchange));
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

    private void remove(WaitingMember member) {
        member.version().remove(member);
        deployments.changed(member.version().groupId());
    }

    /**
     * Handles the description that a waiting member has pushed.
     *
     * @return a future that completes when the versions have been compared, on any thread
     */
    public CompletableFuture<Void> described(
            String groupId, String memberId, StreamsGroupTopologyDescription description, Call call) {
        return deployments
                .member(groupId, memberId)
                .flatMap(member ->
                        withHeapForJoin(member, () -> review(member.version(), Optional.of(description), call)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> review(
            NewVersion version, Optional<StreamsGroupTopologyDescription> description, Call call) {
        String groupId = version.groupId();
        return reviewer.review(deployments.allowed(groupId), groupId, version.topology(), description, call)
                .thenAccept(review -> {
                    if (review.isEmpty()) {
                        version.repeatReview();
                        return;
                    }
                    version.reviewed(review.get());
                    deployments.changed(groupId);
                    if (review.get().isAllowed()) {
                        progress.log(
                                Level.INFO,
                                groupId,
                                "A new version of application {} waits until {} for the instances of the running"
                                        + " version to stop.",
                                LogText.quoted(groupId),
                                version.deadline().truncatedTo(ChronoUnit.SECONDS));
                    }
                });
    }

    /** Sends the member's join. Returns empty if the broker still rejects its topology. */
    private CompletableFuture<Optional<Result>> join(WaitingMember member, Exchange exchange) {
        StreamsGroupHeartbeatRequestData join = member.join();
        return exchange.broker().send(join).thenApply(response -> {
            if (isRejected(join, response)) {
                return Optional.empty();
            }
            Errors error = Errors.forCode(response.errorCode());
            if (error == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
                // Clients retry a join immediately in this case.
                return Optional.of(waiting(member, false));
            }
            if (error == Errors.NONE) {
                boolean isFirst = joined(member);
                if (response.status() == null) {
                    response.setStatus(List.of());
                }
                return Optional.of(new Result(Optional.of(join), isFirst, response));
            }
            return Optional.of(new Result(Optional.empty(), response));
        });
    }

    /** Records that a member has joined the group. Returns whether it has replaced the running version. */
    private boolean joined(WaitingMember member) {
        String groupId = member.version().groupId();
        boolean isFirst = member.version().joined(member);
        if (isFirst) {
            deployments.joined();
            progress.log(
                    Level.INFO,
                    groupId,
                    "The new version of application {} has replaced the running one. Its committed offsets were kept.",
                    LogText.quoted(groupId));
        }
        deployments.changed(groupId);
        return isFirst;
    }

    /** Asks for the description, compares the versions, or tries to replace the running one, whichever is next. */
    private CompletableFuture<Result> advance(WaitingMember member, Exchange exchange) {
        NewVersion version = member.version();
        Optional<Review> review = version.review();
        if (review.isPresent()) {
            return tryToReplace(member, review.get(), exchange);
        }
        boolean canDescribe = exchange.call().version() >= 1;
        if (canDescribe && !version.isDescriptionOverdue(deployments.nanoTime())) {
            return keepWaiting(member, version.askForDescription(deployments.nanoTime()));
        }
        return review(version, Optional.empty(), exchange.call())
                .exceptionally(failure -> {
                    // An error response would stop the client.
                    warnings.warn(
                            version.groupId(),
                            "Cannot compare the topologies of group {}. Its new version continues to wait: {}",
                            LogText.quoted(version.groupId()),
                            Errors.maybeUnwrapException(failure).toString());
                    return null;
                })
                .thenCompose(done -> version.review()
                        .map(result -> tryToReplace(member, result, exchange))
                        .orElseGet(() -> keepWaiting(member, false)));
    }

    private CompletableFuture<Result> tryToReplace(WaitingMember member, Review review, Exchange exchange) {
        if (!review.isAllowed()) {
            String reason = "The topology of the application changed. "
                    + review.refusal().orElse("");
            return CompletableFuture.completedFuture(fail(member, State.REFUSED, reason));
        }
        NewVersion version = member.version();
        if (!version.startAttempt(deployments.nanoTime())) {
            return keepWaiting(member, false);
        }
        return checkRunningVersion(version, exchange.call())
                .thenCompose(isReplaceable -> isReplaceable
                        ? GroupQueries.resetEmptyGroup(exchange.call(), version.groupId())
                                .thenCompose(done -> join(member, exchange))
                        : CompletableFuture.completedFuture(Optional.<Result>empty()))
                .thenCompose(result -> result.isPresent()
                        ? CompletableFuture.completedFuture(result.get())
                        : keepWaiting(member, false));
    }

    /** Asks the broker whether the running version can be replaced. Returns false if that fails. */
    private CompletableFuture<Boolean> checkRunningVersion(NewVersion version, Call call) {
        return GroupQueries.describe(call, version.groupId())
                .thenCombine(
                        call.connection().clusterId(), (group, clusterId) -> isReplaceable(version, group, clusterId))
                .exceptionally(failure -> {
                    // An error response would stop the client, or make it rejoin immediately.
                    warnings.warn(
                            version.groupId(),
                            "Cannot check whether the running version of application {} has stopped. Its new version"
                                    + " continues to wait: {}",
                            LogText.quoted(version.groupId()),
                            Errors.maybeUnwrapException(failure).toString());
                    return false;
                });
    }

    /** Returns whether the group has no members, and still has the topology that the new version was compared with. */
    private boolean isReplaceable(NewVersion version, DescribedGroup group, String clusterId) {
        Errors error = Errors.forCode(group.errorCode());
        // If the client may not describe the group, the broker checks that it is empty.
        boolean hasStopped = error != Errors.NONE || version.waitFor(group.members(), deployments.nanoTime());
        Optional<Uuid> running = reviewer.runningVersion(group, clusterId).map(TopologyVersion::id);
        // A group that was just reset has no topology.
        boolean isReviewed = error == Errors.GROUP_ID_NOT_FOUND || version.isReviewedAgainst(running);
        if (!isReviewed) {
            version.repeatReview();
        }
        return isReviewed && hasStopped;
    }

    /** Lets the member wait until its next heartbeat, or rejects it if the deadline has passed. */
    private CompletableFuture<Result> keepWaiting(WaitingMember member, boolean askForDescription) {
        NewVersion version = member.version();
        if (!version.isExpired(deployments.nanoTime())) {
            return CompletableFuture.completedFuture(waiting(member, askForDescription));
        }
        String clients = version.oldClients();
        String reason =
                "The topology of the application changed, and instances of the previous version are still running"
                        + " after " + deployments.timeout().toSeconds() + " s. Stop them, or raise "
                        + TopologyChangeSettings.TIMEOUT_NAME + "."
                        + (clients.isEmpty() ? "" : " Still running: " + clients);
        return CompletableFuture.completedFuture(fail(member, State.EXPIRED, reason));
    }

    private Result waiting(WaitingMember member, boolean askForDescription) {
        boolean isNotified = member.startNotification(deployments.nanoTime());
        StreamsGroupHeartbeatResponseData response = new StreamsGroupHeartbeatResponseData()
                .setMemberId(member.details().memberId())
                .setMemberEpoch(WAITING_EPOCH)
                .setHeartbeatIntervalMs(HEARTBEAT_INTERVAL_MS)
                .setTaskOffsetIntervalMs(TASK_OFFSET_INTERVAL_MS)
                .setEndpointInformationEpoch(-1)
                .setTopologyDescriptionRequired(askForDescription);
        if (member.startResponding()) {
            response.setActiveTasks(List.of()).setStandbyTasks(List.of()).setWarmupTasks(List.of());
        }
        if (isNotified) {
            response.setStatus(List.of(new StreamsGroupHeartbeatResponseData.Status()
                    .setStatusCode(StreamsGroupHeartbeatResponse.Status.STALE_TOPOLOGY.code())
                    .setStatusDetail(
                            "The topology of this instance differs from that of the running instances. It gets tasks"
                                    + " when the last of them has stopped. It waits until "
                                    + member.version().deadline().truncatedTo(ChronoUnit.SECONDS))));
        } else {
            response.setStatus(List.of());
        }
        return new Result(Optional.empty(), response);
    }

    private Result fail(WaitingMember member, State state, String reason) {
        NewVersion version = member.version();
        String groupId = version.groupId();
        version.remove(member);
        if (version.fail(state, reason)) {
            deployments.failed(state);
            rejections.warn(
                    groupId, "A new version of application {} was rejected. {}", LogText.quoted(groupId), reason);
        }
        deployments.changed(groupId);
        return new Result(
                Optional.empty(),
                new StreamsGroupHeartbeatResponseData()
                        .setMemberId(member.details().memberId())
                        .setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(reason)
                        .setStatus(List.of()));
    }

    /**
     * Corrects the response to a member of the previous version that sent no heartbeats while its group was reset.
     * Until the next join, the broker reports that the group does not exist, which stops the client. An unknown member
     * joins again instead.
     */
    public CompletableFuture<StreamsGroupHeartbeatResponseData> groupNotFound(
            StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response, Exchange exchange) {
        return GroupQueries.isReset(exchange.call(), request.groupId())
                .thenCompose(isReset -> isReset
                        ? CompletableFuture.completedFuture(response.setErrorCode(Errors.UNKNOWN_MEMBER_ID.code())
                                .setErrorMessage("The group was reset for a new version of the application."))
                        // A new version may have joined since.
                        : exchange.broker().send(request));
    }
}
