package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.CONSUMER;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.testkit.incident.Instance.OnFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Incidents that look like others, so that the usual advice would be a guess. */
final class AmbiguousIncidents {

    static final List<Incident> ALL = List.of(
            Incident.ofLag("poll-throws", CLASSIC, AmbiguousIncidents::pollThrowsForEver),
            Incident.ofLag("paused-streams", STREAMS, AmbiguousIncidents::instanceIsPaused),
            Incident.ofLag("paused-sink", CLASSIC, AmbiguousIncidents::sinkIsPaused),
            Incident.ofLag("retries-one-record", CLASSIC, AmbiguousIncidents::oneRecordIsRetriedForEver),
            Incident.of("resubscribes-a", CONSUMER, scene -> resubscribes(scene, "gave no reason")),
            Incident.of("resubscribes-b", CLASSIC, scene -> resubscribes(scene, "has unsubscribed")),
            Incident.ofLag("hang-leaves-a", CONSUMER, AmbiguousIncidents::consumerHangs),
            Incident.ofLag("hang-leaves-b", CLASSIC, AmbiguousIncidents::consumerHangs),
            Incident.ofLag("hang-falls-silent", CLASSIC, AmbiguousIncidents::staticMemberHangs),
            Incident.ofLag("processor-throws", STREAMS, AmbiguousIncidents::processorThrows),
            Incident.of("oversized-result", STREAMS, AmbiguousIncidents::producerRejectsRecord),
            Incident.of("shared-id-a", STREAMS, AmbiguousIncidents::brokerRejectsOtherApplication),
            Incident.of("shared-id-b", CLASSIC, AmbiguousIncidents::otherApplicationJoins));

    private static final String POISON = "poison";
    private static final Duration POLL = Duration.ofSeconds(1);

    private AmbiguousIncidents() {}

