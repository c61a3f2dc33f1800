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
 * <p>Kafka's {@code GroupMetadataManager.streamsGroupHeartbeat} sends an assignment only in the response to the
 * heartbeat that changes it. If that response is lost, new tasks never run. A lost revocation breaks exactly-once:
 *
 * <ol>
 *   <li>A thread is busy creating eight tasks, and the response that revokes four is lost.
 *   <li>After reconnecting, the thread reports only the tasks that it has finished creating, and it has not finished
 *       any.
 *   <li>{@code CurrentAssignmentBuilder} concludes that the member has released the four tasks. The broker raises the
 *       member's epoch, and gives the four tasks to a new owner.
 *   <li>The thread opens all eight. {@code StreamsGroup.validateOffsetCommit} accepts any commit with the current
 *       epoch.
 * </ol>
 *
 * <p>So the tasks that a member reports do not prove that it knows its assignment. A member is <em>in doubt</em> on a
 * new connection, and after a heartbeat has timed out. It stays in doubt until a response has carried its assignment.
 * The rules are:
 *
 * <ul>
 *   <li>For each heartbeat of a member in doubt, the filter looks up the assignment at the broker. If ACLs deny the
 *       lookup, the filter only tries again at heartbeats 1, 2, 4, 8 and so on.
 *   <li>If the lookup fails, the filter does not tell the member a new epoch. With its old epoch, the member cannot
 *       commit revoked tasks.
 *   <li>A heartbeat from the broken connection may reach the broker late, and the response to it may carry the next
 *       assignment. So the filter looks up the assignment again at heartbeats 2, 4, 8 and so on, unless the member has
 *       joined on this connection.
 * </ul>
 *
 * <p>Like Kafka Streams, this assumes one member for each connection. Used only on the connection's event loop.
 */
final class LostAssignmentFilter
        implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private final StreamsRepairs repairs;
    private final CurrentAssignments assignments;

    /** The digest of the assignment that was last sent to the member. Null while the member is in doubt. */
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
     * Looks up the member's assignment, and adds it to the response if necessary.
     *
     * <p>Only a member's own heartbeats change its assignment. The result of the lookup is therefore current if the
     * lookup was started after this heartbeat, and no later heartbeat (such as a leave) has arrived. Comparing epochs
     * would not be enough, because a revocation does not change the member's epoch.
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
     * Returns an error response that makes the client send its old epoch again, with all its tasks. The broker accepts
     * that heartbeat, or fences the member if some of the tasks no longer belong to it.
     */
    private static StreamsGroupHeartbeatResponseData retryLater(StreamsGroupHeartbeatResponseData response) {
        return new StreamsGroupHeartbeatResponseData()
                .setThrottleTimeMs(response.throttleTimeMs())
                .setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                .setErrorMessage("The proxy could not look up the member's assignment.")
                .setStatus(List.of());
    }

    /** Returns a digest of the tasks in a response. The order of the tasks does not affect the digest. */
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
