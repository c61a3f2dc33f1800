package dev.topoxy.incident;

import static dev.topoxy.incident.Setup.CLASSIC;

import dev.topoxy.testkit.ClassicApp;
import dev.topoxy.testkit.KafkaArtifacts;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Incidents with Kafka Streams 3.9. It has an older transaction protocol, and reports no metrics of its own. */
final class OldClientIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("old-client-poison", CLASSIC, OldClientIncidents::restartsAtOneRecord),
            Incident.of("old-client-transaction", CLASSIC.exactlyOnce(), OldClientIncidents::transactionTimesOut),
            Incident.of("old-client-missing-input", CLASSIC, OldClientIncidents::inputIsMissing));

    private OldClientIncidents() {}

    private static ClassicApp start(Scene scene) {
        String brokers = scene.clientSettings().getProperty("bootstrap.servers");
        ClassicApp app = ClassicApp.start(
                ClassicApp.Setup.of(KafkaArtifacts.V3_9, brokers, scene.name)
                        .withTopology(FragileCopy.class)
                        .withSetting("session.timeout.ms", "10000")
                        .withSetting("poll.ms", "500")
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
