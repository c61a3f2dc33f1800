package dev.topoxy.incident;

import static dev.topoxy.incident.Setup.CLASSIC;
import static dev.topoxy.incident.Setup.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.awaitility.Awaitility;

/** Situations that look like incidents, but are none. */
final class QuietSituations {

    static final List<Incident> ALL = List.of(
            Incident.of("quiet-topic", CLASSIC, QuietSituations::consumerWaitsOnQuietTopic),
            Incident.of("foreign-key-join", STREAMS, QuietSituations::joinDropsStaleResponses),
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
        scene.watch.await(details -> assertThat(details.path("taskStates"))
                .anyMatch(task -> task.path("dropped").asLong() > 10));
        staysHealthy(scene, A_WHILE.plusSeconds(20));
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
        scene.watch.await(details -> assertThat(details.path("lag").asLong(-1)).isZero());
    }

    private static void commitsEvery30Seconds(Scene scene) throws Exception {
        scene.settings.put("commit.interval.ms", 30_000);
        scene.feed(20);
        scene.start(scene.copying());
        staysHealthy(scene, A_WHILE.plusSeconds(30));
        scene.watch.await(details ->
                assertThat(details.path("recordsInPerSecond").asDouble()).isBetween(12.0, 28.0));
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
        scene.awaitProgress();
        scene.watch.await(details -> assertThat(details.path("lag").asLong(-1)).isZero());
        scene.stop();
        scene.watch.expectQuiet(A_WHILE);
        scene.watch.await(details -> assertThat(details.path("lag").asLong(-1)).isZero());
        scene.watch.await(
                details -> assertThat(details.path("stopped").asBoolean()).isTrue());
    }
}
