package dev.topoxy.it.relay.parity;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.jspecify.annotations.Nullable;

/** Writes 0, 1, 2 ... to each partition of a topic, twice a second, and keeps its failures. */
final class CountingProducer implements AutoCloseable {

    final String topic;

    private final KafkaProducer<Void, Integer> producer;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger rounds = new AtomicInteger();
    private final List<Exception> failures = new CopyOnWriteArrayList<>();

    /** When each partition first acknowledged a record that was sent since {@link #startStopwatch}. */
    private volatile AtomicReferenceArray<@Nullable Duration> firstAcknowledged;

    private volatile long stopwatchNanos = System.nanoTime();

    CountingProducer(String topic, int partitions, Map<String, Object> settings) {
        this.topic = topic;
        firstAcknowledged = new AtomicReferenceArray<>(partitions);
        producer = new KafkaProducer<>(settings, new VoidSerializer(), new IntegerSerializer());
        var unused = thread.scheduleWithFixedDelay(this::sendRound, 0, 500, TimeUnit.MILLISECONDS);
    }

    private void sendRound() {
        int number = rounds.getAndIncrement();
        var times = firstAcknowledged;
        for (int partition = 0; partition < times.length(); partition++) {
            var unused = producer.send(new ProducerRecord<>(topic, partition, null, number), (written, failure) -> {
                if (failure == null) {
                    times.compareAndSet(
                            written.partition(), null, Duration.ofNanos(System.nanoTime() - stopwatchNanos));
                } else {
                    failures.add(failure);
                }
            });
        }
    }

    void startStopwatch() {
        stopwatchNanos = System.nanoTime();
        firstAcknowledged = new AtomicReferenceArray<>(firstAcknowledged.length());
    }

    /** Returns how long it took until new records reached all partitions. Empty until they have. */
    Optional<Duration> timeUntilRecordsFlowed() {
        Duration longest = Duration.ZERO;
        for (int partition = 0; partition < firstAcknowledged.length(); partition++) {
            Duration time = firstAcknowledged.get(partition);
            if (time == null) {
                return Optional.empty();
            }
            longest = time.compareTo(longest) > 0 ? time : longest;
        }
        return Optional.of(longest);
    }

    List<Exception> failures() {
        return failures;
    }

    /** Waits for the outcome of all records, and returns how many were sent to each partition. */
    int finish() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(FaultStage.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("The producer of " + topic + " is blocked");
        }
        producer.close();
        return rounds.get();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
