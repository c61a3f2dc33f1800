package dev.topoxy.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import dev.topoxy.monitor.share.fleet.Mode;

/**
 * The settings and memory budgets of a {@link Monitor} that are fixed when the monitor is created, and that no reload
 * changes. Each budget is a heap share, which is a bounded part of the heap.
 *
 * @param cluster the name of the cluster
 * @param hasReaders whether the monitor's results are shown to anybody
 * @param ownApplicationsOnly whether users only see the applications whose clients use this proxy
 * @param groupsShare holds groups, members, offsets and problems
 * @param telemetryShare holds the metrics that clients report
 * @param verdictsShare holds the results of the last diagnosis
 * @param backlogShare holds the traffic that the event loops have recorded, until the monitor processes it
 */
public record MonitorSetup(
        String cluster,
        Mode mode,
        boolean hasReaders,
        boolean ownApplicationsOnly,
        HeapShare groupsShare,
        HeapShare telemetryShare,
        HeapShare verdictsShare,
        HeapShare backlogShare,

        TelemetryListener telemetryListener) {}
