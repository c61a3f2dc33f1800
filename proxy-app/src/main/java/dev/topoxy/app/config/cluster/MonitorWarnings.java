package dev.topoxy.app.config.cluster;

import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.report.alert.AlertSettings;
import java.util.stream.Stream;

/**
 * Warns of settings that have no effect because {@code monitor.applications} is false. They are not errors, so that
 * users can turn monitoring off by changing that one setting.
 */
public final class MonitorWarnings {

    private static final String NO_EFFECT =
            "has no effect while " + ClusterSection.MONITOR.name() + " is false: remove one of the two";

    private MonitorWarnings() {}

    public static void check(SectionReader cluster, ClusterConfig config, AlertSettings alerts) {
        if (config.monitors()) {
            return;
        }
        Stream.of(ClusterSection.QUERIES, ClusterSection.DISCOVER, ClusterSection.EXPORT_DISCOVERED)
                .filter(key -> cluster.has(key) && cluster.getOrDefault(key))
                .forEach(key -> cluster.warn(key, NO_EFFECT));
        cluster.optionalSection(TelemetrySection.SECTION)
                .filter(telemetry -> telemetry.getOrDefault(TelemetrySection.ENABLED))
                .ifPresent(telemetry -> telemetry.warn(NO_EFFECT));
        if (!config.declaredLimits().equals(DeclaredLimitsByPattern.NONE)) {
            cluster.warn(ClusterSection.MONITOR, "is false, so the section normal has no effect on this cluster");
        }
        if (!alerts.routes().isEmpty()) {
            cluster.warn(ClusterSection.MONITOR, "is false, so the webhook gets no problems of this cluster");
        }
    }
}
