package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.monitor.observe.traffic.ClientAttribution.Match;
import dev.topoxy.monitor.observe.traffic.OpenTransactions.Producer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Records the errors, used topics, throttling and transactions that are seen on one connection, and attributes them to
 * the client's application. This class caches the objects that every Fetch and Produce needs. The cache uses weak
 * references, so that an idle connection does not keep an evicted object in memory. Not thread-safe.
 */
final class ConnectionTraffic {
    /**
     * The errors that a producer gets after the coordinator has aborted its transaction, or after it has been fenced.
     */
    private static final Set<Errors> TRANSACTION_GONE = Set.of(
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.PRODUCER_FENCED,
            Errors.INVALID_TXN_STATE,
            Errors.TRANSACTION_ABORTABLE);

    private final TrafficTracker cluster;
    private final TrafficRegistry store;
    private final ClientConnection connection;
    private final ClientAttribution.Link link;

    private @Nullable WeakReference<GroupTraffic> traffic;
    private @Nullable Client trafficClient;
    private @Nullable String trafficGroupId;
    private int trafficVersion;

    private @Nullable WeakReference<Producer> producer;
    private String transactionalId = "";

    ConnectionTraffic(TrafficTracker cluster, ClientConnection connection) {
        this.cluster = cluster;
        this.store = cluster.store();
        this.connection = connection;
        this.link = cluster.attribution().of(connection);
    }

    ClientAttribution.Link link() {
        return link;
    }

    TopicNames names() {
        return cluster.names();
    }

    long now() {
        return cluster.clock().millis();
    }

    String user() {
        return connection.client().principal().getName();
    }

    /**
     * Returns the object that collects the traffic of the client's application. If the application is unknown, returns
     * the object for this client alone, or null if the client has none yet.
     */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    GroupTraffic traffic() {
        String groupId = link.groupId();
        int version = groupId == null ? store.unknownClientsVersion() : store.groupsVersion();
        if (version != trafficVersion || groupId != trafficGroupId || connection.client() != trafficClient) {
            trafficVersion = version;
            trafficGroupId = groupId;
            trafficClient = connection.client();
            GroupTraffic found = groupId == null ? store.findUnknownClient(key()) : store.group(groupId);
            traffic = found == null ? null : new WeakReference<>(found);
        }
        return traffic == null ? null : traffic.get();
    }

    /**
     * Returns the object that collects the traffic for a request that names a group. If the client matches several
     * groups, the group id in the request decides between them.
     */
    @Nullable
    GroupTraffic traffic(String groupId) {
        if (groupId.equals(link.groupId())) {
            return traffic();
        }
        ClientAttribution.Key key = key();
        return cluster.attribution().groups(key).contains(groupId) ? store.find(groupId) : store.findUnknownClient(key);
    }

    /** Returns where to record the use of a topic. The clients of a Streams application use topics before it joins. */
    @Nullable
    GroupTraffic trafficForTopics() {
        GroupTraffic known = traffic();
        return known == null && link.groupId() == null && link.name().isStreams() ? store.unknownClient(key()) : known;
    }

    private ClientAttribution.Key key() {
        return ClientAttribution.Key.of(Match.SAME_PROCESS, link.name(), link.source());
    }

    /** Records the use of a topic whose name has to be looked up. */
    void used(Uuid topicId, TopicUse.Kind kind, GroupTraffic by, long now) {
        ClientRole role = link.role();
        var unused = names().lookUp(topicId, connection).thenAccept(name -> {
            if (name.isPresent() && isOwnUse(role, name.get(), kind, by)) {
                by.used(name.get(), kind, now);
            }
        });
    }

    /**
     * Returns whether a use of a topic counts for the group. A read by a client outside of Kafka Streams only counts if
     * the group subscribes to the topic, because unrelated programs share the default client id of their library.
     */
    static boolean isOwnUse(ClientRole role, String topic, TopicUse.Kind kind, GroupTraffic group) {
        return role != ClientRole.OTHER || kind != TopicUse.Kind.READ || group.isSubscribed(topic);
    }

    void failed(Failure.Target target, Errors error, String message) {
        store.failed(link.name(), Failure.of(target, error.name(), message, link.source(), time()));
    }

    /**
     * Records an error in a topic whose name has to be looked up. If the lookup fails, the topic id is used as the
     * name.
     */
    void failed(Failure.Target target, Uuid topicId, Errors error, String message) {
        if (error == Errors.UNKNOWN_TOPIC_ID) {
            failed(target.inTopic(topicId.toString()), error, message);
            return;
        }
        ClientName client = link.name();
        Failure.Source source = link.source();
        Instant time = time();
        var unused = names().lookUp(topicId, connection).thenAccept(name -> {
            Failure.Target named = target.inTopic(name.orElse(topicId.toString()));
            store.failed(client, Failure.of(named, error.name(), message, source, time));
        });
    }

