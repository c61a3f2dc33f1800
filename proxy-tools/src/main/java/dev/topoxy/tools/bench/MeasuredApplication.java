package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.Cleanup;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;
import org.awaitility.Awaitility;

/**
 * A Streams application with default settings, a repartition, a store and an output, which connects through a route.
 * Its input is written, and its output is read, directly at the broker. It runs in this JVM, so that the applications
 * of all routes share their compiled code. Not thread-safe.
 */
final class MeasuredApplication implements AutoCloseable {

    static final Executor NEW_THREAD = task -> new Thread(task, "bench-streams").start();

    private static final int PARTITIONS = 4;
    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 100;
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final String id = "bench-streams-" + UUID.randomUUID().toString().substring(0, 8);
    private final String input = id + "-input";
    private final String output = id + "-output";
    private final Testbed testbed;
    private final BenchRoute route;
    private final Path state;
    private final KafkaStreams streams;
    private final KafkaProducer<Long, byte[]> writer;
    private final KafkaConsumer<Long, byte[]> reader;

    /** The number of the next record. Each value starts with its number. */
    private long next;

    /** Creates the topics and starts the application. */
    MeasuredApplication(Testbed testbed, BenchRoute route, boolean exactlyOnce) {
        this.testbed = testbed;
        this.route = route;
        this.state = testbed.directory().resolve(id);
        testbed.cluster().createTopics(PARTITIONS, input, output);
        writer = new KafkaProducer<>(
                Map.of("bootstrap.servers", testbed.direct()), new LongSerializer(), new ByteArraySerializer());
        reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", testbed.direct(), "isolation.level", "read_committed"),
                new LongDeserializer(),
                new ByteArrayDeserializer());
        reader.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(output, partition))
                .toList());
        reader.assignment().forEach(partition -> reader.seek(partition, 0));
        streams = new KafkaStreams(topology(), settings(exactlyOnce));
        streams.start();
    }

    private Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.Long(), Serdes.ByteArray()))
                .groupBy((number, value) -> number % KEYS, Grouped.with("latest", Serdes.Long(), Serdes.ByteArray()))
                // A cache would hold the results back until the commit, and drop most of them.
                .reduce(
                        (previous, value) -> value,
                        Materialized.<Long, byte[], KeyValueStore<Bytes, byte[]>>as("latest")
                                .withCachingDisabled())
                .toStream()
                .to(output);
        return builder.build();
    }

    private Properties settings(boolean exactlyOnce) {
        Properties settings = new Properties();
        settings.putAll(route.clientProperties());
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, route.bootstrap());
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
        settings.put(
                StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                exactlyOnce ? StreamsConfig.EXACTLY_ONCE_V2 : StreamsConfig.AT_LEAST_ONCE);
        return settings;
    }

    void awaitRunning() {
        Awaitility.await("the application of " + route.name())
                .atMost(TIMEOUT)
                .until(() -> streams.state() == KafkaStreams.State.RUNNING);
    }

    /**
     * Writes records at a fixed rate, regardless of when the results arrive. Returns the usage of the proxy meanwhile,
     * and the latency from the time at which a record was due.
     */
    Map<BenchMetric, Double> process(int rate, int seconds) {
        int count = rate * seconds;
        long first = next;
        long interval = NANOS_PER_SECOND / rate;
        CompletableFuture<long[]> arrivals = CompletableFuture.supplyAsync(() -> read(first, count), NEW_THREAD);
        StreamsMeter meter = new StreamsMeter(route, id, streams);
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long due = start + i * interval;
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                // Waking up for every record would take much of the processor.
                LockSupport.parkNanos(Math.max(wait, MIN_PAUSE_NANOS));
            }
            write();
        }
        Map<BenchMetric, Double> figures = meter.figures();
        long[] arrived = arrivals.join();
        long[] latencies = IntStream.range(0, count)
                .mapToLong(i -> arrived[i] - (start + i * interval))
                .sorted()
                .toArray();
        figures.put(BenchMetric.P50_MILLIS, LatencyWorkload.quantile(latencies, 0.5));
        figures.put(BenchMetric.P99_MILLIS, LatencyWorkload.quantile(latencies, 0.99));
        return figures;
    }

    /** Writes a backlog while the application is paused. Returns the throughput from its first to its last result. */
    Map<BenchMetric, Double> drain(int count) {
        long first = next;
        streams.pause();
        for (int i = 0; i < count; i++) {
            write();
        }
        writer.flush();
        StreamsMeter meter = new StreamsMeter(route, id, streams);
        streams.resume();
        long[] arrived = read(first, count);
        Map<BenchMetric, Double> figures = meter.figures();
        LongSummaryStatistics times = Arrays.stream(arrived).summaryStatistics();
        figures.put(
                BenchMetric.RECORDS_PER_SECOND, (double) count * NANOS_PER_SECOND / (times.getMax() - times.getMin()));
        return figures;
    }

    /** Does not wait for the broker. A record that cannot be written is missing in the output. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void write() {
        long number = next++;
        writer.send(new ProducerRecord<>(
                input, number, ByteBuffer.allocate(VALUE_BYTES).putLong(number).array()));
    }

    /** Returns the {@link System#nanoTime} at which the result of each record first arrived. Fails if one is missing. */
    private long[] read(long first, int count) {
        long[] arrived = new long[count];
        BitSet seen = new BitSet(count);
        int missing = count;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (missing > 0) {
            ConsumerRecords<Long, byte[]> results = reader.poll(Duration.ofSeconds(1));
            long now = System.nanoTime();
            for (ConsumerRecord<Long, byte[]> result : results) {
                int index = Math.toIntExact(ByteBuffer.wrap(result.value()).getLong() - first);
                if (index >= 0 && !seen.get(index)) {
                    seen.set(index);
                    arrived[index] = now;
                    missing--;
                    deadline = now + TIMEOUT.toNanos();
                }
            }
            if (now - deadline > 0) {
                throw new IllegalStateException("%d of %d records are missing through %s. The application is %s."
                        .formatted(missing, count, route.name(), streams.state()));
            }
        }
        return arrived;
    }

    /** Stops the application, and deletes its topics and its state. */
    @Override
    public void close() {
        streams.close(TIMEOUT);
        writer.close(Duration.ZERO);
        reader.close();
        Cleanup.delete(state);
        List.of(input, output, id + "-latest-repartition", id + "-latest-changelog")
                .forEach(testbed::deleteTopic);
    }
}
