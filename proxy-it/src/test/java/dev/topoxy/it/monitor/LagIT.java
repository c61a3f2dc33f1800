package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Python;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the lag of real consumers with the broker's. Each group reads the topic of its name. Producers bypass the proxy. */
class LagIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Processes and commits 60 records, and then hangs until a file exists. */
    private static final String PYTHON = """
        import os, sys, time
        library, servers, name, done = sys.argv[1:]
        if library == "confluent_kafka":
            from confluent_kafka import Consumer
            consumer = Consumer({"bootstrap.servers": servers, "group.id": name,
                                 "auto.offset.reset": "earliest", "enable.auto.commit": False})
            consumer.subscribe([name])
            messages = [consumer.poll(60) for i in range(60)]
            consumer.commit(messages[-1], asynchronous=False)
            close = consumer.close
        else:
            from kafka import KafkaConsumer
            consumer = KafkaConsumer(name, bootstrap_servers=servers, group_id=name, api_version=(2, 5, 0),
                                     auto_offset_reset="earliest", enable_auto_commit=False)
            messages = [next(consumer) for i in range(60)]
            consumer.commit()
            close = lambda: consumer.close(autocommit=False)
        while not os.path.exists(done):
            time.sleep(0.1)
        close()
        """;

    private static final int ADMIN_PORT = FreePorts.one();

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;
    private static Admin kafka;

    @BeforeAll
    static void start() {
        cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        kafka = cluster.admin();
        proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(), directory.resolve("proxy.log"), "--admin-listen", "127.0.0.1:" + ADMIN_PORT);
    }

    @AfterAll
    static void stop() {
        proxy.close();
        kafka.close();
    }

    private static KafkaProducer<String, String> producer(String servers, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", servers);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, String topic, int records) {
        for (int i = 0; i < records; i++) {
            var unused = producer.send(new ProducerRecord<>(topic, "record " + i));
        }
        producer.flush();
    }

    private static void send(String topic, int records) {
        try (var producer = producer(cluster.bootstrap(), Map.of())) {
            send(producer, topic, records);
        }
    }

    private static KafkaConsumer<String, String> consumer(String name, String protocol) {
        var consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        proxy.bootstrap(),
                        "group.id",
                        name,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "isolation.level",
                        "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    private static void read(KafkaConsumer<String, String> consumer, int records) {
        List<Object> received = new ArrayList<>();
        await(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(received::add);
            assertThat(received).hasSize(records);
        });
    }

    private static Map<TopicPartition, OffsetAndMetadata> at(String topic, long offset) {
        return Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    }

    private static void await(ThrowingRunnable check) {
        Awaitility.await().atMost(TIMEOUT).pollInSameThread().untilAsserted(check);
    }

    private static JsonNode shown(String name) throws Exception {
        return new ShownApplication(ADMIN_PORT, name).details();
    }

    /** Calculates the lag as {@code kafka-consumer-groups.sh} does. */
    private static long toolLag(String name) throws Exception {
        TopicPartition partition = new TopicPartition(name, 0);
        OffsetAndMetadata committed = kafka.listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition);
        long end = kafka.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
        return committed == null ? -1 : end - committed.offset();
    }

    private static void awaitLagOfTools(String name, long records) {
        await(() -> {
            assertThat(toolLag(name)).isEqualTo(records);
            JsonNode shown = shown(name);
            assertThat(shown.path("lag").asLong(-1)).as(shown.toString()).isEqualTo(records);
            assertThat(shown.path("estimates")).map(JsonNode::asText).doesNotContain("lag");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void the_lag_of_a_java_consumer_grows_after_its_end_until_its_group_is_deleted(String protocol) throws Exception {
        String name = "lag-" + protocol;
        cluster.createTopics(1, name);
        send(name, 100);
        try (var consumer = consumer(name, protocol)) {
            read(consumer, 100);
            consumer.commitSync(at(name, 60));
            awaitLagOfTools(name, 40);
        }
        send(name, 25);
        awaitLagOfTools(name, 65);
        ShownApplication application = new ShownApplication(ADMIN_PORT, name);
        assertThat(application.exported())
                .contains("topoxy_application_lag_records{cluster=\"main\",group=\"" + name + "\",topic=\"" + name
                        + "\"} 65.0");
        assertThat(ExampleKind.SCALER.texts())
                .singleElement()
                .asString()
                .contains("/api/v1/clusters/main/applications/orders\n", "valueLocation: lag\n");

        kafka.deleteConsumerGroups(List.of(name)).all().get();
        await(() -> assertThat(application.list().toString()).doesNotContain(name));
    }

    @ParameterizedTest
    @CsvSource({"confluent_kafka, python3-confluent-kafka", "kafka, python3-kafka"})
    void the_lag_of_a_python_consumer_grows_while_it_hangs(String library, String debianPackage) throws Exception {
        Python.assumeInstalled(library, debianPackage);
        String name = "lag-" + debianPackage;
        Path done = directory.resolve(name);
        cluster.createTopics(1, name);
        send(name, 100);
        var script = new FutureTask<>(() -> Python.run(PYTHON, library, proxy.bootstrap(), name, done.toString()));
        new Thread(script).start();
        try {
            awaitLagOfTools(name, 40);
            send(name, 25);
            awaitLagOfTools(name, 65);
            await(() -> assertThat(
                            shown(name).at("/topics/0/partitions/0/member").asText())
                    .isNotEmpty());
        } finally {
            Files.createFile(done);
            assertThat(script.get().exitCode()).as(script.get().output()).isZero();
        }
    }

    @Test
    void markers_and_aborted_records_are_no_lag_and_aborted_commits_no_progress() throws Exception {
        String name = "lag-transactions";
        cluster.createTopics(1, name);
        try (var input = producer(cluster.bootstrap(), Map.of("transactional.id", name + "-input"));
                var output = producer(proxy.bootstrap(), Map.of("transactional.id", name + "-output"));
                var consumer = consumer(name, "classic")) {
            input.initTransactions();
            input.beginTransaction();
            send(input, name, 10);
            input.commitTransaction();
            input.beginTransaction();
            send(input, name, 20);
            input.abortTransaction();
            read(consumer, 10);
            await(() -> {
                consumer.poll(Duration.ofMillis(100));
                assertThat(consumer.position(new TopicPartition(name, 0))).isEqualTo(32);
            });

            output.initTransactions();
            output.beginTransaction();
            output.sendOffsetsToTransaction(at(name, 4), consumer.groupMetadata());
            output.commitTransaction();
            output.beginTransaction();
            output.sendOffsetsToTransaction(at(name, 10), consumer.groupMetadata());
            output.abortTransaction();
            await(() -> assertThat(shown(name).path("lag").asLong(-1)).isEqualTo(6));

            output.beginTransaction();
            output.sendOffsetsToTransaction(at(name, 10), consumer.groupMetadata());
            output.commitTransaction();
            await(() -> assertThat(
                            shown(name).at("/topics/0/partitions/0/committed").asLong())
                    .isEqualTo(10));
            await(() -> assertThat(shown(name).path("lag").asLong(-1)).isZero());
            await(() -> assertThat(toolLag(name)).isEqualTo(22));
        }
    }
}
