package dev.topoxy.core.server;

import dev.topoxy.core.limit.ClientLimits;
import java.time.Duration;

/**
 * Settings for relaying traffic. They apply to all clusters of the process.
 *
 * @param connectTimeout timeout for resolving a broker's host name, and for connecting to each of its addresses
 * @param handshakeTimeout timeout for a handshake with a client or a broker, and for a client's first complete request
 * @param eventLoopThreads number of event loop threads; 0 for one per processor
 * @param tcp timeouts that detect dead peers
 * @param limits limits for clients
 */
public record RelaySettings(
        Duration connectTimeout,
        Duration handshakeTimeout,
        int eventLoopThreads,
        TcpTimeouts tcp,
        ClientLimits limits) {}
