package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.CpuClock;
import dev.topoxy.testkit.process.ProcessStats;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Measures the resource usage of a route's process between two points in time. */
final class Meter {

    private final Optional<ProcessStats> process;
    private final Optional<CpuClock> cpu;
    private final long nanosBefore;

    private Meter(Optional<ProcessStats> process) {
        this.process = process;
        this.cpu = process.map(ProcessStats::startCpuClock);
        this.nanosBefore = System.nanoTime();
    }

    static Meter start(BenchRoute route) {
        return new Meter(route.process());
    }

    /**
     * Returns the usage per gigabyte.
     *
     * @param throughput throughput in 10^6 bytes per second
     * @param bytes payload bytes since the start
     */
    Map<BenchMetric, Double> perGigabyte(double throughput, long bytes) {
        Map<BenchMetric, Double> figures = memory();
        figures.put(BenchMetric.MEGABYTES_PER_SECOND, throughput);
        cpu.ifPresent(clock -> figures.put(BenchMetric.CPU_SECONDS_PER_GB, clock.seconds() / (bytes / 1e9)));
        return figures;
    }

    /** Returns the share of one core that the process has used since the start. */
    Map<BenchMetric, Double> perTime() {
        Map<BenchMetric, Double> figures = memory();
        double seconds = (System.nanoTime() - nanosBefore) / 1e9;
        cpu.ifPresent(clock -> figures.put(BenchMetric.CPU_PERCENT, 100 * clock.seconds() / seconds));
        return figures;
    }

    private Map<BenchMetric, Double> memory() {
        Map<BenchMetric, Double> figures = new EnumMap<>(BenchMetric.class);
        process.ifPresent(figure -> {
            figures.put(BenchMetric.RSS_MEBIBYTES, figure.rssMebibytes());
            figures.put(BenchMetric.PRIVATE_MEBIBYTES, figure.privateMebibytes());
            figures.put(BenchMetric.PEAK_RSS_MEBIBYTES, figure.peakRssMebibytes());
        });
        return figures;
    }
}
