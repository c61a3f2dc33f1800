package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.topics.Shape.Logic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Sends the same distinct records to some applications of one shape, one to each input in every tick, and knows their right
 * results. Every other record has one of twelve keys that recur. Timestamps count the ticks, so a pause leaves no gap.
 */
public final class Feed implements AutoCloseable {

    static final Duration TICK = Duration.ofSeconds(1);

    /** Within this many ticks, each of the recurring keys gets a record. */
    public static final int ROUND = 24;

    private record Event(String input, String key, String value, long time) {}

    private final Shape shape;
    private final String bootstrap;
    private final long start = System.currentTimeMillis();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final Map<String, KafkaProducer<String, String>> byApplication = new HashMap<>();

    /** The records that reach the logic from the left side. */
    private final List<Event> sent = new ArrayList<>();

    private int tick;
    private boolean isRunning;

    /** Writes the first rows of a table, and sends nothing else until {@link #resume}. */
    public Feed(Shape shape, String bootstrap, List<String> applications) {
        this.shape = shape;
        this.bootstrap = bootstrap;
        restartProducerOf(applications);
        for (int row = 0; shape.logic().readsTable() && row < rowsAhead(); row++) {
            send(row(row));
        }
        producers.forEach(KafkaProducer::flush);
        var unused = timer.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A row is written long before a record needs it, so that the results do not depend on a race. */
    private int rowsAhead() {
        return shape.logic() == Logic.GLOBAL_JOIN ? ROUND : 150;
    }

    /** A new producer knows the topic's partitions at once. An old one finds them within five minutes. */
    public synchronized void restartProducerOf(List<String> applications) {
        producers.forEach(KafkaProducer::flush);
        var producer = KafkaClients.producer(bootstrap, Map.of());
        producers.add(producer);
        applications.forEach(id -> byApplication.put(id, producer));
    }

    public synchronized void resume() {
        isRunning = true;
    }

    public synchronized void pause() {
        isRunning = false;
        producers.forEach(KafkaProducer::flush);
    }

    /** Returns the number of partitions that the producer of an application believes a topic to have. */
    synchronized int partitionsKnownFor(String application, String topic) {
        return Objects.requireNonNull(byApplication.get(application))
                .partitionsFor(topic)
                .size();
    }

    public synchronized int ticks() {
        return tick;
    }

    private synchronized void tick() {
        if (!isRunning) {
            return;
        }
        String key = "k" + (tick % 2 == 0 ? tick % ROUND / 2 : tick);
        sent.add(send(new Event("a", key, "a" + tick, time())));
        if (shape.merges()) {
            sent.add(send(new Event("b", "other-" + key, "b" + tick, time())));
        } else if (shape.logic().joinsStreams()) {
            send(new Event("b", key, "b" + tick, time()));
        } else if (shape.logic().readsTable()) {
            send(row(tick + rowsAhead()));
        }
        tick++;
    }

    private Event row(int number) {
        return new Event("b", "k" + number, "row-k" + number, time() - 1);
    }

    private long time() {
        return start + tick * TICK.toMillis();
    }

    private Event send(Event event) {
        byApplication.forEach((id, producer) -> {
            var unused = producer.send(new ProducerRecord<>(
                    ShapeTopology.topic(id, event.input), null, event.time, event.key, event.value));
        });
        return event;
    }

    /** Computes the right results of all records that were sent, without Kafka Streams. */
    public synchronized Map<String, String> expected() {
        Map<String, String> results = new HashMap<>();
        Map<String, String> latest = new HashMap<>();
        for (Event each : sent) {
            long window = each.time - each.time % ShapeTopology.WINDOW.toMillis();
            switch (shape.logic()) {
                case COPY -> results.put(each.value, "");
                case COUNT, COUNT_WITHOUT_CHANGELOG -> results.merge(each.key, "x", String::concat);
                case PREDECESSOR -> results.put(each.value, latest.getOrDefault(each.key, ""));
                case WINDOW_COUNT -> results.merge(each.key + "@" + window, "x", String::concat);
                case TABLE_JOIN, GLOBAL_JOIN -> results.put(each.value, "row-" + each.key);
                case FOREIGN_KEY_JOIN -> results.put(each.key, each.value + "row-" + each.key);
                case STREAM_JOIN, REKEYED_STREAM_JOIN -> results.put(each.value, each.value.replace('a', 'b'));
            }
            latest.put(each.key, each.value);
        }
        return results;
    }

    @Override
    public synchronized void close() {
        isRunning = false;
        timer.shutdown();
        producers.forEach(producer -> producer.close(Duration.ofSeconds(10)));
    }
}
