package dev.topoxy.tools.bench;

import java.util.Arrays;

/** The metrics of a benchmark, in the order of the columns in reports. */
enum BenchMetric {
    MEGABYTES_PER_SECOND("MB/s", 0),
    RECORDS_PER_SECOND("records/s", 0),
    CPU_SECONDS_PER_GB("CPU s/GB", 2),
    CPU_PERCENT("CPU %", 2),
    CPU_MICROS_PER_REQUEST("CPU µs/request", 1),
    REQUESTS_PER_SECOND("requests/s", 0),
    APPLICATION_CPU_PERCENT("application's CPU %", 2),
    BYTES_PER_SECOND("bytes/s", 0),
    START_MEGABYTES("MB of a start", 1),
    P50_MILLIS("p50 ms", 3),
    P99_MILLIS("p99 ms", 3),
    P999_MILLIS("p99.9 ms", 3),
    START_MILLIS("start ms", 0),
    START_CPU_MILLIS("CPU ms to the first request", 0),
    COMPLETE_START_CPU_MILLIS("CPU ms of the complete start", 0),
    LOADED_CPU_MILLIS("CPU ms until the store has loaded", 0),
    SERVED_MILLIS("ms until all are served", 0),
    ATTEMPTS("attempts", 0),
    TICK_MILLIS("tick ms", 1),
    PAUSE_MILLIS_PER_MINUTE("pauses ms/min", 0),
    LONG_PAUSE_MILLIS_PER_MINUTE("pauses over 50 ms in ms/min", 0),
    DIAGNOSIS_SECONDS("diagnosis s", 0),
    BOUND_SECONDS("bound s", 0),
    END_SECONDS("end s", 0),
    HEAP_MEBIBYTES("heap MiB", 1),
    RSS_MEBIBYTES("RSS MiB", 0),
    PRIVATE_MEBIBYTES("private MiB", 0),
    PEAK_RSS_MEBIBYTES("peak RSS MiB", 0);

    final String label;
    final int decimals;

    BenchMetric(String label, int decimals) {
        this.label = label;
        this.decimals = decimals;
    }

    static BenchMetric of(String label) {
        return Arrays.stream(values())
                .filter(metric -> metric.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown metric: " + label));
    }
}
