package dev.topoxy.app.metrics;

import dev.topoxy.monitor.observe.offset.QueryBudget;

/** Reports how much Topoxy asks the brokers of one cluster. */
public record QueryMetrics(String cluster, QueryBudget budget) implements MetricSource {
    @Override
    public void collect(Samples out) {
        out.add(Metric.BROKER_QUERIES, budget.spent(), cluster);
    }
}
