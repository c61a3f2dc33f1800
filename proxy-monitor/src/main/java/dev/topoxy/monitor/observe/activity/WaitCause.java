package dev.topoxy.monitor.observe.activity;

/**
 * What a client connection is waiting for at a given moment. Proxies exchange the names of the constants, so do not
 * rename them.
 */
enum WaitCause {
    /** A fetch waits for new records, as its client has asked it to. */
    POLL,
    /** A fetch has been answered, and the next one has not come yet. */
    BETWEEN_FETCHES,
    /** The response to a fetch is overdue. */
    FETCH,
    /** A producer can only go on when it has a response. */
    PRODUCE,
    /** Any other response is due, such as that to a commit. */
    REQUEST,
    /** The client backs off after an error that brokers overcome by themselves, such as a missing leader. */
    RETRY,
    /** It backs off after any other error. */
    REJECTED,
    QUOTA,
    JOIN,
    /** The client keeps going back to the same offset. Unlike the others, this overlaps with the rest. */
    REFETCH,
    OTHER;

    /** Returns whether a thread spends such time on one connection after the other, and not on all at once. */
    boolean addsUp() {
        return this == REQUEST || this == RETRY || this == REJECTED;
    }
}
