package dev.topoxy.app.http;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.tls.ServerTls;
import java.time.Duration;
import java.util.Optional;

/**
 * Address, TLS settings and timeout of the admin server.
 *
 * @param tls TLS settings; empty for plain HTTP
 * @param timeout the time that a client has to finish the TLS handshake and send its first request. Each later request
 *     gets the same time, counted from its first byte.
 */
public record AdminPort(HostPort address, Optional<ServerTls> tls, Duration timeout) {}
