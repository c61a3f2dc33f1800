package dev.topoxy.core.tls;

import io.netty.handler.ssl.ClientAuth;

/**
 * Whether clients must present a certificate, like Kafka's {@code ssl.client.auth}. The constants are ordered from the
 * least strict to the strictest.
 */
public enum ClientAuthentication {
    NONE(ClientAuth.NONE),
    REQUESTED(ClientAuth.OPTIONAL),
    REQUIRED(ClientAuth.REQUIRE);

    final ClientAuth nettyValue;

    ClientAuthentication(ClientAuth nettyValue) {
        this.nettyValue = nettyValue;
    }
}
