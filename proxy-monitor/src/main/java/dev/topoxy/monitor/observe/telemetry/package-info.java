/**
 * Collects client metrics (KIP-714), even if the brokers do not. Clients send their metrics in PushTelemetry requests,
 * called pushes. {@code TelemetryPipeline} connects the parts. The metrics end up in the {@code MetricsTable}, which
 * other packages read through {@code LiveMetrics}. The steps are:
 *
 * <ol>
 *   <li>{@code VerifiedClients} learns from the heartbeats of all group protocols which clients the coordinator has
 *       accepted as members. The clients of other proxies arrive through {@code FleetExchange}.
 *   <li>{@code PushTelemetryFilter} responds to a push at once. {@code ReportReceiver} reads which group and member the
 *       push names.
 *   <li>If {@code ReportAuthorizer} accepts the sender, {@code MetricsCollector} decodes the push on a separate thread.
 * </ol>
 *
 * <p>The metrics of share consumers, and of consumers that call {@code assign()}, are not decoded. They are only
 * forwarded to an OpenTelemetry collector.
 *
 * <p>A member's metrics end when it has been silent or gone, and has pushed nothing, for 20 seconds.
 */
@NullMarked
package dev.topoxy.monitor.observe.telemetry;

import org.jspecify.annotations.NullMarked;
