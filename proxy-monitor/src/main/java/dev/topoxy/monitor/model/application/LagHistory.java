package dev.topoxy.monitor.model.application;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lag and the rates of one application during the last hour. Thread-safe. */
final class LagHistory {

    private static final int MAX_TOPICS = 4;
    private static final Duration STEP = Duration.ofSeconds(10);
    private static final int LENGTH = 360;

    private final Ring total = new Ring();
    private final Ring consumed = new Ring();
    private final Ring produced = new Ring();

    /**
     * The lag of the topics with the highest lags. An application with one topic needs no entry, because the total is
     * that topic's lag.
     */
    private final Map<String, Ring> topics = new HashMap<>();

    private @Nullable String onlyTopic;

    /** Adds the current lag and rates. Returns whether the history has grown in memory. */
    synchronized boolean add(Application application, long nanos) {
        application.lag().ifPresent(lag -> total.add((double) lag, nanos));
        application.recordsPerSecond(Direction.CONSUMED).ifPresent(rate -> consumed.add(rate, nanos));
        application.recordsPerSecond(Direction.PRODUCED).ifPresent(rate -> produced.add(rate, nanos));

        List<String> names = application.offsets().topics();
        onlyTopic = names.size() == 1 && topics.isEmpty() ? names.get(0) : null;
        Map<String, Long> lags = new HashMap<>();
        if (onlyTopic == null) {
            names.forEach(topic -> application.figures(topic::equals).lag().ifPresent(lag -> lags.put(topic, lag)));
        }
        int before = topics.size();
        lags.forEach((topic, lag) -> follow(topic, lags).ifPresent(ring -> ring.add((double) lag, nanos)));
        return topics.size() > before;
    }

    synchronized void repeat(long nanos) {
        total.repeat(nanos);
        consumed.repeat(nanos);
        produced.repeat(nanos);
        for (Ring each : topics.values()) {
            each.repeat(nanos);
        }
    }

    /**
     * Returns the series of a topic, or empty if there is no room for it. A new topic only displaces a tracked topic if
     * its lag is more than twice as high. Otherwise the two would keep displacing each other.
     */
    private Optional<Ring> follow(String topic, Map<String, Long> lags) {
        if (!topics.containsKey(topic) && topics.size() == MAX_TOPICS) {
            String lowest =
                    Collections.min(topics.keySet(), Comparator.comparing(each -> lags.getOrDefault(each, -1L)));
            if (2 * lags.getOrDefault(lowest, -1L) >= lags.getOrDefault(topic, 0L)) {
                return Optional.empty();
            }
            topics.remove(lowest);
        }
        return Optional.of(topics.computeIfAbsent(topic, first -> new Ring()));
    }

    synchronized MetricsHistory lastHour(Optional<MetricsHistory> reported, Instant now, long nanos) {
        Map<String, float[]> byTopic = new TreeMap<>();
        topics.forEach((topic, ring) -> byTopic.put(topic, ring.read(nanos)));
        if (onlyTopic != null) {
            byTopic.put(onlyTopic, total.read(nanos));
        }
        Instant end = now.minusNanos(Math.floorMod(nanos - Ring.DELAY_NANOS, STEP.toNanos()))
                .truncatedTo(ChronoUnit.SECONDS);
        float[] latency = reported.map(MetricsHistory::latency).orElseGet(() -> new Ring().read(nanos));
        return new MetricsHistory(
                end, STEP, consumed.read(nanos), produced.read(nanos), total.read(nanos), latency, byTopic);
    }

    /** A time series that keeps the last value of each 10-second step of the monotonic clock. */
    private static final class Ring {
        /** A step is only read after this delay, by which time it has received its first value. */
        private static final long DELAY_NANOS =
                Application.INTERVAL.plusSeconds(1).toNanos();

        /** The value of a step is at the index {@code step mod length}. */
        private final float[] values = new float[LENGTH + 1];

        private long lastStep = Long.MIN_VALUE;
        private boolean isLastRepeated;

        void add(double value, long nanos) {
            long step = Math.floorDiv(nanos, STEP.toNanos());
            for (long skipped = Math.max(lastStep + 1, step - LENGTH); skipped < step; skipped++) {
                values[Math.floorMod(skipped, values.length)] = Float.NaN;
            }
            values[Math.floorMod(step, values.length)] = (float) value;
            lastStep = step;
            isLastRepeated = false;
        }

        /** Gives a step that has just begun the value that was measured in the step before it. */
        void repeat(long nanos) {
            if (!isLastRepeated && Math.floorDiv(nanos, STEP.toNanos()) == lastStep + 1) {
                add(values[Math.floorMod(lastStep, values.length)], nanos);
                isLastRepeated = true;
            }
        }

        /** Returns the values of the hour before a time, oldest first. Unknown values are NaN. */
        float[] read(long nanos) {
            float[] hour = new float[LENGTH];
            long step = Math.floorDiv(nanos - DELAY_NANOS, STEP.toNanos()) - LENGTH + 1;
            for (int i = 0; i < LENGTH; i++, step++) {
                boolean isKept = step <= lastStep && step + LENGTH >= lastStep;
                hour[i] = isKept ? values[Math.floorMod(step, values.length)] : Float.NaN;
            }
            return hour;
        }
    }
}
