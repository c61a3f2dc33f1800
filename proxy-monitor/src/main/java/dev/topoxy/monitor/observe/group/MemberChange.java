package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.RebalanceTrigger;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Who has joined, left or asked for a rebalance, and why. Earlier changes tell a return from a first join, which look
 * the same in most requests.
 */
record MemberChange(
        Cause cause, RebalanceTrigger trigger, Instant time, Collection<String> members, Collection<String> instances) {

    static MemberChange of(Rebalance rebalance) {
        return new MemberChange(
                rebalance.cause(), rebalance.trigger(), rebalance.time(), rebalance.members(), rebalance.instances());
    }

    /**
     * Returns {@code RETURNED} for a join of members that had left the group before, or of instances that had
     * disappeared and now have new member ids. Returns the stated trigger for any other change.
     *
     * @param earlier the changes before this one, newest first
     */
    RebalanceTrigger triggerAfter(List<MemberChange> earlier) {
        boolean isReturn = cause == Cause.JOINED
                && (earlier.stream().anyMatch(this::followsDeparture)
                        || (!instances.isEmpty() && instances.stream().allMatch(each -> isReturning(each, earlier))));
        return isReturn ? RebalanceTrigger.RETURNED : trigger;
    }

    /** Returns whether one of the earlier changes is a departure of these members, or of their instances. */
    boolean hasDepartureAmong(List<MemberChange> earlier) {
        return earlier.stream()
                .anyMatch(change -> followsDeparture(change)
                        || (change.isDeparture() && !Collections.disjoint(instances, change.instances)));
    }

    private boolean isDeparture() {
        return cause == Cause.LEFT || cause == Cause.TIMED_OUT;
    }

    private boolean followsDeparture(MemberChange earlier) {
        return earlier.isDeparture() && !Collections.disjoint(members, earlier.members);
    }

    /** Returns whether the last news of an instance is that it has disappeared, or that its other threads return. */
    private boolean isReturning(String instance, List<MemberChange> earlier) {
        return earlier.stream()
                .filter(change -> change.instances.contains(instance))
                .findFirst()
                .filter(last -> last.cause == Cause.TIMED_OUT
                        || (last.trigger == RebalanceTrigger.RETURNED
                                && !last.time.plus(RebalanceLog.SAME_CAUSE).isBefore(time)))
                .isPresent();
    }
}