    /** The consumer does not move past a record that it cannot deserialize. */
    private static void pollThrowsForEver(Scene scene) throws Exception {
        Properties settings = scene.clientSettings();
        settings.putAll(Map.of("group.id", scene.name, "auto.offset.reset", "earliest"));
        Deserializer<String> strict = (topic, bytes) -> {
            String value = new String(bytes, StandardCharsets.UTF_8);
            if (value.equals(POISON)) {
                throw new SerializationException("Unknown magic byte");
            }
            return value;
        };
        scene.feed(4);
        scene.keepRunning(() -> {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), strict)) {
                consumer.subscribe(List.of(scene.input));
                while (true) {
                    try {
                        consumer.poll(POLL);
                    } catch (RecordDeserializationException e) {
                        scene.watch.evidence();
                        Scene.take(POLL);
                    }
                }
            }
        });
        scene.awaitWorking();
        scene.send(POISON);
        scene.watch.expect("no_progress", scene.input, "keeps failing to read", "log");
    }

    private static void instanceIsPaused(Scene scene) throws Exception {
        scene.run(scene.copying());
        scene.watch.evidence();
        scene.instances.get(0).pause();
        scene.watch.expect("no_progress", scene.input, "KafkaStreams.pause()");
    }

    /** Kafka Connect pauses all partitions of a sink, and keeps polling. */
    private static void sinkIsPaused(Scene scene) throws Exception {
        AtomicBoolean paused = new AtomicBoolean();
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (true) {
                    consumer.poll(POLL);
                    if (paused.get()) {
                        consumer.pause(consumer.assignment());
                    }
                }
            }
        });
        scene.awaitWorking();
        scene.watch.evidence();
        paused.set(true);
        scene.watch.expect("no_progress", scene.input, "paused connector");
    }

    /**
     * Like Confluent's Parallel Consumer, which processes all later records while it retries one, and cannot commit past
     * that record.
     */
    private static void oneRecordIsRetriedForEver(Scene scene) throws Exception {
        scene.settings.put("enable.auto.commit", false);
        scene.feed(4);
        scene.keepRunning(() -> {
            Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
            Set<TopicPartition> retrying = new HashSet<>();
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (true) {
                    for (var record : consumer.poll(POLL)) {
                        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                        if (record.value().equals(POISON)) {
                            scene.watch.evidence();
                            retrying.add(partition);
                        } else if (!retrying.contains(partition)) {
                            done.put(partition, new OffsetAndMetadata(record.offset() + 1));
                        }
                    }
                    consumer.commitSync(done);
                    Scene.take(POLL);
                }
            }
        });
        scene.awaitWorking();
        scene.watch.expectNever("falling_behind");
        long offset = scene.send(POISON);
        scene.watch.expect("no_progress", "Commits stand at offset " + offset, "partition 0", "other partitions");
    }

    /** The consumer leaves its group on purpose. Only the classic protocol says why a member leaves. */
    private static void resubscribes(Scene scene, String words) throws Exception {
        AtomicBoolean loops = new AtomicBoolean();
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                Instant next = Instant.now();
                while (true) {
                    consumer.poll(POLL);
                    if (loops.get() && Instant.now().isAfter(next)) {
                        consumer.commitSync();
                        consumer.unsubscribe();
                        consumer.subscribe(List.of(scene.input));
                        scene.watch.repetition(scene);
                        next = Instant.now().plusSeconds(20);
                    }
                }
            }
        });
        scene.awaitWorking();
        loops.set(true);
        scene.watch.expect("rebalance_loop", words);
    }

    /** It is blocked for a while before it leaves. Only the classic protocol says why a member leaves. */
    private static void consumerHangs(Scene scene) throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        scene.settings.put("max.poll.interval.ms", 100_000);
        scene.watch.expectNever("stopped");
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (true) {
                    for (var record : consumer.poll(POLL)) {
                        if (record.value().equals(POISON)) {
                            scene.watch.evidence();
                            answer.join();
                        }
                    }
                }
            }
        });
        scene.atEnd(() -> answer.complete(true));
        scene.awaitWorking();
        scene.send(POISON);
        scene.watch.expect("no_progress", "Blocked at offset", scene.input, "thread dump");
    }

    /** A static member does not leave. It only stops its heartbeats. */
    private static void staticMemberHangs(Scene scene) throws Exception {
        scene.settings.put("group.instance.id", "pod");
        consumerHangs(scene);
    }

    private static void processorThrows(Scene scene) throws Exception {
        scene.settings.put("client.id", "pod-7");
        scene.run(scene.copying(value -> {
            if (value.equals(POISON)) {
                scene.watch.evidence();
                throw new IllegalArgumentException("Invalid JSON");
            }
        }));
        scene.send(POISON);
        scene.watch.expect("stopped", "records wait", "pod-7", scene.input, "its log");
        scene.watch.expectOffset(scene.input, scene.committed());
    }

    /** With the default limits, the producer rejects the record before a broker can. */
    private static void producerRejectsRecord(Scene scene) throws Exception {
        scene.onFailure = OnFailure.RESTART;
        scene.run(scene.aggregating());
        scene.send("large");
        scene.watch.expect("restart_loop", scene.input, "max.request.size");
    }

    /** The application that came first is not harmed. */
    private static void brokerRejectsOtherApplication(Scene scene) throws Exception {
        addOtherApplication(scene);
        scene.watch.expectQuiet(Duration.ofMinutes(1));
        scene.watch.awaitHealthy();
    }

    private static void otherApplicationJoins(Scene scene) throws Exception {
        scene.settings.put("session.timeout.ms", 10_000);
        addOtherApplication(scene);
        scene.watch.evidence();
        scene.watch.expect("mixed_topologies", "no input in common", "`application.id`");
    }

    private static void addOtherApplication(Scene scene) throws Exception {
        String clicks = "clicks." + scene.name;
        scene.createTopic(clicks, 2, Map.of());
        scene.run(scene.copying());
        scene.add(builder -> builder.stream(clicks).to(scene.output));
    }
}
