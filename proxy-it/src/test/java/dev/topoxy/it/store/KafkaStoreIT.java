package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests the stores of several proxies on topics of one broker. */
class KafkaStoreIT {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    private StoreUnderTest open(String topic, String... settings) {
        return StoreUnderTest.open(cluster.bootstrap(), topic, patient(settings));
    }

    @Test
    void a_stored_description_is_available_at_other_proxies() throws Exception {
        try (StoreUnderTest one = open("store-fleet");
                StoreUnderTest other = open("store-fleet")) {
            one.push("warm-up", FIRST, description("w", 1));
            for (int i = 0; i < 20; i++) {
                String group = "g" + i;
                one.push(group, FIRST, description(group, 5));
                assertThat(one.get(group, FIRST)).contains(description(group, 5));
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> other.get(group, FIRST).isPresent());

                assertThat(other.get(group, FIRST)).contains(description(group, 5));
                assertThat(other.requestsPush(group, FIRST)).isFalse();
            }
            other.push("g0", SECOND, description("changed", 5));
            Awaitility.await().until(() -> one.get("g0", SECOND).isPresent());
            assertThat(one.get("g0", FIRST)).isEmpty();
            assertThat(one.versions("g0")).isEqualTo(2);

            other.delete("g1");
            Awaitility.await().until(() -> one.get("g1", FIRST).isEmpty());
        }
    }

    @Test
    void a_restarted_proxy_has_all_stored_descriptions_but_no_deleted_ones() throws Exception {
        try (StoreUnderTest before = open("store-restart", "partitions", "3")) {
            for (String group : List.of("plain", "../../x", "grüße 温度", "a:b\n", "gone")) {
                before.push(group, FIRST, description("p", 3));
            }
            before.push("plain", SECOND, description("q", 3));
            before.delete("gone");
        }
        try (StoreUnderTest after = open("store-restart")) {
            assertThat(after.get("plain", SECOND)).contains(description("q", 3));
            assertThat(after.versions("plain")).isEqualTo(2);
            assertThat(after.get("../../x", FIRST)).contains(description("p", 3));
            assertThat(after.get("grüße 温度", FIRST)).isPresent();
            assertThat(after.get("a:b\n", FIRST)).isPresent();
            assertThat(after.get("gone", FIRST)).isEmpty();
            assertThat(after.groups()).isEqualTo(4);
        }
    }

    @Test
    void a_long_fetch_wait_delays_neither_the_start_with_empty_partitions_nor_new_descriptions() throws Exception {
        String[] settings = {"partitions", "8", "consumer.fetch.max.wait.ms", "600000"};
        try (StoreUnderTest one = open("store-waits", settings)) {
            for (String group : List.of("a", "b", "c")) {
                one.push(group, FIRST, description("p", 3));
            }
            try (StoreUnderTest other = open("store-waits", settings)) {
                assertThat(other.get("a", FIRST)).isPresent();
                assertThat(other.groups()).isEqualTo(3);

                one.push("new", FIRST, description("p", 3));
                Awaitility.await().until(() -> other.knows("new"));
            }
        }
    }

    @Test
    void damaged_unrelated_and_newer_records_do_not_affect_other_records() throws Exception {
        try (StoreUnderTest store = open("store-damaged")) {
            store.push("good", FIRST, description("p", 3));
            produce("store-damaged", "topology:newer", "{\"format\":99,\"unheard\":\"of\"}");
            produce("store-damaged", "topology:good", "{\"format\":1,\"groupId\":\"good\",\"vers");
            produce("store-damaged", "topology:bad", "no JSON");
            produce("store-damaged", "seen:good", "no time");
            produce("store-damaged", "something else", "x");
            store.push("after", FIRST, description("p", 3));
            assertThat(store.get("good", FIRST)).isPresent();
        }
        try (StoreUnderTest store = open("store-damaged")) {
            assertThat(store.get("after", FIRST)).isPresent();
            assertThat(store.get("good", FIRST)).isPresent();
            assertThat(store.groups()).isEqualTo(2);
        }
    }

    @Test
    void a_description_above_the_message_size_of_the_topic_is_rejected_with_an_explanation() throws Exception {
        create("store-small", Map.of("cleanup.policy", "compact", "max.message.bytes", "20000"));
        try (StoreUnderTest store = open("store-small")) {
            assertThatThrownBy(() -> store.push("large", FIRST, description("p", 500)))
                    .hasCauseInstanceOf(TopologyDescriptionTooLargeException.class)
                    .hasMessageMatching(
                            ".*takes \\d{5} bytes in the store, more than max.message.bytes \\(20000\\) of topic"
                                    + " store-small allows.*");
            assertThat(store.knows("large")).isFalse();
            store.push("small", FIRST, description("p", 5));
            assertThat(store.get("small", FIRST)).isPresent();
        }
    }

    @Test
    void a_description_above_the_message_size_of_the_topic_leaves_the_history_unchanged() throws Exception {
        create("store-kept", Map.of("cleanup.policy", "compact", "max.message.bytes", "20000"));
        List<String> history;
        try (StoreUnderTest store = open("store-kept")) {
            store.push("g", FIRST, description("p", 3));
            store.push("g", SECOND, description("q", 3));
            history = store.history("g");
            assertThat(history).hasSize(2);

            assertThatThrownBy(() -> store.push("g", new Uuid(3, 3), description("r", 500)))
                    .hasCauseInstanceOf(TopologyDescriptionTooLargeException.class);
            assertThat(store.history("g")).isEqualTo(history);
            assertThat(store.get("g", SECOND)).contains(description("q", 3));
        }
        try (StoreUnderTest restarted = open("store-kept")) {
            assertThat(restarted.get("g", SECOND)).contains(description("q", 3));
            assertThat(restarted.history("g")).isEqualTo(history);
        }
    }

    @Test
    void concurrent_descriptions_are_in_the_history_of_all_proxies() throws Exception {
        int groups = 20;
        try (StoreUnderTest one = open("store-at-once");
                StoreUnderTest other = open("store-at-once")) {
            one.push("warm-up", FIRST, description("w", 1));
            other.push("warm-up", FIRST, description("w", 1));
            List<CompletableFuture<?>> pushes = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                pushes.add(one.pushAsync("g" + i, FIRST, description("p", 3)));
                pushes.add(other.pushAsync("g" + i, SECOND, description("q", 3)));
            }
            CompletableFuture.allOf(pushes.toArray(CompletableFuture<?>[]::new)).get(30, TimeUnit.SECONDS);
            // A new proxy only has the information from the records.
            Awaitility.await().untilAsserted(() -> {
                try (StoreUnderTest fresh = open("store-at-once")) {
                    assertThat(fresh.get("warm-up", FIRST)).isPresent();
                    for (int i = 0; i < groups; i++) {
                        String group = "g" + i;
                        assertThat(fresh.versions(group)).isEqualTo(2);
                        assertThat(one.history(group)).isEqualTo(fresh.history(group));
                        assertThat(other.history(group)).isEqualTo(fresh.history(group));
                    }
                }
            });
        }
    }

    @Test
    void the_oldest_versions_are_removed_if_a_history_exceeds_the_message_size_of_the_topic() throws Exception {
        create("store-short", Map.of("cleanup.policy", "compact", "max.message.bytes", "20000"));
        try (StoreUnderTest store = open("store-short")) {
            for (int i = 1; i <= 6; i++) {
                store.push("g", new Uuid(i, i), description("p" + i, 60));
            }
            assertThat(store.get("g", new Uuid(6, 6))).contains(description("p6", 60));
            assertThat(store.versions("g")).isBetween(2, 5);
        }
    }

    @Test
    void rejected_versions_survive_a_restart_and_only_get_the_room_that_others_leave() throws Exception {
        create("store-rejected", Map.of("cleanup.policy", "compact", "max.message.bytes", "20000"));
        try (StoreUnderTest store = open("store-rejected")) {
            store.push("g", FIRST, description("p", 3));
            store.push("g", SECOND, description("q", 3));
            store.reject("g", description("r", 80), "fits");
            store.reject("g", description("s", 500), "too large");
            assertThat(store.rejections("g")).containsExactly("fits");
        }
        try (StoreUnderTest restarted = open("store-rejected")) {
            assertThat(restarted.get("g", SECOND)).contains(description("q", 3));
            assertThat(restarted.rejections("g")).containsExactly("fits");
            restarted.push("g", new Uuid(3, 3), description("t", 100));
            assertThat(restarted.versions("g")).isEqualTo(3);
            assertThat(restarted.rejections("g")).isEmpty();
        }
    }

    @Test
    void a_deleted_topic_is_created_again_and_filled_by_applications() throws Exception {
        try (StoreUnderTest one = open("store-deleted");
                StoreUnderTest other = open("store-deleted")) {
            for (int i = 0; i < 5; i++) {
                one.push("g" + i, FIRST, description("p", 3));
            }
            Awaitility.await().until(() -> other.get("g4", FIRST).isPresent());
            try (Admin admin = cluster.admin()) {
                admin.deleteTopics(List.of("store-deleted")).all().get(30, TimeUnit.SECONDS);
            }
            Awaitility.await().until(() -> one.requestsPush("g0", FIRST));
            Awaitility.await().until(() -> other.requestsPush("g1", FIRST));
            Awaitility.await().untilAsserted(() -> assertThat(one.groups()).isZero());

            Awaitility.await().ignoreExceptions().untilAsserted(() -> one.push("g0", FIRST, description("p", 3)));
            Awaitility.await().until(() -> other.get("g0", FIRST).isPresent());
            assertThat(other.groups()).isEqualTo(1);
        }
    }

    @Test
    void a_topic_created_by_the_store_accepts_a_description_of_several_megabytes() throws Exception {
        try (StoreUnderTest store = open("store-large")) {
            store.push("large", FIRST, description("p".repeat(300), 2_500));
            assertThat(store.get("large", FIRST)).contains(description("p".repeat(300), 2_500));
        }
    }

    @Test
    void a_topic_without_compaction_is_rejected() throws Exception {
        create("store-uncompacted", Map.of("cleanup.policy", "delete"));
        assertThatThrownBy(() -> open("store-uncompacted"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(
                        "topic store-uncompacted has cleanup.policy=delete, but needs compact: change it");
    }

    @Test
    void partitions_that_are_added_to_the_topic_are_read() throws Exception {
        String quick = "client.metadata.max.age.ms";
        try (StoreUnderTest one = open("store-grows", quick, "500");
                StoreUnderTest other = open("store-grows", quick, "500")) {
            one.push("before", FIRST, description("p", 3));
            try (Admin admin = cluster.admin()) {
                admin.createPartitions(Map.of("store-grows", NewPartitions.increaseTo(8)))
                        .all()
                        .get(30, TimeUnit.SECONDS);
            }
            Awaitility.await().untilAsserted(() -> {
                for (int i = 0; i < 16; i++) {
                    one.push("g" + i, FIRST, description("p", 3));
                }
                for (int i = 0; i < 16; i++) {
                    assertThat(other.get("g" + i, FIRST)).isPresent();
                }
            });
            one.push("before", SECOND, description("q", 3));
            one.delete("g3");
        }
        try (StoreUnderTest after = open("store-grows")) {
            assertThat(after.get("before", SECOND)).contains(description("q", 3));
            assertThat(after.get("g3", FIRST)).isEmpty();
            assertThat(after.groups()).isEqualTo(16);
        }
    }

    @Test
    void a_group_that_is_active_at_another_proxy_does_not_expire() throws Exception {
        String[] shortExpiry = {"expiry.ms", "6000"};
        try (StoreUnderTest one = open("store-expiry", shortExpiry);
                StoreUnderTest other = open("store-expiry", shortExpiry)) {
            // The first push waits for the store to start, and that time counts towards the expiry.
            one.push("dead", FIRST, description("p", 3));
            one.push("alive", FIRST, description("p", 3));
            Awaitility.await().until(() -> !one.requestsPush("alive", FIRST) && other.knows("alive"));
            Awaitility.await().pollInterval(Duration.ofMillis(200)).until(() -> {
                assertThat(one.requestsPush("alive", FIRST)).isFalse();
                assertThat(other.get("alive", FIRST)).isPresent();
                return other.get("dead", FIRST).isEmpty();
            });
            Awaitility.await()
                    .during(Duration.ofSeconds(8))
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> !one.requestsPush("alive", FIRST)
                            && other.get("alive", FIRST).isPresent());
        }
    }

    @Test
    void five_hundred_groups_are_loaded_at_the_start() throws Exception {
        try (StoreUnderTest store = open("store-many")) {
            for (int from = 0; from < 500; from += 50) {
                CompletableFuture<?>[] pushes = IntStream.range(from, from + 50)
                        .mapToObj(i -> store.pushAsync("g" + i, FIRST, description("processor-" + i, 50)))
                        .toArray(CompletableFuture<?>[]::new);
                CompletableFuture.allOf(pushes).get(60, TimeUnit.SECONDS);
            }
        }
        try (StoreUnderTest store = open("store-many")) {
            assertThat(store.get("g499", FIRST)).isPresent();
            assertThat(store.groups()).isEqualTo(500);
        }
    }

    private void create(String topic, Map<String, String> configs) {
        try (Admin admin = cluster.admin()) {
            NewTopics.create(
                    admin, List.of(new NewTopic(topic, Optional.of(1), Optional.<Short>empty()).configs(configs)));
        }
    }

    private void produce(String topic, String key, String value) throws InterruptedException, ExecutionException {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }
}
