package dev.topoxy.it.store;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/**
 * A member of a streams group that sends single requests through a proxy. It can reconnect after a restart of the
 * proxy.
 */
final class ReconnectingMember implements AutoCloseable {

    private static final byte SOURCE = 1;

    private final String proxy;
    private final String group;
    private final String memberId = Uuid.randomUuid().toString();
    private RawClient coordinator;
    private int epoch;

    ReconnectingMember(String proxy, String group) throws IOException {
        this.proxy = proxy;
        this.group = group;
        this.coordinator = toCoordinator();
    }

    /** Connects again, beginning with the bootstrap address of the proxy. */
    void reconnect() throws IOException {
        coordinator.close();
        coordinator = toCoordinator();
    }

    private RawClient toCoordinator() throws IOException {
        try (RawClient bootstrap = RawClient.connect(proxy)) {
            Coordinator found = Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .until(
                            () -> bootstrap
                                    .call(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)), 6)
                                    .as(FindCoordinatorResponseData.class)
                                    .coordinators()
                                    .get(0),
                            response -> response.errorCode() == 0);
            return RawClient.connect(found.host() + ":" + found.port());
        }
    }

    /**
     * Joins the group or sends a heartbeat. Returns whether a push is requested. Throws an exception if the request is
     * rejected, and joins at the next call.
     */
    boolean heartbeat() throws IOException {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setMemberEpoch(epoch)
                .setActiveTasks(epoch == 0 ? List.of() : null)
                .setStandbyTasks(epoch == 0 ? List.of() : null)
                .setWarmupTasks(epoch == 0 ? List.of() : null);
        if (epoch == 0) {
            request.setRebalanceTimeoutMs(60_000)
                    .setProcessId(memberId)
                    .setClientTags(List.of())
                    .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                            .setEpoch(0)
                            .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                    .setSubtopologyId("0")
                                    .setSourceTopics(List.of(group + "-input")))));
        }
        var response = coordinator.call(request, 1).as(StreamsGroupHeartbeatResponseData.class);
        if (response.errorCode() != 0) {
            epoch = 0;
            throw Errors.forCode(response.errorCode()).exception(response.errorMessage());
        }
        epoch = response.memberEpoch();
        return response.topologyDescriptionRequired();
    }

    /** Pushes a description with a single source of this name. */
    Errors push(String source) throws IOException {
        var node = new TopologyDescriptionNode()
                .setName(source)
                .setNodeType(SOURCE)
                .setSourceTopics(List.of(group + "-input"));
        var request = new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setTopologyEpoch(0)
                .setTopologyDescription(new TopologyDescription()
                        .setSubtopologies(List.of(new TopologyDescriptionSubtopology()
                                .setSubtopologyId("0")
                                .setNodes(List.of(node)))));
        return Errors.forCode(coordinator
                .call(request, 0)
                .as(StreamsGroupTopologyDescriptionUpdateResponseData.class)
                .errorCode());
    }

    /** Describes the group through the proxy of this member. */
    DescribedGroup described() throws IOException {
        return coordinator.describeGroup(group);
    }

    /** Returns the name of the source in the description, or an empty string if there is no description. */
    String describedSource() throws IOException {
        var description = described().topologyDescription();
        return description == null
                ? ""
                : description.subtopologies().get(0).nodes().get(0).name();
    }

    String id() {
        return memberId;
    }

    String group() {
        return group;
    }

    @Override
    public void close() throws IOException {
        coordinator.close();
    }
}
