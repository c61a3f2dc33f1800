package dev.topoxy.core.address;

/**
 * A broker of a cluster.
 *
 * @param id its node id
 * @param address its own address, which is not the one that clients of the proxy connect to
 */
public record Broker(int id, HostPort address) {

    /** Returns a text such as {@code 2 (kafka-2:9092)}. */
    @Override
    public String toString() {
        return id + " (" + address + ")";
    }
}
