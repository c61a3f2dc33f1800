package dev.topoxy.core.address;

/** Signals that a response comes from another cluster. It must not reach the client, and its connection must end. */
public final class OtherClusterException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    OtherClusterException(HostPort server, String clusterId) {
        super(server + " leads to another cluster, with ID " + clusterId, null, false, false);
    }
}
