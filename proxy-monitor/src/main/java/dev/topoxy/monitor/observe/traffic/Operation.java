package dev.topoxy.monitor.observe.traffic;

/**
 * An action that a client attempts at a broker, such as reading or committing. One operation can cover several Kafka
 * APIs. Errors are recorded by operation.
 */
public enum Operation {
    LOGIN,
    /** Finding the coordinator of a group. */
    FIND_GROUP,
    /** Joining a group and remaining a member. */
    JOIN,
    /**
     * Getting tasks. A failure is a status in a streams heartbeat response, or an error code in a classic assignment.
     */
    ASSIGNMENT,
    DESCRIBE,
    CREATE,
    LIST_OFFSETS,
    READ,
    WRITE,
    /** Deleting processed records from a repartition topic. */
    PURGE,
    FETCH_OFFSETS,
    /** Committing offsets, or acknowledging records in a share group. */
    COMMIT,
    /** Finding the coordinator of a transactional id. */
    FIND_TRANSACTION,
    /** Getting a producer id. */
    INIT_PRODUCER,
    /** Adding partitions or offsets to a transaction. */
    EXTEND_TRANSACTION,
    END_TRANSACTION,
    /** An operation that only a newer proxy knows. */
    OTHER;

    /** Returns whether the request names a group. */
    public boolean namesGroup() {
        return this == FIND_GROUP || this == JOIN || this == FETCH_OFFSETS || this == COMMIT;
    }

    /** Returns whether a client cannot become a member while this fails. */
    public boolean precedesMembership() {
        return this == LOGIN || this == FIND_GROUP || this == JOIN;
    }
}
