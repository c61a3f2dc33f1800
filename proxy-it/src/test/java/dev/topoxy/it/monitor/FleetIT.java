package dev.topoxy.it.monitor;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two proxies with a {@code kafka} store, and applications with an instance behind each of them. */
class FleetIT {

    private static final String APPLICATION = "spread";
    private static final Map<String, String> STORE =
            Map.of("topic", "spread-topologies", "fleet.topic", "spread-fleet");
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private final int firstAdmin = FreePorts.one();
    private final int secondAdmin = FreePorts.one();
    private final ShownApplication first = new ShownApplication(firstAdmin, APPLICATION);
    private final ShownApplication second = new ShownApplication(secondAdmin, APPLICATION);

    private ProxyProcess proxy(KafkaCluster cluster, int admin) throws IOException {
        return proxy(cluster, admin, STORE, false);
    }

    private ProxyProcess proxy(KafkaCluster cluster, int admin, Map<String, String> store, boolean withThreadMetrics)
            throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve(admin + ".yaml"), """
            admin:
              listen: 127.0.0.1:%d
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: %s
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: %s
                telemetry:
                  interval.ms: 2000
                  accept.rocksdb.crash.risk: %s
            """.formatted(
                        admin,
                        cluster.bootstrap(KafkaBroker.INTERNAL),
                        listen,
                        new ObjectMapper().writeValueAsString(store),
                        withThreadMetrics));
        return ProxyProcess.withConfig(config, listen, directory.resolve(admin + ".log"));
    }

    private static void await(String what, ThrowingRunnable condition) {
        Awaitility.await(what).atMost(AWAIT_TIMEOUT).untilAsserted(condition);
    }

    private void awaitSameAsBroker(Admin kafka, List<ShownApplication> proxies, int members) {
        await(members + " members", () -> {
            Map<String, Set<String>> reported = ShownApplication.members(kafka, APPLICATION);
            assertThat(reported).hasSize(members);
            for (ShownApplication proxy : proxies) {
                assertThat(proxy.members()).isEqualTo(reported);
                assertThat(proxy.details().path("partial").asBoolean()).isFalse();
            }
        });
    }

    @Test
    void both_proxies_show_the_whole_application_also_after_a_crash_and_a_restart() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty("group.streams.min.session.timeout.ms", "12000")
                .withProperty("group.streams.session.timeout.ms", "12000")
                .withFastHeartbeats());
        StreamsApp.Setup direct = StreamsApp.Setup.of(cluster.bootstrap(), APPLICATION);
        cluster.createTopics(4, direct.topics().all().toArray(String[]::new));
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        // One instance does not commit, so only the metrics of its threads show how fast it reads.
        try (ProxyProcess one = proxy(cluster, firstAdmin, STORE, true);
                ProxyProcess two = proxy(cluster, secondAdmin, STORE, true);
                Admin kafka = cluster.admin();
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer());
                StreamsApp stays = StreamsApp.start(
                        StreamsApp.Setup.of(one.bootstrap(), APPLICATION).withSetting("client.id", "stays"));
                StreamsApp cut = StreamsApp.start(StreamsApp.Setup.of(two.bootstrap(), APPLICATION)
                        .withSetting("client.id", "cut")
                        // If its first request after the interruption is a commit, Kafka Streams 4.4.0 sometimes stops
                        // with "Consumer is not subscribed to any topics". This also happens without a proxy.
                        .withSetting("commit.interval.ms", "600000"))) {
            awaitSameAsBroker(kafka, List.of(first, second), 2);

            load.scheduleAtFixedRate(
                    () -> {
                        for (int i = 0; i < 20; i++) {
                            producer.send(new ProducerRecord<>(direct.topics().orders(), "customer-" + i, "product"));
                        }
                    },
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            await("flow", () -> {
                for (ShownApplication proxy : List.of(first, second)) {
                    JsonNode orders = topic(proxy, direct.topics().orders());
                    assertThat(orders.path("inPerSecond").asDouble()).isCloseTo(200, within(20.0));
                    assertThat(orders.path("partitions")).hasSize(4);
                }
            });

            two.kill9();
            await(
                    "problem",
                    () -> assertThat(first.details().path("problems").toString())
                            .contains("member_removed", "cut disappeared"));
            awaitSameAsBroker(kafka, List.of(first), 1);
            two.restart();
            awaitSameAsBroker(kafka, List.of(first, second), 2);
            assertThat(stays.failure()).isEmpty();
            assertThat(cut.failure()).isEmpty();

            cut.close();
            two.stop();
            await(
                    "last summary",
                    () -> assertThat(first.details().path("rebalances").toString())
                            .contains("cut left."));
        } finally {
            load.shutdownNow();
        }
    }

    private static JsonNode topic(ShownApplication proxy, String name) throws Exception {
        for (JsonNode topic : proxy.details().path("topics")) {
            if (topic.path("topic").asText().equals(name)) {
                return topic;
            }
        }
        throw new AssertionError("The proxy does not show topic " + name);
    }

    @Test
    void both_proxies_show_the_lag_that_Kafka_reports() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_2);
        cluster.createTopics(2, "spread-lag");
        List<TopicPartition> partitions =
                List.of(new TopicPartition("spread-lag", 0), new TopicPartition("spread-lag", 1));
        try (ProxyProcess one = proxy(cluster, firstAdmin);
                ProxyProcess two = proxy(cluster, secondAdmin);
                Admin kafka = cluster.admin();
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer());
                KafkaConsumer<String, String> atOne = consumer(one);
                KafkaConsumer<String, String> atTwo = consumer(two)) {
            for (int i = 0; i < 20_000; i++) {
                producer.send(new ProducerRecord<>("spread-lag", i % 2, null, "value"));
            }
            producer.flush();
            List<KafkaConsumer<String, String>> consumers = List.of(atOne, atTwo);
            consumers.forEach(consumer -> consumer.subscribe(List.of("spread-lag")));
            // A consumer does not report the lag of a partition before it has read from it.
            await(
                    "records of one partition for each consumer",
                    () -> assertThat(consumers)
                            .allSatisfy(consumer -> assertThat(consumer.poll(Duration.ofMillis(100))
                                            .partitions())
                                    .hasSize(1)
                                    .isEqualTo(consumer.assignment())));
            consumers.forEach(consumer -> consumer.pause(consumer.assignment()));
            consumers.forEach(KafkaConsumer::commitSync);
            long waiting = 0;
            for (TopicPartition partition : partitions) {
                waiting += kafka.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get()
                        .offset();
                waiting -= requireNonNull(kafka.listConsumerGroupOffsets("spread-consumers")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(partition))
                        .offset();
            }
            long lag = waiting;
            await("lag", () -> {
                consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(100)));
                for (int admin : List.of(firstAdmin, secondAdmin)) {
                    JsonNode details = new ShownApplication(admin, "spread-consumers").details();
                    assertThat(details.path("lag").asLong()).isPositive().isEqualTo(lag);
                    assertThat(details.path("members")).hasSize(2);
                }
            });
        }
    }

    @Test
    void a_member_may_send_its_heartbeats_to_one_proxy_and_its_metrics_to_another() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_2);
        try (ProxyProcess one = proxy(cluster, firstAdmin);
                ProxyProcess two = proxy(cluster, secondAdmin);
                RawClient atOne = RawClient.connect(one.bootstrap());
                RawClient atTwo = RawClient.connect(two.bootstrap())) {
            RawReporter.identifyAsJava(atOne);
            RawReporter reporter = new RawReporter(atTwo);
            var metrics = List.of(RawReporter.metric("stream.thread.thread.state", 4, List.of()));

            await("metrics of the member", () -> {
                RawReporter.joinConsumerGroup(atOne, "balanced", "member");
                reporter.push(RawReporter.encode("balanced", "invented", metrics));
                reporter.push(RawReporter.encode("balanced", "member", metrics));
                assertThat(new ShownApplication(secondAdmin, "balanced").members())
                        .containsOnlyKeys("member");
            });
        }
    }

    @Test
    void a_proxy_that_may_not_create_the_topic_works_alone_until_it_may() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin().withPlainUser("alice", "alice-secret")));
        allow(cluster, "alone-topologies");
        cluster.createTopics(1, "alone-input");
        Map<String, String> store = new HashMap<>(Map.of(
                "topic", "alone-topologies", "fleet.topic", "alone-fleet", "bootstrap.servers", cluster.bootstrap()));
        BrokerSasl.plainClient("alice", "alice-secret").forEach((name, value) -> store.put("client." + name, value));
        try (ProxyProcess proxy = proxy(cluster, firstAdmin, store, false);
                KafkaConsumer<String, String> consumer = consumer(proxy)) {
            consumer.subscribe(List.of("alone-input"));
            await("metrics of the consumer", () -> {
                consumer.poll(Duration.ofMillis(100));
                assertThat(new ShownApplication(firstAdmin, "spread-consumers")
                                .details()
                                .path("members"))
                        .hasSize(1);
            });
            await(
                    "warning",
                    () -> assertThat(proxy.jvm().log())
                            .content()
                            .contains("topic alone-fleet is not accessible to the proxy's user: grant it Describe,"
                                    + " DescribeConfigs, Read and Write on the topic, and Create"));

            allow(cluster, "alone-fleet");
            await("topic", () -> assertThat(proxy.jvm().log()).content().contains("Created topic alone-fleet"));
        }
    }

    private static void allow(KafkaCluster cluster, String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                            new AccessControlEntry("User:alice", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    private static KafkaConsumer<String, String> consumer(ProxyProcess proxy) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        proxy.bootstrap(),
                        "group.id",
                        "spread-consumers",
                        "max.poll.records",
                        10,
                        "auto.offset.reset",
                        "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
