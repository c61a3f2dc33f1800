package dev.topoxy.it.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.topoxy.it.topics.Billing.Input;
import dev.topoxy.testkit.harness.KafkaClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.zip.CRC32;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Writes the input of {@link Billing}, five ticks a second. It starts paused. Thread-safe. */
final class OrderProducer implements AutoCloseable {

    /** The code of the producer, which a move changes. */
    interface Code extends BiConsumer<Producer<String, String>, Input> {}

    private final Billing billing;
    private final Producer<String, String> producer;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> ticking;
    private final List<Input> sent = new ArrayList<>();
    private Code code = (unused, input) -> {};
    private int tick;
    private int end;

    OrderProducer(Billing billing, String brokers) {
        this.billing = billing;
        producer = KafkaClients.producer(brokers, Map.of("max.request.size", 5 << 20));
        ticking = clock.scheduleWithFixedDelay(this::advance, 0, 200, TimeUnit.MILLISECONDS);
    }

    /** Returns a record with a header. Unlike the constructor, it accepts an input without a timestamp. */
    static ProducerRecord<String, String> record(String topic, @Nullable Integer partition, Input input) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, input.key(), input.value()) {
            @Override
            public Long timestamp() {
                return input.timestamp();
            }
        };
        record.headers().add("tick", Integer.toString(input.tick()).getBytes(UTF_8));
        return record;
    }

    /** Returns the partition that librdkafka chooses by default. */
    static int crc32Partition(String key, int partitions) {
        CRC32 crc = new CRC32();
        crc.update(key.getBytes(UTF_8));
        return (int) (crc.getValue() % partitions);
    }

    synchronized void deploy(Code newCode) {
        code = newCode;
    }

    synchronized void send(List<Input> inputs) {
        inputs.forEach(input -> code.accept(producer, input));
        producer.flush();
        sent.addAll(inputs);
    }

    private synchronized void advance() {
        if (tick < end) {
            send(billing.inputsAt(tick++).toList());
        }
    }

    /** Writes all ticks before this one, and then pauses. */
    synchronized void runUntil(int firstUnwritten) {
        end = firstUnwritten;
    }

    void resume() {
        runUntil(Integer.MAX_VALUE);
    }

    void pause() {
        runUntil(0);
    }

    /** Returns the next tick. Throws if the producer has failed. */
    synchronized int tick() throws Exception {
        if (ticking.isDone()) {
            ticking.get();
        }
        return tick;
    }

    synchronized List<Input> sent() {
        return List.copyOf(sent);
    }

    @Override
    public void close() {
        pause();
        clock.shutdownNow();
        producer.close();
    }
}
