package dev.topoxy.tools.bench;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.streams.KafkaStreams;

/**
 * Measures a proxy in relation to the Streams application that uses it. Equal applications settle at different rates of
 * requests, so the time per request repeats much better than the share of a core.
 */
final class StreamsMeter {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final String applicationId;
    private final KafkaStreams streams;
    private final double requestsBefore;
    private final long cpuNanosBefore;
    private final Meter proxy;
    private final long nanosBefore;

    /** Starts to measure. */
    StreamsMeter(BenchRoute route, String applicationId, KafkaStreams streams) {
        this.applicationId = applicationId;
        this.streams = streams;
        cpuNanosBefore = cpuNanos();
        requestsBefore = requests();
        proxy = Meter.start(route);
        nanosBefore = System.nanoTime();
    }

    Map<BenchMetric, Double> figures() {
        double seconds = (System.nanoTime() - nanosBefore) / 1e9;
        Map<BenchMetric, Double> figures = proxy.perTime();
        double perSecond = (requests() - requestsBefore) / seconds;
        figures.put(BenchMetric.REQUESTS_PER_SECOND, perSecond);
        figures.put(BenchMetric.APPLICATION_CPU_PERCENT, 100 * (cpuNanos() - cpuNanosBefore) / 1e9 / seconds);
        Optional.ofNullable(figures.get(BenchMetric.CPU_PERCENT))
                .ifPresent(percent -> figures.put(BenchMetric.CPU_MICROS_PER_REQUEST, 1e6 * percent / 100 / perSecond));
        return figures;
    }

    /** Each client has one total, and one more for each broker. */
    private double requests() {
        return streams.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("request-total")
                        && !metric.metricName().tags().containsKey("node-id"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    /** Returns the time of the application's Java threads. The garbage collector and RocksDB have others. */
    private long cpuNanos() {
        return Arrays.stream(THREADS.getThreadInfo(THREADS.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().contains(applicationId))
                .mapToLong(thread -> Math.max(0, THREADS.getThreadCpuTime(thread.getThreadId())))
                .sum();
    }
}
