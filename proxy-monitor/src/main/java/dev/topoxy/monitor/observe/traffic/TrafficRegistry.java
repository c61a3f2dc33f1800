package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.traffic.ClientAttribution.Match;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link GroupTraffic} of each application, and decides to which application an error belongs. If a client's
 * application is unknown, the client's errors and topics are kept separately for an hour. If that client becomes a
 * group member, its errors and topics are moved to its application. Thread-safe.
 */
final class TrafficRegistry {

    private static final int MAX_FAILURES = 50;
    private static final int MAX_UNKNOWN_CLIENT_TOPICS = 20;
    private static final int MAX_UNKNOWN_CLIENT_FAILURES = 30;
    private static final int MAX_REJECTED_CLIENTS = 20;

    private static final Duration UNKNOWN_CLIENT_EXPIRY = Duration.ofHours(1);

    /**
     * How long before a client becomes a member its errors still count for its application. A join takes up to a
     * session timeout if the group waits for a member that has crashed.
     */
    private static final Duration BEFORE_JOIN = Duration.ofMinutes(1);

    private final ClientAttribution attribution;
    private final BoundedMap<String, GroupTraffic> groups;
    private final BoundedMap<ClientAttribution.Key, GroupTraffic> unknownClients;
    private final AtomicInteger groupsVersion = new AtomicInteger();
    private final AtomicInteger unknownClientsVersion = new AtomicInteger();

    TrafficRegistry(ClientAttribution attribution, HeapShare share, LongSupplier nanoTime) {
        this.attribution = attribution;
        this.groups = BoundedMap.firstCome(share, RetentionPeriods.GROUP, nanoTime);
        // Even clients that have not logged in can fill this map. It has its own budget, so it cannot evict other data.
        this.unknownClients =
                new BoundedMap<>(share.part(MonitorHeapParts.UNKNOWN_CLIENTS), UNKNOWN_CLIENT_EXPIRY, nanoTime);
    }

    /** Returns a number that changes whenever a group gets or loses its {@code GroupTraffic}, to invalidate caches. */
    int groupsVersion() {
        return groupsVersion.get();
    }

    /** Returns a number that changes whenever a {@code GroupTraffic} is created for an unknown client. */
    int unknownClientsVersion() {
        return unknownClientsVersion.get();
    }

    @Nullable
    GroupTraffic find(String groupId) {
        return groups.get(groupId);
    }

    @Nullable
    GroupTraffic findUnknownClient(ClientAttribution.Key client) {
        return unknownClients.get(client);
    }

    List<String> groupIds() {
        return groups.keys();
    }

    void remove(String groupId) {
        groups.take(groupId).ifPresent(removed -> groupsVersion.incrementAndGet());
    }

    /** Returns the traffic of a group that has had an accepted member, and adds it if it is new. */
    GroupTraffic group(String groupId) {
        return use(groups, groupId, TopicUse.MAX_TOPICS, MAX_FAILURES, groupsVersion);
    }

    GroupTraffic unknownClient(ClientAttribution.Key client) {
        return use(
                unknownClients, client, MAX_UNKNOWN_CLIENT_TOPICS, MAX_UNKNOWN_CLIENT_FAILURES, unknownClientsVersion);
    }

    private static <K> GroupTraffic use(
            BoundedMap<K, GroupTraffic> map, K key, int maxTopics, int maxFailures, AtomicInteger version) {
        GroupTraffic traffic = map.use(key);
        if (traffic == null) {
            Runnable measure = () -> map.compute(key, same -> same);
            traffic = map.compute(
                    key, known -> known == null ? new GroupTraffic(maxTopics, maxFailures, measure) : known);
            version.incrementAndGet();
        }
        return Objects.requireNonNull(traffic);
    }

    /** Records an error that a client has got. */
    void failed(ClientName client, Failure failure) {
        failed(client, failure, ownerOf(client, failure));
    }

