package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.CONSUMER;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import dev.topoxy.testkit.link.FaultyLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Incidents in which running members fall silent, because their coordinator does not respond. */
final class OutageIncidents {

    static final List<Incident> ALL = List.of(
            Incident.ofLag("frozen-broker-a", STREAMS.onOwnBroker(), OutageIncidents::onlyBrokerFreezes),
            Incident.ofLag(
                    "frozen-broker-b", CLASSIC.times(2).sidecars().onOwnBroker(), OutageIncidents::onlyBrokerFreezes),
            Incident.ofLag("killed-broker", CONSUMER.onOwnBroker(), OutageIncidents::onlyBrokerDies),
            Incident.ofLag("killed-in-outage", CLASSIC.onOwnBroker(), OutageIncidents::applicationDiesInOutage),
            Incident.ofLag("lost-coordinator", CLASSIC.onOwnCluster(), OutageIncidents::busyWithoutCoordinator),
            Incident.ofLag("idle-lost-coordinator", CLASSIC.onOwnCluster(), OutageIncidents::idleWithoutCoordinator),
            Incident.ofLag("lost-cluster", STREAMS.onOwnCluster(), OutageIncidents::allPacketsAreLost));

    private OutageIncidents() {}

    /** Its host still accepts connections. */
    private static void onlyBrokerFreezes(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.watch.expectNever("stopped");
        scene.run(scene.aggregating());
        KafkaBroker broker = scene.stage.cluster.brokers().get(0);
        scene.watch.evidence();
        broker.suspend();
        expectUnreachable(scene, broker.nodeId());

        broker.resume();
        scene.watch.note("the broker is back");
        scene.expectRecovery();
    }

    private static void onlyBrokerDies(Scene scene) throws Exception {
        scene.watch.expectNever("stopped");
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (true) {
                    consumer.poll(Duration.ofSeconds(1));
                }
            }
        });
        scene.awaitWorking();
        KafkaBroker broker = scene.stage.cluster.brokers().get(0);
        scene.watch.evidence();
        broker.kill9();
        expectUnreachable(scene, broker.nodeId());

        restart(scene, broker);
        scene.expectRecovery();
    }

    /** The outage no longer explains the silence when it is over. */
    private static void applicationDiesInOutage(Scene scene) throws Exception {
        scene.run(scene.copying());
        KafkaBroker broker = scene.stage.cluster.brokers().get(0);
        scene.watch.evidence();
        broker.kill9();
        expectUnreachable(scene, broker.nodeId());

        scene.instances.forEach(Instance::kill);
        restart(scene, broker);
        scene.watch.forgetEvidence();
        scene.watch.evidence();
        scene.watch.expect("stopped", "records wait");
    }

    private static void busyWithoutCoordinator(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.run(scene.copying());
        coordinatorLosesPackets(scene);
    }

    /** The thread has nothing to commit, and goes on fetching from other brokers. */
    private static void idleWithoutCoordinator(Scene scene) throws Exception {
        scene.start(scene.copying());
        scene.awaitRunning();
        int coordinator = coordinatorOf(scene);
        var elsewhere =
                Optional.of(new NewPartitionReassignment(List.of((coordinator + 1) % 3, (coordinator + 2) % 3)));
        scene.stage
                .admin
                .alterPartitionReassignments(Map.of(
                        new TopicPartition(scene.input, 0), elsewhere, new TopicPartition(scene.input, 1), elsewhere))
                .all()
                .get();
        scene.awaitWorking();
        coordinatorLosesPackets(scene);
    }

    private static int coordinatorOf(Scene scene) throws Exception {
        var groups = scene.stage.admin.describeConsumerGroups(List.of(scene.name));
        return Objects.requireNonNull(groups.all().get().get(scene.name))
                .coordinator()
                .id();
    }

    /** The broker remains the coordinator, because the controller still reaches it. */
    private static void coordinatorLosesPackets(Scene scene) throws Exception {
        scene.watch.expectNever("stopped");
        int broker = coordinatorOf(scene);
        scene.watch.evidence();
        scene.stage.link(broker).set(new FaultyLink.Lost());
        expectUnreachable(scene, broker);
        mend(scene, List.of(scene.stage.link(broker)));
    }

    /** Clients try one broker after the other, and nobody is left to refer them. */
    private static void allPacketsAreLost(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.watch.expectNever("stopped");
        scene.run(scene.copying());
        List<FaultyLink> links = scene.stage.cluster.brokers().stream()
                .map(broker -> scene.stage.link(broker.nodeId()))
                .toList();
        scene.watch.evidence();
        links.forEach(link -> link.set(new FaultyLink.Lost()));
        scene.watch.expect("broker_unavailable", "Brokers ", "are unreachable");
        mend(scene, links);
    }

    private static void mend(Scene scene, List<FaultyLink> links) throws Exception {
        for (FaultyLink link : links) {
            link.set(new FaultyLink.Clear());
            link.reset();
        }
        scene.watch.note("the network is back");
        scene.expectRecovery();
    }

    private static void expectUnreachable(Scene scene, int broker) {
        scene.watch.expect("broker_unavailable", "Broker " + broker + " (", "is unreachable");
    }

    private static void restart(Scene scene, KafkaBroker broker) {
        broker.start();
        scene.stage.cluster.awaitReady();
        scene.watch.note("the broker is back");
    }
}
