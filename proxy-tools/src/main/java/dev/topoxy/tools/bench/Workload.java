package dev.topoxy.tools.bench;

import java.util.Map;

/** Work that is done and measured through a route. */
interface Workload {

    String name();

    /** Returns whether clients use TLS. */
    default boolean tls() {
        return false;
    }

    /** Returns whether every round uses newly started proxies. */
    default boolean cold() {
        return name().endsWith("-cold");
    }

    /** Creates topics and records directly at the broker. Called once before the first round. */
    void prepare(Testbed testbed);

    /** Runs the workload once and returns the results. */
    Map<BenchMetric, Double> run(Testbed testbed, BenchRoute route);
}
