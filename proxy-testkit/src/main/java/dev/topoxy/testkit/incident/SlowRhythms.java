package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import dev.topoxy.monitor.recording.Mark.Habit;
import dev.topoxy.monitor.recording.Mark.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Healthy applications that let records wait for minutes, and faults of such applications. */
final class SlowRhythms {

    static final List<Incident> ALL = List.of(
            Incident.of("delay-10min", CLASSIC, SlowRhythms::retriesAfterTenMinutes),
            Incident.of("delay-under-way", CLASSIC, SlowRhythms::retriesAreUnderWay),
            Incident.of("delay-sparse", CLASSIC, SlowRhythms::retriesFewRecords),
            Incident.ofLag("delay-2min-hangs", CLASSIC, SlowRhythms::retryHangs),
            Incident.of("checkpoints-10min", CLASSIC, scene -> checkpoints(scene, Duration.ofMinutes(10))),
            Incident.of("checkpoints-5min", CLASSIC, scene -> checkpoints(scene, Duration.ofMinutes(5))),
            Incident.ofLag("checkpoints-3min-killed", CLASSIC, SlowRhythms::checkpointingJobIsKilled),
            Incident.ofLag("checkpoints-too-slow", CLASSIC, SlowRhythms::checkpointingJobIsTooSlow),
            Incident.of("commits-5min", CLASSIC, SlowRhythms::commitsEveryFiveMinutes),
            new Incident(
                    "commits-rarely-hangs",
                    CLASSIC.measured(),
                    Duration.ofSeconds(210),
                    SlowRhythms::rareCommitterHangs),
            Incident.of("job-returns", CLASSIC, SlowRhythms::jobReturns),
            new Incident("job-stays-away", CLASSIC, Duration.ofSeconds(150), SlowRhythms::jobStaysAway));

    private static final Duration LENGTH = Duration.ofMinutes(12);
    private static final Duration SHORT_DELAY = Duration.ofMinutes(2);
    private static final Duration LONG_DELAY = Duration.ofMinutes(10);
    private static final Duration JOB_PERIOD = Duration.ofSeconds(150);

    /** Flink takes its first checkpoint at a random time within the interval. */
    private static final Duration FIRST_CHECKPOINT = Duration.ofSeconds(15);

    /** From the end of a first cycle to the end of its alarm. */
    private static final Duration NOTICING = Duration.ofSeconds(45);

    private SlowRhythms() {}

    private static void staysHealthy(Scene scene, Duration time) {
        scene.watch.expectQuiet(time);
        scene.watch.awaitHealthy();
    }

    private static void retriesAfterTenMinutes(Scene scene) {
        scene.feed(2);
        scene.keepRunning(() -> retry(scene, LONG_DELAY, () -> {}));
        scene.watch.passFirstCycle(LONG_DELAY.plus(NOTICING));
        staysHealthy(scene, Duration.ofSeconds(100));
    }

    /** The topic has the records of the last ten minutes when the proxy first sees it. They arrive unevenly. */
    private static void retriesAreUnderWay(Scene scene) {
        Random random = new Random(1);
        for (long ago = LONG_DELAY.toSeconds(); ago > 0; ago--) {
            writeSome(scene, random, Instant.now().minusSeconds(ago));
        }
        var unused = scene.every(Duration.ofSeconds(1), () -> writeSome(scene, random, Instant.now()));
        scene.keepRunning(() -> retry(scene, LONG_DELAY, () -> {}));
        scene.watch.expectQuiet(LENGTH);
    }

    private static void writeSome(Scene scene, Random random, Instant time) {
        for (int left = random.nextInt(4) == 0 ? 1 + random.nextInt(6) : 0; left > 0; left--) {
            var unused = scene.stage.producer.send(
                    new ProducerRecord<>(scene.input, random.nextInt(2), time.toEpochMilli(), "key", "ordinary"));
        }
    }

