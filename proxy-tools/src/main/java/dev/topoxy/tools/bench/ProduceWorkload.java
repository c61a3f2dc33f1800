package dev.topoxy.tools.bench;

import java.util.Map;

/** Runs ProducerPerformance on a new topic. */
record ProduceWorkload(String name, int recordBytes, int partitions, boolean tls) implements Workload {

    @Override
    public void prepare(Testbed testbed) {
        BenchApplication.prepare(testbed, this);
    }

    @Override
    public Map<BenchMetric, Double> run(Testbed testbed, BenchRoute route) {
        String topic = "bench-" + name + "-" + System.nanoTime();
        testbed.cluster().createTopics(partitions, topic);
        try (var unused = BenchApplication.start(testbed, this, route)) {
            long records = testbed.options().records(recordBytes);

            Meter meter = Meter.start(route);
            double throughput = PerfTools.produce(testbed, route, topic, recordBytes, records);
            return meter.perGigabyte(throughput, records * recordBytes);
        } finally {
            testbed.deleteTopic(topic);
        }
    }
}
