package dev.topoxy.monitor.observe.telemetry;

/**
 * The reason why the metrics in a push (a PushTelemetry request) were ignored. The client continues to send metrics in
 * any case.
 */
public enum DropReason {
    /** The push exceeds the limit for its compressed size, its uncompressed size, or its number of values. */
    TOO_LARGE,
    /** The push cannot be decoded. */
    MALFORMED,
    /** The client has used a compression type other than gzip, because its broker accepts that type. */
    COMPRESSION,
    /** The client may not read the group, or is not a member of it. */
    NOT_A_MEMBER,
    /** Too many pushes are waiting to be decoded. */
    QUEUE_FULL,
    /** The memory budget for metrics is used up. */
    NO_MEMORY
}
