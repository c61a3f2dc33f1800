package dev.topoxy.it.kubernetes;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListStreamsGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/**
 * The application in the pods of {@link PodCases}. It counts to {@link #RECORDS} through a topic with the name of its
 * group, and commits the result only when it closes. Only this class and Kafka's jars are on its class path.
 *
 * <p>Arguments: {@code service}, {@code ticking}, {@code job} or {@code inspect}; the group; the name of a processor.
 * With the name {@value #CACHING}, the topology also has a store without a changelog. A ticking service also writes the
 * time to its topic each second, and prints it when it has processed that record.
 */
final class OrdersApplication {

    static final int RECORDS = 10;
    static final String CACHING = "caching";
    static final String FINISHED = "Processed all records";

    private OrdersApplication() {}

    public static void main(String[] args) throws Exception {
        String group = args[1];
        Properties settings = new Properties();
        settings.put("bootstrap.servers", System.getenv("BOOTSTRAP_SERVERS"));
        settings.put("security.protocol", System.getenv("SECURITY_PROTOCOL"));
        settings.put("ssl.truststore.location", System.getenv("TRUSTSTORE"));
        settings.put("ssl.truststore.password", System.getenv("TRUSTSTORE_PASSWORD"));
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=orders password=secret;");
        if (args[0].equals("inspect")) {
            inspect(settings, group);
            return;
        }
        createTopic(settings, group);
        if (args[0].equals("ticking")) {
            tick(settings, group);
        }
        KafkaStreams streams = count(settings, group, args[2]);
        if (args[0].equals("job")) {
            streams.close();
        }
    }

    private static void createTopic(Properties settings, String topic) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) {
                return;
            }
            throw e;
        }
        try (Producer<Integer, Integer> producer =
                new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
            producer.send(new ProducerRecord<>(topic, 1)).get();
        }
    }

    private static void tick(Properties settings, String topic) {
        Producer<Integer, Integer> producer =
                new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
        Runnable writeTime = () -> producer.send(
                new ProducerRecord<>(topic, Math.toIntExact(Instant.now().getEpochSecond())));
        Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(writeTime, 0, 1, TimeUnit.SECONDS);
    }

    /** Starts the application, and returns it once it has processed the last record. */
    private static KafkaStreams count(Properties settings, String group, String processor) throws InterruptedException {
        CountDownLatch last = new CountDownLatch(1);
        StreamsBuilder builder = new StreamsBuilder();
        KStream<Integer, Integer> numbers = builder.stream(group, Consumed.with(Serdes.Integer(), Serdes.Integer()));
        numbers.filter(
                        (key, number) -> {
                            if (number == RECORDS) {
                                last.countDown();
                            } else if (number > RECORDS) {
                                System.out.println(
                                        "Processed " + number + " from " + settings.get("bootstrap.servers"));
                            }
                            return number < RECORDS;
                        },
                        Named.as(processor))
                .mapValues(number -> number + 1)
                .to(group, Produced.with(Serdes.Integer(), Serdes.Integer()));
        if (processor.equals(CACHING)) {
            builder.addStateStore(Stores.keyValueStoreBuilder(
                            Stores.inMemoryKeyValueStore("cache"), Serdes.Integer(), Serdes.Integer())
                    .withLoggingDisabled());
            AtomicInteger seen = new AtomicInteger();
            numbers.process(() -> record -> seen.incrementAndGet(), "cache");
        }
        settings.put("application.id", group);
        settings.put("group.protocol", "streams");
        settings.put("commit.interval.ms", "3600000");
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        streams.setStateListener((state, previous) -> System.out.println(state));
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
        last.await();
        System.out.println(FINISHED);
        return streams;
    }

    private static void inspect(Properties settings, String group) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(settings)) {
            for (StreamsGroupDescription description :
                    admin.describeStreamsGroups(List.of(group)).all().get().values()) {
                System.out.println("members: " + description.members().size());
            }
            for (OffsetAndMetadata committed : admin.listStreamsGroupOffsets(
                            Map.of(group, new ListStreamsGroupOffsetsSpec()))
                    .partitionsToOffsetAndMetadata(group)
                    .get()
                    .values()) {
                System.out.println("committed: " + (committed == null ? 0 : committed.offset()));
            }
        }
    }
}
