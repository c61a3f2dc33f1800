package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests stores that have less memory than the descriptions in the topic need. */
class KafkaStoreMemoryIT {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final Random random = new Random(1);

    @TempDir
    Path directory;

    /** Uses a heap of 64 MB, and 150 MB of descriptions that hardly compress. */
    @Test
    void a_proxy_with_a_small_heap_works_with_a_topic_larger_than_its_heap() throws Exception {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("sidecar.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config:
                        topic: store-sidecar
                """.formatted(cluster.bootstrap(), listen));
        try (ProxyProcess sidecar = ProxyProcess.withSmallHeap(config, listen, directory.resolve("sidecar.log"));
                ReconnectingMember member = new ReconnectingMember(sidecar.bootstrap(), "sidecar-group")) {
            member.heartbeat();
            assertThat(member.push("before")).isEqualTo(Errors.NONE);
            sidecar.stop();
            storeLargeHistories("store-sidecar", 40);

            sidecar.restart();
            member.reconnect();
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> member.describedSource().equals("before"));
            try (ReconnectingMember other = new ReconnectingMember(sidecar.bootstrap(), "sidecar-group")) {
                other.heartbeat();
                assertThat(other.push("after")).isEqualTo(Errors.NONE);
                assertThat(other.describedSource()).isEqualTo("after");
            }
            assertThat(sidecar.jvm().isAlive()).isTrue();
        }
    }

    private void storeLargeHistories(String topic, int groups) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "max.request.size", 16 << 20);
        try (KafkaProducer<String, byte[]> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            for (int group = 0; group < groups; group++) {
                List<DescriptionVersion> versions = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                    versions.add(version(i));
                }
                byte[] json = GroupDocumentJson.write(new GroupDocument("large-" + group, Instant.now(), versions));
                assertThat(json).hasSizeGreaterThan(3_500_000);
                producer.send(new ProducerRecord<>(topic, "topology:large-" + group, json))
                        .get(30, TimeUnit.SECONDS);
            }
        }
    }

    private DescriptionVersion version(int number) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            byte[] name = new byte[1_200];
            random.nextBytes(name);
            nodes.add(new Processor(HexFormat.of().formatHex(name), Set.of(), Set.of()));
        }
        var description = new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of());
        return new DescriptionVersion(
                new Uuid(number, 7),
                FIRST,
                0,
                Instant.now(),
                "member",
                "client",
                "User:alice",
                DescriptionDigest.of(description),
                PackedJson.of(description));
    }

    @Test
    void the_broker_rejects_records_whose_decompressed_size_exceeds_the_limit() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "compression.type", "gzip", "max.request.size", 64 << 20);
        try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), "store-bomb", patient());
                KafkaProducer<String, byte[]> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            store.push("g", FIRST, description("p", 3));
            Future<RecordMetadata> bomb =
                    producer.send(new ProducerRecord<>("store-bomb", "topology:g", new byte[30 << 20]));
            assertThatThrownBy(() -> bomb.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(RecordTooLargeException.class);
            assertThat(store.get("g", FIRST)).isPresent();
        }
    }

    @Test
    void groups_that_exceed_the_memory_are_not_overwritten_and_are_loaded_when_memory_is_free() throws Exception {
        int groups = 150;
        HeapShare smallShare = HeapShare.ofBytes(50_000);
        try (StoreUnderTest large = StoreUnderTest.open(cluster.bootstrap(), "store-little", patient())) {
            for (int from = 0; from < groups; from += 25) {
                CompletableFuture<?>[] pushes = IntStream.range(from, from + 25)
                        .mapToObj(i -> large.pushAsync("g" + i, FIRST, description("p" + i, 20)))
                        .toArray(CompletableFuture<?>[]::new);
                CompletableFuture.allOf(pushes).get(60, TimeUnit.SECONDS);
            }
            try (StoreUnderTest small = StoreUnderTest.open(smallShare, cluster.bootstrap(), "store-little")) {
                Awaitility.await().until(small::isLoaded);
                assertThat(small.groups()).isBetween(50, 140);
                assertThat(smallShare.used()).isLessThanOrEqualTo(smallShare.capacity());
                int known = first(groups, small::knows);
                assertThat(small.get("g" + known, FIRST)).contains(description("p" + known, 20));

                int other = first(groups, group -> !small.knows(group));
                String omitted = "g" + other;
                assertThat(small.requestsPush(omitted, FIRST)).isFalse();
                assertThatThrownBy(() -> small.get(omitted, FIRST)).hasCauseInstanceOf(StoreFullException.class);
                assertThatThrownBy(() -> small.push(omitted, SECOND, description("other", 3)))
                        .hasCauseInstanceOf(StoreFullException.class);
                assertThat(large.get(omitted, FIRST)).contains(description("p" + other, 20));

                for (int i = 0; i < groups; i++) {
                    if (i != other) {
                        large.delete("g" + i);
                    }
                }
                Awaitility.await().ignoreExceptions().untilAsserted(() -> {
                    assertThat(small.get(omitted, FIRST)).contains(description("p" + other, 20));
                    assertThat(small.groups()).isEqualTo(1);
                });
                small.push(omitted, SECOND, description("other", 3));
                assertThat(small.versions(omitted)).isEqualTo(2);
            }
        }
    }

    /** The descriptions are too large for the memory, so the store has to read them from the topic. */
    @Test
    void a_description_is_requested_again_after_the_topic_has_deleted_it() throws Exception {
        String topic = "store-retention";
        Map<String, String> configs = Map.of("cleanup.policy", "compact,delete");
        HeapShare smallShare = HeapShare.ofBytes(2_000);
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                    .all()
                    .get(30, TimeUnit.SECONDS);
            try (StoreUnderTest large = StoreUnderTest.open(cluster.bootstrap(), topic, patient());
                    StoreUnderTest small = StoreUnderTest.open(smallShare, cluster.bootstrap(), topic)) {
                large.push("g", FIRST, description("p", 200));
                Awaitility.await().until(() -> small.knows("g"));
                assertThat(small.get("g", FIRST)).isPresent();
                assertThat(small.requestsPush("g", FIRST)).isFalse();

                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                        .all()
                        .get(30, TimeUnit.SECONDS);
                Awaitility.await()
                        .ignoreExceptions()
                        .until(() -> small.get("g", FIRST).isEmpty());
                Awaitility.await().until(() -> small.requestsPush("g", FIRST));
            }
        }
    }

    private static int first(int groups, Predicate<String> condition) {
        return IntStream.range(0, groups)
                .filter(i -> condition.test("g" + i))
                .findFirst()
                .orElseThrow();
    }
}
