package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.SHARE;

import dev.topoxy.monitor.recording.Mark.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** Share groups. Their members acknowledge records, and several of them may read one partition. */
final class ShareIncidents {

    static final List<Incident> ALL = List.of(
            Incident.ofLag("share-stuck", SHARE, ShareIncidents::consumerHangs),
            Incident.ofLag("share-slow", SHARE, ShareIncidents::consumerIsTooSlow),
            Incident.ofLag("share-stopped", SHARE, ShareIncidents::consumerStops),
            Incident.of("share-ordinary", SHARE.times(2), ShareIncidents::inputComesAndGoes));

    private ShareIncidents() {}

    /** Starts an instance, which ends when the result is completed. */
    private static CompletableFuture<Boolean> start(Scene scene, int instance, Runnable process) {
        Properties settings = scene.clientSettings(instance);
        settings.putAll(Map.of("group.id", scene.name, "max.poll.records", 20));
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        scene.keepRunning(() -> {
            if (stopped.isDone()) {
                Scene.take(Duration.ofSeconds(1));
                return;
            }
            try (var consumer =
                    new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(scene.input));
                while (!stopped.isDone()) {
                    consumer.poll(Duration.ofSeconds(1)).forEach(record -> process.run());
                }
                consumer.commitSync();
            }
        });
        return stopped;
    }

    private static CompletableFuture<Boolean> run(Scene scene, Runnable process) {
        CountDownLatch working = new CountDownLatch(20);
        scene.feed(4);
        CompletableFuture<Boolean> stopped = start(scene, 0, () -> {
            working.countDown();
            process.run();
        });
        Awaitility.await().atMost(Scene.PATIENCE).until(() -> working.getCount() == 0);
        scene.watch.warmUp();
        scene.watch.awaitHealthy();
        return stopped;
    }

    private static void consumerHangs(Scene scene) {
        AtomicLong millisPerRecord = new AtomicLong();
        var unused = run(scene, () -> Scene.take(Duration.ofMillis(millisPerRecord.get())));
        scene.watch.evidence();
        millisPerRecord.set(Duration.ofHours(1).toMillis());
        scene.burst(3_753);
        scene.watch.expect("no_progress", scene.input, "acknowledge", "thread dump");
    }

    private static void consumerIsTooSlow(Scene scene) {
        AtomicLong millisPerRecord = new AtomicLong();
        var unused = run(scene, () -> Scene.take(Duration.ofMillis(millisPerRecord.get())));
        scene.watch.evidence();
        millisPerRecord.set(400);
        scene.feed(4);
        scene.watch.expect("falling_behind", scene.input);
    }

    private static void consumerStops(Scene scene) {
        run(scene, () -> {}).complete(true);
        scene.watch.evidence();
        scene.watch.expect("stopped", "records wait");
    }

    private static void inputComesAndGoes(Scene scene) {
        var first = start(scene, 0, () -> {});
        var unused = start(scene, 1, () -> {});
        var input = scene.every(Duration.ofSeconds(1), () -> scene.burst(8));
        scene.watch.expectQuiet(Duration.ofSeconds(80));
        scene.watch.awaitHealthy();

        first.complete(true);
        scene.watch.expectQuiet(Duration.ofSeconds(50));
        input.cancel(false);
        scene.watch.expectQuiet(Duration.ofMinutes(3));
        scene.watch.awaitHealthy();
        scene.watch.expectFigure(Quantity.LAG, 0, 0);
    }
}
