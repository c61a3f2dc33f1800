package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.Topologies.Topics;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys stores that have old contents with {@code allow-safe}, and follows the advice of the rejection. */
class ReturningStoreIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    @Test
    void a_count_with_a_gap_is_rejected_and_starts_empty_once_its_changelog_is_deleted() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "returning", Map.of());
        try (ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(5))) {
            try (StreamsApp first = application.start(proxy, ReturningStoreIT::stateless)) {
                application.awaitDescription(proxy, "KSTREAM-FOREACH");
            }
            try (StreamsApp second = application.start(proxy, this::counting)) {
                application.awaitDescription(proxy, "count-orders");
                application.produce(0);
                application.produce(0);
                application.awaitCommit(0, 2);
            }
            try (StreamsApp rolledBack = application.start(proxy, ReturningStoreIT::stateless)) {
                application.awaitDescription(proxy, "KSTREAM-FOREACH");
                application.produce(0);
                application.awaitCommit(0, 3);
                try (StreamsApp again = application.startWithoutWaiting(proxy, this::counting)) {
                    assertThat(awaitFailure(again)).contains("counts may come back with a gap");
                }
                deleteChangelog(application);
            }

            counts.clear();
            try (StreamsApp empty = application.start(proxy, this::counting)) {
                awaitTasks(empty);
                application.produce(0);
                await().untilAsserted(() -> assertThat(counts.values()).containsExactly(1L));
            }
        }
    }

    @Test
    void a_global_table_with_another_topic_is_rejected_and_has_only_the_new_rows_under_a_new_name() throws Exception {
        DeployedApplication application = DeployedApplication.create(
                cluster,
                "moved-table",
                Map.of("state.dir", directory.resolve("state").toString()));
        String oldTopic = application.setup().topics().products();
        String newTopic = application.setup().topics().totals();
        application.produce(new TopicPartition(oldTopic, 0));
        application.produce(new TopicPartition(newTopic, 1));
        try (ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(5))) {
            try (StreamsApp first = application.start(proxy, withTable(oldTopic, "lookup"))) {
                application.awaitDescription(proxy, "lookup");
                assertThat(keys(first, "lookup")).containsExactly("customer-0");
            }
            try (StreamsApp mixed = application.startWithoutWaiting(proxy, withTable(newTopic, "lookup"))) {
                assertThat(awaitFailure(mixed)).contains("lookup may mix the rows of two topics");
            }
            try (StreamsApp renamed = application.start(proxy, withTable(newTopic, "lookup-v2"))) {
                awaitTasks(renamed);
                assertThat(keys(renamed, "lookup-v2")).containsExactly("customer-1");
            }
        }
    }

    private static Function<Topics, Topology> withTable(String topic, String store) {
        return topics -> {
            Consumed<String, String> text = Consumed.with(Serdes.String(), Serdes.String());
            StreamsBuilder builder = new StreamsBuilder();
            builder.globalTable(topic, text, Materialized.as(store));
            builder.stream(topics.orders(), text).foreach((customer, product) -> {});
            return builder.build();
        };
    }

    private static List<String> keys(StreamsApp instance, String store) {
        ReadOnlyKeyValueStore<String, String> table = instance.streams()
                .store(StoreQueryParameters.fromNameAndType(store, QueryableStoreTypes.keyValueStore()));
        List<String> keys = new ArrayList<>();
        try (KeyValueIterator<String, String> rows = table.all()) {
            rows.forEachRemaining(row -> keys.add(row.key));
        }
        return keys;
    }

    private void deleteChangelog(DeployedApplication application) throws Exception {
        String changelog = application.setup().applicationId() + "-counts-changelog";
        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of(changelog)).all().get();
            await().until(() -> !admin.listTopics().names().get().contains(changelog));
        }
    }

    private static Topology stateless(Topics topics) {
        return Versions.observing(topics, () -> {});
    }

    private Topology counting(Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Named.as("count-orders"), Materialized.as("counts"))
                .toStream()
                .foreach(counts::put, Named.as("report"));
        return builder.build();
    }
}
