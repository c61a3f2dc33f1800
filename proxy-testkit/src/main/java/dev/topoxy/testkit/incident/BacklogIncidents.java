package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Groups whose members all run and commit, while a backlog grows without bound. */
final class BacklogIncidents {

    private static final Duration BOUND = Duration.ofMinutes(3);

    static final List<Incident> ALL = List.of(
            new Incident("batches-too-large", CLASSIC, BOUND, BacklogIncidents::batchesAreTooLarge),
            new Incident("listener-ends", CLASSIC, BOUND, BacklogIncidents::listenerEnds));

    private static final Duration BATCH_PERIOD = Duration.ofMinutes(5);
    private static final int BATCH = 6_000;

    private BacklogIncidents() {}

    /** The consumer reads ten records a second, which is half of a batch before the next one arrives. */
    private static void batchesAreTooLarge(Scene scene) throws Exception {
        scene.settings.put("max.poll.records", 10);
        scene.settings.put("max.partition.fetch.bytes", 20_000);
        scene.keepRunning(() -> listen(scene, scene.input, Duration.ofMillis(100), () -> true));
        scene.burst(20);
        scene.awaitProgress();
        scene.watch.warmUp();
        scene.watch.awaitHealthy();

        var unused = scene.every(BATCH_PERIOD, () -> scene.burst(BATCH));
        // Until the second batch, it looks like any consumer that works off a single one.
        scene.watch.passFirstCycle(BATCH_PERIOD);
        scene.watch.evidence();
        scene.watch.pass(BATCH_PERIOD.plus(BOUND).plusSeconds(30));
        scene.watch.expect("falling_behind", scene.input);
    }

    /** Like two listeners of Spring with one {@code group-id}. The one that joined first ends. */
    private static void listenerEnds(Scene scene) throws Exception {
        String clicks = "clicks." + scene.name;
        scene.createTopic(clicks, 1, Map.of());
        var unused = scene.every(Duration.ofMillis(500), () -> {
            var unusedResult = scene.stage.producer.send(new ProducerRecord<>(clicks, "key", "ordinary"));
        });
        scene.feed(2);
        AtomicBoolean runs = new AtomicBoolean(true);
        scene.keepRunning(() -> {
            listen(scene, clicks, Duration.ZERO, runs::get);
            Scene.take(Duration.ofHours(1));
        });
        scene.watch.expectQuiet(Duration.ofSeconds(20));
        scene.keepRunning(() -> listen(scene, scene.input, Duration.ZERO, () -> true));
        scene.awaitProgress();
        scene.watch.warmUp();
        scene.watch.awaitHealthy();

        runs.set(false);
        scene.watch.evidence();
        scene.watch.expect("no_progress", clicks);
    }

    private static void listen(Scene scene, String topic, Duration perRecord, BooleanSupplier runs) {
        try (KafkaConsumer<String, String> consumer = scene.consumer()) {
            consumer.subscribe(List.of(topic));
            while (runs.getAsBoolean()) {
                Scene.take(perRecord.multipliedBy(
                        consumer.poll(Duration.ofSeconds(1)).count()));
            }
        }
    }
}
