package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which topology a group has after changes that the proxy did not see. */
class CurrentTopologyIT {

    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;

    @BeforeAll
    static void start() {
        cluster = FastHeartbeatBroker.prepared(SharedBrokers.of(KafkaArtifacts.V4_3));
        proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(), Workspace.target("logs").resolve("current-topology-proxy.log"));
    }

    @AfterAll
    static void stop() {
        proxy.close();
    }

    @Test
    void a_restarted_proxy_requests_the_description_from_a_running_application() {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), "survives-restart");
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        try (StreamsApp app = StreamsApp.start(setup)) {
            var before = NativeTopology.awaitAvailable(proxy.bootstrap(), setup.applicationId());

            proxy.restart();
            var after = NativeTopology.awaitAvailable(proxy.bootstrap(), setup.applicationId());

            assertThat(after.topologyDescription()).isEqualTo(before.topologyDescription());
            assertThat(app.failure()).isEmpty();
        }
    }

    @Test
    void the_description_of_an_aborted_canary_is_not_served_for_a_stable_version_that_bypasses_the_proxy() {
        String group = "aborted-canary";
        StreamsApp.Setup stable = StreamsApp.Setup.of(cluster.bootstrap(), group);
        cluster.createTopics(2, stable.topics().all().toArray(String[]::new));
        StreamsApp.Setup canary = StreamsApp.Setup.of(proxy.bootstrap(), group)
                .withTopology(topics -> stable.topology()
                        .apply(topics)
                        .addSink(
                                "audit", topics.products(), new StringSerializer(), new StringSerializer(), "as-text"));
        try (StreamsApp running = StreamsApp.start(stable);
                Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            await().until(() -> NativeTopology.describe(admin, group).members().stream()
                    .anyMatch(member -> !member.assignment().activeTasks().isEmpty()));
            try (StreamsApp unused = StreamsApp.start(canary)) {
                assertThat(NativeTopology.awaitAvailable(proxy.bootstrap(), group)
                                .topologyDescription()
                                .toString())
                        .contains("audit");
            }

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(
                                    NativeTopology.describe(admin, group).topologyDescriptionStatus())
                            .isEqualTo(StreamsGroupTopologyDescriptionStatus.NOT_STORED));
            assertThat(running.failure()).isEmpty();
        }
    }

    /**
     * Deletes and creates a group directly at the broker.
     *
     * @param describedFirst whether a client describes the group before the first heartbeat through the proxy
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_group_recreated_without_the_proxy_does_not_get_the_old_description(boolean describedFirst) throws Exception {
        String group = "recreated-" + describedFirst;
        try (RawClient client = RawClient.connect(proxy.bootstrap());
                RawClient direct = RawClient.connect(cluster.bootstrap())) {
            RawMember old = RawMember.of(client, group, "old");
            old.join(FastHeartbeatBroker.INPUT);
            assertThat(old.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            assertThat(client.describeGroup(group).topologyDescriptionStatus()).isEqualTo(AVAILABLE);
            deleteDirectly(old);

            RawMember recreated = RawMember.older(direct, group, "new");
            assertThat(recreated.join(FastHeartbeatBroker.OTHER_INPUT).errorCode())
                    .isZero();
            if (describedFirst) {
                assertThat(client.describeGroup(group).topologyDescriptionStatus())
                        .isEqualTo(NOT_STORED);
            }
            RawMember throughProxy = recreated.over(client);
            boolean requestedImmediately = throughProxy.heartbeat().topologyDescriptionRequired();
            DescribedGroup described = client.describeGroup(group);

            assertThat(described.topologyDescriptionStatus()).isEqualTo(NOT_STORED);
            assertThat(requestedImmediately || throughProxy.heartbeat().topologyDescriptionRequired())
                    .isTrue();
            assertThat(throughProxy.push(FastHeartbeatBroker.OTHER_INPUT).errorCode())
                    .isZero();
            DescribedGroup after = client.describeGroup(group);
            assertThat(after.topologyDescriptionStatus()).isEqualTo(AVAILABLE);
            assertThat(after.topologyDescription().toString())
                    .contains(FastHeartbeatBroker.OTHER_INPUT)
                    .doesNotContain("'" + FastHeartbeatBroker.INPUT + "'", "[" + FastHeartbeatBroker.INPUT + "]");
        }
    }

    /** Older clients cannot push a description that would replace the old one. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void a_group_recreated_with_the_same_topics_has_no_description(
            boolean olderClient, boolean proxyRestarts, @TempDir Path directory) throws Exception {
        String group = "created-again-" + olderClient + proxyRestarts;
        Map<String, String> fileStore = Map.of(
                "group.streams.topology.description.class",
                "file",
                "plugin.config",
                "{directory: " + directory.resolve("store") + "}");
        try (ProxyProcess storing = withStore(fileStore, directory)) {
            try (RawClient client = RawClient.connect(storing.bootstrap())) {
                RawMember old = RawMember.of(client, group, "old");
                old.join(FastHeartbeatBroker.INPUT);
                assertThat(old.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
                assertThat(client.describeGroup(group).topologyDescriptionStatus())
                        .isEqualTo(AVAILABLE);
                deleteDirectly(old);
            }
            if (proxyRestarts) {
                storing.restart();
            }
            try (RawClient client = RawClient.connect(storing.bootstrap())) {
                RawMember first =
                        olderClient ? RawMember.older(client, group, "first") : RawMember.of(client, group, "first");
                assertThat(first.join(FastHeartbeatBroker.INPUT).errorCode()).isZero();
                assertThat(client.describeGroup(group).topologyDescriptionStatus())
                        .isEqualTo(NOT_STORED);

                RawMember newer = RawMember.of(client, group, "newer");
                newer.join(FastHeartbeatBroker.INPUT);
                assertThat(newer.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
                assertThat(client.describeGroup(group).topologyDescriptionStatus())
                        .isEqualTo(AVAILABLE);
            }
        }
    }

    @Test
    void a_group_recreated_through_one_proxy_has_no_description_at_other_proxies(@TempDir Path directory)
            throws Exception {
        String group = "created-again-in-a-fleet";
        Map<String, String> shared = Map.of("group.streams.topology.description.class", "kafka");
        try (ProxyProcess one = withStore(shared, directory);
                ProxyProcess other = withStore(shared, directory);
                RawClient toOne = RawClient.connect(one.bootstrap());
                RawClient toOther = RawClient.connect(other.bootstrap())) {
            RawMember old = RawMember.of(toOne, group, "old");
            old.join(FastHeartbeatBroker.INPUT);
            assertThat(old.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            Awaitility.await().until(() -> toOther.describeGroup(group).topologyDescriptionStatus() == AVAILABLE);
            deleteDirectly(old);

            assertThat(RawMember.older(toOther, group, "first")
                            .join(FastHeartbeatBroker.INPUT)
                            .errorCode())
                    .isZero();

            assertThat(toOther.describeGroup(group).topologyDescriptionStatus()).isEqualTo(NOT_STORED);
            Awaitility.await().until(() -> toOne.describeGroup(group).topologyDescriptionStatus() == NOT_STORED);
        }
    }

    private static ProxyProcess withStore(Map<String, String> settings, Path directory) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = ProxyConfigFile.write(directory, "main", cluster.bootstrap(), listen, settings);
        return ProxyProcess.withConfig(config, listen, directory.resolve("proxy-" + listen.hashCode() + ".log"));
    }

    @Test
    void a_push_is_requested_at_the_first_join_of_a_recreated_group() throws Exception {
        String group = "recreated-through-the-proxy";
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember old = RawMember.of(client, group, "old");
            old.join(FastHeartbeatBroker.INPUT);
            assertThat(old.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            deleteDirectly(old);

            RawMember recreated = RawMember.of(client, group, "new");

            assertThat(recreated.join(FastHeartbeatBroker.OTHER_INPUT).topologyDescriptionRequired())
                    .isTrue();
            assertThat(client.describeGroup(group).topologyDescriptionStatus()).isEqualTo(NOT_STORED);
            assertThat(recreated.push(FastHeartbeatBroker.OTHER_INPUT).errorCode())
                    .isZero();
            assertThat(client.describeGroup(group).topologyDescriptionStatus()).isEqualTo(AVAILABLE);
        }
    }

    @Test
    void a_group_that_returns_from_the_classic_protocol_keeps_its_description() throws Exception {
        String group = "classic-for-a-while";
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember old = RawMember.of(client, group, "old");
            old.join(FastHeartbeatBroker.INPUT);
            assertThat(old.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            old.leave();
            try (KafkaConsumer<String, String> classic = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", group, "group.protocol", "classic"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                classic.subscribe(List.of(FastHeartbeatBroker.INPUT));
                Awaitility.await().until(() -> {
                    classic.poll(Duration.ofMillis(100));
                    return !classic.assignment().isEmpty();
                });
            }

            RawMember returned = RawMember.of(client, group, "returned");
            assertThat(returned.join(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            assertThat(client.describeGroup(group).topologyDescriptionStatus()).isEqualTo(AVAILABLE);
        }
    }

    @Test
    void all_proxies_compute_the_same_id_for_a_topology() throws Exception {
        try (RecordingPluginProxy first = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of());
                RecordingPluginProxy second = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of());
                RawClient toFirst = RawClient.connect(first.bootstrap());
                RawClient toSecond = RawClient.connect(second.bootstrap())) {
            RawMember member = RawMember.of(toFirst, "of-two-proxies", "member");
            member.join(FastHeartbeatBroker.INPUT);
            member.over(toSecond).heartbeat();
            toSecond.describeGroup("of-two-proxies");
            toFirst.describeGroup("of-two-proxies");

            assertThat(List.of(id(first, "requires"), id(first, "get"), id(second, "requires"), id(second, "get")))
                    .containsOnly(id(first, "requires"));
        }
    }

    private static String id(RecordingPluginProxy proxy, String call) {
        return proxy.record(call, "of-two-proxies").get(0).split(" ", -1)[2];
    }

    private static void deleteDirectly(RawMember last) throws Exception {
        assertThat(last.leave().errorCode()).isZero();
        try (Admin admin = cluster.admin()) {
            Awaitility.await()
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.deleteStreamsGroups(List.of(last.group()))
                            .all()
                            .get());
        }
    }
}
