/**
 * Client metrics (KIP-714) for clusters whose brokers do not collect them. {@code TelemetryFilters} wires the parts. A
 * push passes {@code PushTelemetryFilter}, {@code ReportAuthorizer} and {@code MetricsCollector}, and ends in the
 * {@code MetricsTable}, which others read as {@code LiveMetrics}.
 *
 * <ol>
 *   <li>{@code VerifiedClients} learns from the heartbeats of all group protocols which clients the coordinator has
 *       accepted as members. It gets the clients of other proxies through {@code Fleet}.
 *   <li>{@code PushTelemetryFilter} responds at once. {@code PushObserver} reads which group and member the report names.
 *   <li>If {@code ReportAuthorizer} accepts the sender, {@code MetricsCollector} decodes the report on a separate
 *       thread.
 * </ol>
 *
 * <p>The reports of share consumers, and of consumers that call {@code assign()}, are only forwarded to a collector.
 */
@NullMarked
package dev.topoxy.monitor.observe.telemetry;

import org.jspecify.annotations.NullMarked;
