package dev.topoxy.tools.bench;

import java.util.function.DoubleSupplier;

/** Repeats a workload until the CPU time of a proxy has stopped falling. */
final class WarmUp {

    private static final int MAX_RUNS = 12;

    /** One run without an improvement may be noise. */
    private static final int STABLE_RUNS = 2;

    /** A run is an improvement if it needs less than this fraction of the lowest CPU time so far. */
    private static final double IMPROVEMENT = 0.95;

    private WarmUp() {}

    /**
     * Returns the number of runs that were needed.
     *
     * @param leastRuns for improvements that are smaller than the noise, but go on for long
     * @param run runs the workload once and returns the CPU time of the proxy
     */
    static int untilStable(int leastRuns, DoubleSupplier run) {
        double lowest = Double.MAX_VALUE;
        int runs = 0;
        int stable = 0;
        while (runs < leastRuns || (stable < STABLE_RUNS && runs < MAX_RUNS)) {
            double cpu = run.getAsDouble();
            stable = cpu < IMPROVEMENT * lowest ? 0 : stable + 1;
            lowest = Math.min(lowest, cpu);
            runs++;
        }
        return runs;
    }
}
