package dev.topoxy.monitor.observe.telemetry;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;

/**
 * The KIP-714 subscription that Topoxy gives to the clients of a cluster: which metrics to push, and how often. The
 * subscription id depends only on the settings, so a client can send its metrics through any proxy with the same
 * settings.
 */
final class TelemetrySubscription {

    private final int intervalMs;
    private final List<String> metrics;
    private final boolean readsStoreGauges;
    private final int id;

    TelemetrySubscription(TelemetrySettings settings) {
        intervalMs = (int) settings.interval().toMillis();
        metrics = settings.metrics().contains(TelemetrySettings.ALL_METRICS)
                ? List.of(TelemetrySettings.ALL_METRICS)
                : Stream.concat(ClientMetric.names().stream(), settings.metrics().stream())
                        .distinct()
                        .toList();
        readsStoreGauges = settings.readsStoreGauges();
        CRC32C checksum = new CRC32C();
        checksum.update((intervalMs + " " + String.join(" ", metrics)).getBytes(StandardCharsets.UTF_8));
        id = (int) checksum.getValue();
    }

    /** Returns whether the settings allow requesting metrics from a Java client. */
    boolean includes(String clientId, String version) {
        return readsStoreGauges || !StoreGauges.mayBeIn(clientId, version);
    }

    /** Returns the id that clients send with their metrics. */
    int id() {
        return id;
    }

    /** Returns the response to a client. Totals are cumulative, so that a lost push does not make them wrong. */
    GetTelemetrySubscriptionsResponseData response(Uuid clientInstanceId) {
        return new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(clientInstanceId)
                .setSubscriptionId(id)
                .setAcceptedCompressionTypes(List.of(TelemetryPayload.GZIP))
                .setPushIntervalMs(intervalMs)
                .setTelemetryMaxBytes(PushTelemetryFilter.MAX_BYTES)
                .setDeltaTemporality(false)
                .setRequestedMetrics(metrics);
    }
}
