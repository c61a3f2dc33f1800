package dev.topoxy.monitor.observe.telemetry;

/**
 * The parts of the client metrics that proxies exchange with each other: the pushed metrics, and the clients that may
 * push them.
 *
 * @param clients clients that may report; they can send their heartbeats and metrics through different proxies
 */
public record MetricsExchange(MetricsTable table, VerifiedClients clients) {}
