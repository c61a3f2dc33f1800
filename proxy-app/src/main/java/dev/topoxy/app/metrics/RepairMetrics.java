package dev.topoxy.app.metrics;

import dev.topoxy.filters.coordinator.repair.StreamsRepairs;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;

/**
 * Exports how many responses Topoxy has changed in one cluster to repair faults of the streams protocol, such as an
 * assignment that was lost with a broken connection.
 */
public record RepairMetrics(String cluster, StreamsRepairs repairs) implements MetricSource {

    @Override
    public void collect(Samples out) {
        for (Repair repair : Repair.values()) {
            out.add(Metric.STREAMS_REPAIRS, repairs.count(repair), cluster, repair);
        }
    }
}
