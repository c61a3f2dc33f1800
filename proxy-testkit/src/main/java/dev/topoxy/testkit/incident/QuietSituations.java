package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.testkit.harness.Proxy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.awaitility.Awaitility;

/** Situations that look like incidents, but are none. */
final class QuietSituations {

    static final List<Incident> ALL = List.of(
            Incident.of("standby-balance", CLASSIC.times(2), QuietSituations::standbyTasksEvenOutTheLoad),
            Incident.of("input-changed", CLASSIC, QuietSituations::nextVersionReadsAnotherTopic),
            Incident.of("input-rolled", CLASSIC.times(2), QuietSituations::rollingDeploymentChangesInput),
            Incident.of("overlapping-transactions", CLASSIC.exactlyOnce(), QuietSituations::transactionsOverlap),
            Incident.of("trailing-markers", CLASSIC, QuietSituations::consumerCommitsBeforeMarkers),
            Incident.of("markers-after-stop", STREAMS, QuietSituations::stoppedApplicationHasOnlyMarkersLeft),
            Incident.of("quiet-topic", CLASSIC, QuietSituations::consumerWaitsOnQuietTopic),
            Incident.of("foreign-key-join", STREAMS.measured(), QuietSituations::joinDropsStaleResponses),
            Incident.of("last-marker", CLASSIC.exactlyOnce(), QuietSituations::inputEndsWithMarker),
            Incident.of("rare-commits", CLASSIC, QuietSituations::commitsEvery30Seconds),
            Incident.of("suppressed", STREAMS, QuietSituations::suppressesRecords),
            Incident.of("no-metrics", STREAMS, QuietSituations::reportsNoMetrics),
            Incident.of("console-consumer-4711", CLASSIC, QuietSituations::consoleConsumerIsClosed),
            Incident.of("batch-job", STREAMS, QuietSituations::batchJobHasFinished));

    private static final Duration A_WHILE = Duration.ofSeconds(130);

    private QuietSituations() {}

    private static void staysHealthy(Scene scene, Duration time) {
        scene.watch.expectQuiet(time);
        scene.watch.awaitHealthy();
    }

    /** Kafka balances active and standby tasks together, so the threads may have unequal numbers of active ones. */
    private static void standbyTasksEvenOutTheLoad(Scene scene) {
        String orders = "orders." + scene.name;
        String clicks = "clicks." + scene.name;
        for (String topic : List.of(orders, clicks)) {
            scene.createTopic(topic, 2, Map.of());
            var unusedFeeding = scene.every(Duration.ofSeconds(1), () -> {
                for (int partition = 0; partition < 2; partition++) {
                    var unused = scene.stage.producer.send(
                            new ProducerRecord<>(topic, partition, "key-" + partition, "ordinary"));
                }
            });
        }
        scene.settings.put("num.stream.threads", 2);
        scene.settings.put("num.standby.replicas", 1);
        scene.settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        scene.start(builder -> {
            builder.<String, String>stream(orders).groupByKey().reduce((one, other) -> other);
            builder.stream(clicks).to(scene.output);
        });
        scene.awaitRunning();
        // Uneven tasks are reported after ten minutes.
        staysHealthy(scene, Duration.ofMinutes(11));
    }

    /** The closed instance stays a member until its session ends, and its topic keeps growing. */
    private static void nextVersionReadsAnotherTopic(Scene scene) throws Exception {
        String orders = feedAnotherTopic(scene);
        scene.run(scene.copying());

        scene.watch.inputChanges(scene.input, orders);
        scene.stop();
        scene.add(builder -> builder.stream(orders).to(scene.output));

        // A topic without a reader would be reported after three minutes.
        staysHealthy(scene, Duration.ofMinutes(4));
    }

    /**
     * The sessions are short, so that both versions are members for a while. Until the last old instance is gone, the
     * group really has mixed topologies.
     */
    private static void rollingDeploymentChangesInput(Scene scene) throws Exception {
        scene.settings.put("session.timeout.ms", 15_000);
        String orders = feedAnotherTopic(scene);
        scene.run(scene.copying());

        scene.watch.expectNever("no_progress");
        scene.watch.inputChanges(scene.input, orders);
        for (Instance old : List.copyOf(scene.instances)) {
            old.stop();
            scene.add(builder -> builder.stream(orders).to(scene.output));
            scene.watch.pass(Duration.ofSeconds(25));
        }
        scene.watch.tolerateAlarms();

        scene.watch.expectEnd();
        staysHealthy(scene, Duration.ofSeconds(90));
    }