    /**
     * Records the error in a heartbeat response of the streams protocol. The response is read directly, because it has
     * the broker's error message, which the event for a rejected member lacks.
     */
    void heartbeatAnswered(StreamsGroupHeartbeatRequestData request, StreamsGroupHeartbeatResponseData response) {
        // An error is not a failure to join if the member is leaving anyway, or if its group was deleted.
        boolean ending = request.memberEpoch() < 0
                || (request.memberEpoch() > 0 && response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code());
        if (response.errorCode() != Errors.NONE.code() && !ending) {
            failed(
                    Failure.Target.of(Operation.JOIN, request.groupId()),
                    Errors.forCode(response.errorCode()),
                    Objects.requireNonNullElse(response.errorMessage(), ""));
        }
    }

    void loginFailed(Optional<String> claimedUser, Errors error, String message) {
        Failure.Source known = link.source();
        Failure.Source source =
                new Failure.Source(known.role(), claimedUser.orElse(""), known.instance(), known.address());
        store.failed(
                link.name(), Failure.of(Failure.Target.of(Operation.LOGIN, ""), error.name(), message, source, time()));
    }

    void throttled(Operation operation, long millis) {
        GroupTraffic application =
                operation == Operation.READ && link.isMainConsumer() ? traffic() : streamsApplication();
        if (application != null) {
            Instant now = time();
            application.throttled(
                    new Throttling(operation, link.source(), now, now.plusMillis(millis), Duration.ofMillis(millis)));
        }
    }

    private @Nullable GroupTraffic streamsApplication() {
        return link.groupId() != null && link.name().isStreams() ? traffic() : null;
    }

    /** Returns the producer of a transactional request that the broker has accepted. */
    Producer producer(String id) {
        Producer known = producer != null && id.equals(transactionalId) ? producer.get() : null;
        if (known == null) {
            known = cluster.transactions().producer(producerKey(id));
            producer = new WeakReference<>(known);
            transactionalId = id;
        }
        return known;
    }

    /** Records a transactional write to a topic whose name has to be looked up. */
    void wrote(Producer writer, Uuid topicId, int partition, long offset) {
        long now = now();
        long transaction = writer.transaction();
        var unused = names().lookUp(topicId, connection).thenAccept(name -> {
            if (writer.transaction() == transaction) {
                writer.wrote(name.orElse(topicId.toString()), partition, offset, now);
            }
        });
    }

    private OpenTransactions.Key producerKey(String id) {
        return new OpenTransactions.Key(id, connection.client().id(), key());
    }

    /** Records that a group coordinator has accepted offsets from a transactional producer outside of Kafka Streams. */
    void offsetsAccepted(String id, String groupId) {
        if (producer(id).commitsFor(groupId)) {
            activeGroup(groupId).usesProducer(id);
        }
    }

    /**
     * Returns the traffic of a group, and marks the group as active here. This makes the proxy send that traffic to
     * other proxies, even if all members of the group use other proxies.
     */
    private GroupTraffic activeGroup(String groupId) {
        GroupTraffic group = store.group(groupId);
        group.active(link.role(), now());
        return group;
    }

    void transactionEnded(String id, boolean committed) {
        Producer ending = cluster.transactions().producer(producerKey(id));
        ending.ended();
        // Outside of Kafka Streams, the client id of a producer does not show its application.
        GroupTraffic application = link.name().isStreams()
                ? streamsApplication()
                : cluster.transactions()
                        .groupOf(id, ending)
                        .map(this::activeGroup)
                        .orElse(null);
        if (application != null && committed) {
            application.committed(id, time());
        } else if (application != null && !ending.hasTimedOut()) {
            application.aborted(new Transactions.Abort(id, link.source().instance(), time(), 0, false));
            if (!link.name().isStreams()) {
                application.usesProducer(id);
            }
        }
    }

    /** Returns whether an error is just the result of a transaction timeout. Records each timeout once, as an abort. */
    boolean isTransactionTimeout(String id, Errors error) {
        Producer failing = TRANSACTION_GONE.contains(error)
                ? cluster.transactions().find(producerKey(id)).orElse(null)
                : null;
        if (failing == null) {
            return false;
        }
        int timeout = failing.expire(now());
        GroupTraffic application = streamsApplication();
        if (timeout > 0 && application != null) {
            application.aborted(new Transactions.Abort(id, link.source().instance(), time(), timeout, false));
        }
        return failing.hasTimedOut();
    }

    private Instant time() {
        return Instant.ofEpochMilli(now());
    }
}
