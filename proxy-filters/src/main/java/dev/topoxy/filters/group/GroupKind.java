package dev.topoxy.filters.group;

/** Whether the members of a group are stream threads or plain consumers. */
public enum GroupKind {
    /** The threads of a Kafka Streams application. */
    STREAMS,
    /** Plain consumers of any client library. They have partitions, but no tasks. */
    CONSUMER
}
