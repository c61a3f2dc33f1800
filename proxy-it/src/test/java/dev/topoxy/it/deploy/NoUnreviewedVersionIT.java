package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.ALLOW_SAFE;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static dev.topoxy.testkit.streams.DeployedApplication.tasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts harmful versions with the topics of the previous one, while its description is hard to come by. */
class NoUnreviewedVersionIT {

    private static final String CLASS = "group.streams.topology.description.class";

    @TempDir
    Path directory;

    @Test
    void beside_a_plugin_of_the_brokers_each_version_is_stored_and_the_next_is_reviewed_after_a_restart()
            throws IOException {
        KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
        DeployedApplication application = DeployedApplication.create(cluster, "beside-a-plugin", Map.of());
        try (ProxyProcess proxy = application.startProxy(directory.resolve("topoxy.yaml"), ALLOW_SAFE)) {
            try (StreamsApp first = application.start(proxy, NoUnreviewedVersionIT::counting)) {
                NativeTopology.awaitAvailable(cluster.bootstrap(), "beside-a-plugin");
                try (StreamsApp second = application.start(proxy, topics -> withStore(topics, "cache"))) {
                    awaitTasks(second);
                }
                assertThat(first.failure()).isEmpty();
            }
            proxy.restart();

            assertRejected(application, proxy, "returns");
            try (StreamsApp again = application.start(proxy, topics -> withStore(topics, "cache"))) {
                awaitTasks(again);
                try (StreamsApp third = application.startWithoutWaiting(proxy, topics -> withStore(topics, "buffer"))) {
                    assertThat(awaitFailure(third)).contains("cache");
                }
            }
            assertThat(NativeTopology.awaitAvailable(proxy.bootstrap(), "beside-a-plugin")
                            .topologyDescription()
                            .toString())
                    .as("the broker's answer, whose plugin has only asked the first version")
                    .contains("returns")
                    .doesNotContain("cache");
        }
    }

    @Test
    void a_version_that_has_bypassed_the_proxy_is_known_from_the_plugin_of_the_brokers() throws IOException {
        KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
        DeployedApplication application = DeployedApplication.create(cluster, "known-to-the-brokers", Map.of());
        try (StreamsApp unused = StreamsApp.start(application.setup().withTopology(NoUnreviewedVersionIT::counting))) {
            NativeTopology.awaitAvailable(cluster.bootstrap(), "known-to-the-brokers");
        }
        try (ProxyProcess proxy = application.startProxy(directory.resolve("topoxy.yaml"), ALLOW_SAFE)) {
            assertRejected(application, proxy, "returns");
            try (StreamsApp unchanged = application.start(proxy, NoUnreviewedVersionIT::counting)) {
                awaitTasks(unchanged);
            }
        }
    }

    @Test
    void an_empty_group_is_protected_while_the_store_is_unreachable_and_restarts_once_it_is_back() throws Exception {
        DeployedApplication application = create("store-unreachable");
        try (FaultyLink toStore = FaultyLink.between(
                        FreePorts.one(), application.cluster().broker().port(KafkaBroker.CLIENT));
                ProxyProcess proxy = application.startProxy(
                        directory.resolve("topoxy.yaml"),
                        ALLOW_SAFE,
                        "topology.description: {%s: kafka, plugin.config: {topic: unreachable-descriptions, fleet.topic: '', start.timeout.ms: 500, bootstrap.servers: '%s'}}"
                                .formatted(CLASS, toStore.address()))) {
            try (StreamsApp unused = application.start(proxy, NoUnreviewedVersionIT::counting)) {
                application.awaitDescription(proxy, "KSTREAM-AGGREGATE");
            }
            toStore.set(new FaultyLink.Lost());
            proxy.restart();

            try (StreamsApp harmful = application.startWithoutWaiting(proxy, NoUnreviewedVersionIT::reducing)) {
                // Longer than an instance waits for a store with the setting allow.
                await().during(Duration.ofSeconds(25)).until(() -> !harmful.hasReportedRunning());
                toStore.set(new FaultyLink.Clear());
                toStore.reset();
                assertThat(awaitFailure(harmful)).contains("returns");
            }
            try (StreamsApp unchanged = application.start(proxy, NoUnreviewedVersionIT::counting)) {
                awaitTasks(unchanged);
            }
        }
    }

    @Test
    void of_two_versions_that_start_at_the_same_time_and_do_not_fit_together_only_one_runs() throws IOException {
        DeployedApplication application = create("simultaneous");
        try (ProxyProcess proxy = application.startProxy(directory.resolve("topoxy.yaml"), ALLOW_SAFE);
                StreamsApp old = application.start(proxy, NoUnreviewedVersionIT::counting)) {
            application.awaitDescription(proxy, "KSTREAM-AGGREGATE");
            // Both instances wait for the proxy, and so reach it together.
            proxy.jvm().suspend();
            try (StreamsApp one = application.startWithoutWaiting(proxy, topics -> withStore(topics, "cache"));
                    StreamsApp other = application.startWithoutWaiting(proxy, topics -> withStore(topics, "buffer"))) {
                proxy.jvm().resume();

                await().atMost(Duration.ofSeconds(90))
                        .untilAsserted(() -> assertThat(Stream.of(one, other).map(NoUnreviewedVersionIT::outcome))
                                .doesNotContain("waits"));
                assertThat(Stream.of(one, other).map(NoUnreviewedVersionIT::outcome))
                        .containsExactlyInAnyOrder("runs", "rejected");
            }
            assertThat(old.failure()).isEmpty();
        }
    }

