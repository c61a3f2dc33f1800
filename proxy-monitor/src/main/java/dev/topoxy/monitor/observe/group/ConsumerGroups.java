package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.filters.group.GroupKind;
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
import dev.topoxy.filters.group.ReturnDetector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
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

    @Override
    public List<Observer> observers(ClientConnection connection) {
        Heartbeats heartbeats = new Heartbeats(connection);
        return List.of(
                MessageObserver.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, heartbeats::ofConsumer),
                MessageObserver.of(ApiKeys.SHARE_GROUP_HEARTBEAT, heartbeats::ofShareConsumer));
    }

    /** Turns the heartbeats on one connection into events. */
    private final class Heartbeats {
        private final ClientConnection connection;
        private final RosterQuery roster;
        private final ReturnDetector returns = new ReturnDetector();

        Heartbeats(ClientConnection connection) {
            this.connection = connection;
            roster = new RosterQuery(groups, connection);
        }

        void ofConsumer(
                ConsumerGroupHeartbeatRequestData request,
                ConsumerGroupHeartbeatResponseData response,
                AuthorizableRequestContext client) {
            // In version 0, the broker chooses the id of a new member.
            String memberId = request.memberId().isEmpty() && response.memberId() != null
                    ? response.memberId()
                    : request.memberId();
            Origin origin =
                    new Origin(request.groupId(), memberId, Protocol.CONSUMER, connection.id(), Client.of(client));
            if (recordsEnd(origin, request.memberEpoch(), response.errorCode())) {
                return;
            }
            Optional<Duration> timeout = Optional.of(Duration.ofMillis(request.rebalanceTimeoutMs()));
            var join =
                    join(origin, request.memberEpoch(), request.instanceId(), request.subscribedTopicNames(), timeout);
            Optional<Assignment> assignment = Optional.ofNullable(response.assignment())
                    .map(all -> partitions(all.topicPartitions(), each -> Map.entry(each.topicId(), each.partitions())))
                    .map(partitions -> assignment(partitions, response.heartbeatIntervalMs()));
            Optional<Work> owned = Optional.ofNullable(request.topicPartitions())
                    .flatMap(all -> partitions(all, each -> Map.entry(each.topicId(), each.partitions())))
                    .map(Work::of);
            record(new Accepted(origin, response.memberEpoch(), join, assignment, owned, Optional.empty()));
        }

        void ofShareConsumer(
                ShareGroupHeartbeatRequestData request,
                ShareGroupHeartbeatResponseData response,
                AuthorizableRequestContext client) {
            Origin origin = new Origin(
                    request.groupId(), request.memberId(), Protocol.SHARE, connection.id(), Client.of(client));
            if (recordsEnd(origin, request.memberEpoch(), response.errorCode())) {
                return;
            }
            var join = join(origin, request.memberEpoch(), null, request.subscribedTopicNames(), Optional.empty());
            Optional<Assignment> assignment = Optional.ofNullable(response.assignment())
                    .map(all -> partitions(all.topicPartitions(), each -> Map.entry(each.topicId(), each.partitions())))
                    .map(partitions ->
                            assignment(partitions.map(Partitions::asShared), response.heartbeatIntervalMs()));
            record(new Accepted(origin, response.memberEpoch(), join, assignment, Optional.empty(), Optional.empty()));
        }

        /** Returns what a heartbeat says about a member that joins, or empty if the member has joined before. */
        private Optional<Join> join(
                Origin origin,
                int sentEpoch,
                @Nullable String instanceId,
                @Nullable List<String> topics,
                Optional<Duration> timeout) {
            if (sentEpoch != 0) {
                return Optional.empty();
            }
            var profile = Profile.ofConsumer(Optional.ofNullable(instanceId), topics == null ? List.of() : topics);
            return Optional.of(new Join(
                    GroupKind.CONSUMER,
                    returns.joined(origin.memberId()),
                    profile,
                    Optional.empty(),
                    Optional.empty(),
                    timeout,
                    false));
        }

        /** Records a heartbeat that was rejected or that leaves the group. Returns false for any other heartbeat. */
        private boolean recordsEnd(Origin origin, int sentEpoch, short error) {
            if (error != Errors.NONE.code()) {
                Rejected rejection = new Rejected(origin, Errors.forCode(error));
                returns.rejected(rejection, sentEpoch);
                groups.record(rejection);
            } else if (sentEpoch < 0) {
                groups.record(new Left(origin, RebalanceTrigger.ofLeave(sentEpoch)));
            }
            return error != Errors.NONE.code() || sentEpoch < 0;
        }

        private void record(Accepted event) {
            groups.record(event);
            roster.askIfDue(event.origin());
        }
    }

    private static Assignment assignment(Optional<Partitions> partitions, int heartbeatIntervalMs) {
        Optional<Duration> interval = Optional.of(Duration.ofMillis(heartbeatIntervalMs));
        return new Assignment(new Work(Optional.empty(), partitions), interval, Optional.empty());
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
