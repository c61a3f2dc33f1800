package dev.topoxy.core.address;

/**
 * A reason why clients cannot reach a broker through the proxy, such as an address that refuses connections.
 *
 * @param message complete sentences that name the address or node, and say how to fix the problem
 */
public record BrokerProblem(Kind kind, String message) {

    /** The possible causes. The names of the constants are used as label values in a metric. */
    public enum Kind {
        /** The host name cannot be resolved, or the connection or its first request fails. */
        UNREACHABLE,
        /** The broker responds, but Topoxy's SASL authentication fails, or one side rejects the other in TLS. */
        LOGIN_FAILED,
        /** The broker's address leads back to the proxy. */
        LOOP,
        /** The proxy has no port for the broker's node id. */
        NO_PORT,
        /** The address leads to a different cluster than the one that clients use. */
        OTHER_CLUSTER,
        /** New clients wait, because the bootstrap servers have left the cluster that clients use. */
        BOOTSTRAP_MOVED
    }
}
