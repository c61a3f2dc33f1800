package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * The values of one step of a {@link MetricsHistory}, which explains them. Unknown values are NaN.
 *
 * @param lagByTopic the lag of each input topic for which it is known
 */
public record MetricsSample(
        double consumed, double produced, double lag, double latency, Map<String, Double> lagByTopic) {

    /** Sums up what the clients of a group have reported. */
    static MetricsSample reported(String groupId, ApplicationMetrics metrics) {
        return new MetricsSample(
                recordsPerSecond(groupId, metrics, Direction.CONSUMED),
                recordsPerSecond(groupId, metrics, Direction.PRODUCED),
                sum(metrics.lags().stream().mapToDouble(Lag::records)),
                metrics.latencies().stream().mapToDouble(Latency::max).max().orElse(Double.NaN),
                metrics.lags().stream()
                        .collect(Collectors.groupingBy(Lag::topic, Collectors.summingDouble(Lag::records))));
    }

    private static double recordsPerSecond(String groupId, ApplicationMetrics metrics, Direction direction) {
        return sum(metrics.flows().stream()
                .filter(flow -> flow.direction() == direction && !isInternal(groupId, flow.topic()))
                .flatMapToDouble(flow -> flow.records().stream()));
    }

    private static boolean isInternal(String groupId, String topic) {
        return topic.startsWith(groupId + "-") && InternalTopics.looksInternal(topic);
    }

    /** Returns the sum, or {@link Double#NaN} if there are no values. */
    private static double sum(DoubleStream values) {
        return values.reduce(Double::sum).orElse(Double.NaN);
    }
}
