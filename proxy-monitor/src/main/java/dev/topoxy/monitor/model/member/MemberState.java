package dev.topoxy.monitor.model.member;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;

/** What a member of a group is doing. This is the only definition of whether a member is alive. */
public enum MemberState {
    /** The member sends heartbeats. */
    RUNNING,
    /** The member waits for a rebalance, and sends no heartbeats meanwhile. */
    JOINING,
    /** The member has stopped sending heartbeats. It keeps its partitions until its session expires. */
    SILENT,
    /** The member has left, or its session has expired. */
    GONE;

    /** Returns the state of a member that is still listed in its group. */
    public static MemberState of(Member member, ObservedPeriod observed) {
        if (member.joiningSince().isPresent()) {
            Duration waited = observed.since(member.joiningSince().get());
            return DiagnosisTimeouts.HEARTBEAT.isOverAfter(waited.minus(member.longestJoin())) ? SILENT : JOINING;
        }
        // If the heartbeat interval is unknown, assume the longest that Kafka recommends: a third of the session
        // timeout.
        Duration interval = member.heartbeatInterval()
                .or(() -> member.sessionTimeout().map(session -> session.dividedBy(3)))
                .orElse(Duration.ZERO);
        Duration timeout = DiagnosisTimeouts.HEARTBEAT.orLonger(interval.plus(interval));
        return observed.since(member.lastSeen()).compareTo(timeout) < 0 ? RUNNING : SILENT;
    }

    /** Returns whether the member's process is known to run. */
    public boolean isAlive() {
        return this == RUNNING || this == JOINING;
    }
}
