package dev.topoxy.core.address;

/**
 * A broker of a cluster.
 *
 * @param id the broker's node id
 * @param address the broker's own address; clients of the proxy connect to an address of the proxy instead
 */
public record Broker(int id, HostPort address) {

    /** The placeholder id for a bootstrap server, whose real node id is unknown. */
    public static final int BOOTSTRAP = -1;
}
