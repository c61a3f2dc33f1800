package dev.topoxy.core.address;

/**
 * A broker of a cluster.
 *
 * @param id its node id
 * @param address its own address, which is not the one that clients of the proxy connect to
 */
public record Broker(int id, HostPort address) {

    /** The id of a bootstrap server, which may be any broker. */
    public static final int BOOTSTRAP = -1;
}
