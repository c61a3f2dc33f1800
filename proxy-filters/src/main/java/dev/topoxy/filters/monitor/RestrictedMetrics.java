package dev.topoxy.filters.monitor;

import dev.topoxy.filters.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.filters.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.filters.monitor.observe.telemetry.MetricsHistory;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The metrics of only those groups that are visible. */
record RestrictedMetrics(LiveMetrics all, Predicate<String> visible) implements LiveMetrics {

    static LiveMetrics of(LiveMetrics all, Predicate<String> visible) {
        return all == NONE ? NONE : new RestrictedMetrics(all, visible);
    }

    @Override
    public Collection<String> groupIds() {
        return all.groupIds().stream().filter(visible).toList();
    }

    @Override
    public Collection<String> groupIdsForExport() {
        return all.groupIdsForExport().stream().filter(visible).toList();
    }

    @Override
    public Optional<ApplicationMetrics> current(String groupId) {
        return source(groupId).current(groupId);
    }

    @Override
    public Optional<ApplicationMetrics> receivedHere(String groupId) {
        return source(groupId).receivedHere(groupId);
    }

    @Override
    public List<ApplicationMetrics.Total> totals(String groupId) {
        return source(groupId).totals(groupId);
    }

    @Override
    public Optional<MetricsHistory> history(String groupId) {
        return source(groupId).history(groupId);
    }

    private LiveMetrics source(String groupId) {
        return visible.test(groupId) ? all : NONE;
    }
}
