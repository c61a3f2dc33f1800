package dev.topoxy.it.health.day;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A plain consumer of one topic, on a thread of its own. Other consumers of its group may read other topics. */
final class Listener implements AutoCloseable {

    private final CompletableFuture<?> ended;
    private volatile boolean isClosed;

    Listener(Facts group, String bootstrap, String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                group.name(),
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                1_000);
        ended = CompletableFuture.runAsync(() -> listen(settings, topic), task -> new Thread(task, topic).start());
    }

    private void listen(Map<String, Object> settings, String topic) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isClosed) {
                consumer.poll(Duration.ofMillis(500));
            }
        }
    }

    /** Leaves the group. */
    @Override
    public void close() {
        isClosed = true;
        ended.join();
    }
}
