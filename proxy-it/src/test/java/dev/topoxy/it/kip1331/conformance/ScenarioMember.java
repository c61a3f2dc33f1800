package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * A member of a streams group that sends the requests of a scenario, and keeps its epoch and tasks as a client does.
 */
final class ScenarioMember {

    private final ScenarioRun run;
    private final RawClient client;
    private final String group;
    private final String id;
    private final int version;
    private int epoch;

    private ScenarioMember(ScenarioRun run, RawClient client, String group, String id, int version) {
        this.run = run;
        this.client = client;
        this.group = group;
        this.id = id;
        this.version = version;
    }

    /** Creates a member on the connection of the scenario, with heartbeats of v1. */
    static ScenarioMember of(ScenarioRun run, String group) {
        return of(run, group, "member-a", 1);
    }

    static ScenarioMember of(ScenarioRun run, String group, String id, int version) {
        return new ScenarioMember(run, run.client(), group, id, version);
    }

    /** Creates a member on a separate connection, like a member in another process. */
    static ScenarioMember over(RawClient client, ScenarioRun run, String group, String id, int version) {
        return new ScenarioMember(run, client, group, id, version);
    }

    String id() {
        return id;
    }

    /** Joins the group with topology epoch 0. */
    StreamsGroupHeartbeatResponseData join() throws IOException {
        return send(Requests.join(group, id));
    }

    /** Joins the group and checks that there is no error. */
    ScenarioMember joined() throws IOException {
        run.expect(Errors.NONE.code(), join().errorCode());
        return this;
    }

    StreamsGroupHeartbeatResponseData heartbeat() throws IOException {
        return send(Requests.heartbeat(group, id, epoch));
    }

    /** Sends a heartbeat that is not recorded. Use it while waiting for a condition. */
    StreamsGroupHeartbeatResponseData unrecordedHeartbeat() throws IOException {
        return client.call(Requests.heartbeat(group, id, epoch), version).as(StreamsGroupHeartbeatResponseData.class);
    }

    /** Sends the last heartbeat. The epoch is -1 to leave the group, or -2 for a static member that will return. */
    StreamsGroupHeartbeatResponseData leave(int memberEpoch) throws IOException {
        return send(Requests.heartbeat(group, id, memberEpoch));
    }

    StreamsGroupHeartbeatResponseData leave() throws IOException {
        return leave(-1);
    }

    /** Sends a heartbeat and keeps the epoch and tasks from the response. */
    StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) throws IOException {
        StreamsGroupHeartbeatResponseData response =
                run.call(client, request, version, StreamsGroupHeartbeatResponseData.class);
        if (response.errorCode() == Errors.NONE.code()) {
            epoch = response.memberEpoch();
        }
        return response;
    }

    /** Confirms the assignment of both tasks of the input topic. */
    StreamsGroupHeartbeatResponseData ownBothTasks() throws IOException {
        return ownBothTasks(List.of());
    }

    /** Confirms the assignment of both tasks, and sends warm-up tasks. */
    StreamsGroupHeartbeatResponseData ownBothTasks(List<TaskIds> warmupTasks) throws IOException {
        TaskIds both = new TaskIds().setSubtopologyId("0").setPartitions(List.of(0, 1));
        return send(Requests.heartbeat(group, id, epoch)
                .setActiveTasks(List.of(both))
                .setStandbyTasks(List.of())
                .setWarmupTasks(warmupTasks));
    }

    StreamsGroupTopologyDescriptionUpdateResponseData push(TopologyDescription description) throws IOException {
        return push(0, description);
    }

    StreamsGroupTopologyDescriptionUpdateResponseData push(int topologyEpoch, TopologyDescription description)
            throws IOException {
        return run.call(
                client,
                Requests.push(group, id, topologyEpoch, description),
                0,
                StreamsGroupTopologyDescriptionUpdateResponseData.class);
    }

    /** Pushes a small description and checks that there is no error. */
    ScenarioMember pushed() throws IOException {
        run.expect(Errors.NONE.code(), push(SampleDescriptions.small()).errorCode());
        return this;
    }
}
