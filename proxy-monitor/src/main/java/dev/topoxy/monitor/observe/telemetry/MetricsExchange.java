package dev.topoxy.monitor.observe.telemetry;

/**
 * What a proxy shares with others, and gets from them.
 *
 * @param clients clients that may report; they can send their heartbeats and metrics through different proxies
 */
public record MetricsExchange(MetricsTable table, VerifiedClients clients) {}
