package dev.topoxy.filters.deploy;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/**
 * Builds the StreamsGroupHeartbeat responses that the proxy sends in place of the broker while it holds back a member's
 * join during a deployment. These responses tell the client that it is a member without tasks, until the member joins,
 * is rejected or leaves.
 *
 * <p>A waiting instance with {@code application.server} finds the old instances as the owners of keys, also for a store
 * that they do not have. While they use the classic protocol, it sees no standbys.
 */
final class WaitingResponses {
    /**
     * The member epoch of a waiting member, which is higher than any epoch that a group can reach. If the response to
     * an accepted join is lost, the client keeps sending this epoch, and the broker makes it join again. With a
     * reachable epoch, the client could remain a member without ever getting tasks.
     */
    static final int WAITING_EPOCH = Integer.MAX_VALUE;

    /**
     * The heartbeat interval of a waiting member. It is shorter than the default, so that the new version starts soon
     * after the old one has stopped.
     */
    static final int WAITING_INTERVAL_MS = 500;

    /**
     * The shortest heartbeat interval while an instance is compared with the running version (reviewed). A review
     * delays the start of the instance by at least this time.
     */
    private static final int MIN_REVIEW_INTERVAL_MS = 200;

    /**
     * The longest heartbeat interval during a review. The interval grows to this value, because clients log a warning
     * for each response.
     */
    private static final int MAX_REVIEW_INTERVAL_MS = 1_000;

    private static final int TASK_OFFSET_INTERVAL_MS = 60_000;

    private static final String SPRING_HINT = "With Spring Boot, a stopped instance counts as running until its session"
            + " times out, unless it had spring.kafka.streams.leave-group-on-close=true.";

    private WaitingResponses() {}

    static StreamsGroupHeartbeatResponseData error(String memberId, Errors error, @Nullable String message) {
        return new StreamsGroupHeartbeatResponseData()
                .setMemberId(memberId)
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setStatus(List.of());
    }

    static StreamsGroupHeartbeatResponseData left(StreamsGroupHeartbeatRequestData request) {
        return new StreamsGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setMemberEpoch(request.memberEpoch())
                .setStatus(List.of());
    }

    /**
     * Returns a response that keeps the client in the state REBALANCING. The new instance's readiness probe then fails,
     * so a rolling update does not stop an old instance while the new one may still be rejected.
     */
    static StreamsGroupHeartbeatResponseData underReview(WaitingMember member, boolean askForDescription, long now) {
        long waitedMs =
                TimeUnit.NANOSECONDS.toMillis(now - member.candidate().arrival().nanoTime());
        long intervalMs = Math.max(MIN_REVIEW_INTERVAL_MS, Math.min(MAX_REVIEW_INTERVAL_MS, waitedMs / 4));
        String detail = switch (member.candidate().waitsFor()) {
            case DESCRIPTION_STORE ->
                "The proxy waits for its description store to compare the topology with the running one.";
            case RUNNING_DESCRIPTION ->
                "The proxy waits for the description of the running topology to compare this one with it.";
            case RUNNING_VERSION, REVIEW -> "The proxy is comparing the topology with the running one.";
        };
        return withoutTasks(member, (int) intervalMs)
                .setTopologyDescriptionRequired(askForDescription)
                .setStatus(status(Status.ASSIGNMENT_DELAYED, detail));
    }

    /** Lets the client reach the state RUNNING, so that a rolling update stops the next instance of the old version. */
    static StreamsGroupHeartbeatResponseData waitingUntil(Instant deadline, WaitingMember member, long now) {
        return withoutTasks(member, WAITING_INTERVAL_MS)
                .setStatus(
                        member.startNotification(now)
                                ? status(
                                        Status.STALE_TOPOLOGY,
                                        (member.candidate().switchesProtocol()
                                                        ? "The running instances use the classic protocol. This one"
                                                        : "The topology of this instance differs from that of the"
                                                                + " running instances. It")
                                                + " gets tasks when the last of them has stopped. It waits until "
                                                + deadline.truncatedTo(ChronoUnit.SECONDS) + ". " + SPRING_HINT)
                                : List.of());
    }

    private static StreamsGroupHeartbeatResponseData withoutTasks(WaitingMember member, int intervalMs) {
        return new StreamsGroupHeartbeatResponseData()
                .setMemberId(member.id())
                .setMemberEpoch(WAITING_EPOCH)
                .setHeartbeatIntervalMs(intervalMs)
                .setTaskOffsetIntervalMs(TASK_OFFSET_INTERVAL_MS)
                .setEndpointInformationEpoch(-1)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    private static List<StreamsGroupHeartbeatResponseData.Status> status(Status status, String detail) {
        return List.of(new StreamsGroupHeartbeatResponseData.Status()
                .setStatusCode(status.code())
                .setStatusDetail(detail));
    }
}
