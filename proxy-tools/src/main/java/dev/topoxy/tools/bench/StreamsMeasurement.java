package dev.topoxy.tools.bench;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Has one application for each route, all with the same processing guarantee. They keep running between the runs, so
 * that no run pays for a start or a rebalance.
 */
final class StreamsMeasurement implements AutoCloseable {

    /** The warm-up lasts at least this many runs. Streams sends few requests, so a JIT compiler needs minutes. */
    private static final int WARM_UP_RUNS = 12;

    private final Testbed testbed;
    private final Map<String, MeasuredApplication> applications = new LinkedHashMap<>();
    private final Set<OptionalInt> warmRates = new HashSet<>();

    StreamsMeasurement(Testbed testbed) {
        this.testbed = testbed;
    }

    /** Starts the applications. */
    void prepare(List<BenchRoute> routes, boolean exactlyOnce) {
        routes.forEach(route -> applications.put(route.name(), new MeasuredApplication(testbed, route, exactlyOnce)));
        applications.values().forEach(MeasuredApplication::awaitRunning);
    }

    /** Warms up all routes at once: with the workload if the machine can do that, and otherwise with a lighter one. */
    void warmUp(StreamsWorkload workload) {
        StreamsWorkload load = workload.runsTogether(applications.size())
                ? workload
                : new StreamsWorkload("warm-up", workload.exactlyOnce(), OptionalInt.of(StreamsWorkload.LOW_RATE));
        if (!warmRates.add(load.rate())) {
            return;
        }
        for (int run = 0; run < Math.max(WARM_UP_RUNS, testbed.options().warmUpRuns()); run++) {
            runTogether(load);
        }
    }

    /** Runs a workload once through all routes at the same time, so that they share the noise. Returns the results by route. */
    Map<String, Map<BenchMetric, Double>> runTogether(StreamsWorkload workload) {
        Map<String, CompletableFuture<Map<BenchMetric, Double>>> runs = new LinkedHashMap<>();
        applications.forEach((route, application) -> runs.put(
                route,
                CompletableFuture.supplyAsync(
                        () -> workload.run(application, testbed.options().seconds()), MeasuredApplication.NEW_THREAD)));
        Map<String, Map<BenchMetric, Double>> results = new LinkedHashMap<>();
        runs.forEach((route, run) -> results.put(route, run.join()));
        return results;
    }

    /** Runs a workload once through one of the prepared routes, while the other applications are idle. */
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
