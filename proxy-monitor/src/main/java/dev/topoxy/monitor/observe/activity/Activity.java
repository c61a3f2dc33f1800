package dev.topoxy.monitor.observe.activity;

/** What a stream thread or a consumer is doing, as inferred from the Kafka requests that it sends through the proxy. */
public enum Activity {
    /** The thread asks for records, and there are none. */
    IDLE,
    /**
     * The thread has records, and is not waiting for a broker. Its code may be working, waiting for another system, or
     * paused.
     */
    PROCESSING,
    /** A broker's response is overdue, or the broker is unreachable. The long poll of a fetch does not count. */
    WAITING_FOR_BROKER,
    /** A broker throttles the thread because of a quota. */
    THROTTLED,
    /** The thread reads the changelog of an active task. */
    RESTORING,
    LOADING_GLOBAL_TABLE,
    REBALANCING,
    /** The thread fetches records that it has already received. */
    REFETCHING,
    /** The thread's requests do not show what it is doing, or no requests have been seen. */
    UNKNOWN
}
