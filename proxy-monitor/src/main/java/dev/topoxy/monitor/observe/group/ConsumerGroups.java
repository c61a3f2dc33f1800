package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Left;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Rejected;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Roster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Observes the heartbeats of consumer groups with {@code group.protocol=consumer} and of share groups, and reports
 * their members and assignments to the {@link GroupRegistry}.
 *
 * @param topicNames looks up the name of a topic, because these protocols only send topic ids
 */
public record ConsumerGroups(GroupRegistry groups, Function<Uuid, Optional<String>> topicNames)
        implements ObservingFeature {

    private static final int DESCRIBE_VERSION = 1;

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(new ConsumerHeartbeats(connection), new ShareHeartbeats(connection));
    }

    /** Turns the heartbeats on one connection into events. */
    private abstract class Heartbeats<Q extends ApiMessage, R extends ApiMessage> implements MessageObserver<Q, R> {
        final ClientConnection connection;
        private final ApiKeys api;
        private final RosterQuery roster = new RosterQuery(groups);

        Heartbeats(ApiKeys api, ClientConnection connection) {
            this.api = api;
            this.connection = connection;
        }

        abstract MemberEvent event(Q request, R response, Client client);

        abstract CompletableFuture<Void> describe(String groupId);

        @Override
        public ApiKeys apiKey() {
            return api;
        }

        @Override
        public void observe(Q request, R response, AuthorizableRequestContext client) {
            MemberEvent event = event(request, response, Client.of(client));
            groups.record(event);
            if (event instanceof Accepted) {
                String groupId = event.origin().groupId();
                roster.askIfDue(groupId, epoch -> describe(groupId));
            }
        }
    }

    private final class ConsumerHeartbeats
            extends Heartbeats<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {

        ConsumerHeartbeats(ClientConnection connection) {
            super(ApiKeys.CONSUMER_GROUP_HEARTBEAT, connection);
        }

        @Override
        MemberEvent event(
                ConsumerGroupHeartbeatRequestData request, ConsumerGroupHeartbeatResponseData response, Client client) {
            // In version 0, the broker chooses the id of a new member.
            String memberId = request.memberId().isEmpty() && response.memberId() != null
                    ? response.memberId()
                    : request.memberId();
            Origin origin = new Origin(request.groupId(), memberId, Protocol.CONSUMER, connection.id(), client);
            return unlessAccepted(origin, request.memberEpoch(), response.errorCode())
                    .orElseGet(() -> new Accepted(
                            origin,
                            response.memberEpoch(),
                            request.memberEpoch() == 0
                                    ? Optional.of(join(
                                            request.instanceId(),
                                            request.subscribedTopicNames(),
                                            Optional.of(Duration.ofMillis(request.rebalanceTimeoutMs()))))
                                    : Optional.empty(),
                            Optional.ofNullable(response.assignment())
                                    .map(assigned -> assignment(
                                            partitions(
                                                    assigned.topicPartitions(),
                                                    each -> Map.entry(each.topicId(), each.partitions())),
                                            response.heartbeatIntervalMs())),
                            Optional.ofNullable(request.topicPartitions())
                                    .flatMap(owned ->
                                            partitions(owned, each -> Map.entry(each.topicId(), each.partitions())))
                                    .map(Work::of),
                            Optional.empty(),
                            false));
        }

        @Override
        CompletableFuture<Void> describe(String groupId) {
            ApiMessage request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(groupId));
            return connection
                    .<ConsumerGroupDescribeResponseData>ask(request, DESCRIBE_VERSION)
                    .thenAccept(response -> response.groups().stream()
                            .filter(group -> group.errorCode() == Errors.NONE.code())
                            .forEach(group -> groups.described(groupId, Roster.of(group))));
        }
    }

    private final class ShareHeartbeats
            extends Heartbeats<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {

        ShareHeartbeats(ClientConnection connection) {
            super(ApiKeys.SHARE_GROUP_HEARTBEAT, connection);
        }

        @Override
        MemberEvent event(
                ShareGroupHeartbeatRequestData request, ShareGroupHeartbeatResponseData response, Client client) {
            Origin origin = new Origin(request.groupId(), request.memberId(), Protocol.SHARE, connection.id(), client);
            return unlessAccepted(origin, request.memberEpoch(), response.errorCode())
                    .orElseGet(() -> new Accepted(
                            origin,
                            response.memberEpoch(),
                            request.memberEpoch() == 0
                                    ? Optional.of(join(null, request.subscribedTopicNames(), Optional.empty()))
                                    : Optional.empty(),
                            Optional.ofNullable(response.assignment())
                                    .map(assigned -> assignment(
                                            partitions(
                                                            assigned.topicPartitions(),
                                                            each -> Map.entry(each.topicId(), each.partitions()))
                                                    .map(Partitions::asShared),
                                            response.heartbeatIntervalMs())),
                            Optional.empty(),
                            Optional.empty(),
                            false));
        }

        @Override
        CompletableFuture<Void> describe(String groupId) {
            ApiMessage request = new ShareGroupDescribeRequestData().setGroupIds(List.of(groupId));
            return connection
                    .<ShareGroupDescribeResponseData>ask(request, DESCRIBE_VERSION)
                    .thenAccept(response -> response.groups().stream()
                            .filter(group -> group.errorCode() == Errors.NONE.code())
                            .forEach(group -> groups.described(groupId, Roster.of(group))));
        }
    }

    /** Returns the event for a heartbeat that was rejected or that leaves the group; empty for any other heartbeat. */
    private static Optional<MemberEvent> unlessAccepted(Origin origin, int sentEpoch, short error) {
        if (error != Errors.NONE.code()) {
            return Optional.of(new Rejected(origin, Errors.forCode(error)));
        }
        return sentEpoch < 0 ? Optional.of(new Left(origin, RebalanceTrigger.UNKNOWN)) : Optional.empty();
    }

    private static Join join(
            @Nullable String instanceId, @Nullable List<String> topics, Optional<Duration> rebalanceTimeout) {
        return new Join(
                GroupKind.CONSUMER,
                RebalanceTrigger.STARTED,
                Profile.ofConsumer(Optional.ofNullable(instanceId), Objects.requireNonNullElse(topics, List.of())),
                Optional.empty(),
                Optional.empty(),
                rebalanceTimeout,
                false);
    }

    private static Assignment assignment(Optional<Partitions> partitions, int heartbeatIntervalMs) {
        return new Assignment(
                new Work(Optional.empty(), partitions),
                Optional.of(Duration.ofMillis(heartbeatIntervalMs)),
                Optional.empty());
    }

    /** Returns the partitions in a message, or empty if the name of one of their topics is unknown. */
    private <T> Optional<Partitions> partitions(List<T> topics, Function<T, Map.Entry<Uuid, List<Integer>>> numbers) {
        Map<String, List<Integer>> byName = new HashMap<>();
        for (T element : topics) {
            Map.Entry<Uuid, List<Integer>> topic = numbers.apply(element);
            Optional<String> name = topicNames.apply(topic.getKey());
            if (name.isEmpty()) {
                return Optional.empty();
            }
            byName.put(name.get(), topic.getValue());
        }
        return Optional.of(new Partitions(byName));
    }
}
