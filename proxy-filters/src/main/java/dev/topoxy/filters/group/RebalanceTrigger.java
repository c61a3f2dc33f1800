package dev.topoxy.filters.group;

/**
 * Why a member joins or leaves its group, and so takes part in a rebalance. Only the classic protocol reveals detailed
 * reasons, such as {@link #POLL_TIMEOUT}.
 */
public enum RebalanceTrigger {
    UNKNOWN,

    /** A new member joins. */
    STARTED,
    /** A consumer is a member again, after it left or was removed, or after its instance had disappeared. */
    RETURNED,

    /** A member joins again, because something else has started a rebalance. */
    BYSTANDER,
    /** A member joins again for the next round of a cooperative rebalance, in which revoked tasks get their owner. */
    HANDOVER,

    /** Kafka Streams checks whether warm-up tasks have caught up. */
    PROBING,
    /** Subscribed topics were created or deleted, or have more partitions. */
    TOPICS_CHANGED,
    SUBSCRIPTION_CHANGED,
    /** A thread has to rebuild the state of its tasks. */
    TASKS_CORRUPTED,
    /** An instance asks all others to stop. */
    SHUTDOWN_REQUESTED,
    /** The application has called {@code enforceRebalance}. */
    ENFORCED,

    /** A member leaves, because it did not poll within {@code max.poll.interval.ms}. */
    POLL_TIMEOUT,
    /** A member leaves, because it has unsubscribed. A stream thread does that when it was fenced, or stops. */
    UNSUBSCRIBED,
    CLOSED,
    /** A static member leaves with epoch -2. The broker keeps its assignment until its session expires. */
    TEMPORARY,
    /** An admin client has removed the member. */
    REMOVED;

    private static final int STATIC_LEAVE_EPOCH = -2;

    /** Returns why a member leaves that sends a heartbeat with this negative epoch. */
    public static RebalanceTrigger ofLeave(int memberEpoch) {
        return memberEpoch == STATIC_LEAVE_EPOCH ? TEMPORARY : UNKNOWN;
    }

    /** Returns whether the member has not said why it joins or leaves. */
    public boolean hidesReason() {
        return this == UNKNOWN || this == TEMPORARY;
    }

    /** Returns whether a join with this trigger adds a member to the group. */
    public boolean isArrival() {
        return this == STARTED || this == RETURNED;
    }

    /** Returns whether a member that joins again with this trigger starts a rebalance. */
    public boolean startsRebalance() {
        return !isArrival() && this != UNKNOWN && this != BYSTANDER && this != HANDOVER;
    }
}
