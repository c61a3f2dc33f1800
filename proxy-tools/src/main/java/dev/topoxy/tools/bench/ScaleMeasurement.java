package dev.topoxy.tools.bench;

import dev.topoxy.testkit.broker.Coordinators;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * Measures the monitor's tick, the heap, the collector's pauses, and the latency of a bystander, which is the producer
 * of one more application. {@link BusyGateways} with and without monitoring, and those of the baseline, run at the same
 * time, so that they share the noise.
 */
final class ScaleMeasurement implements AutoCloseable {

    private static final LatencyWorkload BYSTANDER = new LatencyWorkload("bystander", RequestKind.PRODUCE_1K, 4);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int VALUE_BYTES = 100;

    private final Testbed testbed;
    private final BenchResults samples;
    private final BackgroundLoad load = new BackgroundLoad();
    private final List<BusyGateways> pairs = new ArrayList<>();
    private final KafkaProducer<byte[], byte[]> input;

    ScaleMeasurement(Testbed testbed, BenchResults samples) {
        this.testbed = testbed;
        this.samples = samples;
        pairs.add(new BusyGateways(TopoxyVariant.built(), "", load));
        if (testbed.options().selects(TopoxyRoute.MONITORING_OFF)) {
            pairs.add(new BusyGateways(TopoxyVariant.built(), TopoxyRoute.MONITORING_OFF, load));
        }
        testbed.options()
                .baseline()
                .filter(any -> testbed.options().selects(BusyGateways.BASELINE))
                .ifPresent(other -> pairs.add(new BusyGateways(other, BusyGateways.BASELINE, load)));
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
        for (BusyGateways pair : pairs) {
            pair.start(testbed);
        }
    }

    /** Adds applications until there are this many, warms up, and measures all rounds. */
    void measure(int applications) throws IOException {
        growTo(applications);
        List<BenchApplication> bystanders = new ArrayList<>();
        try {
            pairs.stream()
                    .filter(BusyGateways::monitors)
                    .forEach(pair -> bystanders.add(BenchApplication.start(testbed, BYSTANDER, pair.measured())));
            runRounds();
        } finally {
            bystanders.forEach(BenchApplication::close);
        }
        for (BusyGateways pair : pairs) {
            double heap = pair.measured().process().orElseThrow().heapMebibytes();
            add(pair, 1, Map.of(BenchMetric.HEAP_MEBIBYTES, heap));
            int shown = pair.monitors() ? pair.shownApplications() : applications;
            if (shown < applications) {
                throw new IllegalStateException(
                        "The gateway shows only " + shown + " of " + pair.subject() + " completely");
            }
        }
    }

    private void growTo(int applications) {
        pairs.stream()
                .map(pair ->
                        CompletableFuture.runAsync(() -> pair.growTo(applications), MeasuredApplication.NEW_THREAD))
                .toList()
                .forEach(CompletableFuture::join);
        Awaitility.await("the assignment of all tasks").atMost(TIMEOUT).until(() -> {
            load.check();
            return pairs.stream().allMatch(BusyGateways::hasAssignedAllTasks);
        });
    }

    private void runRounds() throws IOException {
        for (int run = 0; run < Math.max(1, testbed.options().warmUpRuns()); run++) {
            round(0);
        }
        for (BusyGateways pair : pairs) {
            pair.pauses().start();
        }
        for (int round = 1; round <= testbed.options().rounds(); round++) {
            round(round);
        }
        // One figure for all rounds, because long pauses are so rare that the median of the rounds would hide them.
        for (BusyGateways pair : pairs) {
            add(pair, 1, pair.pauses().perMinute());
        }
    }

    private void round(int round) throws IOException {
        var figures = pairs.stream()
                .map(pair -> CompletableFuture.supplyAsync(
                        () -> BYSTANDER.measure(testbed, pair.measured()), MeasuredApplication.NEW_THREAD))
                .toList();
        for (int i = 0; i < pairs.size(); i++) {
            add(pairs.get(i), round, figures.get(i).join());
        }
        for (BusyGateways pair : pairs) {
            if (pair.monitors()) {
                add(pair, round, Map.of(BenchMetric.TICK_MILLIS, pair.lastTickMillis()));
            }
        }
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
        for (BusyGateways pair : pairs) {
            pair.close();
        }
    }
}