    @Test
    void a_new_store_gets_each_version_that_runs_so_that_the_next_one_can_be_reviewed() throws IOException {
        DeployedApplication application = create("new-store");
        Path store = directory.resolve("store");
        try (ProxyProcess proxy = application.startProxy(
                        directory.resolve("topoxy.yaml"), ALLOW_SAFE, ProxyConfigFile.fileStore(store));
                StreamsApp old = application.start(proxy, NoUnreviewedVersionIT::counting)) {
            application.awaitDescription(proxy, "KSTREAM-AGGREGATE");
            try (StreamsApp canary = application.start(proxy, topics -> withStore(topics, "cache"))) {
                awaitTasks(canary);
                proxy.stop();
                Files.move(store, directory.resolve("lost"));
                proxy.restart();

                try (StreamsApp next = application.startWithoutWaiting(proxy, topics -> withStore(topics, "buffer"))) {
                    assertThat(awaitFailure(next)).contains("cache");
                }
                assertThat(canary.failure()).isEmpty();
            }
            assertThat(old.failure()).isEmpty();
        }
    }

    @Test
    void a_description_above_the_size_limit_is_rejected_whether_or_not_the_proxy_decodes_it() throws IOException {
        DeployedApplication application = create("too-large");
        try (ProxyProcess proxy = application.startProxy(
                directory.resolve("topoxy.yaml"),
                ALLOW_SAFE,
                "topology.description: {%s: file, plugin.config: {directory: %s}, group.streams.topology.description.max.bytes: 100}"
                        .formatted(CLASS, directory.resolve("store")))) {
            assertRejected(application, proxy, "max.bytes");
            try (StreamsApp huge = application.startWithoutWaiting(proxy, NoUnreviewedVersionIT::withLongNames)) {
                assertThat(awaitFailure(huge)).contains("max.bytes");
            }
        }
    }

    @Test
    void the_state_of_a_deleted_group_is_not_handed_to_another_version() throws Exception {
        DeployedApplication application = create("deleted-with-state");
        try (ProxyProcess proxy = application.startProxy(directory.resolve("topoxy.yaml"), ALLOW_SAFE);
                Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            try (StreamsApp unused = application.start(proxy, NoUnreviewedVersionIT::counting)) {
                application.awaitDescription(proxy, "KSTREAM-AGGREGATE");
                var counted = new TopicPartition(
                        Topologies.returns(application.setup().topics()), 0);
                application.produce(counted);
                application.awaitCommit(counted, 1);
            }
            await().ignoreExceptions()
                    .untilAsserted(() -> admin.deleteStreamsGroups(List.of("deleted-with-state"))
                            .all()
                            .get());

            assertRejected(application, proxy, "records of an unknown version");
        }
    }

    private static DeployedApplication create(String name) {
        return DeployedApplication.create(
                DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION), name, Map.of());
    }

    private static void assertRejected(DeployedApplication application, ProxyProcess proxy, String reason) {
        try (StreamsApp harmful = application.startWithoutWaiting(proxy, NoUnreviewedVersionIT::reducing)) {
            await().atMost(Duration.ofSeconds(90)).until(() -> !outcome(harmful).equals("waits"));
            assertThat(harmful.failure().toString()).contains(reason);
            assertThat(harmful.hasReportedRunning()).isFalse();
        }
    }

    private static String outcome(StreamsApp instance) {
        if (instance.failure().isPresent()) {
            return "rejected";
        }
        return tasks(instance) > 0 ? "runs" : "waits";
    }

    private static Topology counting(Topologies.Topics topics) {
        return Versions.observingAndCounting(topics, () -> {});
    }

    private static Topology reducing(Topologies.Topics topics) {
        return Versions.observingAndReducing(topics, () -> {});
    }

    /** Adds a store without a changelog, which the broker does not notice. */
    private static Topology withStore(Topologies.Topics topics, String store) {
        return withProcessor(counting(topics), "remember")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                        Stores.inMemoryKeyValueStore(store), Serdes.String(), Serdes.String())
                                .withLoggingDisabled(),
                        "remember");
    }

    private static Topology withLongNames(Topologies.Topics topics) {
        Topology topology = counting(topics);
        for (int i = 0; i < 10; i++) {
            withProcessor(topology, i + "x".repeat(10_000));
        }
        return topology;
    }

    private static Topology withProcessor(Topology topology, String name) {
        return topology.addProcessor(name, Idle::new, "KSTREAM-SOURCE-0000000000");
    }

    private static final class Idle implements Processor<String, String, Void, Void> {

        @Override
        public void process(Record<String, String> record) {}
    }
}