    private void failed(ClientName client, Failure failure, Optional<String> owner) {
        owner.ifPresent(groupId -> group(groupId).failed(failure));
        boolean mayJoin = client.isStreams()
                || failure.operation() == Operation.DESCRIBE
                || failure.operation().namesGroup();
        // A client that fails to log in or to join is only presumed to belong to its application, so its error is also
        // kept with the unknown clients.
        boolean unverified = failure.operation().precedesMembership()
                ? ErrorCategories.keepsOut(failure)
                : owner.isEmpty() && (mayJoin || ErrorCategories.keepsOut(failure));
        if (unverified) {
            unknownClient(ClientAttribution.Key.of(Match.SAME_PROCESS, client, failure.source()))
                    .failed(failure);
        }
    }

    private Optional<String> ownerOf(ClientName client, Failure failure) {
        Operation operation = failure.operation();
        if (operation == Operation.LOGIN) {
            return attribution.group(ClientAttribution.Key.of(Match.SAME_HOST, client, failure.source()));
        }
        if (operation.namesGroup()) {
            Match match = operation.precedesMembership() ? Match.SAME_NAME : Match.SAME_PROCESS;
            return Optional.of(failure.target().id())
                    .filter(attribution.groups(ClientAttribution.Key.of(match, client, failure.source()))::contains);
        }
        List<String> owners =
                attribution.groups(ClientAttribution.Key.of(Match.SAME_PROCESS, client, failure.source())).stream()
                        .filter(groupId -> client.isStreams() || isOfPlainConsumer(failure, group(groupId)))
                        .toList();
        return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
    }

    /**
     * Finds the owner of an error when several Streams applications in one process share a client id. Returns the
     * application whose instance stopped or rejoined after the error, if there is exactly one.
     */
    private Optional<String> victimOf(ClientAttribution.Key client, Failure failure, Instant now) {
        if (!client.streams()
                || ErrorCategories.isRetriable(failure)
                || failure.operation().namesGroup()) {
            return Optional.empty();
        }
        List<String> ended = attribution.groups(client).stream()
                .filter(groupId -> group(groupId).hasEndedAt(failure, now))
                .toList();
        return ended.size() == 1 ? Optional.of(ended.get(0)) : Optional.empty();
    }

    /**
     * Returns whether an error is about reading a topic to which the group subscribes. No other errors count for plain
     * consumers, because unrelated programs share the default client id of their library.
     */
    private static boolean isOfPlainConsumer(Failure failure, GroupTraffic group) {
        Operation operation = failure.operation();
        return (operation == Operation.READ || operation == Operation.DESCRIBE || operation == Operation.LIST_OFFSETS)
                && group.isSubscribed(failure.topic());
    }

    /**
     * Returns whether a member of another proxy has sent requests through this proxy while its group was unknown here.
     */
    boolean wasUnknownClient(InstanceHeartbeats member) {
        return unknownClients.get(
                        ClientAttribution.Key.of(Match.SAME_PROCESS, ClientName.of(member.clientId()), member.source()))
                != null;
    }

    /** Moves the recent errors and topics of a client that has just become a member to the client's application. */
    void adopt(String groupId, ClientName client, Failure.Source member, TopicNames names, Instant now) {
        ClientAttribution.Key key = ClientAttribution.Key.of(Match.SAME_PROCESS, client, member);

        GroupTraffic unknownClient = unknownClients.take(key).orElse(null);
        if (unknownClient == null) {
            return;
        }
        for (Failure failure : unknownClient.failures()) {
            if (!(failure.succeededSince() && ErrorCategories.isRetriable(failure))
                    && !failure.operation().precedesMembership()
                    && failure.last().isAfter(now.minus(BEFORE_JOIN))) {
                failed(client, failure, ownerOf(client, failure).or(() -> victimOf(key, failure, now)));
            } else if ((failure.withholdsTopic() || isOfOtherGroup(failure, groupId))
                    && failure.last().isAfter(now.minus(UNKNOWN_CLIENT_EXPIRY))) {
                unknownClient(key).failed(failure);
            }
        }
        List<TopicUse.Use> uses =
                unknownClient.topicUse(names, now.toEpochMilli()).uses();
        attribution
                .group(key)
                .map(this::group)
                .ifPresent(group -> uses.forEach(
                        use -> group.used(use.topic(), use.kind(), use.last().toEpochMilli())));
    }

    /** Unrelated consumers can have the same client id, so a member of one group says nothing about another group. */
    private static boolean isOfOtherGroup(Failure failure, String groupId) {
        return failure.operation().namesGroup()
                && failure.operation().precedesMembership()
                && !failure.target().id().equals(groupId);
    }

