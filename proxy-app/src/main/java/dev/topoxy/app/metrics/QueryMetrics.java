package dev.topoxy.app.metrics;

import dev.topoxy.monitor.observe.query.QueryBudget;

/** Exports the number of queries that Topoxy itself has sent to the brokers of one cluster, for example for offsets. */
public record QueryMetrics(String cluster, QueryBudget budget) implements MetricSource {
    @Override
    public void collect(Samples out) {
        out.add(Metric.BROKER_QUERIES, budget.spent(), cluster);
    }
}
