package dev.topoxy.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import dev.topoxy.monitor.share.fleet.Mode;

/**
 * The settings and heap shares of a {@link Monitor} that are fixed when it is created. No reload changes them.
 *
 * @param cluster the name of the cluster
 * @param hasReaders whether anybody can look at the applications
 * @param ownApplicationsOnly whether readers only see the applications whose clients use this proxy
 * @param groupsShare holds groups, members, offsets and problems
 * @param telemetryShare holds the metrics that clients report
 * @param verdictsShare holds the results of the last diagnosis
 * @param backlogShare holds what event loops have seen, until the monitor applies it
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
