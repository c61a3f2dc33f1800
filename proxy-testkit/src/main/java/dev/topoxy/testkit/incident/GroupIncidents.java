package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.CONSUMER;

import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Scenarios in which members of a group stop, die or wait. */
final class GroupIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("long-rolling-restart", CLASSIC.times(2), GroupIncidents::membersWaitForLongSessions),
            Incident.ofLag("static-member-killed", CLASSIC.times(2), GroupIncidents::staticMemberIsKilled),
            new Incident(
                    "instance-ids-change",
                    CLASSIC.times(2),
                    Duration.ofMinutes(3),
                    GroupIncidents::staticMemberReturnsWithAnotherId),
            Incident.of("replaced-thread", CLASSIC, GroupIncidents::threadJoinsLongAfterAnotherDied),
            Incident.ofLag("reset-tool", CLASSIC, GroupIncidents::stoppedApplicationIsReset),
            Incident.of("static-member-crashes", CONSUMER, GroupIncidents::staticMemberRestartsWithinItsSession),
            Incident.of("one-of-two-stopped", CLASSIC.times(2), GroupIncidents::oneOfTwoInstancesStops));

    private static final String RESET_TOOL = "org.apache.kafka.tools.StreamsResetter";

    private GroupIncidents() {}

    /** A closed instance stays a member until its session ends. The others wait in JoinGroup, without heartbeats. */
    private static void membersWaitForLongSessions(Scene scene) throws Exception {
        scene.settings.put("session.timeout.ms", 150_000);
        // Reports of metrics would be another sign of life.
        scene.settings.put("enable.metrics.push", false);
        scene.watch.expectNever("stopped");
        scene.run(scene.copying());
        for (Instance instance : scene.instances) {
            scene.watch.note("an instance restarts");
            instance.start();
            scene.watch.pass(Duration.ofSeconds(150));
            scene.awaitRunning();
        }
        scene.watch.tolerateAlarms();
        scene.expectRecovery();
    }

    private static void runStaticMembers(Scene scene) throws Exception {
        scene.settings.put("session.timeout.ms", 600_000);
        scene.feed(4);
        for (int i = 0; i < scene.setup.instances(); i++) {
            scene.settings.put("group.instance.id", "pod-" + i);
            scene.add(scene.copying());
        }
        scene.awaitWorking();
    }

    /** The rebalance waits for the old id until its session ends. */
    private static void staticMemberReturnsWithAnotherId(Scene scene) throws Exception {
        runStaticMembers(scene);
        scene.instances.get(1).stop();
        scene.watch.evidence();
        scene.settings.put("group.instance.id", "new-pod");
        scene.add(scene.copying());
        scene.watch.expect("no_progress", "Rebalancing for", "has sent no heartbeat");
    }

    private static void staticMemberIsKilled(Scene scene) throws Exception {
        runStaticMembers(scene);
        Instance victim = scene.instances.get(1);
        scene.watch.evidence();
        victim.kill();
        scene.watch.expect("no_progress", scene.input);

        victim.start();
        scene.awaitRunning();
        scene.expectRecovery();
    }

    private static void threadJoinsLongAfterAnotherDied(Scene scene) throws Exception {
        AtomicBoolean fails = new AtomicBoolean();
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.settings.put("session.timeout.ms", 10_000);
        scene.run(scene.copying(value -> {
            if (fails.getAndSet(false)) {
                scene.watch.evidence();
                throw new IllegalStateException("The database has closed the connection");
            }
        }));
        // A thread that dies before the first reports of its process can go unnoticed.
        scene.watch.expectQuiet(Duration.ofSeconds(40));
        fails.set(true);
        scene.watch.expectOnce("thread_died");
        scene.expectRecovery();

        scene.watch.expectNever("thread_died");
        scene.watch.note("the instance adds a thread");
        scene.instances.get(0).addThread();
        scene.watch.expectQuiet(Duration.ofSeconds(90));
        scene.watch.awaitHealthy();
    }

    /** The tool deletes the changelog, and moves the offsets to the start of the input. */
    private static void stoppedApplicationIsReset(Scene scene) throws Exception {
        scene.settings.put("session.timeout.ms", 10_000);
        scene.run(scene.aggregating());
        scene.stop();
        scene.watch.evidence();
        scene.watch.pass(Duration.ofSeconds(130));
        scene.watch.note("the reset tool starts");
        new KafkaTools(KafkaArtifacts.V4_3)
                .run(
                        RESET_TOOL,
                        "--bootstrap-server",
                        scene.clientSettings(1).getProperty("bootstrap.servers"),
                        "--application-id",
                        scene.name,
                        "--input-topics",
                        scene.input)
                .outOrThrow();
        scene.watch.note("the reset tool has ended");
        scene.watch.expectLasting("stopped", "records wait");
    }

    /** The broker rejects the new process until the session of the killed one has ended, which takes 45 s. */
    private static void staticMemberRestartsWithinItsSession(Scene scene) throws Exception {
        AtomicBoolean crashes = new AtomicBoolean();
        scene.settings.put("group.instance.id", "pod");
        scene.watch.expectNever("fenced");
        scene.feed(4);
        scene.keepRunning(() -> {
            scene.tap(0).mend();
            KafkaConsumer<String, String> consumer = scene.consumer();
            try {
                while (!crashes.getAndSet(false)) {
                    consumer.poll(Duration.ofSeconds(1));
                }
                throw new IllegalStateException("Killed");
            } finally {
                scene.tap(0).cut();
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        });
        scene.awaitWorking();
        crashes.set(true);
        scene.watch.pass(Duration.ofSeconds(45));
        scene.watch.tolerateAlarms();
        scene.expectRecovery();
    }

    /** Its tasks wait for the end of its session, which takes 45 s. */
    private static void oneOfTwoInstancesStops(Scene scene) throws Exception {
        scene.run(scene.copying());
        scene.instances.get(1).stop();
        scene.watch.note("an instance has stopped");
        scene.watch.expectQuiet(Duration.ofSeconds(30));
        scene.watch.expectTasks(2, 4);
        scene.watch.expectQuiet(Duration.ofMinutes(2));
        scene.watch.expectFigure(Quantity.RUNNING_TASKS, 4, 4);
        scene.watch.awaitHealthy();
    }
}