    /** Returns whether a later process of the same application has become a member since. */
    private boolean hasGotIn(ClientName client, Failure failure) {
        // If a broker refuses to describe a topic, the same process may still join, because librdkafka leaves that
        // topic out of its subscription. So in that case, only a much later join counts.
        Instant after = failure.last().plus(failure.withholdsTopic() ? BEFORE_JOIN : Duration.ZERO);
        return attribution.groups(ClientAttribution.Key.of(Match.SAME_HOST, client, failure.source())).stream()
                .filter(groupId -> !isOfOtherGroup(failure, groupId))
                .map(groups::get)
                .anyMatch(group -> group != null && group.hasJoinedAfter(client, failure, after));
    }

    /**
     * Returns whether a missing topic is harmless, because only a tool has looked for it, or it has been created since.
     */
    private static boolean isHarmless(ClientName client, Failure failure, TopicNames names) {
        return failure.error().equals(Errors.UNKNOWN_TOPIC_OR_PARTITION.name())
                && (client.isTool() || wasCreatedSince(failure, names));
    }

    private static boolean wasCreatedSince(Failure failure, TopicNames names) {
        return names.topic(failure.topic())
                .filter(known -> known.learnedMillis() >= failure.first().toEpochMilli())
                .isPresent();
    }

    /**
     * Returns the clients without a known group that brokers lock out, latest first. A client that keeps restarting
     * with new process ids counts as one client.
     */
    List<RejectedClient> rejectedClients(TopicNames names) {
        List<Rejection> all = new ArrayList<>();
        for (Map.Entry<ClientAttribution.Key, GroupTraffic> unknownClient : unknownClients.entries()) {
            ClientAttribution.Key key = unknownClient.getKey();
            ClientName name = ClientName.of(key.streams() ? ClientRole.CONSUMER : ClientRole.OTHER, key.name());
            List<Failure> failures = unknownClient.getValue().failures();
            failures.stream()
                    .filter(failure -> ErrorCategories.keepsOut(failure) && !failure.succeededSince())
                    .filter(failure -> !hasGotIn(name, failure) && !isHarmless(name, failure, names))
                    .forEach(failure -> all.add(new Rejection(name, reasonFor(failure, failures, names))));
        }
        all.sort(Comparator.comparing((Rejection each) -> each.failure.last()).reversed());
        Set<List<?>> listed = new HashSet<>();
        List<Rejection> distinct = all.stream()
                .filter(each -> listed.add(List.of(each.client(), each.failure.error(), each.failure.topic())))
                .toList();
        return distinct.stream()
                .limit(MAX_REJECTED_CLIENTS)
                .map(each -> each.among(distinct))
                .toList();
    }

    /** Returns the error that names the reason for a failure. That is the failure itself, unless it hides a missing input. */
    private static Failure reasonFor(Failure failure, List<Failure> ofClient, TopicNames names) {
        return ofClient.stream()
                .filter(other -> failure.mayHideStatus() && other.lacksInput() && !wasCreatedSince(other, names))
                .filter(other ->
                        !InternalTopics.isRepartitionTopic(failure.target().id(), other.topic()))
                .findFirst()
                .orElse(failure);
    }

    private record Rejection(ClientName name, Failure failure) {

        /** Returns the properties that stay the same when the client restarts. */
        List<String> client() {
            return List.of(
                    name.stem(), failure.source().user(), failure.source().address());
        }

        RejectedClient among(List<Rejection> latestFirst) {
            List<Failure> own = latestFirst.stream()
                    .filter(other -> other.client().equals(client()))
                    .map(Rejection::failure)
                    .toList();
            // By default, the client id starts with the application id.
            Optional<String> id = own.stream()
                    .filter(each -> each.operation().namesGroup())
                    .map(each -> each.target().id())
                    .findFirst()
                    .or(() -> name.isUnique() ? Optional.of(name.stem()) : Optional.empty());
            boolean leads = name.isStreams() && own.get(0).equals(failure);
            return new RejectedClient(name.process(), failure, leads ? id : Optional.empty(), own);
        }
    }
}
