package dev.topoxy.core.tls;

import java.util.List;
import java.util.Optional;

/**
 * TLS settings for connections to brokers.
 *
 * @param verifyHostname whether a broker's certificate must match the host name of the connection
 */
public record BrokerTlsSettings(TlsSettings tls, boolean verifyHostname) {

    /** The default settings, which trust the JDK's default CAs and have no client certificate. */
    public static final BrokerTlsSettings DEFAULT = new BrokerTlsSettings(
            new TlsSettings(List.of(), Optional.empty(), TlsSettings.DEFAULT_PROTOCOLS, List.of()), true);

    /** Returns the settings without the client certificate. */
    public BrokerTlsSettings withoutKeys() {
        return new BrokerTlsSettings(
                new TlsSettings(List.of(), tls.trust(), tls.protocols(), tls.cipherSuites()), verifyHostname);
    }
}
