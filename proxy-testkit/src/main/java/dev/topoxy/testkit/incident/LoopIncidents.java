package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.awaitility.Awaitility;

/** Incidents in which something repeats, and only the log of the application says why. */
final class LoopIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("poison-with-sidecar", STREAMS.sidecars(), LoopIncidents::sidecarRestartsWithItsApplication),
            Incident.of("poison-restarts-a", STREAMS, LoopIncidents::restartsAtOneRecord),
            Incident.of(
                    "poison-restarts-b", CLASSIC.exactlyOnce().times(3).sidecars(), LoopIncidents::restartsAtOneRecord),
            Incident.of("poison-threads-a", STREAMS.exactlyOnce(), LoopIncidents::replacesThreadsAtOneRecord),
            Incident.of("poison-threads-b", CLASSIC, LoopIncidents::replacesThreadsAtOneRecord),
            Incident.of("slow-record-a", STREAMS, LoopIncidents::recordTakesTooLong),
            Incident.of("slow-record-b", CLASSIC, LoopIncidents::recordTakesTooLong),
            Incident.of("crashes-with-progress", STREAMS, LoopIncidents::crashesAgainAndAgain),
            Incident.of("poison-consumer", CLASSIC, LoopIncidents::plainConsumerRestartsAtOneRecord),
            Incident.of("rebalances-a", CLASSIC, LoopIncidents::otherInstanceHoldsUpEachRebalance),
            Incident.of("rebalances-b", CLASSIC.exactlyOnce(), LoopIncidents::otherInstanceHoldsUpEachRebalance),
            Incident.of("rollbacks", CLASSIC, LoopIncidents::listenerRollsBackOneRecord));

    private static final String POISON = "poison";
    private static final Duration POLL = Duration.ofSeconds(1);

    private LoopIncidents() {}

    /** Returns a topology whose deserializer rejects one record until it is fixed. */
    private static Consumer<StreamsBuilder> rejecting(Scene scene, AtomicBoolean fixed) {
        StringDeserializer text = new StringDeserializer();
        var values = Serdes.<String>serdeFrom(new StringSerializer(), (topic, bytes) -> {
            String value = text.deserialize(topic, bytes);
            if (value.equals(POISON) && !fixed.get()) {
                throw new SerializationException("Unknown magic byte");
            }
            return value;
        });
        // The broker waits for a member of the classic protocol that has ended until its session is over.
        if (scene.setup.protocol().equals("classic")) {
            scene.settings.put("session.timeout.ms", 10_000);
        }
        return builder -> builder.stream(scene.input, Consumed.with(Serdes.String(), values))
                .to(scene.output);
    }

    private static void restartsAtOneRecord(Scene scene) throws Exception {
        scene.onFailure = OnFailure.RESTART;
        failsAtOneRecord(scene, "restart_loop");
    }

    private static void replacesThreadsAtOneRecord(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        failsAtOneRecord(scene, "thread_loop");
    }

    private static void failsAtOneRecord(Scene scene, String kind) throws Exception {
        AtomicBoolean fixed = new AtomicBoolean();
        scene.run(rejecting(scene, fixed));
        expectStuck(scene, kind, scene.send(POISON));

        fixed.set(true);
        scene.expectRecovery();
    }

    private static void expectStuck(Scene scene, String kind, long suspect) throws Exception {
        scene.watch.expect(kind, scene.input, "partition 0");
        expectCommittedOffset(scene, suspect);
    }

    /** Expects that the problem names the committed offset, from which its command finds the suspect record. */
    private static void expectCommittedOffset(Scene scene, long suspect) throws Exception {
        long committed = scene.committed();
        assertThat(committed).isLessThanOrEqualTo(suspect);
        scene.watch.expectOffset(scene.input, committed);
    }

    private static void sidecarRestartsWithItsApplication(Scene scene) throws Exception {
        Proxy sidecar = scene.stage.sidecar(scene.name);
        scene.use(sidecar);
        scene.watch.lookAt(scene.stage.viewer().api());
        ScheduledFuture<?> input = scene.every(Duration.ofSeconds(1), () -> scene.burst(4));
        scene.start(rejecting(scene, new AtomicBoolean()));
        scene.awaitWorking();

        // A restart that commits records before the suspect one makes progress, and does not count.
        input.cancel(false);
        scene.awaitProgress();
        long suspect = scene.send(POISON);
        scene.feed(4);
        Instance instance = scene.instances.get(0);
        for (int restart = 0; restart < 3; restart++) {
            Awaitility.await().atMost(Scene.PATIENCE).until(() -> instance.state() == KafkaStreams.State.ERROR);
            Instant stopped = Instant.now();
            sidecar.process().restart();
            scene.restarted(sidecar, stopped);
            scene.watch.repetition(instance);
            instance.start();
        }
        scene.watch.expectOnce("restart_loop", scene.input, "partition 0");
        expectCommittedOffset(scene, suspect);
    }

    private static void recordTakesTooLong(Scene scene) throws Exception {
        AtomicBoolean fixed = new AtomicBoolean();
        scene.settings.put("num.stream.threads", 2);
        scene.settings.put("max.poll.interval.ms", 15_000);
        scene.run(scene.copying(value -> {
            if (value.equals("slow") && !fixed.get()) {
                Scene.take(Duration.ofSeconds(15));
                scene.watch.repetition(scene);
                Scene.take(Duration.ofSeconds(5));
            }
        }));
        expectStuck(scene, "slow_processing", scene.send("slow"));

        fixed.set(true);
        scene.expectRecovery();
    }

    private static void crashesAgainAndAgain(Scene scene) throws Exception {
        AtomicBoolean leaks = new AtomicBoolean();
        AtomicReference<Instant> outOfMemory = new AtomicReference<>(Instant.MAX);
        scene.onFailure = OnFailure.RESTART;
        scene.run(scene.copying(value -> {
            // Each run commits a few times after its first record, and then fails.
            outOfMemory.compareAndSet(Instant.MAX, Instant.now().plusSeconds(8));
            if (leaks.get() && Instant.now().isAfter(outOfMemory.get())) {
                outOfMemory.set(Instant.MAX);
                throw new IllegalStateException("Out of memory");
            }
        }));
        leaks.set(true);
        scene.watch.expect("restart_loop", "keeps restarting");

        leaks.set(false);
        scene.expectRecovery();
    }

    /** Each rebalance waits for the member that was killed last, until its session ends. */
    private static void otherInstanceHoldsUpEachRebalance(Scene scene) throws Exception {
        scene.settings.put("client.id", "steady");
        scene.run(scene.copying());
        scene.settings.put("client.id", "flaky");
        for (int round = 0; round < 4; round++) {
            Instance flaky = scene.add(scene.copying());
            Awaitility.await().atMost(Scene.PATIENCE).until(() -> flaky.state() == KafkaStreams.State.RUNNING);
            // Its end waits for the network that it has lost.
            new Thread(flaky::kill, "kill").start();
        }
        scene.watch.tolerateAlarms();
    }

    private static void plainConsumerRestartsAtOneRecord(Scene scene) throws Exception {
        scene.settings.put("enable.auto.commit", false);
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (!hasPoison(consumer.poll(POLL))) {
                    consumer.commitSync();
                }
                throw new IllegalArgumentException("Invalid JSON");
            }
        });
        scene.awaitWorking();
        expectStuck(scene, "restart_loop", scene.send(POISON));
    }

    private static boolean hasPoison(ConsumerRecords<String, String> records) {
        return StreamSupport.stream(records.spliterator(), false)
                .anyMatch(record -> record.value().equals(POISON));
    }

    /** Behaves like a transactional listener container: aborts after an exception, and reads the same records again. */
    private static void listenerRollsBackOneRecord(Scene scene) throws Exception {
        scene.settings.put("enable.auto.commit", false);
        Properties settings = scene.clientSettings();
        settings.put("transactional.id", "tx-0");
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer();
                    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                while (true) {
                    ConsumerRecords<String, String> records = consumer.poll(POLL);
                    producer.beginTransaction();
                    var unused = producer.send(new ProducerRecord<>(scene.output, "key", "batch"));
                    producer.flush();
                    if (hasPoison(records)) {
                        producer.abortTransaction();
                        records.partitions()
                                .forEach(each -> consumer.seek(
                                        each, records.records(each).get(0).offset()));
                        scene.watch.repetition(scene);
                        Scene.take(Duration.ofSeconds(3));
                    } else {
                        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                        producer.commitTransaction();
                    }
                }
            }
        });
        scene.awaitWorking();
        scene.send(POISON);
        scene.watch.expect("transaction_loop", scene.input);
    }
}
