package dev.topoxy.monitor.observe.activity;

/** What a stream thread or a consumer is doing, as inferred from the Kafka requests that it sends through the proxy. */
public enum Activity {
    /** It asks for records, and there are none. */
    IDLE,
    /** It has records, and waits for no broker. Its code may work, wait for another system, or have paused. */
    PROCESSING,
    /** A broker owes it a response, or cannot be reached. The wait that a fetch asks for does not count. */
    WAITING_FOR_BROKER,
    /** A quota of a broker holds it back. */
    THROTTLED,
    /** It reads the changelog of an active task. */
    RESTORING,
    LOADING_GLOBAL_TABLE,
    REBALANCING,
    /** It fetches records that it has already received. */
    REFETCHING,
    /** Its requests do not tell, or have not been seen. */
    UNKNOWN
}