    /** Creates a second topic with a steady input, and returns its name. */
    private static String feedAnotherTopic(Scene scene) {
        String orders = "orders." + scene.name;
        scene.createTopic(orders, 2, Map.of());
        var unusedFeeding = scene.every(Duration.ofSeconds(1), () -> {
            for (int partition = 0; partition < 2; partition++) {
                var unused = scene.stage.producer.send(
                        new ProducerRecord<>(orders, partition, "key-" + partition, "ordinary"));
            }
        });
        return orders;
    }

    /** The input always has an open transaction, but none stays open for longer than a minute. */
    private static void transactionsOverlap(Scene scene) throws Exception {
        scene.start(scene.copying());
        scene.awaitWorking();
        try (var one = transactional(scene, "importer-1");
                var other = transactional(scene, "importer-2")) {
            one.beginTransaction();
            other.beginTransaction();
            for (int minute = 0; minute < 6; minute++) {
                for (int step = 0; step < 6; step++) {
                    write(scene, one, 0);
                    write(scene, other, 0);
                    scene.watch.expectQuiet(Duration.ofSeconds(10));
                }
                for (var producer : List.of(one, other)) {
                    producer.commitTransaction();
                    producer.beginTransaction();
                    write(scene, producer, 0);
                    Scene.take(Duration.ofMillis(200));
                }
            }
            one.commitTransaction();
            other.commitTransaction();
        }
        staysHealthy(scene, Duration.ofSeconds(40));
    }

    /** Partition 0 ends with two commit markers, and partition 1 with an aborted transaction. */
    private static void consumerCommitsBeforeMarkers(Scene scene) throws Exception {
        Proxy proxy = ownProxy(scene);
        scene.settings.put("isolation.level", "read_committed");
        scene.settings.put("enable.auto.commit", false);
        AtomicBoolean stops = new AtomicBoolean();
        scene.atEnd(() -> stops.set(true));
        CompletableFuture<Void> consuming = CompletableFuture.runAsync(
                () -> commitLastOffsets(scene, stops), task -> new Thread(task, scene.name).start());
        scene.burst(10);
        scene.awaitWorking();
        try (var one = transactional(scene, "exporter-1");
                var other = transactional(scene, "exporter-2")) {
            one.beginTransaction();
            other.beginTransaction();
            write(scene, one, 0);
            write(scene, other, 0);
            one.commitTransaction();
            other.commitTransaction();
            one.beginTransaction();
            write(scene, one, 1);
            one.abortTransaction();
        }
        staysHealthy(scene, Duration.ofMinutes(2));
        scene.watch.expectFigure(Quantity.LAG, 0, 0);

        // The consumer has already fetched the markers, so the new process never sees them.
        restart(scene, proxy);
        staysHealthy(scene, Duration.ofMinutes(2));
        scene.watch.expectFigure(Quantity.LAG, 0, 0);

        stops.set(true);
        consuming.get();
        scene.watch.note("the consumer has stopped");
        scene.watch.expectQuiet(Duration.ofMinutes(3));
        scene.watch.expectFigure(Quantity.LAG, 0, 0);
    }

    /** The application has read the records of two open transactions. Nobody ever fetches their markers. */
    private static void stoppedApplicationHasOnlyMarkersLeft(Scene scene) throws Exception {
        Proxy proxy = ownProxy(scene);
        scene.burst(10);
        scene.start(scene.copying());
        scene.awaitWorking();
        try (var one = transactional(scene, "loader-1");
                var other = transactional(scene, "loader-2")) {
            one.beginTransaction();
            other.beginTransaction();
            write(scene, one, 0);
            write(scene, other, 0);
            scene.awaitProgress();
            scene.stop();
            one.commitTransaction();
            other.commitTransaction();
        }
        restart(scene, proxy);
        scene.watch.expectQuiet(Duration.ofMinutes(4));
    }

    private static Proxy ownProxy(Scene scene) throws IOException {
        Proxy proxy = scene.stage.gateway(scene.name);
        scene.use(proxy);
        scene.watch.lookAt(proxy.api());
        return proxy;
    }

    private static void restart(Scene scene, Proxy proxy) {
        Instant stopped = Instant.now();
        proxy.process().restart();
        scene.restarted(proxy, stopped);
    }

