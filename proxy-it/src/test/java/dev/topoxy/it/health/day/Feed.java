package dev.topoxy.it.health.day;

import dev.topoxy.testkit.harness.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes numbers to topics at a steady rate, without a proxy. It makes up for the time in which it could not write. */
final class Feed implements AutoCloseable {

    /** The rate of each topic. */
    static final int RECORDS_PER_SECOND = 10;

    private static final int BATCH = 5;
    private static final int KEYS = 20;

    private final List<String> topics = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final KafkaProducer<String, String> producer;
    private long next;

    Feed(String bootstrap) {
        producer = KafkaClients.producer(bootstrap, Map.of());
        var unused = timer.scheduleAtFixedRate(
                this::sendBatch, 0, 1_000 * BATCH / RECORDS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    void add(List<String> more) {
        topics.addAll(more);
    }

    private void sendBatch() {
        for (int i = 0; i < BATCH; i++, next++) {
            topics.forEach(topic -> send(topic, "key-" + next % KEYS, Long.toString(next)));
        }
    }

    void send(String topic, String key, String value) {
        var unused = producer.send(new ProducerRecord<>(topic, key, value));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.close(Duration.ofSeconds(10));
    }
}
