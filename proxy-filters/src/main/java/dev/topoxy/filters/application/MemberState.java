package dev.topoxy.filters.application;

import dev.topoxy.filters.fleet.ObservedPeriod;
import dev.topoxy.filters.group.Member;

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
        return Patience.HEARTBEAT.isOverAfter(observed.since(member.lastSeen())) ? SILENT : RUNNING;
    }

    /** Returns whether the member's process is known to run. */
    public boolean isAlive() {
        return this == RUNNING || this == JOINING;
    }
}
