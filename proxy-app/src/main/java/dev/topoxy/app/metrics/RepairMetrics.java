package dev.topoxy.app.metrics;

import dev.topoxy.filters.coordinator.repair.StreamsRepairs;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;

/** Counts the repairs of the streams protocol in one cluster. */
public record RepairMetrics(String cluster, StreamsRepairs repairs) implements MetricSource {

    @Override
    public void collect(Samples out) {
        for (Repair repair : Repair.values()) {
            out.add(Metric.STREAMS_REPAIRS, repairs.count(repair), cluster, repair);
        }
    }
}
