package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.filters.coordinator.repair.CurrentAssignments.Denied;
import dev.topoxy.filters.coordinator.repair.CurrentAssignments.Found;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;
import dev.topoxy.filters.topology.Digest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Adds a member's current task assignment to its heartbeat response, if the member may have missed the response that
 * first carried the assignment.
 *
 * <p>Kafka's {@code GroupMetadataManager.streamsGroupHeartbeat} sends an assignment only in the response to the heartbeat
 * that changes it. If that response is lost, new tasks never run. A lost revocation breaks exactly-once:
 *
 * <ol>
 *   <li>A thread is busy creating eight tasks, and the response that revokes four is lost.
 *   <li>After its reconnect, it reports the tasks that it has finished creating, which are none.
 *   <li>{@code CurrentAssignmentBuilder} takes that for the revocation. It raises the member's epoch, and the four tasks
 *       get a new owner.
 *   <li>The thread opens all eight. {@code StreamsGroup.validateOffsetCommit} accepts any commit with the current epoch.
 * </ol>
 *
 * <p>So the tasks that a member reports prove nothing. It is <em>in doubt</em> on a new connection, and after a heartbeat
 * has timed out, until a response has told it its assignment. The rules are:
 *
 * <ul>
 *   <li>Each heartbeat of a member in doubt looks up its assignment. After a denial, only heartbeats 1, 2, 4, 8 and so on
 *       do.
 *   <li>If the lookup fails, the member does not learn a new epoch. With the old one, it cannot commit revoked tasks.
 *   <li>A heartbeat of the broken connection may reach the broker later, and take the next assignment with it. So
 *       heartbeats 2, 4, 8 and so on check again, unless the member has joined on this connection.
 * </ul>
 *
 * <p>Like Kafka Streams, this assumes one member for each connection. Used only on the connection's event loop.
 */
final class LostAssignmentFilter
        implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private final StreamsRepairs repairs;
    private final CurrentAssignments assignments;

    /** The digest of the assignment that the member has got last. Null while it is in doubt. */
    private @Nullable Uuid delivered;

    private boolean hasJoined;
    private boolean isDenied;
    private long latestHeartbeat;

    LostAssignmentFilter(StreamsRepairs repairs, CurrentAssignments assignments) {
        this.repairs = repairs;
        this.assignments = assignments;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public boolean onlyChangesResponses() {
        return true;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> handle(
            StreamsGroupHeartbeatRequestData request, Call call) {
        long heartbeat = ++latestHeartbeat;
        return call.<StreamsGroupHeartbeatResponseData>proceed(request)
                .handle((response, failure) -> {
                    if (failure != null) {
                        delivered = null;
                        return CompletableFuture.<StreamsGroupHeartbeatResponseData>failedFuture(failure);
                    }
                    return startsLookup(heartbeat, request, response)
                            ? withAssignment(heartbeat, request, response, call)
                            : CompletableFuture.completedFuture(response);
                })
                .thenCompose(Function.identity());
    }

    /** Notes what a response tells the member, and returns whether to look up its assignment. */
    private boolean startsLookup(
            long heartbeat, StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error.exception() instanceof RetriableException) {
            delivered = null;
        }
        if (error != Errors.NONE) {
            return false;
        }
        hasJoined |= request.memberEpoch() == 0;
        if (response.activeTasks() != null) {
            delivered = digest(response);
            return false;
        }
        boolean isPowerOfTwo = Long.bitCount(heartbeat) == 1;
        return response.memberEpoch() > 0
                && (delivered == null ? !isDenied || isPowerOfTwo : !hasJoined && isPowerOfTwo);
    }

    /**
     * Only a member's own heartbeats change its assignment. A description is therefore current if it was requested after
     * this heartbeat, and no other has followed, such as a leave. The epoch alone would not show that, because a
     * revocation keeps it.
     */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> withAssignment(
            long heartbeat,
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            Call call) {
        return assignments
                .find(call, request.groupId(), response.memberId(), response.memberEpoch())
                .thenApply(lookup -> {
                    isDenied = lookup instanceof Denied;
                    if (isDenied || heartbeat != latestHeartbeat) {
                        return response;
                    }
                    if (lookup instanceof Found found) {
                        return repeat(found.assignment(), request.groupId(), response, call);
                    }
                    delivered = null;
                    return response.memberEpoch() == request.memberEpoch() ? response : retryLater(response);
                });
    }

    /** Adds an assignment to the response, unless the member is known to have it. */
    private StreamsGroupHeartbeatResponseData repeat(
            Assignment assignment, String groupId, StreamsGroupHeartbeatResponseData response, Call call) {
        StreamsGroupHeartbeatResponseData repaired = response.duplicate()
                .setActiveTasks(convert(assignment.activeTasks()))
                .setStandbyTasks(convert(assignment.standbyTasks()))
                .setWarmupTasks(convert(assignment.warmupTasks()));
        Uuid current = digest(repaired);
        if (current.equals(delivered)) {
            return response;
        }
        delivered = current;
        repairs.record(Repair.ASSIGNMENT, groupId, call);
        return repaired;
    }

    /**
     * Returns an error after which the client sends its old epoch again, with all its tasks. The broker accepts that, or
     * fences the member if some of them are no longer its own.
     */
    private static StreamsGroupHeartbeatResponseData retryLater(StreamsGroupHeartbeatResponseData response) {
        return new StreamsGroupHeartbeatResponseData()
                .setThrottleTimeMs(response.throttleTimeMs())
                .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                .setErrorMessage("The proxy could not look up the member's assignment.")
                .setStatus(List.of());
    }

    /** Returns a digest of the tasks in a response that does not depend on their order. */
    private static Uuid digest(StreamsGroupHeartbeatResponseData response) {
        return new Digest()
                .addDistinct(names(response.activeTasks()))
                .addDistinct(names(response.standbyTasks()))
                .addDistinct(names(response.warmupTasks()))
                .finishAsUuid();
    }

    private static List<String> names(@Nullable List<TaskIds> tasks) {
        return Stream.ofNullable(tasks)
                .flatMap(List::stream)
                .flatMap(each -> each.partitions().stream().map(partition -> each.subtopologyId() + "_" + partition))
                .toList();
    }

    private static List<TaskIds> convert(List<StreamsGroupDescribeResponseData.TaskIds> tasks) {
        return tasks.stream()
                .map(each ->
                        new TaskIds().setSubtopologyId(each.subtopologyId()).setPartitions(each.partitions()))
                .toList();
    }
}
