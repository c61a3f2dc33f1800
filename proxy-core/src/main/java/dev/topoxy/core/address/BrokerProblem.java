package dev.topoxy.core.address;

/**
 * A reason why clients cannot reach a broker through the proxy, such as an address that refuses connections.
 *
 * @param message whole sentences with the address or node, and the fix
 */
public record BrokerProblem(Kind kind, String message) {

    /** The causes. Their names are values of a metric's label. */
    public enum Kind {
        /** Resolving, connecting, the handshake or the first request fails. */
        UNREACHABLE,
        /** The broker's address leads back to the proxy. */
        LOOP,
        /** The proxy has no port for the broker's node id. */
        NO_PORT,
        /** The address leads to a cluster with another id. */
        OTHER_CLUSTER
    }
}