    private static void retriesFewRecords(Scene scene) throws Exception {

        scene.keepRunning(() -> retry(scene, SHORT_DELAY, () -> {}));
        scene.send("ordinary");
        scene.watch.passFirstCycle(SHORT_DELAY.plus(NOTICING));
        for (int seconds : List.of(30, 160, 90, 135)) {
            scene.send("ordinary");
            scene.watch.expectQuiet(Duration.ofSeconds(seconds));
        }
        scene.send("ordinary");
        staysHealthy(scene, SHORT_DELAY.plusSeconds(30));
    }

    private static void retryHangs(Scene scene) {
        AtomicBoolean hangs = new AtomicBoolean();
        Random random = new Random(2);
        var unused = scene.every(Duration.ofSeconds(1), () -> writeSome(scene, random, Instant.now()));
        scene.keepRunning(() -> retry(scene, SHORT_DELAY, () -> Scene.take(hangs.get() ? LENGTH : Duration.ZERO)));
        scene.watch.passFirstCycle(SHORT_DELAY.plus(NOTICING));
        staysHealthy(scene, Duration.ofMinutes(5));

        hangs.set(true);
        scene.watch.evidence();
        scene.watch.expect("no_progress", scene.input);
    }

    /** Like a listener of Spring's retry topics: seeks back to a record that is not due, and pauses its partition. */
    private static void retry(Scene scene, Duration delay, Runnable handler) {
        scene.watch.rhythm(Habit.DELAY, delay);
        scene.settings.put("enable.auto.commit", false);
        Map<TopicPartition, Instant> pausedUntil = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = scene.consumer()) {
            while (true) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
                for (TopicPartition partition : records.partitions()) {
                    for (ConsumerRecord<String, String> record : records.records(partition)) {
                        Instant due = Instant.ofEpochMilli(record.timestamp()).plus(delay);
                        if (due.isAfter(Instant.now())) {
                            consumer.seek(partition, record.offset());
                            consumer.pause(List.of(partition));
                            pausedUntil.put(partition, due);
                            break;
                        }
                        handler.run();
                        consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
                    }
                }
                consumer.resume(consumer.paused().stream()
                        .filter(each ->
                                !pausedUntil.getOrDefault(each, Instant.MIN).isAfter(Instant.now()))
                        .toList());
            }
        }
    }

    private static void checkpoints(Scene scene, Duration interval) {
        scene.feed(4);
        startCheckpointing(scene, interval, () -> {});
        staysHealthy(scene, LENGTH.minus(NOTICING));
        scene.watch.expectFigure(Quantity.STOPPED, 0, 0);
        scene.watch.expectFigure(Quantity.RECORDS_IN_PER_SECOND, 3, 5);
    }

    private static void checkpointingJobIsKilled(Scene scene) {
        scene.feed(4);
        startCheckpointing(scene, Duration.ofMinutes(3), () -> {});
        staysHealthy(scene, Duration.ofMinutes(7));

        scene.tap(0).cut();
        scene.watch.evidence();
        scene.watch.expect("stopped", "records wait");
    }

    private static void checkpointingJobIsTooSlow(Scene scene) {
        AtomicBoolean isSlow = new AtomicBoolean();
        // A fetch holds the input of a few seconds, as it does in a job with real traffic.
        scene.settings.put("max.partition.fetch.bytes", 300);
        scene.feed(10);
        startCheckpointing(scene, Duration.ofMinutes(5), () -> Scene.take(Duration.ofMillis(isSlow.get() ? 600 : 0)));
        staysHealthy(scene, Duration.ofSeconds(330));

        isSlow.set(true);
        scene.watch.pass(Duration.ofMinutes(1));
        scene.watch.evidence();
        scene.watch.expect("falling_behind", scene.input);
    }

    /** Starts a reader for each partition. Until their first commit, nothing names their group. */
    private static void startCheckpointing(Scene scene, Duration interval, Runnable processor) {
        scene.watch.rhythm(Habit.RARE_COMMITS, interval);
        for (int subtask : List.of(0, 1)) {
            scene.keepRunning(() -> readLikeFlink(scene, subtask, interval, processor));
        }
        scene.watch.passFirstCycle(NOTICING);
    }

    /** Like a reader of Flink's KafkaSource: joins no group, looks up no offset, and commits after each checkpoint. */
    private static void readLikeFlink(Scene scene, int subtask, Duration interval, Runnable processor) {
        Properties settings = scene.clientSettings();
        settings.put("group.id", scene.name);
        settings.put("client.id", scene.name + "-" + subtask);
        settings.put("enable.auto.commit", false);
        settings.putAll(scene.settings);
        TopicPartition partition = new TopicPartition(scene.input, subtask);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            Instant checkpoint = Instant.now().plus(FIRST_CHECKPOINT);
            long next = 0;
            while (true) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    processor.run();
                    next = record.offset() + 1;
                }
                if (Instant.now().isAfter(checkpoint)) {
                    consumer.commitAsync(Map.of(partition, new OffsetAndMetadata(next)), null);
                    checkpoint = checkpoint.plus(interval);
                }
            }
        }
    }

    /** A rebalance forces an early commit, which suggests a shorter interval. */
    private static void commitsEveryFiveMinutes(Scene scene) {
        commitEvery(scene, Duration.ofMinutes(5));
        scene.feed(10);
        scene.start(scene.copying());
        scene.watch.expectQuiet(Duration.ofSeconds(70));
        scene.add(scene.copying());
        scene.watch.expectQuiet(Duration.ofSeconds(280));
        for (int minute = 0; minute < 6; minute++) {
            staysHealthy(scene, Duration.ofMinutes(1));
            scene.watch.expectFigure(Quantity.RECORDS_IN_PER_SECOND, 7, 13);
        }
    }

    private static void rareCommitterHangs(Scene scene) throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        scene.atEnd(() -> answer.complete(true));
        commitEvery(scene, Duration.ofMinutes(5));
        scene.feed(10);
        scene.start(scene.copying(value -> {
            if (value.equals("blocking")) {
                answer.join();
            }
        }));
        staysHealthy(scene, Duration.ofMinutes(6));

        scene.watch.evidence();
        scene.send("blocking");
        scene.watch.expect("no_progress");
    }

    private static void commitEvery(Scene scene, Duration interval) {
        scene.settings.put("commit.interval.ms", interval.toMillis());
        scene.watch.rhythm(Habit.RARE_COMMITS, interval);
    }

    private static void jobReturns(Scene scene) {
        scheduleJob(scene, 5);
        staysHealthy(scene, LENGTH);
    }

    private static void jobStaysAway(Scene scene) {
        scheduleJob(scene, 3);
        scene.watch.expectQuiet(JOB_PERIOD.multipliedBy(3));

        scene.watch.evidence();
        scene.watch.expect("stopped", "records wait");
    }

    /** Starts a job at fixed times. */
    private static void scheduleJob(Scene scene, int runs) {
        scene.feed(2);
        Instant first = Instant.now();
        scene.keepRunning(() -> {
            for (int run = 1; run <= runs; run++) {
                emptyTopic(scene);
                Scene.take(Duration.between(Instant.now(), first.plus(JOB_PERIOD.multipliedBy(run))));
            }
            Scene.take(LENGTH);
        });
    }

    private static void emptyTopic(Scene scene) {
        try (KafkaConsumer<String, String> consumer = scene.consumer()) {
            do {
                consumer.poll(Duration.ofSeconds(1));
            } while (consumer.assignment().isEmpty()
                    || consumer.assignment().stream()
                            .anyMatch(each -> consumer.currentLag(each).orElse(1) > 0));
            consumer.commitSync();
        }
    }
}
