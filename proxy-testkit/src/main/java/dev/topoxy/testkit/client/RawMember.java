package dev.topoxy.testkit.client;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;

/**
 * A member of a streams group that sends single heartbeats. Its topology has one subtopology that reads some topics.
 */
public final class RawMember {

    private static final int REBALANCE_TIMEOUT_MS = 60_000;

    private final RawClient client;
    private final String group;
    private final String id;
    private final int version;
    private int epoch;

    private RawMember(RawClient client, String group, String id, int version, int epoch) {
        this.client = client;
        this.group = group;
        this.id = id;
        this.version = version;
        this.epoch = epoch;
    }

    /** Creates a member that has not joined its group yet. Heartbeats and pushes use the given connection. */
    public static RawMember of(RawClient client, String group, String id) {
        return new RawMember(client, group, id, 1, 0);
    }

    /** Creates a member that sends heartbeats of v0, the only version that brokers before 4.4 support. */
    public static RawMember older(RawClient client, String group, String id) {
        return new RawMember(client, group, id, 0, 0);
    }

    /** Returns the same member on another connection, with heartbeats of v1. */
    public RawMember over(RawClient other) {
        return new RawMember(other, group, id, 1, epoch);
    }

    public StreamsGroupHeartbeatResponseData join(String... sourceTopics) throws IOException {
        client.send(joinRequest(sourceTopics), version);
        return readHeartbeat();
    }

    public StreamsGroupHeartbeatRequestData joinRequest(String... sourceTopics) {
        Topology topology = new Topology()
                .setEpoch(0)
                .setSubtopologies(
                        List.of(new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(sourceTopics))));
        return heartbeatRequest()
                .setEndpointInformationEpoch(-1)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setTopology(topology)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setProcessId("process-of-" + id)
                .setClientTags(List.of());
    }

    /** Sends the last heartbeat, with which the member leaves the group. */
    public StreamsGroupHeartbeatResponseData leave() throws IOException {
        return client.call(leaveRequest(), version).as(StreamsGroupHeartbeatResponseData.class);
    }

    public StreamsGroupHeartbeatRequestData leaveRequest() {
        return heartbeatRequest().setMemberEpoch(-1);
    }

    /** Sends a heartbeat without changes. */
    public StreamsGroupHeartbeatResponseData heartbeat() throws IOException {
        sendHeartbeat();
        return readHeartbeat();
    }

    /** Sends a heartbeat which confirms that the member has exactly these tasks. */
    public StreamsGroupHeartbeatResponseData confirm(List<Integer> partitions) throws IOException {
        TaskIds tasks = new TaskIds().setSubtopologyId("0").setPartitions(partitions);
        client.send(
                heartbeatRequest()
                        .setActiveTasks(partitions.isEmpty() ? List.of() : List.of(tasks))
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of()),
                version);
        return readHeartbeat();
    }

    /** Sends a heartbeat. {@link #readHeartbeat} reads its response. */
    public void sendHeartbeat() throws IOException {
        client.send(heartbeatRequest(), version);
    }

    public StreamsGroupHeartbeatResponseData readHeartbeat() throws IOException {
        StreamsGroupHeartbeatResponseData response = client.read().as(StreamsGroupHeartbeatResponseData.class);
        if (response.errorCode() == 0) {
            epoch = response.memberEpoch();
        }
        return response;
    }

    private StreamsGroupHeartbeatRequestData heartbeatRequest() {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch);
    }

    /** Pushes a description of a topology that reads {@code sourceTopics}; see {@link #describing}. */
    public StreamsGroupTopologyDescriptionUpdateResponseData push(String... sourceTopics) throws IOException {
        return push(describing(sourceTopics));
    }

    public StreamsGroupTopologyDescriptionUpdateResponseData push(TopologyDescription description) throws IOException {
        sendPush(description);
        return readPush();
    }

    /** Sends a push. {@link #readPush} reads its response. */
    public void sendPush(TopologyDescription description) throws IOException {
        client.send(pushRequest(description), 0);
    }

    public StreamsGroupTopologyDescriptionUpdateRequestData pushRequest(TopologyDescription description) {
        return new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setTopologyDescription(description);
    }

    public StreamsGroupTopologyDescriptionUpdateResponseData readPush() throws IOException {
        return client.read().as(StreamsGroupTopologyDescriptionUpdateResponseData.class);
    }

    /** Returns the description of a topology with a single source node, which reads these topics. */
    public static TopologyDescription describing(String... sourceTopics) {
        TopologyDescriptionNode source = new TopologyDescriptionNode()
                .setName("source")
                .setNodeType((byte) 1)
                .setSourceTopics(List.of(sourceTopics));
        return new TopologyDescription()
                .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                        .setSubtopologyId("0")
                        .setNodes(List.of(source))));
    }

    public String group() {
        return group;
    }

    public RawClient client() {
        return client;
    }
}
