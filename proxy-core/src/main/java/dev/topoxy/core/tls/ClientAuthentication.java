package dev.topoxy.core.tls;

import io.netty.handler.ssl.ClientAuth;

/** Whether clients must present a certificate; Kafka's {@code ssl.client.auth}. The strictest is last. */
public enum ClientAuthentication {
    NONE(ClientAuth.NONE),
    REQUESTED(ClientAuth.OPTIONAL),
    REQUIRED(ClientAuth.REQUIRE);

    final ClientAuth nettyValue;

    ClientAuthentication(ClientAuth nettyValue) {
        this.nettyValue = nettyValue;
    }
}
