package dev.topoxy.it.relay.parity;

import dev.topoxy.testkit.process.ParentWatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Runs an application twice, directly and through the proxy, with any client version from 3.7. It has a state store, a
 * global table, a producer, and a consumer without a group. Both copies close at the same moment, so that a busy machine
 * delays them alike.
 *
 * <p>Arguments: a directory, two topics, and the bootstrap servers of both copies. For each copy, the file {@link #RESULT}
 * in the directory gets a line with the milliseconds that closing took, and whether the copy was asked for metrics.
 */
final class ClosingMain {

    static final String RESULT = "result.txt";

    /** Enough polls of 100 ms for the first reports of metrics. */
    private static final int POLLS = 30;

    private final Path directory;
    private final String input;
    private final String table;
    private final CyclicBarrier bothRun = new CyclicBarrier(2);

    private ClosingMain(Path directory, String input, String table) {
        this.directory = directory;
        this.input = input;
        this.table = table;
    }

    public static void main(String[] args) throws Exception {
        ParentWatch.start();
        var main = new ClosingMain(Path.of(args[0]), args[1], args[2]);
        ExecutorService threads = Executors.newCachedThreadPool();
        Future<String> direct = threads.submit(() -> main.runAndClose("direct", args[3]));
        Future<String> proxied = threads.submit(() -> main.runAndClose("proxied", args[4]));
        Files.write(main.directory.resolve(RESULT), List.of(direct.get(), proxied.get()));
        Runtime.getRuntime().halt(0);
    }

    private String runAndClose(String way, String bootstrap) throws Exception {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        // Closing waits for the fetch in progress, which adds a random time for each consumer.
        settings.put("fetch.max.wait.ms", "100");
        long closingSince;
        boolean wasAsked;
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                KafkaStreams streams = streams(way, settings)) {
            producer.send(new ProducerRecord<>(input, way, "")).get();
            consumer.assign(List.of(new TopicPartition(input, 0)));
            streams.start();
            while (streams.state() != KafkaStreams.State.RUNNING) {
                consumer.poll(Duration.ofMillis(100));
            }
            for (int i = 0; i < POLLS; i++) {
                consumer.poll(Duration.ofMillis(100));
            }
            wasAsked = consumer.clientInstanceId(Duration.ZERO) != null;
            bothRun.await();
            closingSince = System.nanoTime();
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - closingSince) + " " + wasAsked;
    }

    private KafkaStreams streams(String way, Properties common) {
        Properties settings = new Properties();
        settings.putAll(common);
        settings.put("application.id", directory.getFileName() + "-" + way);
        settings.put("state.dir", directory.resolve(way).toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        var builder = new StreamsBuilder();
        builder.stream(input).groupByKey().count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        builder.globalTable(table, Materialized.as(Stores.inMemoryKeyValueStore("table")));
        return new KafkaStreams(builder.build(), settings);
    }
}