    /** Commits the offset after each last record, and not the position, which would be after the markers. */
    private static void commitLastOffsets(Scene scene, AtomicBoolean stops) {
        try (KafkaConsumer<String, String> consumer = scene.consumer()) {
            while (!stops.get()) {
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> offsets.put(
                                new TopicPartition(record.topic(), record.partition()),
                                new OffsetAndMetadata(record.offset() + 1)));
                if (!offsets.isEmpty()) {
                    consumer.commitSync(offsets);
                }
            }
        }
    }

    private static KafkaProducer<String, String> transactional(Scene scene, String id) {
        var producer = scene.stage.producer(Map.of("transactional.id", id, "transaction.timeout.ms", 120_000));
        producer.initTransactions();
        return producer;
    }

    private static void write(Scene scene, KafkaProducer<String, String> producer, int partition) throws Exception {
        producer.send(new ProducerRecord<>(scene.input, partition, "key-" + partition, "ordinary"))
                .get();
    }

    private static void consumerWaitsOnQuietTopic(Scene scene) {
        scene.settings.put("client.id", "console-consumer");
        scene.settings.put("enable.auto.commit", false);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                consumer.poll(Duration.ofHours(1));
            }
        });
        // Threads count as blocked after three minutes without a poll.
        staysHealthy(scene, Duration.ofSeconds(205));
    }

    private static void joinDropsStaleResponses(Scene scene) {
        String customers = "customers." + scene.name;
        scene.createTopic(customers, 2, Map.of());
        for (int i = 0; i < 4; i++) {
            var unused = scene.stage.producer.send(new ProducerRecord<>(customers, "customer-" + i, "name"));
        }
        scene.settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        scene.start(builder -> {
            KTable<String, String> orders = builder.table(scene.input);
            orders.join(builder.<String, String>table(customers), (String customer) -> customer, String::concat)
                    .toStream()
                    .to(scene.output);
        });
        // Each change of the order makes the response to the previous one stale.
        var changes = scene.every(Duration.ofSeconds(1), () -> {
            for (int i = 0; i < 4; i++) {
                var unused = scene.stage.producer.send(new ProducerRecord<>(scene.input, "order", "customer-" + i));
            }
        });
        staysHealthy(scene, A_WHILE.plusSeconds(50));
        scene.watch.expectFigure(Quantity.DROPPED_RECORDS, 11, Integer.MAX_VALUE);
        changes.cancel(false);
    }

    private static void inputEndsWithMarker(Scene scene) throws Exception {
        scene.start(scene.copying());
        scene.awaitProgress();
        try (KafkaProducer<String, String> producer = scene.stage.producer(Map.of("transactional.id", "marker"))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 2; transaction++) {
                producer.beginTransaction();
                for (int i = 0; i < 30; i++) {
                    var unused = producer.send(new ProducerRecord<>(scene.input, i % 2, "key", "ordinary"));
                }
                producer.flush();
                if (transaction == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        staysHealthy(scene, A_WHILE);
        scene.watch.expectFigure(Quantity.LAG, 0, 0);
    }

    private static void commitsEvery30Seconds(Scene scene) throws Exception {
        scene.settings.put("commit.interval.ms", 30_000);
        scene.feed(20);
        scene.start(scene.copying());
        staysHealthy(scene, A_WHILE.plusSeconds(30));
        scene.watch.expectFigure(Quantity.RECORDS_IN_PER_SECOND, 12, 28);
    }

    private static void suppressesRecords(Scene scene) throws Exception {
        scene.settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        scene.run(builder -> builder.<String, String>stream(scene.input)
                .groupByKey()
                .reduce((one, other) -> other)
                .suppress(Suppressed.untilTimeLimit(Duration.ofSeconds(40), Suppressed.BufferConfig.unbounded()))
                .toStream()
                .to(scene.output));
        staysHealthy(scene, A_WHILE);
    }

    private static void reportsNoMetrics(Scene scene) throws Exception {
        scene.settings.put("enable.metrics.push", false);
        scene.run(scene.copying());
        staysHealthy(scene, Duration.ofMinutes(1));
    }

    private static void consoleConsumerIsClosed(Scene scene) {
        scene.feed(4);
        try (KafkaConsumer<String, String> consumer = scene.consumer()) {
            Awaitility.await()
                    .atMost(Scene.PATIENCE)
                    .pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
        }
        scene.watch.expectQuiet(A_WHILE);
    }

    private static void batchJobHasFinished(Scene scene) throws Exception {
        scene.burst(100);
        scene.start(scene.copying());
        scene.awaitWorking();
        scene.watch.expectFigure(Quantity.LAG, 0, 0);
        scene.stop();
        scene.watch.expectQuiet(A_WHILE);
        scene.watch.expectFigure(Quantity.LAG, 0, 0);
        scene.watch.expectFigure(Quantity.STOPPED, 1, 1);
    }
}
