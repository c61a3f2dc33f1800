package dev.topoxy.filters.group;

import java.util.OptionalInt;

/**
 * Tells a member's return from a first join, for the protocols in which both are a heartbeat with epoch 0. A member that
 * the broker has removed first sends a heartbeat with its old epoch, and joins after that heartbeat is rejected. So the
 * return is also recognized by a proxy that has never seen the member. One object serves one connection.
 */
public final class ReturnDetector {

    /** The hash code of the member's id, because a client chooses the length of the id. */
    private OptionalInt removed = OptionalInt.empty();

    /** Notes that the broker has rejected a heartbeat with the given epoch. */
    public void rejected(MemberEvent.Rejected rejection, int sentEpoch) {
        if (sentEpoch > 0 && rejection.endsMembership()) {
            removed = OptionalInt.of(rejection.origin().memberId().hashCode());
        }
    }

    /** Notes that the broker has accepted a join, and returns why the member has joined. */
    public RebalanceTrigger joined(String memberId) {
        boolean hasReturned = removed.equals(OptionalInt.of(memberId.hashCode()));
        removed = OptionalInt.empty();
        return hasReturned ? RebalanceTrigger.RETURNED : RebalanceTrigger.STARTED;
    }
}
