package dev.topoxy.testkit.broker;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Applies two changes that Kafka has announced to the responses of a real broker. Thread-safe.
 *
 * <ul>
 *   <li>A join with another topology gets STREAMS_INVALID_TOPOLOGY_EPOCH (KAFKA-21370).
 *   <li>StreamsGroupDescribe lists revoked tasks as assigned until the member has released them (apache/kafka#23638).
 *       A release raises the member's epoch, so this class lists all tasks that it has had in its current epoch.
 * </ul>
 */
public final class NextBroker {

    private record MemberEpoch(String memberId, int epoch) {}

    private final Map<MemberEpoch, List<StreamsGroupHeartbeatResponseData>> assignments = new HashMap<>();
    private final Map<String, StreamsGroupHeartbeatResponseData> latestAssignments = new HashMap<>();

    /** Returns the frame that replaces the response to a heartbeat or to a description of streams groups. */
    public synchronized ByteBuffer change(RequestHeader request, ByteBuffer frame) {
        ApiMessage response = AbstractResponse.parseResponse(frame, request).data();
        if (response instanceof StreamsGroupHeartbeatResponseData heartbeat) {
            replaceError(heartbeat);
            noteAssignment(heartbeat);
        } else if (response instanceof StreamsGroupDescribeResponseData description) {
            description.groups().forEach(group -> group.members().forEach(this::addRevokedTasks));
        }
        ResponseHeader header = request.toResponseHeader();
        return RequestUtils.serialize(header.data(), header.headerVersion(), response, request.apiVersion());
    }

    private static void replaceError(StreamsGroupHeartbeatResponseData heartbeat) {
        if ("Topology updates are not supported yet.".equals(heartbeat.errorMessage())) {
            Errors error = Errors.STREAMS_INVALID_TOPOLOGY_EPOCH;
            heartbeat.setErrorCode(error.code()).setErrorMessage(error.message());
        }
    }

    private void noteAssignment(StreamsGroupHeartbeatResponseData heartbeat) {
        if (heartbeat.activeTasks() != null) {
            latestAssignments.put(heartbeat.memberId(), heartbeat);
        }
        StreamsGroupHeartbeatResponseData latest = latestAssignments.get(heartbeat.memberId());
        if (latest != null) {
            assignmentsOf(heartbeat.memberId(), heartbeat.memberEpoch()).add(latest);
        }
    }

    private List<StreamsGroupHeartbeatResponseData> assignmentsOf(String memberId, int epoch) {
        return assignments.computeIfAbsent(new MemberEpoch(memberId, epoch), any -> new ArrayList<>());
    }

    private void addRevokedTasks(Member member) {
        Assignment listed = member.assignment();
        for (StreamsGroupHeartbeatResponseData earlier : assignmentsOf(member.memberId(), member.memberEpoch())) {
            listed.setActiveTasks(union(listed.activeTasks(), earlier.activeTasks()))
                    .setStandbyTasks(union(listed.standbyTasks(), earlier.standbyTasks()))
                    .setWarmupTasks(union(listed.warmupTasks(), earlier.warmupTasks()));
        }
    }

    private static List<TaskIds> union(List<TaskIds> listed, List<StreamsGroupHeartbeatResponseData.TaskIds> earlier) {
        Map<String, Set<Integer>> partitions = new TreeMap<>();
        listed.forEach(each -> partitions.put(each.subtopologyId(), new TreeSet<>(each.partitions())));
        earlier.forEach(each -> partitions
                .computeIfAbsent(each.subtopologyId(), any -> new TreeSet<>())
                .addAll(each.partitions()));
        return partitions.entrySet().stream()
                .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(List.copyOf(each.getValue())))
                .toList();
    }
}
