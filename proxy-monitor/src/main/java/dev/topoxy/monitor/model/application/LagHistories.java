package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import java.time.Duration;
import java.util.Optional;

/** The lag and the rates of a cluster's applications during the last hour. Only the diagnosis uses them. */
public final class LagHistories {
    private final BoundedMap<String, LagHistory> histories;
    private final ModelClock clock;

    /** Creates empty histories. Applications that do not fit into the share have none. */
    public LagHistories(HeapShare share, ModelClock clock) {
        this.histories = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        this.clock = clock;
    }

    /** Adds the present numbers of an application to its history. */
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

    /** Returns the last hour of a group whose lag has been known, with the latency that its clients have reported. */
    public Optional<MetricsHistory> lastHour(String group, Optional<MetricsHistory> reported) {
        return Optional.ofNullable(histories.get(group))
                .map(history -> history.lastHour(reported, clock.instant(), clock.nanoTime()));
    }
}
