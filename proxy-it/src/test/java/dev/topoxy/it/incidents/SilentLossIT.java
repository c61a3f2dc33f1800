package dev.topoxy.it.incidents;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyApi;
import dev.topoxy.testkit.incident.IncidentStage;
import dev.topoxy.testkit.incident.Instance;
import dev.topoxy.testkit.incident.Scene;
import dev.topoxy.testkit.incident.Setup;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/** Compares the losses that Topoxy reports with what real applications saw. The scripts run side by side on one broker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SilentLossIT {
    private final ExecutorService scripts = Executors.newCachedThreadPool();

    @SuppressWarnings("NullAway.Init")
    private IncidentStage stage;

    @FunctionalInterface
    private interface Script {
        void play(Play play) throws Exception;
    }

    @BeforeAll
    void start() throws IOException {
        stage = new IncidentStage(
                ClusterSpec.of(KafkaArtifacts.V4_3)
                        .withProperty("offsets.retention.minutes", "1")
                        .withProperty("offsets.retention.check.interval.ms", "2000"),
                Map.of(),
                Files.createDirectories(Workspace.target("silent-loss")));
    }

    @AfterAll
    void stop() {
        scripts.shutdownNow();
        stage.close();
    }

    @TestFactory
    Stream<DynamicTest> the_reported_numbers_are_those_that_the_application_saw() {
        return Stream.of(
                play("expired", CLASSIC, this::offsetsExpireWhileTheProxyRestarts),
                play("skipped", CLASSIC.exactlyOnce(), this::startsAtTheEndBehindANewSidecar),
                play("changelog-classic", CLASSIC, this::changelogIsDeleted),
                play("changelog-streams", STREAMS, this::changelogIsDeleted),
                play("changelog-trimmed", CLASSIC, this::changelogIsNotCompacted),
                play("reset", CLASSIC, this::applicationIsReset),
                play("crash", CLASSIC, this::applicationCrashes),
                play("grace", STREAMS, this::finalResultsWaitForTheGracePeriod),
                play("future", CLASSIC, this::recordComesFromTheFuture))
                .toList()
                .stream();
    }

    private DynamicTest play(String name, Setup setup, Script script) {
        Future<?> result = scripts.submit((Callable<Boolean>) () -> {
            try (Scene scene = new Scene(stage, name, setup)) {
                scene.settings.put("session.timeout.ms", 10_000);
                script.play(new Play(scene));
            }
            return true;
        });
        return DynamicTest.dynamicTest(name, result::get);
    }

    private void offsetsExpireWhileTheProxyRestarts(Play play) throws Exception {
        Proxy proxy = withFileStore();
        try (ProxyProcess process = proxy.process()) {
            play.use(proxy);
            play.startAndProcess(1_340);
            play.stopUntilTheOffsetsExpire();
            process.restart();

            play.scene.restart();
            play.awaitCommitted();

            assertThat(play.seen.get() - play.sent).isEqualTo(1_340);
            play.expectCount("records_repeated", "are processed a second time", 1_340);
        }
    }

    private void startsAtTheEndBehindANewSidecar(Play play) throws Exception {
        Proxy sidecar = stage.sidecar("sidecar");
        play.use(sidecar);
        play.startAndProcess(200);
        play.stopUntilTheOffsetsExpire();
        play.send(500);
        sidecar.process().restart();

        play.scene.settings.put("auto.offset.reset", "latest");
        play.scene.prepare(play::count).start();
        await().until(() -> {
            play.send(2);
            return play.seen.get() > 200;
        });
        play.awaitCommitted();

        long skipped = play.sent - play.seen.get();
        assertThat(skipped).isGreaterThanOrEqualTo(500);
        play.expectCount("records_lost", "were skipped", skipped);
    }

    private void changelogIsDeleted(Play play) throws Exception {
        play.startAndProcess(1_720);
        play.scene.stop();
        stage.admin.deleteTopics(List.of(play.scene.changelog)).all().get();

        play.expectToCountAnew();
        // The response to a write only has the offset of its first record, and the last write of each partition had
        // one.
        play.expectCount("changelog_lost", "are missing from the store totals", 1_720);
    }

    private void changelogIsNotCompacted(Play play) throws Exception {
        String changelog = play.scene.changelog;
        play.scene.createTopic(changelog, 2, Map.of("cleanup.policy", "delete"));
        play.startAndProcess(600);
        play.scene.stop();
        stage.admin
                .deleteRecords(Map.of(
                        new TopicPartition(changelog, 0), RecordsToDelete.beforeOffset(300),
                        new TopicPartition(changelog, 1), RecordsToDelete.beforeOffset(300)))
                .all()
                .get();

        play.expectToCountAnew();
        play.expectCount("changelog_lost", "are missing from the store totals", 600);
    }

    /** Does what Kafka's reset tool does, without a proxy. */
    private void applicationIsReset(Play play) throws Exception {
        play.startAndProcess(400);
        play.scene.stop();
        Map<TopicPartition, OffsetAndMetadata> start = Map.of(
                new TopicPartition(play.scene.input, 0), new OffsetAndMetadata(0),
                new TopicPartition(play.scene.input, 1), new OffsetAndMetadata(0));
        await().untilAsserted(() -> stage.admin
                .alterConsumerGroupOffsets(play.scene.name, start)
                .all()
                .get());
        stage.admin.deleteTopics(List.of(play.scene.changelog)).all().get();

        play.scene.restart();
        play.awaitCommitted();

        assertThat(play.seen).hasValue(800);
        await().untilAsserted(() -> assertThat(play.events("reset"))
                .contains("About 400 records of in.reset are read again", "of reset-totals-changelog were discarded"));
        assertThat(play.events("problem")).doesNotContain("About");
    }

    private void applicationCrashes(Play play) throws Exception {
        play.startAndProcess(100);
        play.scene.stop();
        play.scene.settings.put("commit.interval.ms", 600_000);
        Instance doomed = play.scene.add(play::count);
        // Kafka Streams commits once at its start.
        await().until(() -> doomed.state() == KafkaStreams.State.RUNNING);
        play.send(300);
        await().until(() -> play.seen.get() == 400);
        Scene.take(Duration.ofSeconds(3));
        doomed.kill();

        play.scene.instances.get(0).start();
        play.awaitCommitted();

        long repeated = play.seen.get() - play.sent;
        assertThat(repeated).isPositive();
        assertThat(play.details().has("whyNoResults"))
                .as("a hint about windows")
                .isFalse();
        await().untilAsserted(
                        () -> assertThat(play.events("repeat")).contains("Up to " + repeated + " records of in.crash"));
        assertThat(play.events("problem")).doesNotContain("About");
    }

    private void recordComesFromTheFuture(Play play) throws Exception {
        Scene scene = play.scene;
        AtomicLong results = new AtomicLong();
        scene.start(builder -> builder.<String, String>stream(scene.input)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(10), Duration.ofSeconds(5)))
                .count(Materialized.as(
                        Stores.inMemoryWindowStore("totals", Duration.ofMinutes(1), Duration.ofSeconds(10), false)))
                .toStream()
                .foreach((window, count) -> results.incrementAndGet()));
        play.send(20);
        play.awaitCommitted();
        await().untilAsserted(
                        () -> assertThat(play.details().path("streamTimes").findValuesAsText("task"))
                                .containsExactly("0_0", "0_1"));

        long future = Instant.now().plus(Duration.ofMinutes(50)).toEpochMilli();
        stage.producer
                .send(new ProducerRecord<>(scene.input, 0, future, "key-0", "ordinary"))
                .get();
        scene.send("dropped");
        scene.send("dropped");
        await().until(() -> scene.committed() == 13);

        assertThat(results).hasValue(21);
        scene.watch.expect("stream_time_ahead", "task 0_0", " 10 ", "partition 0 of in.future");
        assertThat(play.details().at("/problems/0/command").asText())
                .contains("--topic in.future --partition 0 --offset 10", "print.timestamp=true");
        assertThat(play.details().at("/streamTimes/0/streamTime").asText())
                .startsWith(Instant.ofEpochMilli(future).toString().substring(0, 19));
        try (var metrics = URI.create("http://" + play.api.address() + "/metrics/applications")
                .toURL()
                .openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("topoxy_application_stream_time_seconds{cluster=\"main\",group=\"future\",task=\"0_0\"} "
                            + future / 1_000.0);
        }
        await().untilAsserted(
                        () -> assertThat(play.details().path("whyNoResults").asText())
                                .startsWith("The stream time of task 0_1 has not advanced"));
        assertThat(Command.named("explain")
                        .orElseThrow()
                        .run(List.of(scene.name, "--admin", "http://" + play.api.address()), Map.of()))
                .contains("Stream time: 1 ahead, 1 standing", "task 0_0 (ahead): ", "has not advanced");
    }

    private void finalResultsWaitForTheGracePeriod(Play play) throws Exception {
        Scene scene = play.scene;
        scene.feed(2);
        scene.start(builder -> builder.<String, String>stream(scene.input)
                .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(5), Duration.ofHours(24)))
                .count(Materialized.as(
                        Stores.inMemoryWindowStore("totals", Duration.ofHours(25), Duration.ofSeconds(5), false)))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .mapValues(count -> Long.toString(count))
                .to(scene.output));

        await().untilAsserted(() -> {
            JsonNode details = play.details();
            assertThat(details.path("whyNoResults").asText()).contains("writes state, but no output", "grace period");
            assertThat(details.path("status").asText()).isEqualTo("healthy");
        });
    }

    private Proxy withFileStore() throws IOException {
        return stage.newProxy(KafkaBroker.INTERNAL)
                .clusterSettings(ProxyConfigFile.fileStore(Files.createTempDirectory(stage.directory, "store-")))
                .start(stage.directory.resolve("file.yaml"), stage.directory.resolve("file.log"));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Scene.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(ExecutionException.class);
    }

    /** An application that counts its records by key, and what it has seen. */
    private final class Play {
        private final Scene scene;
        private final AtomicLong seen = new AtomicLong();

        /** The last count that it has emitted. */
        private final AtomicLong total = new AtomicLong();

        private ProxyApi api = stage.proxies(Setup.Route.PROXY).get(0).api();
        private long sent;

        Play(Scene scene) {
            this.scene = scene;
        }

        void use(Proxy proxy) {
            scene.use(proxy);
            api = proxy.api();
        }

        void count(StreamsBuilder builder) {
            builder.<String, String>stream(scene.input)
                    .peek((key, value) -> seen.incrementAndGet())
                    .groupByKey()
                    .count(Materialized.as(Stores.inMemoryKeyValueStore("totals")))
                    .toStream()
                    .foreach((key, count) -> total.set(count));
        }

        /** Sends an even number of records, half of them to each partition. */
        void send(int records) {
            scene.burst(records);
            stage.producer.flush();
            sent += records;
        }

        /** Returns when Topoxy shows that all these records are committed. */
        void startAndProcess(int records) {
            scene.start(this::count);
            send(records - 2);
            awaitCommitted();
            send(2);
            awaitCommitted();
            Instant committed = Instant.now();
            await().until(() -> details().path("streamTimes").size() == 2
                    && Instant.now().isAfter(committed.plus(Application.INTERVAL.multipliedBy(2))));
        }

        void awaitCommitted() {
            await().until(() ->
                    commits().stream().mapToLong(OffsetAndMetadata::offset).sum() == sent);
        }

        void expectToCountAnew() {
            scene.restart();
            send(2);
            awaitCommitted();
            assertThat(total).as("the count of a key after the restart").hasValue(1);
        }

        void stopUntilTheOffsetsExpire() {
            scene.stop();
            await().until(() -> commits().isEmpty());
        }

        private List<OffsetAndMetadata> commits() throws InterruptedException, ExecutionException {
            return List.copyOf(stage.admin
                    .listConsumerGroupOffsets(scene.name)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .values());
        }

        JsonNode details() {
            return api.details(scene.name);
        }

        /** Returns the titles and texts of the events of one type. */
        String events(String type) {
            return api.timeline(scene.name)
                    .path("events")
                    .valueStream()
                    .filter(event -> event.path("type").asText().equals(type))
                    .flatMap(event -> Stream.concat(
                            Stream.of(event), event.path("changes").valueStream()))
                    .map(event -> event.path("title").asText() + " "
                            + event.path("text").asText())
                    .collect(Collectors.joining("\n"));
        }

        /** Waits for a problem in the timeline, which keeps it after its end. Its latest entry has the count. */
        void expectCount(String kind, String words, long records) {
            await().untilAsserted(() -> assertThat(api.timeline(scene.name).path("events"))
                    .filteredOn(event -> event.path("title").asText().startsWith("About"))
                    .singleElement()
                    .satisfies(event -> {
                        assertThat(event.path("kind").asText()).isEqualTo(kind);
                        assertThat(event.path("changes")
                                        .valueStream()
                                        .reduce(event, (earlier, later) -> later)
                                        .path("title")
                                        .asText())
                                .contains(HumanReadable.plural(records, "record"), words);
                    }));
        }
    }
}
