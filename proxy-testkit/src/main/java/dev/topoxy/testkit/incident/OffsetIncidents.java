package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.Mark.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Incidents that only the offsets show. */
final class OffsetIncidents {

    static final List<Incident> ALL = List.of(
            Incident.ofLag("slow-processor", STREAMS, OffsetIncidents::processorIsTooSlow),
            Incident.ofLag("slow-transactional", CLASSIC.exactlyOnce(), OffsetIncidents::processorIsTooSlow),
            Incident.ofLag("blocked-processor", CLASSIC, OffsetIncidents::processorNeverReturns),
            Incident.ofLag("open-transaction", STREAMS.exactlyOnce(), OffsetIncidents::transactionStaysOpen),
            Incident.ofLag("closed-a", STREAMS.times(3), OffsetIncidents::applicationIsClosed),
            Incident.ofLag("closed-b", CLASSIC.sidecars(), OffsetIncidents::applicationIsClosed),
            Incident.of("deleted-records", STREAMS, OffsetIncidents::unreadRecordsAreDeleted));

    private OffsetIncidents() {}

    private static void processorIsTooSlow(Scene scene) throws Exception {
        scene.start(scene.copying(value -> Scene.take(Duration.ofMillis(250))));
        scene.awaitWorking();
        scene.watch.evidence();
        scene.feed(10);
        scene.watch.expect("falling_behind", scene.input);
        scene.watch.expectFigure(Quantity.LAG, 200, Integer.MAX_VALUE);
    }

    private static void processorNeverReturns(Scene scene) throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        scene.atEnd(() -> answer.complete(true));
        scene.run(scene.copying(value -> {
            if (value.equals("blocking")) {
                answer.join();
            }
        }));
        scene.watch.evidence();
        scene.send("blocking");
        scene.watch.expect("no_progress", scene.input);
        scene.watch.expectFigure(Quantity.LAG, 100, Integer.MAX_VALUE);

        answer.complete(true);
        scene.expectRecovery();
    }

    private static void transactionStaysOpen(Scene scene) throws Exception {
        scene.run(scene.copying());
        try (KafkaProducer<String, String> other = scene.stage.producer(
                Map.of("transactional.id", "forgetful-importer", "transaction.timeout.ms", 600_000))) {
            other.initTransactions();
            other.beginTransaction();
            scene.watch.evidence();
            long offset = other.send(new ProducerRecord<>(scene.input, 0, "key-0", "imported"))
                    .get()
                    .offset();
            scene.watch.expect(
                    "open_transaction", scene.input, "partition 0", "offset " + offset, "forgetful-importer");
            other.commitTransaction();
        }
        scene.expectRecovery();
    }

    private static void applicationIsClosed(Scene scene) throws Exception {
        scene.run(scene.copying());
        scene.stop();
        scene.watch.evidence();
        scene.watch.checkAlways(details -> assertThat(details.path("noMetrics").asText())
                .as("the reason for missing metrics")
                .doesNotContain("enable.metrics.push"));
        scene.watch.expect("stopped", "records wait");
        scene.watch.expectFigure(Quantity.LAG, 100, Integer.MAX_VALUE);

        scene.restart();
        scene.expectRecovery();
    }

    private static void unreadRecordsAreDeleted(Scene scene) throws Exception {
        scene.start(scene.copying());
        scene.awaitWorking();
        scene.stop();
        scene.burst(2 * 125);
        long end = scene.send("ordinary") + 1;
        scene.watch.evidence();
        scene.stage
                .admin
                .deleteRecords(Map.of(new TopicPartition(scene.input, 0), RecordsToDelete.beforeOffset(end)))
                .all()
                .get();
        scene.restart();
        scene.feed(4);
        scene.watch.expectOnce("records_lost", scene.input, "126");
        scene.expectRecovery();
    }
}
