/**
 * Client metrics (KIP-714) for clusters whose brokers do not collect them. {@code TelemetryFilters} wires the parts. A
 * push passes {@code PushTelemetryFilter}, {@code ReportAuthorizer} and {@code MetricsCollector}, and ends in the
 * {@code MetricsTable}, which others read as {@code LiveMetrics}.
 */
@NullMarked
package dev.topoxy.filters.telemetry;

import org.jspecify.annotations.NullMarked;
