package dev.topoxy.core.server;

import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.tls.ServerTlsSettings;
import java.util.Optional;

/**
 * Settings of a cluster's listeners.
 *
 * @param address bind address of the bootstrap listener; the brokers' ports are bound on the same host
 * @param access ports or host names that clients use to reach individual brokers; host names require TLS
 * @param tls TLS settings; empty for plaintext connections
 * @param proxyHeaders policy for PROXY protocol headers
 */
public record ListenSettings(
        HostPort address, BrokerAddressing access, Optional<ServerTlsSettings> tls, ProxyProtocolPolicy proxyHeaders) {

    public ListenSettings {
        if (access instanceof BrokerAddressing.ByName && tls.isEmpty()) {
            throw new IllegalArgumentException("Access by broker name requires TLS (SNI).");
        }
    }

    /** Returns settings for plaintext connections. */
    public static ListenSettings plain(HostPort address, BrokerAddressing access) {
        return new ListenSettings(address, access, Optional.empty(), ProxyProtocolPolicy.OFF);
    }

    /** Returns the address that clients use to connect to the bootstrap listener. */
    public HostPort advertised() {
        return access.bootstrapAddress(address.port());
    }

    /** Returns whether clients use this address to reach the bootstrap listener or any node. */
    boolean advertises(HostPort other) {
        return advertised().sameAs(other) || access.isOfNode(other);
    }
}
