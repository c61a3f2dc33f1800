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
    /** A producer is blocked until it gets a response. */
    PRODUCE,
    /** The response to any other request, such as a commit, is due. */
    REQUEST,
    /** The client backs off after an error that brokers overcome by themselves, such as a missing leader. */
    RETRY,
    /** The client backs off after any other error. */
    REJECTED,
    QUOTA,
    JOIN,
    /** The client keeps going back to the same offset. The same time is also counted for one of the other causes. */
    REFETCH,
    OTHER;

    /**
     * Returns whether the times of a thread's connections are added up for this cause. That is right if the thread
     * waits on one connection after the other, and not on all of them at once.
     */
    boolean addsUp() {
        return this == REQUEST || this == RETRY || this == REJECTED;
    }
}
