package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs.Repair;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Repeats the assignment of a member that may have missed it. The coordinator only sends an assignment in the response to
 * the heartbeat that changes it. If that response is lost, new tasks never run, and revoked ones are never given up.
 *
 * <p>A response may have been lost before the connection was opened, or in a heartbeat that timed out. The tasks that the
 * member reports cannot rule that out, because it may still be switching to an older assignment. So it always gets the
 * current one, and ignores it if nothing has changed.
 *
 * <p>Like Kafka Streams, this assumes one member for each connection.
 */
final class LostAssignmentFilter
        implements Filter<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {

    private final StreamsRepairs repairs;
    private final CurrentAssignments assignments;

    private boolean knowsAssignment;
    private int heartbeatsInDoubt;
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
        // Later filters may complete the response on the thread of a plugin.
        return call.<StreamsGroupHeartbeatResponseData>proceed(request)
                .handleAsync(
                        (response, failure) -> {
                            if (failure != null) {
                                knowsAssignment = false;
                                return CompletableFuture.<StreamsGroupHeartbeatResponseData>failedFuture(failure);
                            }
                            return startsLookup(response)
                                    ? withAssignment(heartbeat, request.groupId(), response, call)
                                    : CompletableFuture.completedFuture(response);
                        },
                        task -> runOn(call.connection().eventLoop(), task))
                .thenCompose(Function.identity());
    }

    private static void runOn(EventExecutor eventLoop, Runnable task) {
        if (eventLoop.inEventLoop()) {
            task.run();
        } else {
            eventLoop.execute(task);
        }
    }

    /** Notes what a response tells the member, and returns whether to look up its assignment. */
    private boolean startsLookup(StreamsGroupHeartbeatResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error.exception() instanceof RetriableException) {
            knowsAssignment = false;
        } else if (error == Errors.NONE && response.activeTasks() != null) {
            delivered();
        } else if (error == Errors.NONE && response.memberEpoch() > 0 && !knowsAssignment) {
            // Only at heartbeats 1, 2, 4, 8 and so on, because the client may never be allowed to describe its group.
            return Integer.bitCount(++heartbeatsInDoubt) == 1;
        }
        return false;
    }

    /**
     * Only a member's own heartbeats change its assignment. A description is therefore current if it was requested after
     * this heartbeat, and no other has followed. The epoch alone would not show that, because a revocation keeps it.
     */
    private CompletableFuture<StreamsGroupHeartbeatResponseData> withAssignment(
            long heartbeat, String groupId, StreamsGroupHeartbeatResponseData response, Call call) {
        return assignments
                .find(call, groupId, response.memberId(), response.memberEpoch())
                .thenApply(found -> {
                    if (found.isEmpty() || heartbeat != latestHeartbeat) {
                        return response;
                    }
                    delivered();
                    repairs.record(Repair.ASSIGNMENT, groupId, call);
                    Assignment assignment = found.get();
                    return response.setActiveTasks(convert(assignment.activeTasks()))
                            .setStandbyTasks(convert(assignment.standbyTasks()))
                            .setWarmupTasks(convert(assignment.warmupTasks()));
                });
    }

    private void delivered() {
        knowsAssignment = true;
        heartbeatsInDoubt = 0;
    }

    private static List<TaskIds> convert(List<StreamsGroupDescribeResponseData.TaskIds> tasks) {
        return tasks.stream()
                .map(each ->
                        new TaskIds().setSubtopologyId(each.subtopologyId()).setPartitions(each.partitions()))
                .toList();
    }
}
