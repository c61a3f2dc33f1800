package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.HeapShare;
import java.util.Optional;
import java.util.function.LongSupplier;

/** State and settings that all connections to one cluster share. Thread-safe, because its components are. */
record Telemetry(
        Subscription subscription,
        MetricsCollector collector,
        Optional<OtlpForwarder> forwarder,
        HeapShare share,
        TelemetryListener listener,
        LongSupplier nanoTime) {}
