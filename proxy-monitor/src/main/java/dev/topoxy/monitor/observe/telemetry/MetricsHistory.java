package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * The metrics of one group during the last hour. All series have the same length, and {@link Float#NaN} for times
 * without a report.
 *
 * @param end time of the last value
 * @param interval time between two values
 * @param consumed records consumed per second from topics that are not internal
 * @param produced records produced per second to topics that are not internal
 * @param lag records that wait in all input partitions
 * @param latency maximum end-to-end latency in milliseconds
 * @param lagByTopic lag for each of the input topics with the highest lags
 */
@SuppressWarnings("ArrayRecordComponent") // Histories are not compared.
public record MetricsHistory(
        Instant end,
        Duration interval,
        float[] consumed,
        float[] produced,
        float[] lag,
        float[] latency,
        Map<String, float[]> lagByTopic) {

    /** Returns this history with the latency of another. */
    public MetricsHistory withLatencyOf(MetricsHistory other) {
        return new MetricsHistory(end, interval, consumed, produced, lag, other.latency, lagByTopic);
    }
}
