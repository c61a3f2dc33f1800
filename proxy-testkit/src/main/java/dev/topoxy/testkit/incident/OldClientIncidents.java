package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.streams.ClassicApp;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/** Incidents with Kafka Streams 3.9. It has an older transaction protocol, and reports no metrics of its own. */
final class OldClientIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("old-client-poison", CLASSIC, OldClientIncidents::restartsAtOneRecord),
            new Incident("old-client-threads", CLASSIC, Duration.ofMinutes(1), OldClientIncidents::replacesThreads),
            Incident.of("old-client-transaction", CLASSIC.exactlyOnce(), OldClientIncidents::transactionTimesOut),
            Incident.of("old-client-missing-input", CLASSIC, OldClientIncidents::inputIsMissing));

    private OldClientIncidents() {}

    private static ClassicApp start(Scene scene) {
        boolean replacesThreads = scene.onFailure == Instance.OnFailure.REPLACE_THREAD;
        String brokers = scene.clientSettings().getProperty("bootstrap.servers");
        ClassicApp app = ClassicApp.start(
                ClassicApp.Setup.of(KafkaArtifacts.V3_9, brokers, scene.name)
                        .withTopology(FragileCopy.class)
                        .withSetting("session.timeout.ms", "10000")
                        .withSetting("poll.ms", "500")
                        .withSetting("num.stream.threads", replacesThreads ? "2" : "1")
                        .withSetting(ClassicApp.ON_FAILURE, replacesThreads ? "REPLACE_THREAD" : "SHUTDOWN_CLIENT")
                        .withSetting(
                                "processing.guarantee",
                                scene.setup.isExactlyOnce() ? "exactly_once_v2" : "at_least_once"),
                scene.stage.directory.resolve(scene.name + ".log"));
        scene.atEnd(app::close);
        return app;
    }

    private static ClassicApp run(Scene scene) throws Exception {
        scene.feed(4);
        ClassicApp app = start(scene);
        scene.awaitWorking();
        return app;
    }

    private static void restartsAtOneRecord(Scene scene) throws Exception {
        ClassicApp app = run(scene);
        scene.send(FragileCopy.POISON);
        var restarting = scene.every(Duration.ofSeconds(10), () -> {
            if (!app.jvm().isAlive()) {
                scene.watch.repetition(app);
                app.restart();
            }
        });
        scene.watch.expect("restart_loop", scene.input, "partition 0");
        restarting.cancel(false);
        scene.watch.expectOffset(scene.input, scene.committed());
    }

    /** Both threads keep failing together. They do not leave the group, so their successors join together, too. */
    private static void replacesThreads(Scene scene) throws Exception {
        scene.onFailure = Instance.OnFailure.REPLACE_THREAD;
        ClassicApp app = run(scene);
        var unused = scene.every(Duration.ofSeconds(25), () -> {
            for (int partition : List.of(0, 1)) {
                var unusedResult = scene.stage.producer.send(
                        new ProducerRecord<>(scene.input, partition, "key", FragileCopy.FLAKY + System.nanoTime()));
            }
            scene.watch.repetition(app);
        });
        scene.watch.expect("thread_loop", "keeps replacing its threads");
    }

    private static void transactionTimesOut(Scene scene) throws Exception {
        run(scene);
        scene.send(FragileCopy.SLOW);
        Scene.take(FragileCopy.DELAY);
        scene.watch.evidence();
        scene.watch.expect("transaction_timeout", "transaction.timeout.ms");
    }

    private static void inputIsMissing(Scene scene) throws Exception {
        scene.stage.admin.deleteTopics(List.of(scene.input)).all().get();
        ClassicApp app = start(scene);
        Awaitility.await().atMost(Scene.PATIENCE).until(() -> !app.description().isEmpty());
        scene.watch.evidence();
        scene.watch.expect("topic_missing", scene.input);
    }
}
