package dev.topoxy.bench;

import dev.topoxy.testkit.Coordinators;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * Measures the monitor's tick, the heap, and the latency of a bystander, which is the producer of one more application.
 * {@link BusyGateways} with and without monitoring run at the same time, so that they share the noise.
 */
final class ScaleMeasurement implements AutoCloseable {

    private static final LatencyWorkload BYSTANDER = new LatencyWorkload("bystander", RequestKind.PRODUCE_1K, 4);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int VALUE_BYTES = 100;

    private final Testbed testbed;
    private final BenchResults samples;
    private final BackgroundLoad load = new BackgroundLoad();
    private final BusyGateways on = new BusyGateways(true, load);
    private final BusyGateways off = new BusyGateways(false, load);
    private final KafkaProducer<byte[], byte[]> input;

    ScaleMeasurement(Testbed testbed, BenchResults samples) {
        this.testbed = testbed;
        this.samples = samples;
        input = new KafkaProducer<>(
                Map.of("bootstrap.servers", testbed.direct()), new ByteArraySerializer(), new ByteArraySerializer());
    }

    void prepare() throws IOException {
        Coordinators.awaitReady(testbed.cluster());
        testbed.cluster().createTopics(BusyGateways.PARTITIONS, BusyGateways.INPUT);
        BYSTANDER.prepare(testbed);
        for (int partition = 0; partition < BusyGateways.PARTITIONS; partition++) {
            var record = new ProducerRecord<byte[], byte[]>(BusyGateways.INPUT, partition, null, new byte[VALUE_BYTES]);
            load.repeat(
                    WorkingMember.STEP.dividedBy(2), () -> input.send(record).get());
        }
        on.start(testbed);
        off.start(testbed);
    }

    /** Adds applications until there are this many, warms up, and measures all rounds. */
    void measure(int applications) throws IOException {
        growTo(applications);
        try (var unused = BenchApplication.start(testbed, BYSTANDER, on.measured())) {
            for (int run = 0; run < Math.max(1, testbed.options().warmUpRuns()); run++) {
                round(0);
            }
            for (int round = 1; round <= testbed.options().rounds(); round++) {
                round(round);
            }
        }
        for (BusyGateways gateways : List.of(on, off)) {
            double heap = gateways.measured().process().orElseThrow().heapMebibytes();
            add(gateways, 1, Map.of(BenchMetric.HEAP_MEBIBYTES, heap));
        }
        int shown = on.shownApplications();
        if (shown < applications) {
            throw new IllegalStateException(
                    "The gateway shows only " + shown + " of " + applications + " applications completely");
        }
    }

    private void growTo(int applications) {
        var unmonitored = CompletableFuture.runAsync(() -> off.growTo(applications), MeasuredApplication.NEW_THREAD);
        on.growTo(applications);
        unmonitored.join();
        Awaitility.await("the assignment of all tasks").atMost(TIMEOUT).until(() -> {
            load.check();
            return on.hasAssignedAllTasks() && off.hasAssignedAllTasks();
        });
    }

    private void round(int round) throws IOException {
        var unmonitored = CompletableFuture.supplyAsync(
                () -> BYSTANDER.measure(testbed, off.measured()), MeasuredApplication.NEW_THREAD);
        add(on, round, BYSTANDER.measure(testbed, on.measured()));
        add(off, round, unmonitored.join());
        add(on, round, Map.of(BenchMetric.TICK_MILLIS, on.lastTickMillis()));
        load.check();
    }

    private void add(BusyGateways gateways, int round, Map<BenchMetric, Double> figures) {
        figures.forEach(
                (metric, value) -> samples.add(new Sample(Workloads.SCALE, gateways.subject(), round, metric, value)));
        System.out.println(Workloads.SCALE + ", round " + round + ", " + gateways.subject() + ": " + figures);
    }

    @Override
    public void close() throws IOException {
        load.close();
        input.close(Duration.ZERO);
        on.close();
        off.close();
    }
}
