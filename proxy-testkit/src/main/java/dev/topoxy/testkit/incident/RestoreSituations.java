package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.streams.ClassicApp;
import dev.topoxy.testkit.streams.SlowRestore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StandbyUpdateListener;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;

/** Restores that take about two minutes. Their logs and their fetches are small, so that the recordings are. */
final class RestoreSituations {

    static final List<Incident> ALL = List.of(
            Incident.of("restore-2.8", CLASSIC, scene -> oldClientRestores(scene, KafkaArtifacts.V2_8)),
            Incident.of("restore-3.9", CLASSIC, scene -> oldClientRestores(scene, KafkaArtifacts.V3_9)),
            Incident.of("restore-4.4", STREAMS, RestoreSituations::restores),
            Incident.of("restore-transactional", CLASSIC.exactlyOnce(), RestoreSituations::restores),
            Incident.of("restore-probed", STREAMS, RestoreSituations::probeEndsEachRestore),
            Incident.ofLag("restore-stuck", STREAMS, RestoreSituations::restoreHangs),
            Incident.of("global-table", STREAMS, RestoreSituations::loadsGlobalTable),
            Incident.of("global-probed", CLASSIC, RestoreSituations::probeEndsEachLoad),
            Incident.of("warm-up", CLASSIC, RestoreSituations::newInstanceWarmsUp));

    private static final int RECORDS = 20_000;
    private static final long MILLIS_PER_RECORD = 6;
    private static final Map<String, String> SMALL_FETCHES = Map.of(
            "max.partition.fetch.bytes", "16384",
            "restore.consumer.max.poll.records", "200",
            "global.consumer.max.poll.records", "200",
            "session.timeout.ms", "10000");

    private RestoreSituations() {}

    private static void fill(Scene scene, String topic) {
        for (int i = 0; i < RECORDS; i++) {
            var unused = scene.stage.producer.send(new ProducerRecord<>(topic, i % 2, "old-" + i, "x".repeat(20)));
        }
        scene.stage.producer.flush();
    }

    private static Instance runAndStop(Scene scene, Consumer<StreamsBuilder> topology, String toFill) throws Exception {
        scene.settings.putAll(SMALL_FETCHES);
        if (scene.setup.protocol().equals("streams")) {
            scene.settings.remove("session.timeout.ms");
        }
        scene.run(topology);
        scene.stop();
        fill(scene, toFill);
        Instance instance = scene.instances.get(0);
        instance.listenWith(streams -> streams.setGlobalStateRestoreListener(new SlowRestore(MILLIS_PER_RECORD)));
        return instance;
    }

    private static void expectNoAlarmUpToRecovery(Scene scene) throws Exception {
        scene.watch.note("restored");
        scene.awaitProgress();
        scene.watch.expectQuiet(Duration.ofMinutes(1));
        scene.watch.awaitHealthy();
    }

    private static void restores(Scene scene) throws Exception {
        runAndStop(scene, scene.aggregating(), scene.changelog).start();
        scene.awaitRunning();
        expectNoAlarmUpToRecovery(scene);
    }

    private static void oldClientRestores(Scene scene, String version) throws Exception {
        ClassicApp app = runAndStop(scene, version, LatestValues.class, scene.changelog);
        app.restart();
        Awaitility.await().atMost(Scene.PATIENCE).until(app::isRunning);
        expectNoAlarmUpToRecovery(scene);
    }

    private static ClassicApp runAndStop(
            Scene scene, String version, Class<? extends Function<String, Topology>> topology, String toFill)
            throws Exception {
        var setup = ClassicApp.Setup.of(version, scene.clientSettings().getProperty("bootstrap.servers"), scene.name)
                .withTopology(topology)
                .withSetting("poll.ms", "500")
                .withSetting(SlowRestore.SETTING, String.valueOf(MILLIS_PER_RECORD));
        for (var setting : SMALL_FETCHES.entrySet()) {
            setup = setup.withSetting(setting.getKey(), setting.getValue());
        }
        scene.feed(4);
        ClassicApp app = ClassicApp.start(setup, scene.stage.directory.resolve(scene.name + ".log"));
        scene.atEnd(app::close);
        scene.awaitWorking();
        app.jvm().stop();
        fill(scene, toFill);
        return app;
    }

    private static void probeEndsEachRestore(Scene scene) throws Exception {
        Instance instance = runAndStop(scene, scene.aggregating(), scene.changelog);
        var unused = scene.every(Duration.ofSeconds(35), () -> {
            instance.start();
            scene.watch.repetition(instance);
        });
        scene.watch.expect("restart_loop", "before its restore is complete", "totals", "probe must allow");
    }

    private static void restoreHangs(Scene scene) throws Exception {
        Instance instance = runAndStop(scene, scene.aggregating(), scene.changelog);
        instance.listenWith(streams -> streams.setGlobalStateRestoreListener(new SlowRestore(2_000)));
        instance.start();
        scene.watch.evidence();
        scene.watch.expect("restore_stuck", "totals", "thread dump");
    }

    /** The start of an instance only returns when it has loaded its global tables. */
    private static void loadsGlobalTable(Scene scene) throws Exception {
        String rates = "rates." + scene.name;
        scene.createTopic(rates, 2, Map.of("cleanup.policy", "compact"));
        Consumer<StreamsBuilder> table =
                builder -> builder.globalTable(rates, Materialized.as(Stores.inMemoryKeyValueStore("rates")));
        runAndStop(scene, scene.copying().andThen(table), rates).start();
        expectNoAlarmUpToRecovery(scene);
    }

    /** From spring-projects/spring-kafka#1899: the web server that answers the probe only starts after the load. */
    private static void probeEndsEachLoad(Scene scene) throws Exception {
        String rates = WithGlobalTable.topic(scene.name);
        scene.createTopic(rates, 2, Map.of("cleanup.policy", "compact"));
        ClassicApp app = runAndStop(scene, KafkaArtifacts.V3_9, WithGlobalTable.class, rates);
        var unused = scene.every(Duration.ofSeconds(40), () -> {
            app.jvm().kill9();
            app.restart();
            scene.watch.repetition(app);
        });
        scene.watch.expect("restart_loop", "probe must allow");
    }

    private static void newInstanceWarmsUp(Scene scene) throws Exception {
        scene.settings.putAll(SMALL_FETCHES);
        scene.settings.put("acceptable.recovery.lag", 100);
        scene.settings.put("probing.rebalance.interval.ms", 60_000);
        scene.run(scene.aggregating());
        fill(scene, scene.changelog);
        Instance second = scene.prepare(scene.aggregating());
        second.listenWith(streams -> streams.setStandbyUpdateListener(new SlowStandby()));
        second.start();
        scene.watch.expectQuiet(Duration.ofSeconds(90));
        scene.watch.note("warming up");
        scene.watch.awaitHealthy();
    }

    private static final class SlowStandby implements StandbyUpdateListener {
        @Override
        public void onUpdateStart(TopicPartition partition, String store, long start) {}

        @Override
        public void onBatchLoaded(
                TopicPartition partition, String store, TaskId task, long batchEnd, long records, long end) {
            Scene.take(Duration.ofMillis(2 * MILLIS_PER_RECORD * records));
        }

        @Override
        public void onUpdateSuspended(
                TopicPartition partition, String store, long offset, long end, SuspendReason reason) {}
    }
}
