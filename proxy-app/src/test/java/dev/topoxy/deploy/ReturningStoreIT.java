package dev.topoxy.deploy;

import static dev.topoxy.deploy.DeployedApplication.awaitFailure;
import static dev.topoxy.deploy.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.Topologies.Topics;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a count, rolls it back, and deploys it again, all with {@code allow-safe}. */
@Tag("long")
class ReturningStoreIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final DeployedApplication application = DeployedApplication.create(cluster, "returning", Map.of());
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    @Test
    void a_count_with_a_gap_is_rejected_and_starts_empty_once_its_changelog_is_deleted() throws Exception {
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
                deleteChangelog();
            }

            counts.clear();
            try (StreamsApp empty = application.start(proxy, this::counting)) {
                awaitTasks(empty);
                application.produce(0);
                await().untilAsserted(() -> assertThat(counts.values()).containsExactly(1L));
            }
        }
    }

    private void deleteChangelog() throws Exception {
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
