package dev.topoxy.monitor.observe.telemetry;

import java.util.Map;

/** Reports of one group, by the ids of members and processes. */
public record Reports(Map<String, MemberMetrics> members, Map<String, ProcessMetrics> processes) {

    public static final Reports NONE = new Reports(Map.of(), Map.of());

    boolean isEmpty() {
        return members.isEmpty() && processes.isEmpty();
    }
}
