package dev.topoxy.tools.bench;

/**
 * One measured value.
 *
 * @param round number of the round; 0 is the warm-up round
 */
record Sample(String workload, String subject, int round, BenchMetric metric, double value) {}
