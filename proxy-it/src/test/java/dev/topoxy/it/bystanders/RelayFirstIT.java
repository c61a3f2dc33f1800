package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sidecar whose clients arrive before its {@code kafka} store has loaded. The test decides when the store loads. */
class RelayFirstIT {

    private static final byte SOURCE = 1;
    private static final byte PROCESSOR = 2;

    @TempDir
    Path home;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String listen = freeListener();
    private final int admin = FreePorts.one();

    /** The only way of the store's clients to the broker. It swallows their requests until {@link #letStoreLoad}. */
    private FaultyLink toStore;

    @BeforeEach
    void holdStore() throws IOException {
        toStore = FaultyLink.between(FreePorts.one(), cluster.broker().port(KafkaBroker.CLIENT));
        toStore.set(new FaultyLink.Lost());
    }

    private void letStoreLoad() {
        toStore.set(new FaultyLink.Clear());
        toStore.reset();
    }

    @AfterEach
    void closeLink() throws IOException {
        toStore.close();
    }

    @Test
    void a_member_that_joins_before_the_store_has_loaded_is_observed_and_later_described() throws Exception {
        String group = "relay-first-joins";
        cluster.createTopics(1, group);
        var shown = new ShownApplication(admin, group);
        try (RunningProxy unused = sidecar(listen, admin, toStore.address(), "reject");
                RawClient client = RawClient.connect(listen)) {
            assertThat(shown.get("/startupz")).contains("started");
            assertThat(shown.get("/readyz")).contains("{\"condition\":\"store of main\",\"ok\":false");

            RawMember member = RawMember.of(client, group, "first");
            StreamsGroupHeartbeatResponseData joined = member.join(group);
            assertThat(joined.errorCode()).isZero();
            assertThat(joined.topologyDescriptionRequired()).isFalse();

            letStoreLoad();

            await(() -> {
                assertStored(member, group, "cache");
                assertThat(shown.details().path("rebalances").findValuesAsText("cause"))
                        .contains("joined");
            });
        }
    }

    @Test
    void an_unsafe_version_waits_for_the_store_and_is_then_rejected() throws Exception {
        String group = "relay-first-reviews";
        cluster.createTopics(1, group);
        String other = freeListener();
        try (RunningProxy ofRunning = sidecar(other, FreePorts.one(), cluster.bootstrap(), "reject");
                RawClient runningClient = RawClient.connect(other)) {
            RawMember running = RawMember.of(runningClient, group, "running");
            assertThat(running.join(group).errorCode()).isZero();
            await(() -> assertStored(running, group, "cache"));

            try (RunningProxy ofUnsafe = sidecar(listen, admin, toStore.address(), "allow-safe");
                    RawClient unsafeClient = RawClient.connect(listen)) {
                running.heartbeat();
                RawMember unsafe = RawMember.of(unsafeClient, group, "unsafe");
                assertThat(unsafe.join(group).topologyDescriptionRequired()).isTrue();
                unsafe.push(withStore(group, "renamed"));
                assertThat(heartbeat(unsafe, group, "renamed").errorCode()).isZero();
                assertThat(runningClient.describeGroup(group).members()).hasSize(1);

                letStoreLoad();

                await(() -> {
                    running.heartbeat();
                    assertThat(heartbeat(unsafe, group, "renamed").errorMessage())
                            .contains("cache");
                });
                assertThat(runningClient.describeGroup(group).members()).hasSize(1);
            }
        }
    }

    /** Starts a sidecar that would wait for an hour if it waited for its store. */
    private RunningProxy sidecar(String address, int adminPort, String storeBrokers, String changes) throws Exception {
        String config = """
                mode: sidecar
                admin.listen: 127.0.0.1:%d
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.timeout.ms: 4000
                      plugin.config:
                        bootstrap.servers: %s
                        topic: relay-first-topologies
                        fleet.topic: relay-first-fleet
                        fleet.partitions: 2
                        start.timeout.ms: 3600000
                """.formatted(adminPort, cluster.bootstrap(), address, changes, storeBrokers);
        return RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("sidecar.yaml", config));
    }

    private static String freeListener() {
        return "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    }

    private static void assertStored(RawMember member, String topic, String store) throws IOException {
        assertThat(heartbeat(member, topic, store).errorCode()).isZero();
        assertThat(String.valueOf(member.client().describeGroup(member.group()).topologyDescription()))
                .contains(store);
    }

    /** Sends a heartbeat, and pushes if the response asks for it. */
    private static StreamsGroupHeartbeatResponseData heartbeat(RawMember member, String topic, String store)
            throws IOException {
        StreamsGroupHeartbeatResponseData response = member.heartbeat();
        if (response.topologyDescriptionRequired()) {
            member.push(withStore(topic, store));
        }
        return response;
    }

    private static TopologyDescription withStore(String topic, String store) {
        List<TopologyDescriptionNode> nodes = List.of(
                new TopologyDescriptionNode()
                        .setName("source")
                        .setNodeType(SOURCE)
                        .setSourceTopics(List.of(topic))
                        .setSuccessors(List.of("lookup")),
                new TopologyDescriptionNode()
                        .setName("lookup")
                        .setNodeType(PROCESSOR)
                        .setStores(List.of(store)));
        return new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(nodes)));
    }

    private static void await(ThrowingRunnable assertions) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .untilAsserted(assertions);
    }
}
