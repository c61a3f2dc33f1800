package dev.topoxy.testkit.streams;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.StreamsInstance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** A running Kafka Streams application that is a member of a streams group. It uses the client version of this JVM. */
public final class StreamsApp extends StreamsInstance {

    /**
     * A setting with a regular expression. A stream thread is replaced if the cause of its failure matches. Any other
     * failure stops the application.
     */
    public static final String REPLACE_THREAD_AFTER = "test.replace.thread.after";

    /**
     * Setup of an application. Each {@code with} method returns a changed copy.
     *
     * @param applicationId application id, which is also the group id
     * @param settings settings that override those of the test kit
     */
    public record Setup(
            String bootstrap,
            String applicationId,
            Topologies.Topics topics,
            Function<Topologies.Topics, Topology> topology,
            Map<String, String> settings) {

        public Setup {
            settings = Map.copyOf(settings);
        }

        /** Returns the setup of the orders topology. The names of its topics start with the application id. */
        public static Setup of(String bootstrap, String applicationId) {
            Topologies.Topics topics = Topologies.Topics.withPrefix(applicationId + "-");
            return new Setup(bootstrap, applicationId, topics, Topologies::orders, Map.of());
        }

        public Setup withTopology(Function<Topologies.Topics, Topology> other) {
            return new Setup(bootstrap, applicationId, topics, other, settings);
        }

        public Setup withTopics(Topologies.Topics other) {
            return new Setup(bootstrap, applicationId, other, topology, settings);
        }

        public Setup withSetting(String name, String value) {
            Map<String, String> more = new LinkedHashMap<>(settings);
            more.put(name, value);
            return new Setup(bootstrap, applicationId, topics, topology, more);
        }

        public Setup withSettings(Map<String, String> others) {
            Map<String, String> more = new LinkedHashMap<>(settings);
            more.putAll(others);
            return new Setup(bootstrap, applicationId, topics, topology, more);
        }
    }

    private final Setup setup;

    private StreamsApp(Setup setup) {
        super(setup.topology().apply(setup.topics()), allSettings(setup), failure -> responseTo(failure, setup));
        this.setup = setup;
    }

    private static Map<String, String> allSettings(Setup setup) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, setup.bootstrap());
        all.put(StreamsConfig.APPLICATION_ID_CONFIG, setup.applicationId());
        all.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        all.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "200");
        all.put("consumer.auto.offset.reset", "earliest");
        all.putAll(setup.settings());
        return all;
    }

    private static StreamThreadExceptionResponse responseTo(Throwable failure, Setup setup) {
        String survivable = setup.settings().get(REPLACE_THREAD_AFTER);
        return survivable != null && String.valueOf(failure.getCause()).matches(survivable)
                ? StreamThreadExceptionResponse.REPLACE_THREAD
                : StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    }

    /** Starts the application and waits until it is running. Its topics must exist. */
    public static StreamsApp start(Setup setup) {
        StreamsApp app = startWithoutWaiting(setup);
        try {
            app.awaitRunning();
            return app;
        } catch (RuntimeException e) {
            app.close();
            throw e;
        }
    }

    /** Starts the application and returns at once. */
    public static StreamsApp startWithoutWaiting(Setup setup) {
        StreamsApp app = new StreamsApp(setup);
        app.streams().start();
        return app;
    }

    /** Starts the application and returns at once. The listener can delay the restoration of its state. */
    public static StreamsApp startRestoring(Setup setup, StateRestoreListener listener) {
        StreamsApp app = new StreamsApp(setup);
        app.streams().setGlobalStateRestoreListener(listener);
        app.streams().start();
        return app;
    }

    /** Produces orders for ten products through the bootstrap address of the application. */
    public void produce(int records) {
        produce(setup, records);
    }

    /** Produces orders to the input topic of an application and waits until all are acknowledged. */
    public static void produce(Setup setup, int records) {
        Map<String, Object> settings = new LinkedHashMap<>(setup.settings());
        settings.put("acks", "all");
        try (KafkaProducer<String, String> producer = KafkaClients.producer(setup.bootstrap(), settings)) {
            produce(producer, setup, records);
        }
    }

    /** Produces orders in the same way with a producer that stays open. */
    public static void produce(KafkaProducer<String, String> producer, Setup setup, int records) {
        try {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(
                        new ProducerRecord<>(setup.topics().orders(), "customer-" + i, "product-" + i % 10)));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get(60, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while producing", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("Orders could not be produced through " + setup.bootstrap(), e);
        }
    }

    public Setup setup() {
        return setup;
    }
}
