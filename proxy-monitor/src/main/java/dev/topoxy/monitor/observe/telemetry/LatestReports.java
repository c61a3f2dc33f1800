package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest client metrics (KIP-714) of each member, or of each process, of one group. A report holds the metrics from
 * one PushTelemetry request. The heap size of each report is measured separately, so the cost of storing a report does
 * not depend on the size of the group.
 */
final class LatestReports<R extends MetricsReport> {

    private final BoundedMap<String, R> byId;

    LatestReports(HeapShare share, Duration retention, LongSupplier nanoTime) {
        byId = new BoundedMap<>(share, retention, nanoTime);
    }

    @Nullable
    R get(String id) {
        return byId.get(id);
    }

    int size() {
        return byId.size();
    }

    /**
     * Returns whether no later report is known. A report can be overtaken while it waits for a broker to authorize it.
     */
    boolean isLatest(String id, long reportedNanos) {
        R known = byId.get(id);
        return known == null || reportedNanos - known.reportedNanos() >= 0;
    }

    /** Adds or replaces a report. Returns false if it does not fit. */
    boolean tryPut(String id, R report) {
        return byId.tryPut(id, report);
    }

    /** Adds the reports that are later than the known ones. Returns false if some of them do not fit. */
    boolean tryMerge(Map<String, R> reports) {
        for (Map.Entry<String, R> report : reports.entrySet()) {
            R known = byId.get(report.getKey());
            boolean isLater =
                    known == null || known.isOlderThan(report.getValue().reportedNanos());
            if (isLater && !byId.tryPut(report.getKey(), report.getValue())) {
                return false;
            }
        }
        return true;
    }

    /** Returns a copy of the matching reports by id. */
    Map<String, R> matching(Predicate<MetricsReport> condition) {
        Map<String, R> found = new LinkedHashMap<>();
        byId.entries().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
        return found;
    }

    void remove(String id) {
        byId.remove(id);
    }

    void removeIf(Predicate<MetricsReport> condition) {
        matching(condition).keySet().forEach(byId::remove);
    }
}
