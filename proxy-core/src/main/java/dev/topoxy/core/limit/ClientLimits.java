package dev.topoxy.core.limit;

import java.time.Duration;

/**
 * Limits for the client connections of all clusters.
 *
 * @param maxRequestBytes maximum size of a request, like Kafka's {@code socket.request.max.bytes}
 * @param maxConnections maximum number of open client connections; 0 for no limit
 * @param maxConnectionsPerIp maximum number of open connections from one IP address; 0 for no limit
 * @param queuedMaxRequestBytes memory in which requests are collected until they are complete and a filter can read
 *     them; in bytes, shared by all connections
 * @param maxInFlightRequests maximum number of requests per connection that await a response
 * @param requestStallTimeout maximum time that a client may pause in the middle of a request
 * @param maxIdle maximum time that a connection may be idle; zero for no limit
 */
public record ClientLimits(
        int maxRequestBytes,
        int maxConnections,
        int maxConnectionsPerIp,
        int queuedMaxRequestBytes,
        int maxInFlightRequests,
        Duration requestStallTimeout,
        Duration maxIdle) {}
