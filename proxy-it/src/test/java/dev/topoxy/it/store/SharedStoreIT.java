package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Tests the topics of a {@code kafka} store that other clusters and other releases use as well. */
class SharedStoreIT {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    @TempDir
    Path directory;

    private StoreUnderTest open(String topic, String... settings) {
        return StoreUnderTest.open(cluster.bootstrap(), topic, patient(settings));
    }

    /** Opens the store of a cluster that does not have the topic. */
    private StoreUnderTest openOther(String topic) {
        return StoreUnderTest.open("", topic, patient("bootstrap.servers", cluster.bootstrap(), "cluster.id", "other"));
    }

    @Test
    void two_clusters_neither_overwrite_nor_delete_the_groups_of_each_other() throws Exception {
        try (StoreUnderTest one = open("shared-two", "partitions", "3");
                StoreUnderTest other = openOther("shared-two")) {
            one.push("g", FIRST, description("p", 3));
            one.push("h", FIRST, description("p", 3));
        }
        try (StoreUnderTest other = openOther("shared-two")) {
            other.push("g", SECOND, description("q", 3));
            other.push("g", SECOND, description("r", 3));
            other.delete("h");
        }
        try (StoreUnderTest one = open("shared-two")) {
            assertThat(one.get("h", FIRST)).isPresent();
            assertThat(one.get("g", FIRST)).contains(description("p", 3));
            assertThat(one.versions("g")).isEqualTo(1);
            one.delete("g");
        }
        try (StoreUnderTest other = openOther("shared-two")) {
            assertThat(other.get("g", SECOND)).contains(description("r", 3));
            assertThat(other.versions("g")).isEqualTo(2);
            assertThat(other.groups()).isEqualTo(1);
        }
    }

    @Test
    void a_store_whose_topic_is_elsewhere_follows_a_replaced_cluster_unless_its_id_is_configured() throws Exception {
        String topic = "shared-replaced";
        String[] elsewhere = patient("bootstrap.servers", cluster.bootstrap());
        try (StoreUnderTest running = StoreUnderTest.open("", topic, elsewhere);
                StoreUnderTest started = StoreUnderTest.open("", topic, elsewhere);
                StoreUnderTest configured = openOther(topic)) {
            running.clusterIdReported("other");
            running.push("g", FIRST, description("p", 3));

            List.of(running, started, configured).forEach(store -> store.clusterIdReported("replacement"));
            Awaitility.await().until(() -> !running.knows("g"));
            running.push("g", SECOND, description("q", 3));

            Awaitility.await().until(() -> started.get("g", SECOND).isPresent());
            configured.push("later", FIRST, description("p", 3));
            assertThat(configured.get("g", FIRST)).contains(description("p", 3));
        }
    }

    @Test
    void groups_of_an_earlier_release_go_to_the_cluster_whose_members_have_their_topology() throws Exception {
        String topic = "shared-upgrade";
        String stopped = document("stopped", List.of(description("old", 3)));
        try (StoreUnderTest one = open(topic);
                StoreUnderTest other = openOther(topic)) {
            produce(topic, "topology:running", document("running", List.of(description("old", 3))));
            produce(topic, "topology:stopped", stopped);
            Awaitility.await().until(() -> one.groups() == 2 && other.groups() == 2);

            assertThat(other.requestsPush("running", FIRST)).isFalse();
            Awaitility.await().until(() -> !one.knows("running"));
            one.push("running", SECOND, description("one", 3));
            other.push("running", FIRST, description("other", 3));
            assertThat(one.versions("running")).isEqualTo(1);
            assertThat(other.versions("running")).isEqualTo(2);

            assertThat(other.requestsPush("stopped", SECOND)).isTrue();
            other.delete("stopped");
            other.push("stopped", SECOND, description("other", 3));
            assertThat(one.get("stopped", FIRST)).contains(description("old", 3));
        }
        Map<String, String> records = compacted(topic);
        assertThat(records).containsEntry("topology:stopped", stopped);
        assertThat(records.get("topology:running")).contains("other-input", "old-input");
    }

    @Test
    void a_document_of_a_newer_format_survives_pushes_deletions_and_expiry() throws Exception {
        String topic = "shared-newer";
        String newer = "{\"format\":99,\"groupId\":\"g\"}";
        try (StoreUnderTest store = open(topic)) {
            store.push("g", FIRST, description("p", 3));
            produce(topic, "topology:g", newer);
        }
        try (StoreUnderTest store = open(topic, "expiry.ms", "1000")) {
            store.push("later", FIRST, description("p", 3));

            assertThatThrownBy(() -> store.push("g", SECOND, description("q", 3)))
                    .hasMessageContaining("A newer version of Topoxy has stored");
            assertThatThrownBy(() -> store.delete("g")).hasMessageContaining("Upgrade this proxy");
            Awaitility.await().until(() -> !store.knows("later"));
        }
        assertThat(compacted(topic)).containsEntry("topology:g", newer);
    }

    @Test
    void a_short_expiry_only_deletes_the_groups_of_its_own_proxy_and_logs_that() throws Exception {
        String topic = "shared-expiry";
        try (StoreUnderTest owner = open(topic)) {
            owner.push("theirs", FIRST, description("p", 3));
            produce(topic, "topology:of-earlier-release", document("of-earlier-release", List.of(description("p", 3))));
        }
        try (LogLines log = new LogLines(HistoryStore.class, Level.INFO);
                StoreUnderTest hasty = open(topic, "expiry.ms", "1000")) {
            for (String group : List.of("own", "own-after-more-sweeps")) {
                hasty.push(group, FIRST, description("p", 3));
                Awaitility.await().until(() -> !hasty.knows(group));
            }

            assertThat(hasty.get("theirs", FIRST)).isPresent();
            assertThat(hasty.get("of-earlier-release", FIRST)).isPresent();
            assertThat(log.warnings())
                    .anyMatch(line -> line.matches(".*Deleted .* group .own., .*expiry.ms is 1000.*"));
        }
    }

