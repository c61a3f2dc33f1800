package dev.topoxy.app.metrics;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Former names of Prometheus metrics, which are still exported so that existing dashboards keep working. Each has the
 * values of the metric that replaces it.
 */
enum DeprecatedMetric {
    PUSHES_ASKED("topoxy_pushes_asked", Metric.PUSHES_REQUESTED, null),
    GATHER_BUDGET("topoxy_gather_budget_bytes", Metric.AGGREGATION_BUDGET, null),
    GATHER_USED("topoxy_gather_used_bytes", Metric.AGGREGATION_USED, null),
    DECODE_BUDGET("topoxy_decode_budget_bytes", Metric.HEAP_SHARE, "requests"),
    DECODE_USED("topoxy_decode_used_bytes", Metric.HEAP_SHARE_USED, "requests");

    private final String base;
    private final Metric successor;
    private final @Nullable String owner;

    DeprecatedMetric(String base, Metric successor, @Nullable String owner) {
        this.base = base;
        this.successor = successor;
        this.owner = owner;
    }

    /** Returns the name without a suffix. */
    String base() {
        return base;
    }

    String exposedName() {
        return successor.kind().exposedName(base);
    }

    Metric successor() {
        return successor;
    }

    /**
     * Returns a value of the successor's label {@code owner}, if this metric corresponds to only that one time series.
     * The metric is then exported without labels.
     */
    Optional<String> owner() {
        return Optional.ofNullable(owner);
    }

    /** Returns the PromQL query that replaces this metric. */
    String replacement() {
        return successor.exposedName()
                + owner().map(name -> "{owner=\"" + name + "\"}").orElse("");
    }
}
