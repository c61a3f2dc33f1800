package dev.topoxy.app.metrics;

/** Supplies the current values of metrics. */
@FunctionalInterface
public interface MetricSource {

    /** Adds the current values. Called on each scrape; must not wait without a timeout. */
    void collect(Samples out);
}
