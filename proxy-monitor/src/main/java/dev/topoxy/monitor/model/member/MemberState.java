package dev.topoxy.monitor.model.member;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;

/** What a member of a group is doing. This is the only definition of whether a member is alive. */
public enum MemberState {
    /** It sends heartbeats. */
    RUNNING,
    /** It waits for a rebalance, and sends no heartbeats meanwhile. */
    JOINING,
    /** It misses heartbeats, but its session still runs, so it keeps its partitions. */
    SILENT,
    /** It has left, or its session has ended. */
    GONE;

    /** Returns the state of a member that its group lists. */
    public static MemberState of(Member member, ObservedPeriod observed) {
        if (member.joiningSince().isPresent()) {
            Duration waited = observed.since(member.joiningSince().get());
            return DiagnosisTimeouts.HEARTBEAT.isOverAfter(waited.minus(member.longestJoin())) ? SILENT : JOINING;
        }
        // Kafka advises a third of the session timeout at most.
        Duration interval = member.heartbeatInterval()
                .or(() -> member.sessionTimeout().map(session -> session.dividedBy(3)))
                .orElse(Duration.ZERO);
        return observed.since(member.lastSeen())
                                .compareTo(DiagnosisTimeouts.HEARTBEAT.orLonger(interval.plus(interval)))
                        < 0
                ? RUNNING
                : SILENT;
    }

    /** Returns whether the member's process is known to run. */
    public boolean isAlive() {
        return this == RUNNING || this == JOINING;
    }
}
