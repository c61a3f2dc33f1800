package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.HistoryBuffer;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.observe.telemetry.MetricsSample;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Holds the lag and the record rates of each application of a cluster for the last hour. The diagnosis records
 * them, while other threads read them.
 */
public final class LagHistories {
    /** A step is only read after this delay, by which time it has received its first value. */
    private static final long DELAY_NANOS = Application.INTERVAL.plusSeconds(1).toNanos();

    private static final long STEP_NANOS = HistoryBuffer.STEP.toNanos();

    private final BoundedMap<String, HistoryBuffer> histories;
    private final ModelClock clock;

    /** Creates empty histories. An application gets no history if the memory budget has no room for it. */
    public LagHistories(HeapShare share, ModelClock clock) {
        this.histories = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        this.clock = clock;
    }

    /** Adds the current lag and rates of an application to its history. */
    public void record(Application application) {
        String name = application.name();
        HistoryBuffer history = histories.use(name);
        if (history == null && application.offsets().lag().isEmpty()) {
            return;
        }
        HistoryBuffer current = history == null ? HistoryBuffer.forObservations() : history;
        boolean grown = current.put(currentStep(), sample(application));
        if ((history == null || grown) && !histories.tryPut(name, current)) {
            histories.remove(name);
        }
    }

    private long currentStep() {
        return Math.floorDiv(clock.nanoTime(), STEP_NANOS);
    }

    private static MetricsSample sample(Application application) {
        OptionalLong total = application.lag();
        List<String> topics = application.offsets().topics();
        Map<String, Double> lags = new HashMap<>();
        for (String topic : topics) {
            OptionalLong lag = topics.size() == 1
                    ? total
                    : application.figures(topic::equals).lag();
            lag.ifPresent(records -> lags.put(topic, (double) records));
        }
        return new MetricsSample(
                application.recordsPerSecond(Direction.CONSUMED).orElse(Double.NaN),
                application.recordsPerSecond(Direction.PRODUCED).orElse(Double.NaN),
                total.isPresent() ? (double) total.getAsLong() : Double.NaN,
                Double.NaN,
                lags);
    }

    /** Adds the values of an application's last diagnosis again, so that skipping a diagnosis leaves no gap. */
    public void repeat(String name) {
        histories.find(name).ifPresent(history -> history.repeat(currentStep()));
    }

    /**
     * Returns the history of a group's last hour, with the latency that its clients have reported. Returns the reported
     * history if the lag of the group has never been known.
     */
    public Optional<MetricsHistory> lastHour(String group, Optional<MetricsHistory> reported) {
        long nanos = clock.nanoTime() - DELAY_NANOS;
        Instant end =
                clock.instant().minusNanos(Math.floorMod(nanos, STEP_NANOS)).truncatedTo(ChronoUnit.SECONDS);
        return histories
                .find(group)
                .map(history -> history.read(Math.floorDiv(nanos, STEP_NANOS), end))
                .map(observed -> reported.map(observed::withLatencyOf).orElse(observed))
                .or(() -> reported);
    }
}
