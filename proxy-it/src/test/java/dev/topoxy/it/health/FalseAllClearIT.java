package dev.topoxy.it.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.ValueMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real applications that keep committing while something is wrong, beside some that only look alike. */
class FalseAllClearIT {

    private static final String INPUT = "all-clear-in";
    private static final String TABLE = "all-clear-table";
    private static final String SMALL = "all-clear-small";
    private static final int MAX_MESSAGE_BYTES = 2_000;
    private static final List<String> OF_BUSY_MACHINE = List.of("proxy_slow", "broker_slow");

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int adminPort = FreePorts.one();
    private final ScheduledExecutorService feeder = Executors.newSingleThreadScheduledExecutor();
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean hangs;

    /** Skips the records that the brokers reject. */
    public static final class Skipping implements ProductionExceptionHandler {

        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception error) {
            return Response.resume();
        }

        @Override
        public void configure(Map<String, ?> settings) {}
    }

    @AfterEach
    void stop() {
        feeder.shutdownNow();
        released.countDown();
    }

    private static Topology writing(ValueMapper<String, List<String>> results) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .flatMapValues(results)
                .to(SMALL, Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    private static Topology joining(Runnable forEachRow) {
        Deserializer<String> rows = (topic, bytes) -> {
            forEachRow.run();
            return "row";
        };
        StreamsBuilder builder = new StreamsBuilder();
        var table = builder.globalTable(
                TABLE, Consumed.with(Serdes.String(), Serdes.serdeFrom(new StringSerializer(), rows)));
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .filter((key, value) -> false)
                .join(table, (key, value) -> key, (value, row) -> row)
                .foreach((key, value) -> {});
        return builder.build();
    }

    private void hangIfAsked() {
        try {
            if (hangs) {
                released.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static StreamsApp start(ProxyProcess proxy, String name, Topology topology) {
        return StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), name)
                .withTopology(topics -> topology)
                .withSetting(StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG, Skipping.class.getName()));
    }

    private JsonNode shown(String name) throws Exception {
        return new ShownApplication(adminPort, name).details();
    }

    /** Returns the problems of an application, without those that a busy machine makes true at any time. */
    private List<JsonNode> problems(String name) throws Exception {
        return shown(name)
                .path("problems")
                .valueStream()
                .filter(problem ->
                        !OF_BUSY_MACHINE.contains(problem.path("kind").asText()))
                .toList();
    }

    private ProxyProcess startProxy() {
        return ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve("proxy.log"),
                "--admin-listen",
                "127.0.0.1:" + adminPort,
                "--topology-plugin",
                "memory");
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    @Test
    void skipped_records_and_a_hanging_global_thread_are_problems_but_split_batches_are_not() throws Exception {
        cluster.createTopics(2, INPUT, TABLE);
        try (Admin admin = cluster.admin()) {
            NewTopic small =
                    new NewTopic(SMALL, 2, (short) 1).configs(Map.of("max.message.bytes", "" + MAX_MESSAGE_BYTES));
            admin.createTopics(List.of(small)).all().get();
        }
        AtomicInteger sent = new AtomicInteger();
        String fitting = "x".repeat(MAX_MESSAGE_BYTES / 4);
        try (ProxyProcess proxy = startProxy();
                KafkaProducer<String, String> producer = producer();
                StreamsApp skips = start(
                        proxy, "skips", writing(value -> List.of(value.endsWith("0") ? fitting.repeat(8) : value)));
                StreamsApp splits = start(
                        proxy, "splits", writing(value -> Collections.nCopies(value.endsWith("0") ? 8 : 1, fitting)));
                StreamsApp stale = start(proxy, "stale", joining(this::hangIfAsked));
                StreamsApp current = start(proxy, "current", joining(() -> {}))) {
            List<StreamsApp> applications = List.of(skips, splits, stale, current);
            applications.forEach(StreamsApp::awaitRunning);
            var unused = feeder.scheduleWithFixedDelay(
                    () -> {
                        String number = String.valueOf(sent.incrementAndGet());
                        producer.send(new ProducerRecord<>(INPUT, number, number));
                        producer.send(new ProducerRecord<>(TABLE, number, number));
                    },
                    0,
                    200,
                    TimeUnit.MILLISECONDS);
            await().untilAsserted(() ->
                    assertThat(shown("stale").path("status").asText()).isEqualTo("healthy"));

            hangs = true;
            try {
                await().atMost(Duration.ofMinutes(4))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> {
                            assertThat(problems("splits")).isEmpty();
                            assertThat(problems("current")).isEmpty();
                            return !problems("stale").isEmpty();
                        });
                assertThat(problems("stale").get(0).path("title").asText()).contains(TABLE, "falling behind");
            } finally {
                released.countDown();
            }

            assertThat(problems("skips").get(0).path("kind").asText()).isEqualTo("record_too_large");
            assertThat(problems("skips").get(0).path("title").asText()).contains(SMALL);
            assertThat(splits.streams().metrics().entrySet())
                    .anyMatch(metric -> metric.getKey().name().equals("batch-split-total")
                            && (double) metric.getValue().metricValue() > 3);
            await().untilAsserted(() ->
                    assertThat(shown("stale").path("status").asText()).isEqualTo("healthy"));
            assertThat(applications).allMatch(app -> app.failure().isEmpty());
        }
    }

    private static KafkaConsumer<String, String> consumer(ProxyProcess proxy, String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                proxy.bootstrap(),
                "group.id",
                "listeners",
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                500);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    @Test
    void a_restarted_proxy_finds_the_topic_that_has_lost_its_consumer() throws Exception {
        String abandoned = "all-clear-abandoned";
        String read = "all-clear-read";
        cluster.createTopics(1, abandoned, read);
        try (ProxyProcess proxy = startProxy();
                KafkaProducer<String, String> producer = producer()) {
            producer.send(new ProducerRecord<>(abandoned, "first")).get();
            producer.send(new ProducerRecord<>(read, "first")).get();
            try (var ends = consumer(proxy, abandoned)) {
                await().until(() -> !ends.poll(Duration.ofMillis(200)).isEmpty());
            }
            try (var stays = consumer(proxy, read)) {
                await().until(() -> !stays.poll(Duration.ofMillis(200)).isEmpty());
                for (int i = 0; i < 500; i++) {
                    var unused = producer.send(new ProducerRecord<>(abandoned, "waits"));
                }
                producer.flush();

                proxy.stop();
                proxy.restart();

                ShownApplication listeners = new ShownApplication(adminPort, "listeners");
                assertThat(listeners.list().path("complete").asBoolean()).isFalse();
                await().until(() -> {
                    stays.poll(Duration.ofMillis(500));
                    assertThat(listeners.details().path("status").asText()).isNotEqualTo("healthy");
                    return listeners.details().path("lag").asLong() == 500;
                });
            }
        }
    }
}
