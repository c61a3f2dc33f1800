package dev.topoxy.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;

/**
 * Runs ConsumerPerformance on a topic with records.
 *
 * @param idleConnections number of additional idle connections through the same route
 */
record ConsumeWorkload(String name, int recordBytes, int partitions, int idleConnections, boolean tls)
        implements Workload {

    @Override
    public void prepare(Testbed testbed) {
        String topic = topic();
        testbed.cluster().createTopics(partitions, topic);
        PerfTools.produce(
                testbed,
                new DirectRoute(testbed.direct()),
                topic,
                recordBytes,
                testbed.options().records(recordBytes));
    }

    private String topic() {
        return "bench-" + name;
    }

    @Override
    public Map<BenchMetric, Double> run(Testbed testbed, BenchRoute route) {
        long records = testbed.options().records(recordBytes);
        try (IdleConnections idle = IdleConnections.open(route.bootstrap(), idleConnections, Optional.empty())) {
            Meter meter = Meter.start(route);
            double throughput = PerfTools.consume(testbed, route, topic(), records);
            idle.checkAlive();
            return meter.perGigabyte(throughput, records * recordBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
