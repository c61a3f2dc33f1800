package dev.topoxy.it.overload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends requests that use as much heap as possible to a proxy with a heap of 64 MB and no throttling. */
class HeapLimitsIT {

    private static final int LARGE = 350_000;
    private static final int LONGEST_ID = 32_000;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = FastHeartbeatBroker.prepared(SharedBrokers.of(KafkaArtifacts.V4_3));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        // With the smallest heap and a busy machine, reading a large description can take over the default of 10 s.
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            limits: {gc.pause.ms.per.minute: 0}
            clusters:
              - bootstrap.servers: %s
                listen: %s
                topology.description: {plugin.timeout.ms: 25000}
            """.formatted(cluster.bootstrap(), listen));
        proxy = ProxyProcess.withSmallHeap(
                config, listen, Workspace.target("logs").resolve("heap-limits-proxy.log"));
    }

    @AfterAll
    static void stop() {
        proxy.close();
    }

    @AfterEach
    void assertProxyWorks() throws Exception {
        assertThat(proxy.jvm().isAlive()).as(proxy.jvm().logTail()).isTrue();
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            assertThat(RawMember.of(client, "afterwards", "member")
                            .join(FastHeartbeatBroker.INPUT)
                            .errorCode())
                    .isZero();
        }
    }

    @Test
    void several_clients_can_describe_many_large_groups_concurrently() throws Exception {
        List<String> groups = IntStream.range(0, 12).mapToObj(i -> "large-" + i).toList();
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            for (String group : groups) {
                RawMember member = RawMember.of(client, group, "member");
                member.join(FastHeartbeatBroker.INPUT);
                assertThat(member.push(largeDescription(group)).errorCode()).isZero();
            }
        }
        inParallel(4, () -> {
            assertDescribed(groups);
            return null;
        });
    }

    /** The broker's response needs more than half of the memory for responses. */
    @Test
    void hundreds_of_groups_with_long_ids_can_be_described_at_once() throws Exception {
        String longId = "x".repeat(4_000);
        List<String> groups = IntStream.range(0, 200).mapToObj(i -> longId + i).toList();
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            for (String group : groups) {
                RawMember member = RawMember.of(client, group, "member");
                member.join(FastHeartbeatBroker.INPUT);
                assertThat(member.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            }
        }
        assertDescribed(groups);
    }

    private static void assertDescribed(List<String> groups) throws Exception {
        Map<String, Object> settings = Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, proxy.bootstrap());
        try (Admin admin = Admin.create(settings)) {
            Map<String, StreamsGroupDescription> described = admin.describeStreamsGroups(
                            groups, new DescribeStreamsGroupsOptions().includeTopologyDescription(true))
                    .all()
                    .get();
            assertThat(described).hasSize(groups.size());
            assertThat(described.values())
                    .allSatisfy(each -> assertThat(each.topologyDescription()).isPresent());
        }
    }

    @Test
    void thousands_of_members_with_long_ids_can_join() throws Exception {
        String longId = "x".repeat(LONGEST_ID);
        List<RawClient> open = new ArrayList<>();
        try {
            for (int connection = 0; connection < 300; connection++) {
                RawClient client = RawClient.connect(proxy.bootstrap());
                open.add(client);
                for (int i = 0; i < 6; i++) {
                    RawMember member = RawMember.of(client, "long-ids-" + connection, longId + i);
                    assertThat(member.join(FastHeartbeatBroker.INPUT).errorCode())
                            .isZero();
                }
            }
        } finally {
            for (RawClient client : open) {
                client.close();
            }
        }
    }

    /** Uses its own broker, because the request also needs much heap there. */
    @Test
    void one_request_can_look_up_the_coordinators_of_200000_groups() throws Exception {
        List<String> groups = IntStream.range(0, 200_000).mapToObj(i -> "g" + i).toList();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        try (KafkaCluster fresh = KafkaCluster.start(KafkaArtifacts.V4_3);
                ProxyProcess dedicatedProxy = ProxyProcess.start(
                        List.of("--bootstrap-servers", fresh.bootstrap(), "--listen", listen),
                        ProxyProcess.SMALL_HEAP,
                        listen,
                        Workspace.target("logs").resolve("coordinators-proxy.log"));
                RawClient client = RawClient.connect(dedicatedProxy.bootstrap())) {
            Coordinators.awaitReady(fresh);
            FindCoordinatorResponseData found = client.call(
                            new FindCoordinatorRequestData().setCoordinatorKeys(groups), 4)
                    .as(FindCoordinatorResponseData.class);

            String proxyHost = dedicatedProxy.bootstrap().replaceAll(":.*", "");
            assertThat(found.coordinators())
                    .hasSize(groups.size())
                    .allMatch(each -> each.host().equals(proxyHost));
        }
    }

    /** The estimated size of each of these requests is almost the entire budget for decoded requests. */
    @Test
    void costly_requests_of_unauthenticated_clients_do_not_delay_a_large_push() throws Exception {
        List<RawClient> open = new ArrayList<>();
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "beside-costly-requests", "member");
            member.join(FastHeartbeatBroker.INPUT);
            TopologyDescription large = largeDescription("the same again");
            for (int i = 0; i < 50; i++) {
                RawClient unauthenticated = RawClient.connect(proxy.bootstrap());
                open.add(unauthenticated);
                unauthenticated.send(new SaslAuthenticateRequestData().setAuthBytes(new byte[100_000]), 2);
                assertThat(member.push(large).errorCode()).isZero();
            }
        } finally {
            for (RawClient each : open) {
                each.close();
            }
        }
    }

    private static void inParallel(int count, Callable<?> task) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                running.add(threads.submit(task));
            }
            for (Future<?> each : running) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Returns a description with thousands of short names. Such descriptions use the most heap relative to their size,
     * and hardly compress.
     */
    private static TopologyDescription largeDescription(String seed) {
        Random random = new Random(seed.hashCode());
        List<TopologyDescriptionNode> nodes = new ArrayList<>();
        String next = name(random);
        for (int bytes = 0; bytes < LARGE; bytes += 48) {
            String name = next;
            next = name(random);
            nodes.add(new TopologyDescriptionNode()
                    .setName(name)
                    .setNodeType((byte) 2)
                    .setSuccessors(List.of(next)));
        }
        return new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(nodes)));
    }

    private static String name(Random random) {
        return "KSTREAM-%012x".formatted(random.nextLong() >>> 16);
    }
}
