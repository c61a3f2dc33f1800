package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/**
 * Pushes descriptions above the size limit. They must be rejected without being buffered, and must not be requested
 * again.
 */
class MaxBytesIT {

    private static final int DEFAULT_LIMIT = 358_400;
    private static final int NINETY_MEGABYTES = 90_000_000;

    /** Allowed growth of the process for other reasons, such as compiled code. */
    private static final long FEW_MEGABYTES_IN_KB = 8 * 1024;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;

    @BeforeAll
    static void start() {
        cluster = FastHeartbeatBroker.prepared(SharedBrokers.of(KafkaArtifacts.V4_3));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        proxy = ProxyProcess.start(
                List.of("--bootstrap-servers", cluster.bootstrap(), "--listen", listen),
                ProxyProcess.SMALL_HEAP,
                listen,
                Workspace.target("logs").resolve("max-bytes-proxy.log"));
    }

    @AfterAll
    static void stop() {
        proxy.close();
    }

    @Test
    void a_description_at_the_size_limit_is_accepted_but_not_one_byte_more() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "at-the-limit", "member");
            member.join(FastHeartbeatBroker.INPUT);

            var above = member.push(ofBytes(DEFAULT_LIMIT + 1));
            var at = member.push(ofBytes(DEFAULT_LIMIT));

            assertThat(at.errorCode()).isZero();
            assertRejected(above, DEFAULT_LIMIT + 1);
        }
    }

    @Test
    void only_a_new_instance_is_asked_again_for_a_description_that_was_too_large() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember large = RawMember.of(client, "too-large", "member");
            RawMember small = RawMember.of(client, "small-enough", "member");
            boolean requestedFirst = large.join(FastHeartbeatBroker.INPUT).topologyDescriptionRequired();

            assertRejected(large.push(ofBytes(400_000)), 400_000);

            assertThat(requestedFirst).isTrue();
            assertThat(large.heartbeat().topologyDescriptionRequired()).isFalse();
            assertThat(small.join(FastHeartbeatBroker.INPUT).topologyDescriptionRequired())
                    .isTrue();
            assertThat(RawMember.of(client, "too-large", "second")
                            .join(FastHeartbeatBroker.INPUT)
                            .topologyDescriptionRequired())
                    .isTrue();
        }
    }

    @Test
    void a_push_of_90_megabytes_is_rejected_without_buffering_it() throws Exception {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "flood", "member");
            member.join(FastHeartbeatBroker.INPUT);
            TopologyDescription flood = ofBytes(NINETY_MEGABYTES);
            // This request warms up the JVM and the read buffers before the measurement.
            assertRejected(member.push(ofBytes(2_000_000)), 2_000_000);
            long before = OS.LINUX.isCurrentOs() ? proxy.jvm().rssKb() : 0;

            var rejection = member.push(flood);

            assertRejected(rejection, NINETY_MEGABYTES);
            assertThat(member.heartbeat().errorCode()).isZero();
            assertThat(member.heartbeat().topologyDescriptionRequired()).isFalse();
            assumeTrue(OS.LINUX.isCurrentOs(), "Only Linux shows the memory of a process in /proc");
            assertThat(proxy.jvm().rssKb() - before).isLessThan(FEW_MEGABYTES_IN_KB);
        }
    }

    @Test
    void a_description_below_the_limit_that_needs_too_much_heap_is_rejected_with_the_fix() throws Exception {
        List<TopologyDescriptionNode> nodes =
                IntStream.range(0, 25_000).mapToObj(i -> node("n" + i)).toList();
        TopologyDescription description = new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(nodes)));
        assertThat(size(description)).isLessThan(DEFAULT_LIMIT);
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "many-nodes", "member");
            member.join(FastHeartbeatBroker.INPUT);

            assertThat(member.push(description).errorMessage()).contains("with its heap", "Raise -Xmx");
            assertThat(member.heartbeat().topologyDescriptionRequired()).isFalse();
        }
    }

    @Test
    void a_limit_of_zero_disables_the_size_limit() throws Exception {
        try (ProxyProcess unlimited = ProxyProcess.inFrontOf(
                        cluster.bootstrap(),
                        Workspace.target("logs").resolve("unlimited-proxy.log"),
                        "--max-bytes",
                        "0");
                RawClient client = RawClient.connect(unlimited.bootstrap())) {
            RawMember member = RawMember.of(client, "unlimited", "member");
            member.join(FastHeartbeatBroker.INPUT);

            assertThat(member.push(ofBytes(1_000_000)).errorCode()).isZero();
        }
    }

    /**
     * Each element takes one byte in the request, but all of them would exceed the heap when decoded. Clients can send
     * such requests without a login.
     */
    @Test
    void a_request_with_many_empty_elements_is_rejected_before_it_is_decoded() throws Exception {
        var topology = new StreamsGroupHeartbeatRequestData.Topology()
                .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(Collections.nCopies(700_000, ""))));
        var bomb = new StreamsGroupHeartbeatRequestData()
                .setGroupId("bomb")
                .setMemberId("member")
                .setTopology(topology);
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            var response = client.call(bomb, 1).as(StreamsGroupHeartbeatResponseData.class);

            assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
            assertThat(RawMember.of(client, "after-the-bomb", "member")
                            .join(FastHeartbeatBroker.INPUT)
                            .errorCode())
                    .isZero();
        }
    }

    private static void assertRejected(StreamsGroupTopologyDescriptionUpdateResponseData response, int bytes) {
        assertThat(response.errorCode()).isEqualTo(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.code());
        assertThat(response.errorMessage())
                .contains(
                        Integer.toString(bytes),
                        Integer.toString(DEFAULT_LIMIT),
                        "group.streams.topology.description.max.bytes");
    }

    /** Returns a description with exactly this encoded size. */
    private static TopologyDescription ofBytes(int bytes) {
        int nameBytes = 30_000;
        String name = "n".repeat(nameBytes);
        List<TopologyDescriptionNode> nodes = IntStream.range(0, Math.max(1, bytes / (nameBytes + 100)))
                .mapToObj(i -> node(name))
                .toList();
        TopologyDescription description = new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(nodes)));
        // Longer names fill the remaining bytes. The length field of each name stays at three bytes.
        int missing = bytes - size(description);
        for (int i = 0; missing > 0; i++) {
            int more = Math.min(missing, 2_700);
            nodes.get(i).setName(name + "m".repeat(more));
            missing -= more;
        }
        assertThat(size(description)).isEqualTo(bytes);
        return description;
    }

    private static TopologyDescriptionNode node(String name) {
        return new TopologyDescriptionNode().setName(name).setNodeType((byte) 2);
    }

    private static int size(TopologyDescription description) {
        return description.size(new ObjectSerializationCache(), (short) 0);
    }
}
