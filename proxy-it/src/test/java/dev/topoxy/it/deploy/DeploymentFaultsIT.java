package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Replaces four instances one by one under load, on a cluster of three brokers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeploymentFaultsIT {

    private static final int INSTANCES = 4;

    private final KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(DeployedApplication.BROKER_VERSION)
            .withNodes(0, 1, 2)
            .withProperty("group.streams.min.session.timeout.ms", "30000")
            .withProperty("group.streams.session.timeout.ms", "30000"));
    private final Path directory;
    private final List<StreamsApp> old = new ArrayList<>();
    private final List<StreamsApp> changed = new ArrayList<>();

    DeploymentFaultsIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopInstances() {
        old.forEach(StreamsApp::close);
        changed.forEach(StreamsApp::close);
        old.clear();
        changed.clear();
    }

    @AfterAll
    void stopCluster() {
        cluster.close();
    }

    @Test
    void the_contents_of_a_changelog_are_known_although_the_coordinator_lacks_most_of_its_partitions()
            throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "spread", Map.of());
        var partition = new TopicPartition("spread-returns-changelog", 0);
        try (Admin admin = cluster.admin();
                ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(10))) {
            var replicas = Map.of(0, List.of(0), 1, List.of(1), 2, List.of(2), 3, List.of(0));
            admin.createTopics(List.of(new NewTopic(partition.topic(), replicas)))
                    .all()
                    .get();
            application.produce(partition);
            try (StreamsApp refused = application.startWithoutWaiting(proxy, Topologies::ordersAndReturns)) {
                assertThat(DeployedApplication.awaitFailure(refused)).contains(partition.topic(), "To discard them");
            }

            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();

            try (StreamsApp started = application.start(proxy, Topologies::ordersAndReturns)) {
                DeployedApplication.awaitTasks(started);
            }
        }
    }

    @Test
    void each_record_is_counted_once_although_a_broker_the_proxy_and_an_old_instance_are_killed() throws Exception {
        Map<String, String> settings = Map.of("processing.guarantee", "exactly_once_v2");
        DeployedApplication application = DeployedApplication.create(cluster, "faults", settings);
        try (ProxyProcess proxy = application.startProxy(directory, Duration.ofMinutes(30));
                OrderLoad load = OrderLoad.start(application);
                StreamsAppProcess last = StreamsAppProcess.start(
                        KafkaArtifacts.V4_4,
                        proxy.bootstrap(),
                        application.setup().applicationId(),
                        settings,
                        directory.resolve("last.log"))) {
            for (int i = 1; i < INSTANCES; i++) {
                old.add(application.start(proxy, Topologies::orders));
            }
            load.awaitProgress();

            changed.add(application.start(proxy, Topologies::ordersAndReturns));
            old.get(0).close();
            proxy.kill9();
            proxy.restart();

            changed.add(application.start(proxy, Topologies::ordersAndReturns));
            old.get(1).close();
            KafkaBroker coordinator = coordinator(application);
            coordinator.kill9();
            load.awaitProgress();
            cluster.restart(coordinator);

            changed.add(application.start(proxy, Topologies::ordersAndReturns));
            old.get(2).close();
            changed.add(application.start(proxy, Topologies::ordersAndReturns));
            last.jvm().kill9();
            awaitEachCountedOnce(load);
        }
    }

    private void awaitEachCountedOnce(OrderLoad load) {
        changed.forEach(DeployedApplication::awaitTasks);
        load.awaitEachCountedOnce();
        assertThat(old).allSatisfy(each -> assertThat(each.failure()).isEmpty());
        assertThat(changed).allSatisfy(each -> assertThat(each.failure()).isEmpty());
        // Without the proxy, an instance cannot end its transaction, and outlives the timeout of its close.
        stopInstances();
    }

    private KafkaBroker coordinator(DeployedApplication application) throws Exception {
        String group = application.setup().applicationId();
        try (Admin admin = cluster.admin()) {
            return cluster.broker(Objects.requireNonNull(admin.describeStreamsGroups(List.of(group))
                            .all()
                            .get(30, TimeUnit.SECONDS)
                            .get(group))
                    .coordinator()
                    .id());
        }
    }
}
