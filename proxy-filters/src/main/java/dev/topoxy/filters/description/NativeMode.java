package dev.topoxy.filters.description;

/** How the proxy treats a broker that supports KIP-1331 (Kafka 4.4 and later). */
public enum NativeMode {
    /** Serves descriptions if the broker has no plugin. Changes nothing if it has one. The proxy asks the broker. */
    AUTO,
    /** Serves descriptions as if the broker did not support KIP-1331. */
    ALWAYS_PROXY,
    /** Changes nothing. */
    NEVER
}
