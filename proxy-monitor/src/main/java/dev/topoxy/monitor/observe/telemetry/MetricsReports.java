package dev.topoxy.monitor.observe.telemetry;

import java.util.Map;

/** The latest client metrics (KIP-714) of one group, by member id and by process id. */
public record MetricsReports(Map<String, MemberMetrics> members, Map<String, ProcessMetrics> processes) {

    public static final MetricsReports NONE = new MetricsReports(Map.of(), Map.of());

    boolean isEmpty() {
        return members.isEmpty() && processes.isEmpty();
    }
}
