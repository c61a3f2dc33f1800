package dev.topoxy.filters.group;

import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent.Origin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Turns the heartbeats of the streams protocol on one connection into events. */
public final class StreamsObserver
        implements MessageObserver<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
    private final ConnectionId connection;
    private final Consumer<MemberEvent> listener;

    public StreamsObserver(ConnectionId connection, Consumer<MemberEvent> listener) {
        this.connection = connection;
        this.listener = listener;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.STREAMS_GROUP_HEARTBEAT;
    }

    @Override
    public void observe(
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            AuthorizableRequestContext client) {
        Origin origin = new Origin(request.groupId(), request.memberId(), connection, client);
        if (response.errorCode() != Errors.NONE.code()) {
            listener.accept(new MemberEvent.Rejected(origin, Errors.forCode(response.errorCode())));
        } else if (request.memberEpoch() < 0) {
            listener.accept(new MemberEvent.Left(origin));
        } else {
            listener.accept(new MemberEvent.Accepted(
                    origin,
                    response.memberEpoch(),
                    request.memberEpoch() == 0 ? Optional.of(join(request)) : Optional.empty(),
                    response.activeTasks() == null ? Optional.empty() : Optional.of(assignment(response)),
                    request.activeTasks() == null ? Optional.empty() : Optional.of(owned(request)),
                    Optional.ofNullable(response.status()).map(StreamsObserver::isOutdated)));
        }
    }

    private static MemberEvent.Join join(StreamsGroupHeartbeatRequestData request) {
        return new MemberEvent.Join(
                Optional.ofNullable(request.processId()),
                Optional.ofNullable(request.instanceId()),
                Optional.ofNullable(request.topology())
                        .map(topology -> topology.subtopologies().stream()
                                .map(StreamsGroupHeartbeatRequestData.Subtopology::subtopologyId)
                                .collect(Collectors.toSet())));
    }

    private static MemberEvent.Assignment assignment(StreamsGroupHeartbeatResponseData response) {
        Tasks tasks = Tasks.of(
                response.activeTasks(),
                response.standbyTasks(),
                response.warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
        return new MemberEvent.Assignment(tasks, Duration.ofMillis(response.heartbeatIntervalMs()));
    }

    private static Tasks owned(StreamsGroupHeartbeatRequestData request) {
        return Tasks.of(
                request.activeTasks(),
                request.standbyTasks(),
                request.warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
    }

    private static boolean isOutdated(List<StreamsGroupHeartbeatResponseData.Status> status) {
        byte stale = StreamsGroupHeartbeatResponse.Status.STALE_TOPOLOGY.code();
        return status.stream().anyMatch(each -> each.statusCode() == stale);
    }
}
