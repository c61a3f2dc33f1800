package dev.topoxy.tools.bench;

import dev.topoxy.testkit.client.IdleConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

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
        String group = "bench-" + UUID.randomUUID();
        try (IdleConnections idle = IdleConnections.open(route.bootstrap(), idleConnections, Optional.empty())) {
            Meter meter = Meter.start(route);
            double throughput = PerfTools.consume(testbed, route, topic(), group, records);
            idle.checkAlive();
            Map<BenchMetric, Double> figures = meter.perGigabyte(throughput, records * recordBytes);
            testbed.deleteGroup(route, group);
            return figures;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
