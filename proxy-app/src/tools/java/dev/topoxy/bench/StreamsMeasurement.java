package dev.topoxy.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Has one application for each route, all with the same processing guarantee. They keep running between the runs, so
 * that no run pays for a start or a rebalance. An application is idle while another route is measured.
 */
final class StreamsMeasurement implements AutoCloseable {

    /** The warm-up lasts as long as this many runs. Streams sends few requests, so a JIT compiler needs long. */
    private static final long WARM_UP_RUNS = 12;

    private final Testbed testbed;
    private final Map<String, MeasuredApplication> applications = new LinkedHashMap<>();

    StreamsMeasurement(Testbed testbed) {
        this.testbed = testbed;
    }

    /** Starts the applications, and warms up all routes at once. */
    void prepare(List<BenchRoute> routes, boolean exactlyOnce) {
        routes.forEach(route -> applications.put(route.name(), new MeasuredApplication(testbed, route, exactlyOnce)));
        applications.values().forEach(MeasuredApplication::awaitRunning);
        long end = System.nanoTime()
                + TimeUnit.SECONDS.toNanos(WARM_UP_RUNS * testbed.options().seconds());
        CompletableFuture.allOf(applications.values().stream()
                        .map(application -> CompletableFuture.runAsync(
                                () -> warmUp(application, end), MeasuredApplication.NEW_THREAD))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Also uses the low rate, because all routes at the high rate can saturate the machine, which makes requests rare. */
    private static void warmUp(MeasuredApplication application, long end) {
        do {
            application.process(StreamsWorkload.HIGH_RATE, 1);
            application.process(StreamsWorkload.LOW_RATE, 1);
        } while (System.nanoTime() - end < 0);
    }

    /** Runs a workload once through one of the prepared routes. */
    Map<BenchMetric, Double> run(StreamsWorkload workload, BenchRoute route) {
        return workload.run(
                Objects.requireNonNull(applications.get(route.name())),
                testbed.options().seconds());
    }

    @Override
    public void close() {
        applications.values().forEach(MeasuredApplication::close);
    }
}
