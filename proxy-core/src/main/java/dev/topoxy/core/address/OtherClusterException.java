package dev.topoxy.core.address;

/**
 * Signals that a response comes from a different Kafka cluster than the one that the proxy's clients use. The response
 * must not reach the client, and the connection must be closed.
 */
public final class OtherClusterException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    OtherClusterException(HostPort server, String clusterId) {
        super(server + " leads to another cluster, with ID " + clusterId, null, false, false);
    }
}
