package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Join;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The proxy's view of the session of one group member: the time of its last heartbeat, its timeouts, and whether it is
 * waiting for a JoinGroup response. This class uses these values to decide whether the session has expired. All fields
 * are primitive, so that a heartbeat does not change the object's size in the heap. Times are epoch milliseconds. Not
 * thread-safe.
 */
final class MemberSession {

    private static final long UNKNOWN = -1;

    private long sessionTimeout = UNKNOWN;
    private long rebalanceTimeout = UNKNOWN;
    private long heartbeatInterval = UNKNOWN;
    private boolean isIntervalSetByBroker;
    private long lastSeen;
    private long sessionStart;
    private long order;
    private int epoch;

    /** Whether the member waits for the response to a join, during which it sends no heartbeats. */
    private boolean waiting;

    private long joinSent;

    /** Whether the member has given up its tasks or partitions for the current rebalance. */
    private boolean released;

    /**
     * Records a request that the coordinator has accepted.
     *
     * @param order a number that is higher than for all earlier requests to the group
     */
    void seen(int epoch, long order, Instant now) {
        this.epoch = epoch;
        this.order = order;
        lastSeen = now.toEpochMilli();
        sessionStart = lastSeen;
    }

    /**
     * Measures the heartbeat interval. Call it before {@link #seen}, and only for a regular heartbeat. A heartbeat that
     * reports a change may have been sent early.
     */
    void measureInterval(Instant now) {
        if (!isIntervalSetByBroker && !waiting && lastSeen != 0) {
            heartbeatInterval = Math.max(0, now.toEpochMilli() - lastSeen);
        }
    }

    void rejoining(Instant now) {
        if (!waiting) {
            waiting = true;
            joinSent = now.toEpochMilli();
        }
    }

    void joined(Join join, Instant now) {
        rejoining(now);
        waiting = false;
        released = !join.keepsWorking() && !join.trigger().isArrival();
        sessionTimeout = join.sessionTimeout().map(Duration::toMillis).orElse(sessionTimeout);
        rebalanceTimeout = join.rebalanceTimeout().map(Duration::toMillis).orElse(rebalanceTimeout);
    }

    /**
     * Records that all joins have been answered. The session timeout of a member that still seems to be waiting starts
     * now, so the member expires if it has died meanwhile.
     */
    void roundStarted(int generation, Instant now) {
        if (waiting) {
            waiting = false;
            epoch = generation;
            sessionStart = now.toEpochMilli();
        }
    }

    void restartSession(Instant time) {
        sessionStart = time.toEpochMilli();
    }

    /** Shifts all times after a jump of the clock, so that their ages stay the same. */
    void shift(long millis) {
        lastSeen += millis;
        sessionStart += millis;
        joinSent += millis;
    }

    void assigned(Assignment assignment) {
        released = false;
        assignment.heartbeatInterval().ifPresent(interval -> {
            heartbeatInterval = interval.toMillis();
            isIntervalSetByBroker = true;
        });
    }

    boolean isWaiting() {
        return waiting;
    }

    boolean isExpired(Instant now) {
        return endMillis() < now.toEpochMilli();
    }

    /** Returns when the session ends unless the member sends another request. */
    Instant end() {
        return Instant.ofEpochMilli(endMillis());
    }

    private long endMillis() {
        long longestJoin =
                known(rebalanceTimeout).orElse(Member.ASSUMED_REBALANCE_TIMEOUT).toMillis();
        long session =
                known(sessionTimeout).orElse(Member.ASSUMED_SESSION_TIMEOUT).toMillis();
        long start = waiting ? Math.max(sessionStart, joinSent + longestJoin) : sessionStart;
        return start + session;
    }

    /** Returns a copy of the member with the times and timeouts of this session. */
    Member addTo(Member member) {
        return member.toBuilder()
                .lastSeen(lastSeen())
                .heartbeatInterval(known(heartbeatInterval))
                .sessionTimeout(known(sessionTimeout))
                .rebalanceTimeout(known(rebalanceTimeout))
                .joiningSince(waiting ? Optional.of(joinSent()) : Optional.empty())
                .build();
    }

    private static Optional<Duration> known(long millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    /** Returns when the member gave up all its work, if it has done so to join again. */
    Optional<Instant> releasedAt() {
        return released ? Optional.of(joinSent()) : Optional.empty();
    }

    Instant joinSent() {
        return Instant.ofEpochMilli(joinSent);
    }

    Instant lastSeen() {
        return Instant.ofEpochMilli(lastSeen);
    }

    long order() {
        return order;
    }

    int epoch() {
        return epoch;
    }
}
