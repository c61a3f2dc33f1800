package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.memory.HeapSize;
import dev.topoxy.filters.deploy.Deployment.State;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;

/**
 * A changed topology of one group, and the members that wait with it. Parameters named {@code now} are on the clock of
 * {@link RollingDeployments#nanoTime}. Thread-safe.
 */
final class NewVersion {

    /** The time after which a silent member counts as gone, as in a broker by default. */
    private static final long MEMBER_NANOS = Duration.ofSeconds(45).toNanos();

    private static final int MAX_MEMBERS = 1_000;

    /** The time after which another member is asked for the description. */
    private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(5).toNanos();

    /** The time after which the versions are compared without the description. */
    private static final long DESCRIPTION_NANOS = Duration.ofSeconds(20).toNanos();

    /** Limits the requests to the broker if many members are waiting. */
    private static final long ATTEMPT_NANOS = Duration.ofMillis(500).toNanos();

    /** The time for members of the running version to join again after an interruption. */
    private static final long REJOIN_NANOS = Duration.ofSeconds(10).toNanos();

    /** The time for another attempt after the version has waited too long. */
    private static final Duration RETRY = Duration.ofMinutes(1);

    private static final int MAX_CLIENTS = 3;

    private static final int BYTES = 2_000;

    private final String groupId;
    private final ByteBuffer topology;
    private final Duration timeout;
    private Instant since;
    private Instant deadline;
    private long deadlineNanos;
    private final Map<String, WaitingMember> members = new LinkedHashMap<>();

    private State state = State.WAITING;
    private Optional<String> failure = Optional.empty();
    private boolean replacedRunning;

    private Optional<Review> review = Optional.empty();
    private boolean reviewed;
    private OptionalLong firstAskedAt = OptionalLong.empty();
    private OptionalLong askedAt = OptionalLong.empty();

    private List<String> oldMembers = List.of();
    private String oldClients = "";
    private long lookedAt;
    private OptionalLong interruptedAt = OptionalLong.empty();
    private OptionalLong attemptedAt = OptionalLong.empty();

    /**
     * Creates a version without members.
     *
     * @param topology the topology in the members' join requests, serialized
     */
    NewVersion(String groupId, ByteBuffer topology, Instant since, long now, Duration timeout) {
        this.groupId = groupId;
        this.topology = topology;
        this.timeout = timeout;
        this.since = since;
        this.deadline = since.plus(timeout);
        this.deadlineNanos = now + timeout.toNanos();
    }

    String groupId() {
        return groupId;
    }

    boolean hasTopology(ByteBuffer serialized) {
        return topology.equals(serialized);
    }

    Topology topology() {
        return WaitingMember.topology(topology);
    }

    synchronized Instant deadline() {
        return deadline;
    }

    /** Adds a member, or replaces it if it joins again. Returns empty if there are too many members. */
    synchronized Optional<WaitingMember> add(
            Deployment.NewMember details, ByteBuffer join, long decodedBytes, long now) {
        boolean isNewAttempt = !hasMembers(now);
        if (isNewAttempt) {
            Duration time = timeout;
            if (state == State.EXPIRED) {
                // Long enough to find out whether the running version has stopped by now.
                time = RETRY.compareTo(timeout) < 0 ? RETRY : timeout;
            } else {
                since = details.since();
            }
            deadline = details.since().plus(time);
            deadlineNanos = now + time.toNanos();
        }
        if (members.size() >= MAX_MEMBERS && !members.containsKey(details.memberId())) {
            return Optional.empty();
        }
        if (isNewAttempt || replacedRunning || (reviewed && !isAllowed())) {
            // Another version may be running by now, or this one may have other processors with the same topics.
            repeatReview();
            replacedRunning = false;
        }
        WaitingMember member = new WaitingMember(this, details, join, decodedBytes, now);
        members.put(details.memberId(), member);
        return Optional.of(member);
    }

    /** Returns a member, unless it is gone. It could have joined the group through another proxy. */
    synchronized Optional<WaitingMember> member(String memberId, long now) {
        return Optional.ofNullable(members.get(memberId)).filter(member -> !isGone(member, now));
    }

    private static boolean isGone(WaitingMember member, long now) {
        return now - member.lastSeen() > MEMBER_NANOS;
    }

    synchronized void remove(WaitingMember member) {
        members.remove(member.details().memberId(), member);
    }

    /** Returns whether members are waiting with this version. Removes those that are gone. */
    synchronized boolean hasMembers(long now) {
        members.values().removeIf(member -> isGone(member, now));
        return !members.isEmpty();
    }

    /**
     * Returns whether the caller must ask its member for the description. Returns true to another caller only after
     * {@link #ASK_AGAIN_NANOS}.
     */
    synchronized boolean askForDescription(long now) {
        if (isWithin(ASK_AGAIN_NANOS, askedAt, now)) {
            return false;
        }
        askedAt = OptionalLong.of(now);
        firstAskedAt = firstAskedAt.isPresent() ? firstAskedAt : askedAt;
        return true;
    }

