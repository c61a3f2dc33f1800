package dev.topoxy.testkit.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.topoxy.testkit.topics.Shape.Logic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * The producer of one application. It sends a distinct record to each input in every tick, and every other record has one of
 * twelve keys that recur. Timestamps count the ticks, so a pause leaves no gap, and a burst spans minutes. In the end, all
 * feeds of a shape have sent the same records, however they have paused. Thread-safe.
 */
public final class Feed implements AutoCloseable {

    static final Duration TICK = Duration.ofSeconds(1);

    /** Within this many ticks, each of the recurring keys gets a record. */
    public static final int ROUND = 24;

    static final int ALL_TICKS = 900;

    /** The limit of inputs with {@link Trait#LARGE_RECORDS}. */
    static final int MAX_BYTES = 5 << 20;

    /** The other ticks are kept for the final backlog. */
    private static final int FLOWING_TICKS = 600;

    /** One large record comes before the change, and one after it. */
    private static final List<Integer> LARGE_TICKS = List.of(10, 700);

    /**
     * A record that reaches the logic from the left side.
     *
     * @param time its timestamp in the input
     * @param row what the table has for the key at that time
     */
    record Event(@Nullable String key, String value, long time, String row) {}

    private record Sent(@Nullable String key, String value, Future<RecordMetadata> receipt, String row) {}

    private final Shape shape;
    private final String bootstrap;
    private final String application;
    private final long start = System.currentTimeMillis();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Sent> sent = new ArrayList<>();
    private final Map<String, String> table = new HashMap<>();

    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private int tick;
    private boolean isFlowing;

    /** Writes the first rows of a table, and sends nothing else until {@link #resume}. */
    public Feed(Shape shape, String bootstrap, String application) {
        this.shape = shape;
        this.bootstrap = bootstrap;
        this.application = application;
        sendRowsFor(0);
        producer().flush();
        var unused = timer.scheduleWithFixedDelay(this::flow, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A new producer knows the topic's partitions at once. An old one finds them within five minutes. */
    synchronized void restartProducer() {
        if (producer != null) {
            producer.close(Duration.ofMinutes(1));
            producer = null;
        }
    }

    private KafkaProducer<byte[], byte[]> producer() {
        if (producer == null) {
            Map<String, Object> settings =
                    new HashMap<>(Map.of("bootstrap.servers", bootstrap, "max.request.size", MAX_BYTES));
            if (shape.has(Trait.FOREIGN_PRODUCERS)) {
                settings.put("partitioner.class", RecordFormats.Crc32Partitioner.class);
            } else if (!keepsKeysTogether()) {
                settings.put("partitioner.class", RoundRobinPartitioner.class);
            }
            producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        }
        return producer;
    }

    boolean keepsKeysTogether() {
        return !shape.has(Trait.ROUND_ROBIN_PRODUCERS);
    }

    public synchronized void resume() {
        isFlowing = true;
    }

    synchronized void pause() {
        isFlowing = false;
        producer().flush();
    }

    public synchronized int ticks() {
        return tick;
    }

    private synchronized void flow() {
        if (isFlowing && tick < FLOWING_TICKS) {
            sendTick();
        }
    }

    /** Sends the records of some ticks at once. */
    synchronized void burst(int ticks) throws InterruptedException {
        if (shape.logic().readsTable()) {
            sendRowsFor(tick + ticks);
            producer().flush();
            // Lets the rows arrive first.
            Thread.sleep(3_000);
        }
        for (int i = 0; i < ticks; i++) {
            sendTick();
        }
        producer().flush();
    }

    /** Sends all remaining records at once. They span at least four minutes. */
    public synchronized void finish() throws InterruptedException {
        burst(ALL_TICKS - tick);
    }

    private void sendTick() {
        String key = keyAt(tick);
        String padding = shape.has(Trait.LARGE_RECORDS) && LARGE_TICKS.contains(tick) ? " ".repeat(2 << 20) : "";
        sendEvent("a", shape.has(Trait.MISSING_KEYS) && tick % 5 == 4 ? null : key, padding);
        if (shape.merges()) {
            sendEvent("b", "other-" + key, padding);
        } else if (shape.logic().joinsStreams()) {
            var unused = send("b", key, "b" + tick, time());
        } else if (shape.logic() == Logic.CHANGING_TABLE_JOIN && tick >= ROUND && tick % 2 == 0) {
            // Half a round lies between a new row and the records of its key, so that they do not race.
            sendRow(keyAt(tick + ROUND / 2), "row-at-" + tick);
        }
        sendRowsFor(++tick);
    }

    private static String keyAt(int tick) {
        return "k" + (tick % 2 == 0 ? tick % ROUND / 2 : tick);
    }

    private void sendEvent(String input, @Nullable String key, String padding) {
        String value = input + tick;
        sent.add(new Sent(key, value, send(input, key, value + padding, time()), table.getOrDefault(key, "")));
    }

    /** A row is written long before a record needs it, so that the results do not depend on a race. */
    private void sendRowsFor(int lastTick) {
        int ahead = shape.logic() == Logic.GLOBAL_JOIN ? ROUND : 150;
        while (shape.logic().readsTable() && table.size() < lastTick + ahead) {
            sendRow("k" + table.size(), "row-k" + table.size());
        }
    }

    private void sendRow(String key, String row) {
        table.put(key, row);
        var unused = send("b", key, row, time() - 1);
    }

    private long time() {
        return start + tick * TICK.toMillis();
    }

    private Future<RecordMetadata> send(String input, @Nullable String key, String value, long time) {
        String topic = ShapeTopology.topic(application, input);
        Integer partition = key != null && shape.has(Trait.WINDOWED_KEYS)
                ? RecordFormats.partitionOfWindowed(
                        key, producer().partitionsFor(topic).size())
                : null;
        byte[] keyBytes = key == null ? null : RecordFormats.keyBytes(shape, key);
        return producer().send(new ProducerRecord<>(topic, partition, keyBytes, value.getBytes(UTF_8)) {
            // The constructor rejects -1, which the clients of other languages do send.
            @Override
            public Long timestamp() {
                return shape.has(Trait.NO_TIMESTAMPS) ? -1 : time;
            }
        });
    }

    /** Returns what has been sent, once the broker has stored it. */
    synchronized List<Event> events() throws ExecutionException, InterruptedException {
        List<Event> events = new ArrayList<>();
        for (Sent each : sent) {
            events.add(new Event(each.key, each.value, each.receipt.get().timestamp(), each.row));
        }
        return events;
    }

    @Override
    public synchronized void close() {
        isFlowing = false;
        timer.shutdown();
        restartProducer();
    }
}
