package dev.topoxy.tools.bench;

import java.util.Map;
import java.util.OptionalInt;

/**
 * A load for a {@link MeasuredApplication}.
 *
 * @param rate records per second; if empty, the application drains a backlog as fast as it can
 */
record StreamsWorkload(String name, boolean exactlyOnce, OptionalInt rate) {

    static final int LOW_RATE = 1_000;
    static final int HIGH_RATE = 20_000;

    /** Records of a backlog for each of {@link Options#seconds}. */
    private static final int BACKLOG = 50_000;

    /** Returns whether two cores can run it for this many routes at once. */
    boolean runsTogether(int routes) {
        return rate.isPresent() && routes * rate.getAsInt() <= 2 * HIGH_RATE;
    }

    /** Runs the workload once and returns the results. */
    Map<BenchMetric, Double> run(MeasuredApplication application, int seconds) {
        return rate.isPresent() ? application.process(rate.getAsInt(), seconds) : application.drain(BACKLOG * seconds);
    }
}
