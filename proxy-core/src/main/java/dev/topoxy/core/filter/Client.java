package dev.topoxy.core.filter;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The identity of the Kafka client on a connection: its client id, IP address and user.
 *
 * @param id the client id from the connection's first requests; a client can choose any id; at most
 *     {@link #MAX_ID_LENGTH} characters
 * @param principal the user that the broker or the TLS handshake has accepted, or {@code ANONYMOUS}
 */
public record Client(String id, InetAddress address, KafkaPrincipal principal) {
    public static final int MAX_ID_LENGTH = 320;

    public Client {
        id = id.substring(0, Math.min(id.length(), MAX_ID_LENGTH));
    }

    /** Returns the sender of a request. */
    public static Client of(AuthorizableRequestContext request) {
        return new Client(request.clientId(), request.clientAddress(), request.principal());
    }
}
