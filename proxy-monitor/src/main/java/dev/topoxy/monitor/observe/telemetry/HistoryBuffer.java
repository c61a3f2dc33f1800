package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Records the throughput, lag and latency of one group for the last hour, with one value every ten seconds. All memory
 * is allocated when the buffer is created. Not thread-safe.
 */
final class HistoryBuffer {

    /** Time between two values. */
    static final Duration STEP = Duration.ofSeconds(10);

    /** Number of values, which is enough for one hour. */
    static final int LENGTH = 360;

    private static final int MAX_TOPICS = 4;

    /**
     * The lag is recorded separately for a few topics. A topic only replaces one of them if its lag is higher by this
     * factor. Otherwise, topics with similar lags would keep replacing each other.
     */
    private static final int REPLACE_FACTOR = 2;

    private final String internalTopicPrefix;
    private final float[] consumed = unknown();
    private final float[] produced = unknown();
    private final float[] lag = unknown();
    private final float[] latency = unknown();
    private final Map<String, float[]> lagByTopic = new LinkedHashMap<>();
    private final Deque<float[]> spareSeries = new ArrayDeque<>();

    HistoryBuffer(String groupId) {
        internalTopicPrefix = groupId + "-";
        Stream.generate(HistoryBuffer::unknown).limit(MAX_TOPICS).forEach(spareSeries::add);
    }

    private static float[] unknown() {
        float[] values = new float[LENGTH];
        Arrays.fill(values, Float.NaN);
        return values;
    }

    /** Appends the metrics at the next step, and removes the oldest ones. */
    void add(ApplicationMetrics metrics) {
        append(consumed, recordsPerSecond(metrics, Direction.CONSUMED));
        append(produced, recordsPerSecond(metrics, Direction.PRODUCED));
        append(lag, sum(metrics.lags().stream().mapToDouble(Lag::records)));
        append(
                latency,
                metrics.latencies().stream().mapToDouble(Latency::max).max().orElse(Double.NaN));
        Map<String, Double> lags = metrics.lags().stream()
                .collect(Collectors.groupingBy(Lag::topic, Collectors.summingDouble(Lag::records)));
        lagByTopic.forEach((topic, values) -> append(values, lags.getOrDefault(topic, Double.NaN)));
        lags.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(MAX_TOPICS)
                .filter(topic -> !lagByTopic.containsKey(topic.getKey()))
                .toList()
                .forEach(topic -> follow(topic.getKey(), topic.getValue()));
    }

    private static void append(float[] values, double value) {
        System.arraycopy(values, 1, values, 0, LENGTH - 1);
        values[LENGTH - 1] = (float) value;
    }

    private double recordsPerSecond(ApplicationMetrics metrics, Direction direction) {
        return sum(metrics.flows().stream()
                .filter(flow -> flow.direction() == direction && !isInternal(flow.topic()))
                .flatMapToDouble(flow -> flow.records().stream()));
    }

    private boolean isInternal(String topic) {
        return topic.startsWith(internalTopicPrefix) && InternalTopics.looksInternal(topic);
    }

    /** Returns the sum, or {@link Double#NaN} if there are no values. */
    private static double sum(DoubleStream values) {
        return values.reduce(Double::sum).orElse(Double.NaN);
    }

    /**
     * Starts to record the lag of a topic. Uses a spare series, or replaces the series of a topic with far less lag.
     */
    private void follow(String topic, double records) {
        float[] values = spareSeries.poll();
        if (values == null) {
            var lowest = Collections.min(lagByTopic.entrySet(), Comparator.comparingDouble(HistoryBuffer::lastLag));
            if (lastLag(lowest) >= records / REPLACE_FACTOR) {
                return;
            }
            lagByTopic.remove(lowest.getKey());
            values = unknown();
        }
        append(values, records);
        lagByTopic.put(topic, values);
    }

    private static double lastLag(Map.Entry<String, float[]> topic) {
        float value = topic.getValue()[LENGTH - 1];
        return Float.isNaN(value) ? -1 : value;
    }

    /**
     * Returns a copy of all values.
     *
     * @param end time of the last value
     */
    MetricsHistory read(Instant end) {
        Map<String, float[]> topics = new LinkedHashMap<>();
        lagByTopic.forEach((topic, values) -> topics.put(topic, values.clone()));
        return new MetricsHistory(end, STEP, consumed.clone(), produced.clone(), lag.clone(), latency.clone(), topics);
    }
}