    @Test
    void a_heartbeat_gives_a_group_the_settings_of_its_proxy_and_any_proxy_then_expires_it() throws Exception {
        String topic = "shared-adopted";
        try (StoreUnderTest other = open(topic, "expiry.ms", "4000")) {
            produce(topic, "topology:g", document("g", List.of(description("p", 3))));
            try (StoreUnderTest owner = open(topic, "expiry.ms", "8000")) {
                Awaitility.await().until(() -> owner.isLoaded() && owner.knows("g"));
                assertThat(owner.requestsPush("g", FIRST)).isFalse();
                Awaitility.await().until(() -> compacted(topic).containsKey("seen:g"));
            }

            Awaitility.await().until(() -> !other.knows("g"));
        }
    }

    @Test
    void a_record_of_the_largest_size_that_a_release_allowed_is_served_whole_and_stays() throws Exception {
        String topic = "shared-large";
        List<StreamsGroupTopologyDescription> history = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            history.add(description("p".repeat(300) + i, 750));
        }
        String large = document("g", history);
        assertThat(large.length()).isBetween(7_000_000, 8 << 20);
        try (StoreUnderTest store = open(topic, "max.message.bytes", Integer.toString(8 << 20))) {
            produce(topic, "topology:g", large);
        }
        try (StoreUnderTest store = open(topic)) {
            assertThat(store.get("g", FIRST)).contains(history.get(0));
            assertThat(store.requestsPush("g", FIRST)).isFalse();
            assertThat(store.versions("g")).isEqualTo(10);
            assertThat(large.equals(compacted(topic).get("topology:g"))).isTrue();

            store.push("g", SECOND, description("p".repeat(300), 750));
            assertThat(store.versions("g")).isEqualTo(10);
        }
    }

    @Test
    void a_proxy_receives_the_messages_of_its_cluster_and_of_earlier_releases() throws Exception {
        Set<String> received = ConcurrentHashMap.newKeySet();
        Set<String> echoed = ConcurrentHashMap.newKeySet();
        try (FleetTransport other = fleet("other", echoed);
                FleetTransport one = fleet("one", received)) {
            Awaitility.await().until(() -> one.send("own", new byte[1]) && received.contains("own"));
            Awaitility.await().until(() -> other.send("foreign", new byte[1]) && echoed.contains("foreign"));
            produce("shared-fleet", "old", "message");

            Awaitility.await().until(() -> received.contains("old"));
            assertThat(received).containsOnly("own", "old");
        }
    }

    private FleetTransport fleet(String clusterId, Set<String> received) {
        var proxied = new ClusterIdentity(KafkaAccess.plain(""));
        proxied.learnId(clusterId);
        Map<String, String> config = Map.of("fleet.topic", "shared-fleet", "bootstrap.servers", cluster.bootstrap());
        return FleetTopic.open(config, proxied, false, Duration.ofSeconds(10), (group, message) -> received.add(group))
                .orElseThrow();
    }

    @Test
    void a_proxy_whose_topic_is_elsewhere_gets_the_cluster_id_from_the_brokers_or_through_a_client() throws Exception {
        KafkaCluster proxied =
                SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(BrokerSasl.withAdmin()));
        try (ProxyProcess open = proxy("open", proxied.bootstrap(KafkaBroker.INTERNAL));
                ProxyProcess secured = proxy("secured", proxied.bootstrap())) {
            awaitLog(open, "Topic shared-elsewhere has been read");
            awaitLog(secured, "To avoid this, set cluster.id in plugin.config.");

            Map<String, Object> login = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
            login.put("bootstrap.servers", secured.bootstrap());
            try (Admin admin = Admin.create(login)) {
                admin.listTopics().names().get();
            }
            awaitLog(secured, "Topic shared-elsewhere has been read");
        }
    }

    private ProxyProcess proxy(String name, String brokers) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve(name + ".yaml"), """
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: kafka
                          plugin.config: {topic: shared-elsewhere, bootstrap.servers: "%s", start.timeout.ms: 500}
                    """.formatted(brokers, listen, cluster.bootstrap()));
        return ProxyProcess.withConfig(config, listen, directory.resolve(name + ".log"));
    }

    private static void awaitLog(ProxyProcess proxy, String text) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(proxy.jvm().log()).content().contains(text));
    }

    /** Returns a document as earlier releases wrote it. */
    private static String document(String group, List<StreamsGroupTopologyDescription> history) {
        Instant now = Instant.now();
        List<DescriptionVersion> versions = history.stream()
                .map(description -> DescriptionVersion.pushed(StoreUnderTest.CLIENT, FIRST, description, now))
                .toList();
        return new String(GroupDocumentJson.write(new GroupDocument(group, now, versions)), StandardCharsets.UTF_8);
    }

    /** Writes a record without headers. */
    private void produce(String topic, String key, String value) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrap(), "max.request.size", 9 << 20);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }

    /** Returns the records that compaction keeps. */
    private Map<String, String> compacted(String topic) {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest");
        var partition = new TopicPartition(topic, 0);
        Map<String, String> records = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> records.put(record.key(), record.value()));
            }
        }
        return records;
    }
}
