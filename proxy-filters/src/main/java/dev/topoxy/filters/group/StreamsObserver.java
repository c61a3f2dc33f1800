package dev.topoxy.filters.group;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Status;
import dev.topoxy.filters.group.MemberEvent.Work;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Observes the StreamsGroupHeartbeat requests and responses of one connection, and turns each pair into a
 * {@link MemberEvent}.
 */
public final class StreamsObserver
        implements MessageObserver<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
    private final ConnectionId connection;
    private final Consumer<MemberEvent> listener;
    private final ReturnDetector returns = new ReturnDetector();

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
        Origin origin =
                new Origin(request.groupId(), request.memberId(), Protocol.STREAMS, connection, Client.of(client));
        if (response.errorCode() != Errors.NONE.code()) {
            var rejection = new MemberEvent.Rejected(origin, Errors.forCode(response.errorCode()));
            returns.rejected(rejection, request.memberEpoch());
            listener.accept(rejection);
        } else if (request.memberEpoch() < 0) {
            listener.accept(new MemberEvent.Left(origin, RebalanceTrigger.ofLeave(request.memberEpoch())));
        } else {
            listener.accept(new MemberEvent.Accepted(
                    origin,
                    response.memberEpoch(),
                    request.memberEpoch() == 0 ? Optional.of(join(request)) : Optional.empty(),
                    response.activeTasks() == null ? Optional.empty() : Optional.of(assignment(response)),
                    request.activeTasks() == null ? Optional.empty() : Optional.of(Work.of(owned(request))),
                    Optional.ofNullable(response.status()).map(StreamsObserver::statuses)));
        }
    }

    private MemberEvent.Join join(StreamsGroupHeartbeatRequestData request) {
        return new MemberEvent.Join(
                GroupKind.STREAMS,
                returns.joined(request.memberId()),
                profile(request),
                Optional.ofNullable(request.topology())
                        .map(topology -> topology.subtopologies().stream()
                                .map(StreamsGroupHeartbeatRequestData.Subtopology::subtopologyId)
                                .collect(Collectors.toSet())),
                Optional.empty(),
                Optional.of(Duration.ofMillis(request.rebalanceTimeoutMs())),
                false);
    }

    /** Returns what a member says about itself in a join. */
    public static Profile profile(StreamsGroupHeartbeatRequestData request) {
        return new Profile(
                Optional.ofNullable(request.processId()),
                Optional.ofNullable(request.instanceId()),
                Optional.ofNullable(request.userEndpoint()).map(endpoint -> endpoint.host() + ":" + endpoint.port()),
                topics(request));
    }

    private static List<String> topics(StreamsGroupHeartbeatRequestData join) {
        return Stream.ofNullable(join.topology())
                .flatMap(topology -> topology.subtopologies().stream())
                .flatMap(each -> Stream.concat(
                        each.sourceTopics().stream(),
                        each.repartitionSourceTopics().stream().map(StreamsGroupHeartbeatRequestData.TopicInfo::name)))
                .distinct()
                .sorted()
                .toList();
    }

    private static MemberEvent.Assignment assignment(StreamsGroupHeartbeatResponseData response) {
        Tasks tasks = Tasks.of(
                response.activeTasks(),
                response.standbyTasks(),
                response.warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
        return new MemberEvent.Assignment(
                Work.of(tasks), Optional.of(Duration.ofMillis(response.heartbeatIntervalMs())), Optional.empty());
    }

    private static Tasks owned(StreamsGroupHeartbeatRequestData request) {
        return Tasks.of(
                request.activeTasks(),
                request.standbyTasks(),
                request.warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
    }

    private static List<Status> statuses(List<StreamsGroupHeartbeatResponseData.Status> statuses) {
        return statuses.stream()
                .map(each -> new Status(kind(each.statusCode()), each.statusDetail()))
                .toList();
    }

    private static Status.Kind kind(byte code) {
        return switch (code) {
            case 0 -> Status.Kind.STALE_TOPOLOGY;
            case 1 -> Status.Kind.MISSING_SOURCE_TOPICS;
            case 2 -> Status.Kind.INCORRECTLY_PARTITIONED_TOPICS;
            case 3 -> Status.Kind.MISSING_INTERNAL_TOPICS;
            case 4 -> Status.Kind.SHUTDOWN_APPLICATION;
            case 5 -> Status.Kind.ASSIGNMENT_DELAYED;
            default -> Status.Kind.OTHER;
        };
    }
}
