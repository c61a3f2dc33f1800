package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests topics of a {@code kafka} store with records that Kafka's own consumer could not read in a proxy. */
class UnreadableRecordsIT {

    private static final Uuid FIRST = new Uuid(1, 1);

    /** More than the heap of {@link ProxyProcess#withSmallHeap}. */
    private static final int HUGE = 70 << 20;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    @TempDir
    Path directory;

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void both_topics_work_with_each_codec_of_the_broker(String codec) throws Exception {
        String topic = "codec-" + codec;
        createTopics(topic, codec);
        // Takes several blocks in each codec.
        var large = description("processor".repeat(10), 1_000);
        try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), topic, patient())) {
            await().until(store::isLoaded);
            store.push("large", FIRST, large);
            store.push("small", FIRST, description("p", 1));
        }
        // This store has no room for a copy of the large description, so it fetches the record again.
        try (StoreUnderTest store =
                StoreUnderTest.open(HeapShare.ofBytes(10_000), cluster.bootstrap(), topic, patient())) {
            await().until(store::isLoaded);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(store.get("large", FIRST)).contains(large));
            assertThat(store.get("small", FIRST)).contains(description("p", 1));
        }

        Set<String> received = ConcurrentHashMap.newKeySet();
        try (FleetTransport fleet = FleetTopic.open(
                        Map.of("fleet.topic", topic + "-fleet"),
                        new ClusterIdentity(KafkaAccess.plain(cluster.bootstrap())),
                        false,
                        Duration.ofSeconds(10),
                        (group, message) -> received.add(group + " " + message.length))
                .orElseThrow()) {
            await().until(() -> fleet.send("g", new byte[3_000]) && received.contains("g 3000"));
        }
    }

    @Test
    void records_that_would_fill_the_heap_are_skipped_and_named_once() throws Exception {
        String topic = "unreadable";
        createTopics(topic, "producer");
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("proxy.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: unreadable, fleet.topic: unreadable-fleet}
                """.formatted(cluster.bootstrap(), listen));
        List<Header> headers = Collections.nCopies(1_000_000, new RecordHeader("", new byte[0]));
        try (ProxyProcess proxy = ProxyProcess.withSmallHeap(config, listen, directory.resolve("proxy.log"));
                ReconnectingMember member = new ReconnectingMember(proxy.bootstrap(), "unreadable-neighbor")) {
            await().until(() -> log(proxy).contains("Topic unreadable-fleet has been read"));

            produce(new ProducerRecord<>(topic, "topology:huge", new byte[HUGE]));
            produce(new ProducerRecord<>(topic, 0, "topology:headers", new byte[1], headers));
            produce(new ProducerRecord<>(topic + "-fleet", "chatty", new byte[HUGE]));

            await().untilAsserted(() -> assertThat(log(proxy))
                    .containsOnlyOnce("'topology:huge'")
                    .containsOnlyOnce("'topology:headers'")
                    .containsOnlyOnce("'chatty'"));
            // The proxy closes a connection that has sent no request within handshake.timeout.ms.
            member.reconnect();
            await().ignoreExceptions().until(() -> {
                member.heartbeat();
                return member.push("after") == Errors.NONE;
            });

            proxy.stop();
            proxy.restart();
            member.reconnect();
            await().ignoreExceptions().until(() -> member.describedSource().equals("after"));
        }

        assertThat(doctor(config)).contains("'topology:huge'", "'topology:headers'", "tombstone");
        produce(new ProducerRecord<>(topic, "topology:huge", null));
        assertThat(doctor(config)).contains("'topology:headers'").doesNotContain("'topology:huge'");
    }

    private static String log(ProxyProcess proxy) throws IOException {
        return Files.readString(proxy.jvm().log());
    }

    private static String doctor(Path config) {
        try {
            return Command.named("doctor").orElseThrow().run(List.of("--config", config.toString()), Map.of());
        } catch (CommandException e) {
            return e.output() + e.getMessage();
        }
    }

    private void createTopics(String topic, String codec) {
        try (Admin admin = cluster.admin()) {
            NewTopics.create(
                    admin, List.of(newTopic(topic, "compact", codec), newTopic(topic + "-fleet", "delete", codec)));
        }
    }

    private static NewTopic newTopic(String name, String cleanup, String codec) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of("cleanup.policy", cleanup, "compression.type", codec));
    }

    private void produce(ProducerRecord<String, byte[]> record) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "compression.type",
                "gzip",
                "max.request.size",
                2 * HUGE,
                "buffer.memory",
                2 * HUGE);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            producer.send(record).get();
        }
    }
}
