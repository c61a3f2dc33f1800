package dev.topoxy.monitor.model.offset;

/** Whether an application keeps up with a partition that it reads, and if not, what holds it back. */
public enum PartitionState {
    /** No record is overdue. */
    CURRENT,
    /** Its member runs, but records are overdue. */
    BEHIND,
    /** Its task restores state. */
    RESTORING,
    /** It waits for an assignment. */
    REBALANCING,
    /** Its member is silent, or it has none. */
    UNATTENDED,
    /** Its member has read up to a transaction that has been open for too long. */
    HELD,
    /** Its member runs, but has committed nothing for too long, although records wait. */
    BLOCKED,
    /** Its offsets are not known, or too old. */
    UNKNOWN
}
