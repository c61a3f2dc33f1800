package dev.topoxy.monitor.observe.telemetry;

import java.util.Map;

/** The latest metrics that the clients of one group have pushed, by member id and by process id. */
public record MetricsReports(Map<String, MemberMetrics> members, Map<String, ProcessMetrics> processes) {

    public static final MetricsReports NONE = new MetricsReports(Map.of(), Map.of());

    boolean isEmpty() {
        return members.isEmpty() && processes.isEmpty();
    }
}