    /** Returns whether {@code since} is known and less than {@code nanos} ago. */
    static boolean isWithin(long nanos, OptionalLong since, long now) {
        return since.isPresent() && now - since.getAsLong() < nanos;
    }

    /** Returns whether no member has sent its description in time. */
    synchronized boolean isDescriptionOverdue(long now) {
        return firstAskedAt.isPresent() && now - firstAskedAt.getAsLong() > DESCRIPTION_NANOS;
    }

    synchronized void reviewed(Review result) {
        review = Optional.of(result);
        reviewed = true;
        if (result.isAllowed() && state == State.REFUSED) {
            state = State.WAITING;
            failure = Optional.empty();
        }
    }

    /** Requires another comparison. The last one is still shown until then. */
    synchronized void repeatReview() {
        reviewed = false;
        firstAskedAt = OptionalLong.empty();
        askedAt = OptionalLong.empty();
    }

    /** Returns the result of the comparison, unless it is missing or outdated. */
    synchronized Optional<Review> review() {
        return reviewed ? review : Optional.empty();
    }

    private boolean isAllowed() {
        return review.map(Review::isAllowed).orElse(false);
    }

    /** Returns whether the version was compared with this running topology. */
    synchronized boolean isReviewedAgainst(Optional<Uuid> running) {
        return reviewed && review.map(Review::running).equals(Optional.of(running));
    }

    /**
     * Returns whether the caller may try to replace the running version now. Returns true at most once per
     * {@link #ATTEMPT_NANOS}.
     */
    synchronized boolean startAttempt(long now) {
        if (isWithin(ATTEMPT_NANOS, attemptedAt, now)) {
            return false;
        }
        attemptedAt = OptionalLong.of(now);
        return true;
    }

    /**
     * Records which members of the running version are left. Returns whether there are none. If all have disappeared
     * while this version was cut off too, they first get time to join again.
     */
    synchronized boolean waitFor(List<StreamsGroupDescribeResponseData.Member> running, long now) {
        if (running.isEmpty() && !oldMembers.isEmpty() && now - lookedAt > REJOIN_NANOS) {
            interruptedAt = OptionalLong.of(now);
        }
        lookedAt = now;
        oldMembers = running.stream()
                .map(StreamsGroupDescribeResponseData.Member::memberId)
                .limit(Deployment.MAX_OLD_MEMBERS)
                .toList();
        oldClients = running.stream()
                        .limit(MAX_CLIENTS)
                        .map(member -> LogText.quoted(member.clientId()) + " at " + LogText.quoted(member.clientHost()))
                        .collect(Collectors.joining(", "))
                + (running.size() > MAX_CLIENTS ? " and " + (running.size() - MAX_CLIENTS) + " more" : "");
        return running.isEmpty() && !isWithin(REJOIN_NANOS, interruptedAt, now);
    }

    /** Returns some clients of the running version, for messages. Empty if they are unknown. */
    synchronized String oldClients() {
        return oldClients;
    }

    synchronized boolean isExpired(long now) {
        return now - deadlineNanos >= 0;
    }

    /** Records why the members are rejected. Returns false if the version has already failed in the same way. */
    synchronized boolean fail(State failed, String reason) {
        boolean isNew = state != failed;
        state = failed;
        failure = Optional.of(reason);
        return isNew;
    }

    /** Records that a member has joined the group. Returns false if another member has joined before. */
    synchronized boolean joined(WaitingMember member) {
        remove(member);
        boolean isFirst = !replacedRunning;
        replacedRunning = true;
        // This version may wait again later, after a rollback through another proxy.
        state = State.WAITING;
        failure = Optional.empty();
        return isFirst;
    }

    /** Returns the deployment for display, or empty if it has succeeded or was cancelled. */
    synchronized Optional<Deployment> view(long now) {
        if (replacedRunning || (!hasMembers(now) && state == State.WAITING)) {
            return Optional.empty();
        }
        return Optional.of(new Deployment(
                groupId,
                state,
                since,
                deadline,
                oldMembers,
                members.values().stream().map(WaitingMember::details).toList(),
                review.map(Review::isAllowed),
                failure,
                review.map(Review::consequences).orElse(List.of()),
                review.flatMap(Review::description)));
    }

    /** Returns the heap size, in bytes. */
    synchronized long bytes() {
        return BYTES
                + HeapSize.of(groupId)
                + topology.capacity()
                + members.values().stream().mapToLong(WaitingMember::bytes).sum()
                + oldMembers.stream().mapToLong(HeapSize::of).sum()
                + review.map(Review::bytes).orElse(0L);
    }
}
