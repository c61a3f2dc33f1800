package dev.topoxy.testkit.attack;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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
    record Statistics(String name, Latencies latencies, Map<String, Integer> failures, Duration longestWait) {

        int successes() {
            return latencies.count();
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-18s median %6.1f ms, 99%% %7.1f ms, longest wait %6d ms, %d succeeded, failures: %s",
                    name,
                    latencies.medianMs(),
                    latencies.p99Ms(),
                    longestWait.toMillis(),
                    successes(),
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
        Statistics statistics =
                new Statistics(name, new Latencies(nanos.build()), failures, Duration.ofNanos(longestWait));
        nanos = LongStream.builder();
        failures = new TreeMap<>();
        longestWait = 0;
        return statistics;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
