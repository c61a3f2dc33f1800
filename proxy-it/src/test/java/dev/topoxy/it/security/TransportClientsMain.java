package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a producer, a consumer and a Streams application for each properties file in a directory. It is a separate JVM,
 * because it resolves host names with a file. Prints {@code OK} and the name of each successful configuration.
 */
public final class TransportClientsMain {

    private static final int RECORDS = 50;
    private static final int THREADS = 4;

    private TransportClientsMain() {}

    public static void main(String[] args) throws Exception {
        PrintStream out = System.out;
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        List<Future<?>> running = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of(args[0]))) {
            for (Path file : files.sorted().toList()) {
                running.add(threads.submit(() -> {
                    String name = file.getFileName().toString();
                    use(name, read(file));
                    out.println("OK " + name);
                    return null;
                }));
            }
        }
        for (Future<?> each : running) {
            each.get();
        }
        threads.shutdown();
        System.exit(0);
    }

    private static Map<String, String> read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            properties.load(in);
        }
        Map<String, String> settings = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
        return settings;
    }

    private static void use(String name, Map<String, String> settings) throws Exception {
        Map<String, Object> client = new HashMap<>(settings);
        TopicPartition partition = new TopicPartition("t-" + name, 0);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(partition.topic(), 0, null, "record " + i));
            }
            producer.flush();
        }
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            List<String> read = new ArrayList<>();
            long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (read.size() < RECORDS && System.nanoTime() < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
            }
            assertThat(read).hasSize(RECORDS).startsWith("record 0").endsWith("record " + (RECORDS - 1));
        }
        StreamsApp.Setup setup = StreamsApp.Setup.of(settings.getOrDefault("bootstrap.servers", ""), name)
                .withSettings(settings);
        try (StreamsApp app = StreamsApp.start(setup)) {
            NativeTopology.awaitStatus(client, name, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
            assertThat(app.failure()).isEmpty();
        }
    }
}
