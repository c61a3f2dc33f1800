package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import dev.topoxy.testkit.incident.Instance.OnFailure;
import dev.topoxy.testkit.link.FaultyLink;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Incidents in which one of three brokers responds late or not at all, and returns no error. */
final class NetworkIncidents {

    static final List<Incident> ALL = List.of(
            new Incident("slow-broker-a", CLASSIC.onOwnCluster(), Duration.ofSeconds(75), NetworkIncidents::readsLate),
            new Incident(
                    "slow-broker-b",
                    CLASSIC.exactlyOnce().onOwnCluster(),
                    Duration.ofSeconds(75),
                    NetworkIncidents::writesLate),
            Incident.ofLag("unreachable-broker", CLASSIC.onOwnCluster(), NetworkIncidents::cannotConnect));

    private NetworkIncidents() {}

    /** Each fetch returns one batch, so the application falls behind while its thread has nothing to do. */
    private static void readsLate(Scene scene) throws Exception {
        scene.settings.put("max.partition.fetch.bytes", 1);
        scene.run(scene.copying());
        int broker = leaderOf(scene, scene.input);
        scene.watch.evidence();
        scene.stage.link(broker).setToClient(new FaultyLink.Delayed(Duration.ofSeconds(2)));
        scene.watch.expect("broker_slow", "Broker " + broker + " (", "responds slowly");

        scene.stage.link(broker).set(new FaultyLink.Clear());
        scene.expectRecovery();
    }

    /** A transaction takes several responses, and times out after ten seconds. */
    private static void writesLate(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.run(scene.copying());
        int broker = leaderOf(scene, scene.output);
        scene.watch.evidence();
        scene.stage.link(broker).setToClient(new FaultyLink.Delayed(Duration.ofSeconds(6)));
        scene.watch.expect("broker_slow", "Broker " + broker + " (", "responds slowly");
    }

    /** The broker remains a leader, because the controller still reaches it. */
    private static void cannotConnect(Scene scene) throws Exception {
        scene.run(scene.copying());
        int broker = leaderOf(scene, scene.input);
        scene.watch.evidence();
        scene.stage.link(broker).close();
        scene.watch.expect("broker_unavailable", "Broker " + broker + " (", "is unreachable");
    }

    private static int leaderOf(Scene scene, String topic) throws Exception {
        var topics = scene.stage.admin.describeTopics(List.of(topic)).allTopicNames();
        return Objects.requireNonNull(topics.get().get(topic))
                .partitions()
                .get(0)
                .leader()
                .id();
    }
}
