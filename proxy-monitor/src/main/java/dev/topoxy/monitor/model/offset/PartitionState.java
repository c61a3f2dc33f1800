package dev.topoxy.monitor.model.offset;

/** Whether an application keeps up with a partition that it reads, and if not, what holds it back. */
public enum PartitionState {
    /** No record is overdue. */
    CURRENT,
    /** The partition's member runs, but records are overdue. */
    BEHIND,
    /** The partition's task is restoring state. */
    RESTORING,
    /** The partition waits for an assignment. */
    REBALANCING,
    /** The partition has no member, or its member has stopped sending heartbeats. */
    UNATTENDED,
    /** The member has read up to a transaction that has been open for too long. */
    HELD,
    /** The member runs, but has committed nothing for too long, although records wait. */
    BLOCKED,
    /** The offsets are unknown or too old. */
    UNKNOWN
}
