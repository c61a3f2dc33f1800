package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the lag and the record rates of each application of a cluster for the last hour. The diagnosis records
 * them, while other threads read them.
 */
public final class LagHistories {
    private final BoundedMap<String, LagHistory> histories;
    private final ModelClock clock;

    /** Creates empty histories. An application gets no history if the memory budget has no room for it. */
    public LagHistories(HeapShare share, ModelClock clock) {
        this.histories = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        this.clock = clock;
    }

    /** Adds the current lag and rates of an application to its history. */
    public void record(Application application) {
        String name = application.name();
        LagHistory history = histories.use(name);
        if (history == null && application.offsets().lag().isEmpty()) {
            return;
        }
        LagHistory current = history == null ? new LagHistory() : history;
        boolean grown = current.add(application, clock.nanoTime());
        if ((history == null || grown) && !histories.tryPut(name, current)) {
            histories.remove(name);
        }
    }

    /** Adds the values of an application's last diagnosis again, so that skipping a diagnosis leaves no gap. */
    public void repeat(String name) {
        histories.find(name).ifPresent(history -> history.repeat(clock.nanoTime()));
    }

    /**
     * Returns the history of a group's last hour, with the latency that its clients have reported. Returns the reported
     * history if the lag of the group has never been known.
     */
    public Optional<MetricsHistory> lastHour(String group, Optional<MetricsHistory> reported) {
        return histories
                .find(group)
                .map(history -> history.lastHour(reported, clock.instant(), clock.nanoTime()))
                .or(() -> reported);
    }
}
