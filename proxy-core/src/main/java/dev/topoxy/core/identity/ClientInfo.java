package dev.topoxy.core.identity;

import dev.topoxy.core.address.ListenerEndpoint;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A client that has completed the handshake. The protocol and the principal may only be used on the connection's event
 * loop, because a SASL login changes them.
 */
public final class ClientInfo {

    private final InetSocketAddress address;
    private final ListenerEndpoint endpoint;
    private SecurityProtocol protocol;
    private KafkaPrincipal principal;
    private long loggedInAt;
    private long loginLifetimeMs;

    /**
     * @param address address of the client; taken from the PROXY header if another proxy forwarded the connection
     * @param endpoint listener endpoint that the client connected to
     * @param protocol {@code PLAINTEXT} or {@code SSL}
     * @param principal principal from the client's TLS certificate, or {@code ANONYMOUS} if there is none
     */
    public ClientInfo(
            InetSocketAddress address, ListenerEndpoint endpoint, SecurityProtocol protocol, KafkaPrincipal principal) {
        this.address = address;
        this.endpoint = endpoint;
        this.protocol = protocol;
        this.principal = principal;
    }

    public InetSocketAddress address() {
        return address;
    }

    public ListenerEndpoint endpoint() {
        return endpoint;
    }

    public SecurityProtocol protocol() {
        return protocol;
    }

    public KafkaPrincipal principal() {
        return principal;
    }

    /**
     * Returns whether the client's login expires within the given time. The broker closes the connection if the client
     * sends a request after that without logging in again (KIP-368).
     */
    public boolean loginExpiresWithin(Duration time) {
        return loginLifetimeMs > 0
                && time.plusNanos(System.nanoTime() - loggedInAt).toMillis() >= loginLifetimeMs;
    }

    /** Records the lifetime that the broker has given the client's login, starting now. 0 means no limit. */
    void loginLasts(long millis) {
        loggedInAt = System.nanoTime();
        loginLifetimeMs = millis;
    }

    /**
     * Sets the principal after the broker has accepted the client's SASL exchange. The SASL user replaces the principal
     * from a certificate.
     *
     * @param user name of the SASL user; empty if the exchange does not reveal it
     */
    void authenticated(Optional<String> user) {
        principal = user.map(name -> new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name))
                .orElse(KafkaPrincipal.ANONYMOUS);
        protocol = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL
                ? SecurityProtocol.SASL_SSL
                : SecurityProtocol.SASL_PLAINTEXT;
    }
}
