package dev.topoxy.tools.bench;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;

/**
 * Sends requests at a fixed rate below saturation, regardless of when responses arrive. All {@code connections} share
 * the rate.
 */
record LatencyWorkload(String name, RequestKind kind, int connections) implements Workload {

    private static final double NANOS_PER_MILLI = 1e6;

    @Override
    public void prepare(Testbed testbed) {
        testbed.cluster().createTopics(1, topic());
        BenchApplication.prepare(testbed, this);
    }

    private String topic() {
        return "bench-" + name;
    }

    @Override
    public Map<BenchMetric, Double> run(Testbed testbed, BenchRoute route) {
        try (var unused = BenchApplication.start(testbed, this, route)) {
            return measure(testbed, route);
        }
    }

    /** Like {@link #run}, but leaves the {@link BenchApplication} to the caller. */
    Map<BenchMetric, Double> measure(Testbed testbed, BenchRoute route) {
        int perConnection =
                Math.max(1, testbed.options().rate() * testbed.options().seconds() / connections);
        long interval = 1_000_000_000L * connections / testbed.options().rate();
        PacedClient[] paced = new PacedClient[connections];

        Meter meter = Meter.start(route);
        try {
            for (int i = 0; i < connections; i++) {
                paced[i] =
                        new PacedClient(RawClient.connect(route.bootstrap()), kind, topic(), perConnection, interval);
            }
            // The start times of the connections are staggered, so that all requests are evenly distributed.
            long start = System.nanoTime() + 100_000_000;
            for (int i = 0; i < connections; i++) {
                paced[i].start(start + i * interval / connections);
            }
            long[] latencies = new long[0];
            for (PacedClient each : paced) {
                long[] more = each.await();
                int before = latencies.length;
                latencies = Arrays.copyOf(latencies, before + more.length);
                System.arraycopy(more, 0, latencies, before, more.length);
            }
            Arrays.sort(latencies);
            Map<BenchMetric, Double> figures = meter.perTime();
            figures.put(BenchMetric.P50_MILLIS, quantile(latencies, 0.5));
            figures.put(BenchMetric.P99_MILLIS, quantile(latencies, 0.99));
            figures.put(BenchMetric.P999_MILLIS, quantile(latencies, 0.999));
            return figures;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Arrays.stream(paced).filter(each -> each != null).forEach(PacedClient::close);
        }
    }

    /** Returns a quantile of nanoseconds in milliseconds. */
    static double quantile(long[] sorted, double share) {
        return sorted[(int) Math.min(sorted.length - 1L, (long) Math.ceil(share * sorted.length) - 1)]
                / NANOS_PER_MILLI;
    }
}
