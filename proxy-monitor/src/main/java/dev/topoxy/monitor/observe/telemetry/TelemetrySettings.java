package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.filters.support.HttpEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for the client metrics of one cluster.
 *
 * @param interval time between two reports of a client
 * @param metrics prefixes of the names of additional metrics to request; {@code *} requests all
 * @param readsStoreGauges whether metrics are also requested from clients that may have {@link StoreGauges}
 * @param prometheus whether the admin server exports the metrics in the Prometheus format
 * @param otlp collector that all metrics are forwarded to, if any
 */
public record TelemetrySettings(
        Duration interval,
        List<String> metrics,
        boolean readsStoreGauges,
        boolean prometheus,
        Optional<HttpEndpoint> otlp) {

    public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(10);

    /** The prefix that matches all metrics. */
    public static final String ALL_METRICS = "*";

    /** The default settings. */
    public static final TelemetrySettings DEFAULT =
            new TelemetrySettings(DEFAULT_INTERVAL, List.of(), false, true, Optional.empty());

    public TelemetrySettings {
        metrics = List.copyOf(metrics);
    }
}
