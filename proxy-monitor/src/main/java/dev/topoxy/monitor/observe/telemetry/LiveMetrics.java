package dev.topoxy.monitor.observe.telemetry;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The latest metrics that the clients of one cluster have reported to this proxy, or to others that share them, by
 * consumer group. A group has no current metrics while some of them do not fit into the heap. Thread-safe.
 */
public interface LiveMetrics {

    /** Has no metrics, because telemetry is disabled. */
    LiveMetrics NONE = new LiveMetrics() {};

    /** Returns the groups that have current metrics, in no particular order. */
    default Collection<String> groupIds() {
        return List.of();
    }

    /** Returns the groups for {@link #receivedHere} and {@link #totals}, which do not need what other proxies know. */
    default Collection<String> groupIdsForExport() {
        return groupIds();
    }

    /** Returns the group's metrics, or empty if no member has reported any recently. */
    default Optional<ApplicationMetrics> current(String groupId) {
        return Optional.empty();
    }

    /** Returns the group's metrics from clients that reported to this proxy. Empty if there are none. */
    default Optional<ApplicationMetrics> receivedHere(String groupId) {
        return current(groupId);
    }

    /** Returns the totals of the flows that were reported to this proxy, for counters. Empty if there are none. */
    default List<ApplicationMetrics.Total> totals(String groupId) {
        return List.of();
    }

    /** Returns how the group's metrics changed during the last hour, or empty if there are none. */
    default Optional<MetricsHistory> history(String groupId) {
        return Optional.empty();
    }
}
