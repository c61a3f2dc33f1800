package dev.topoxy.monitor.observe.telemetry;

/** The reason why the metrics of a client were ignored. The client continues to send metrics in any case. */
public enum DropReason {
    /** The push exceeds the limit for its compressed size, its uncompressed size, or its number of values. */
    TOO_LARGE,
    /** The push cannot be decoded. */
    MALFORMED,
    /** The client has chosen another compression than gzip from those that its broker accepts. */
    COMPRESSION,
    /** The client may not read the group, or is not a member of it. */
    NOT_A_MEMBER,
    /** Too many pushes are waiting to be decoded. */
    QUEUE_FULL,
    /** The heap share for metrics is full. */
    NO_MEMORY
}
