package dev.topoxy.monitor.observe.telemetry;

/**
 * The data about client metrics (KIP-714) that proxies exchange with each other: the metrics themselves, and the
 * clients that are allowed to report metrics.
 *
 * @param clients the clients that may report. Proxies exchange them because a client can send its heartbeats through
 *     one proxy and its metrics through another.
 */
public record MetricsExchange(MetricsTable table, VerifiedClients clients) {}
