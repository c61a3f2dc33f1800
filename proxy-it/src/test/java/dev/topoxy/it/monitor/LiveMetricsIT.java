package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TelemetryBroker;
import dev.topoxy.testkit.proxy.CollectingProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metrics that unmodified clients report, compared with what Kafka and the clients know. */
class LiveMetricsIT {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);

    private static KafkaCluster cluster;
    private static CollectingProxy proxy;

    @BeforeAll
    static void start() throws Exception {
        cluster = TelemetryBroker.shared();
        proxy = new CollectingProxy(cluster.bootstrap(KafkaBroker.INTERNAL), true);
    }

    @AfterAll
    static void stop() {
        proxy.close();
    }

    @Test
    void flows_of_a_streams_application_are_those_that_it_counts_itself() throws Exception {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), "live.flows");
        String orders = setup.topics().orders();
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        try (StreamsApp app = StreamsApp.start(setup);
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL)),
                        new StringSerializer(),
                        new StringSerializer())) {
            await(() -> total("live.flows", Direction.CONSUMED, orders).isPresent());
            app.produce(1_234);
            await(() -> ownTotal(app, "records-consumed-total", orders) == 1_234);
            awaitNextMeasurement("live.flows", () -> {});
            assertThat(total("live.flows", Direction.CONSUMED, orders)).contains(1_234L);
            await(() -> total("live.flows", Direction.PRODUCED, setup.topics().totals())
                    .equals(Optional.of((long) ownTotal(
                            app, "records-produced-total", setup.topics().totals()))));

            ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
            try {
                load.scheduleAtFixedRate(
                        () -> {
                            for (int i = 0; i < 10; i++) {
                                producer.send(new ProducerRecord<>(orders, "customer-" + i, "product"));
                            }
                        },
                        0,
                        50,
                        TimeUnit.MILLISECONDS);
                awaitAsserted(() -> {
                    assertThat(consumedPerSecond("live.flows", orders)).isCloseTo(200, within(20.0));
                });
            } finally {
                load.shutdownNow();
            }

            awaitAsserted(() -> {
                ApplicationMetrics metrics =
                        proxy.metrics().current("live.flows").orElseThrow();
                assertThat(metrics.threads()).singleElement().satisfies(thread -> {
                    assertThat(thread.state()).contains(State.RUNNING);
                    assertThat(thread.busy().orElseThrow()).isBetween(0.0, 1.0);
                });
                assertThat(metrics.lags())
                        .extracting(ApplicationMetrics.Lag::topic)
                        .contains(orders);
                assertThat(metrics.latencies()).isNotEmpty();
                assertThat(metrics.tasks()).hasSize(4);
            });
            await(() -> proxy.metrics().current("live.flows").orElseThrow().processes().stream()
                    .anyMatch(process -> process.state() == State.RUNNING
                            && process.aliveThreads().equals(OptionalLong.of(1))));
        }
    }

    @Test
    void the_lag_of_a_plain_consumer_is_that_of_the_admin_client() throws Exception {
        cluster.createTopics(1, "live.lag");
        TopicPartition partition = new TopicPartition("live.lag", 0);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL)),
                        new StringSerializer(),
                        new StringSerializer());
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                proxy.bootstrap(),
                                "group.id",
                                "live-lag",
                                "max.poll.records",
                                10,
                                "auto.offset.reset",
                                "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer());
                Admin admin = cluster.admin()) {
            for (int i = 0; i < 1000; i++) {
                producer.send(new ProducerRecord<>("live.lag", "value"));
            }
            producer.flush();
            consumer.subscribe(List.of("live.lag"));
            await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.pause(List.of(partition));
            consumer.commitSync();

            ApplicationMetrics metrics = awaitNextMeasurement("live-lag", () -> consumer.poll(Duration.ofMillis(100)));

            long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            long committed = Objects.requireNonNull(admin.listConsumerGroupOffsets("live-lag")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(partition))
                    .offset();
            assertThat(end - committed).isEqualTo(990);
            assertThat(metrics.lags()).singleElement().satisfies(lag -> {
                assertThat(lag.topic()).isEqualTo("live.lag");
                assertThat(lag.records()).isEqualTo(990);
            });
        }
        await(() -> proxy.metrics().current("live-lag").isEmpty());
    }

    @Test
    void the_progress_of_a_restore_is_that_of_the_application() throws Exception {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), "live.restore")
                .withSetting("statestore.cache.max.bytes", "0")
                .withSetting("restore.consumer.max.poll.records", "100");
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (StreamsApp app = StreamsApp.start(setup)) {
            await(() -> total("live.restore", Direction.CONSUMED, setup.topics().orders())
                    .isPresent());
            app.produce(1_000);
            await(() -> total("live.restore", Direction.PRODUCED, setup.topics().totals())
                    .equals(Optional.of(1_000L)));
        }
        PausedRestore paused = new PausedRestore();
        StreamsApp app = StreamsApp.startRestoring(setup, paused);
        try {
            assertThat(paused.started.await(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(restoreRemaining(awaitNextMeasurement("live.restore", () -> {})))
                    .isEqualTo(ownRestoreRemaining(app))
                    .isBetween(800L, 1_000L);
            paused.resumed.countDown();
            app.awaitRunning();
            await(() -> restoreRemaining(proxy.metrics().current("live.restore").orElseThrow()) == 0);
        } finally {
            paused.resumed.countDown();
            app.close();
        }
    }

    /** Blocks a restore after its first records. */
    private static final class PausedRestore implements StateRestoreListener {
        private final CountDownLatch started = new CountDownLatch(1);
        private final CountDownLatch resumed = new CountDownLatch(1);

        @Override
        public void onRestoreStart(TopicPartition partition, String store, long start, long end) {}

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long end, long restored) {
            started.countDown();
            try {
                resumed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long restored) {}
    }

    private static long restoreRemaining(ApplicationMetrics metrics) {
        return metrics.tasks().stream()
                .mapToLong(task -> task.restoreRemaining().orElse(0))
                .sum();
    }

    private static long ownRestoreRemaining(StreamsApp app) {
        return app.streams().metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("restore-remaining-records-total"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    @Test
    void a_task_of_the_classic_protocol_belongs_to_the_member_that_runs_it_and_not_to_its_standby() {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), "live.standby")
                .withTopology(LiveMetricsIT::ordersPerMinute)
                .withSettings(Map.of("group.protocol", "classic", "num.standby.replicas", "1"));
        cluster.createTopics(4, setup.topics().all().toArray(String[]::new));
        try (StreamsApp one = StreamsApp.start(setup);
                StreamsApp two = StreamsApp.start(setup)) {
            one.produce(100);
            await(() -> Stream.of(one, two)
                    .map(LiveMetricsIT::thread)
                    .allMatch(thread -> thread.activeTasks().size() == 2
                            && thread.standbyTasks().size() == 2));
            Instant assigned = Instant.now();
            await(() -> proxy.metrics().current("live.standby").orElseThrow().threads().stream()
                            .filter(thread -> thread.reportedAt().isAfter(assigned))
                            .count()
                    == 2);

            awaitAsserted(() -> {
                ApplicationMetrics metrics =
                        proxy.metrics().current("live.standby").orElseThrow();
                for (StreamsApp app : List.of(one, two)) {
                    String member = metrics.threads().stream()
                            .filter(thread ->
                                    thread.clientId().equals(thread(app).consumerClientId()))
                            .map(ApplicationMetrics.StreamThread::memberId)
                            .findFirst()
                            .orElseThrow();
                    assertThat(metrics.tasks())
                            .filteredOn(task -> task.memberId().equals(member))
                            .extracting(ApplicationMetrics.Task::task)
                            .containsExactlyInAnyOrderElementsOf(thread(app).activeTasks().stream()
                                    .map(task -> task.taskId().toString())
                                    .toList());
                }
                assertThat(metrics.stores())
                        .extracting(ApplicationMetrics.Store::task)
                        .containsExactlyInAnyOrder("0_0", "0_1", "0_2", "0_3");
            });
        }
    }

    /** Counts orders in a window store, which drops late records at its standby copies as well. */
    private static Topology ordersPerMinute(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .count();
        return builder.build();
    }

    private static ThreadMetadata thread(StreamsApp app) {
        return app.streams().metadataForLocalThreads().iterator().next();
    }

    @ParameterizedTest
    @CsvSource({KafkaArtifacts.V4_2 + ", streams", KafkaArtifacts.V4_3 + ", classic"})
    void older_Streams_clients_report_with_both_protocols(String release, String protocol, @TempDir Path logs) {
        String application = "live-" + release + "-" + protocol;
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), application);
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        try (StreamsAppProcess app = StreamsAppProcess.start(
                release, proxy.bootstrap(), application, Map.of("group.protocol", protocol), logs.resolve("app.log"))) {
            awaitAsserted(() -> {
                ApplicationMetrics metrics =
                        proxy.metrics().current(application).orElseThrow();
                assertThat(metrics.threads())
                        .singleElement()
                        .satisfies(thread -> assertThat(thread.state()).contains(State.RUNNING));
                assertThat(metrics.tasks()).hasSize(2);
                assertThat(metrics.processes())
                        .singleElement()
                        .satisfies(process -> assertThat(process.state()).isEqualTo(State.RUNNING));
            });
            assertThat(app.jvm().isAlive()).isTrue();
        }
    }

    private static Optional<Long> total(String group, Direction direction, String topic) {
        return proxy.metrics().totals(group).stream()
                .filter(total -> total.direction() == direction && total.topic().equals(topic))
                .map(ApplicationMetrics.Total::records)
                .findFirst();
    }

    private static double consumedPerSecond(String group, String topic) {
        return proxy.metrics().current(group).orElseThrow().flows().stream()
                .filter(flow ->
                        flow.direction() == Direction.CONSUMED && flow.topic().equals(topic))
                .mapToDouble(flow -> flow.records().orElse(0))
                .sum();
    }

    /** What the application itself counts for a topic. */
    private static double ownTotal(StreamsApp app, String metric, String topic) {
        return app.streams().metrics().entrySet().stream()
                .filter(entry -> entry.getKey().group().equals("stream-topic-metrics")
                        && entry.getKey().name().equals(metric)
                        && topic.equals(entry.getKey().tags().get("topic")))
                .mapToDouble(entry -> (double) entry.getValue().metricValue())
                .sum();
    }

    /**
     * Returns the metrics after the group's only member has measured them again, which it does once per interval.
     * Counts reports instead of seconds. The first one is skipped, because it may already be on its way.
     */
    private static ApplicationMetrics awaitNextMeasurement(String group, Runnable whileWaiting) {
        awaitReport(group, whileWaiting);
        return awaitReport(group, whileWaiting);
    }

    private static ApplicationMetrics awaitReport(String group, Runnable whileWaiting) {
        Instant start = Instant.now();
        Callable<Optional<ApplicationMetrics>> newReport = () -> {
            whileWaiting.run();
            Instant beforeQuery = Instant.now();
            Optional<ApplicationMetrics> current = proxy.metrics().current(group);
            // The time of a report is converted from another clock, so it can be late by the duration of the query.
            Instant limit = start.plus(Duration.between(beforeQuery, Instant.now()));
            return current.filter(metrics -> metrics.threads().stream()
                    .anyMatch(thread -> thread.reportedAt().isAfter(limit)));
        };
        return Awaitility.await()
                .atMost(AWAIT_TIMEOUT)
                .until(newReport, Optional::isPresent)
                .orElseThrow();
    }

    private static void await(Callable<Boolean> condition) {
        awaitAsserted(() -> assertThat(condition.call()).isTrue());
    }

    /** Also waits while a group has no metrics, because they expire if a client stalls for three seconds. */
    private static void awaitAsserted(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(AWAIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(NoSuchElementException.class)
                .untilAsserted(assertion);
    }
}
