package dev.topoxy.monitor.observe.traffic;

/** Which of an application's Kafka clients a connection belongs to, according to its client id. */
public enum ClientRole {
    /** The consumer of a stream thread, which is the member of the group. */
    CONSUMER,
    /** Reads changelogs, for tasks that restore and for standby tasks. */
    RESTORE_CONSUMER,
    GLOBAL_CONSUMER,
    PRODUCER,
    ADMIN,
    /** Not a client of Kafka Streams. If the client belongs to a group, it is a plain consumer. */
    OTHER
}
