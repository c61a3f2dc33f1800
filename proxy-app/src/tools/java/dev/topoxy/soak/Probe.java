package dev.topoxy.soak;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** Repeats a step of a normal client, and measures how long the client waits. */
final class Probe implements AutoCloseable {

    interface Step {
        void run() throws Exception;
    }

    /**
     * Measurements since the last call.
     *
     * @param failures number of failures by their reason
     * @param longestWait longest time without a success
     */
    record Statistics(
            String name,
            int successes,
            Map<String, Integer> failures,
            double medianMs,
            double p99Ms,
            Duration longestWait) {

        /** Returns the latencies as multiples of those in another period. */
        String comparedTo(Statistics other) {
            return String.format(
                    Locale.ROOT,
                    "%-18s median %4.2f, 99%% %4.2f",
                    name,
                    medianMs / other.medianMs,
                    p99Ms / other.p99Ms);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-18s median %6.1f ms, 99%% %7.1f ms, longest wait %6d ms, %d succeeded, failures: %s",
                    name,
                    medianMs,
                    p99Ms,
                    longestWait.toMillis(),
                    successes,
                    failures);
        }
    }

    private final String name;
    private final Step step;
    private final Duration pause;
    private final Thread thread = new Thread(this::repeat);
    private LongStream.Builder nanos = LongStream.builder();
    private Map<String, Integer> failures = new TreeMap<>();
    private long lastSuccess = System.nanoTime();
    private long longestWait;

    private Probe(String name, Step step, Duration pause) {
        this.name = name;
        this.step = step;
        this.pause = pause;
    }

    /** Repeats the step with a pause after each, until the probe is closed. */
    static Probe start(String name, Duration pause, Step step) {
        Probe probe = new Probe(name, step, pause);
        probe.thread.setDaemon(true);
        probe.thread.start();
        return probe;
    }

    private void repeat() {
        while (!thread.isInterrupted()) {
            long begin = System.nanoTime();
            try {
                step.run();
                succeeded(begin);
            } catch (InterruptedException e) {
                return;
            } catch (Exception e) {
                failed(e);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private synchronized void succeeded(long begin) {
        nanos.add(System.nanoTime() - begin);
        endWait();
        lastSuccess = System.nanoTime();
    }

    private synchronized void failed(Exception reason) {
        failures.merge(reason.toString(), 1, Integer::sum);
    }

    private void endWait() {
        longestWait = Math.max(longestWait, System.nanoTime() - lastSuccess);
    }

    /** Returns the statistics since the last call. */
    synchronized Statistics statistics() {
        endWait();
        long[] sorted = nanos.build().sorted().toArray();
        Statistics statistics = new Statistics(
                name,
                sorted.length,
                failures,
                quantileMs(sorted, 0.5),
                quantileMs(sorted, 0.99),
                Duration.ofNanos(longestWait));
        nanos = LongStream.builder();
        failures = new TreeMap<>();
        longestWait = 0;
        return statistics;
    }

    private static double quantileMs(long[] sorted, double quantile) {
        return sorted.length == 0
                ? Double.NaN
                : sorted[(int) (quantile * sorted.length)] / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
