package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the throughput, lag and latency of one group for the last hour, with one value for each step of ten seconds.
 * The caller numbers the steps. Each series is a ring, in which NaN stands for an unknown value. Thread-safe.
 */
public final class HistoryBuffer {

    /** Time between two values. */
    public static final Duration STEP = Duration.ofSeconds(10);

    /** Number of values, which is enough for one hour. */
    static final int LENGTH = 360;

    /** The hour that is read may end one step before the latest. */
    private static final int RING = LENGTH + 1;

    private static final int MAX_TOPICS = 4;

    /**
     * The lag is recorded separately for a few topics. A topic only replaces one of them if its lag is higher by this
     * factor. Otherwise, topics with similar lags would keep replacing each other.
     */
    private static final int REPLACE_FACTOR = 2;

    private final float[] consumed = unknown();
    private final float[] produced = unknown();
    private final float[] lag = unknown();
    private final float @Nullable [] latency;
    private final Map<String, float[]> lagByTopic = new LinkedHashMap<>();
    private final Deque<float[]> spareSeries = new ArrayDeque<>(MAX_TOPICS);

    /** The topic of a group that has had no other. It needs no series, because the total is its lag. */
    private @Nullable String onlyTopic;

    private long lastStep = Long.MIN_VALUE;
    private boolean isLastRepeated;

    private HistoryBuffer(float @Nullable [] latency) {
        this.latency = latency;
    }

    /** Returns a buffer for what Topoxy observes. It has no latency, and grows with the topics. */
    public static HistoryBuffer forObservations() {
        return new HistoryBuffer(null);
    }

    /** Returns a buffer for what clients report. It has its full size from the start. */
    static HistoryBuffer forReports() {
        var buffer = new HistoryBuffer(unknown());
        Stream.generate(HistoryBuffer::unknown).limit(MAX_TOPICS).forEach(buffer.spareSeries::add);
        return buffer;
    }

    private static float[] unknown() {
        float[] values = new float[RING];
        Arrays.fill(values, Float.NaN);
        return values;
    }

    private static int index(long step) {
        return Math.floorMod(step, RING);
    }

    /** Records the known values of a sample for the latest step or a later one. Returns whether a series was added. */
    public synchronized boolean put(long step, MetricsSample sample) {
        for (long begun = Math.max(lastStep + 1, step - LENGTH); begun <= step; begun++) {
            int index = index(begun);
            forEachSeries(values -> values[index] = Float.NaN);
        }
        lastStep = step;
        isLastRepeated = false;
        int topics = lagByTopic.size();
        putTopics(sample.lagByTopic());
        putLatest(consumed, sample.consumed());
        putLatest(produced, sample.produced());
        putLatest(lag, sample.lag());
        putLatest(latency, sample.latency());
        return lagByTopic.size() > topics;
    }

    private void putLatest(float @Nullable [] values, double value) {
        if (values != null && !Double.isNaN(value)) {
            values[index(lastStep)] = (float) value;
        }
    }

    private void forEachSeries(Consumer<float[]> action) {
        action.accept(consumed);
        action.accept(produced);
        action.accept(lag);
        if (latency != null) {
            action.accept(latency);
        }
        lagByTopic.values().forEach(action);
    }

    private void putTopics(Map<String, Double> lags) {
        if (lags.isEmpty()) {
            return;
        }
        if (lagByTopic.isEmpty() && lags.size() == 1 && (onlyTopic == null || lags.containsKey(onlyTopic))) {
            onlyTopic = lags.keySet().iterator().next();
            return;
        }
        if (onlyTopic != null) {
            System.arraycopy(lag, 0, seriesOf(onlyTopic), 0, RING);
            onlyTopic = null;
        }
        lags.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .forEach(topic -> {
                    if (lagByTopic.containsKey(topic.getKey()) || makeRoom(topic.getValue(), lags)) {
                        putLatest(seriesOf(topic.getKey()), topic.getValue());
                    }
                });
    }

    /** Returns whether there is room for another topic, if need be in the place of one with far less lag. */
    private boolean makeRoom(double records, Map<String, Double> lags) {
        if (lagByTopic.size() == MAX_TOPICS) {
            String lowest =
                    Collections.min(lagByTopic.keySet(), Comparator.comparing(topic -> lags.getOrDefault(topic, -1.0)));
            if (REPLACE_FACTOR * lags.getOrDefault(lowest, -1.0) < records) {
                lagByTopic.remove(lowest);
            }
        }
        return lagByTopic.size() < MAX_TOPICS;
    }

    private float[] seriesOf(String topic) {
        return lagByTopic.computeIfAbsent(topic, first -> spareSeries.isEmpty() ? unknown() : spareSeries.remove());
    }

    /** Gives a step that has just begun the values that were measured in the step before it. */
    public synchronized void repeat(long step) {
        if (!isLastRepeated && step == lastStep + 1) {
            forEachSeries(values -> values[index(step)] = values[index(step - 1)]);
            lastStep = step;
            isLastRepeated = true;
        }
    }

    /**
     * Returns a copy of the hour that ends with a step.
     *
     * @param end the time of that step
     */
    public synchronized MetricsHistory read(long step, Instant end) {
        Map<String, float[]> topics = new TreeMap<>();
        lagByTopic.forEach((topic, values) -> topics.put(topic, hour(values, step)));
        if (onlyTopic != null) {
            topics.put(onlyTopic, hour(lag, step));
        }
        return new MetricsHistory(
                end, STEP, hour(consumed, step), hour(produced, step), hour(lag, step), hour(latency, step), topics);
    }

    /** Returns the values of the hour that ends with a step, oldest first. */
    private float[] hour(float @Nullable [] values, long endStep) {
        float[] hour = new float[LENGTH];
        for (int i = 0; i < LENGTH; i++) {
            long step = endStep - LENGTH + 1 + i;
            boolean isKept = step <= lastStep && step + LENGTH >= lastStep;
            hour[i] = values != null && isKept ? values[index(step)] : Float.NaN;
        }
        return hour;
    }
}
