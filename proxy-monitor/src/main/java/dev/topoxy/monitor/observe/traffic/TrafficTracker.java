package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.LoginObserver;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Tracks the clients of one cluster: the application that each client belongs to, the topics that the client uses, and
 * the errors, throttling and transaction results that the client gets from the brokers. This class is the entry point
 * of the package. It creates the observers that read each connection's traffic, and returns their findings by group.
 * Thread-safe; no method blocks.
 */
public final class TrafficTracker implements ObservingFeature {
    /**
     * The link between a member's client id and its group is renewed once in this time, and not with every heartbeat.
     */
    private static final long RENEWAL_SECONDS = 30;

    private static final Duration RECENTLY = Duration.ofMinutes(1);
    private static final int MAX_TOPIC_LENGTH = 249;

    private final TopicNames names;
    private final ClientAttribution attribution;
    private final TrafficRegistry store;
    private final OpenTransactions transactions;
    private final InstantSource clock;

    /**
     * Creates an object that knows no clients, until it gets events for {@link #record}.
     *
     * @param groups the memory budget for groups, of which this tracker uses a part
     */
    public TrafficTracker(HeapShare groups, LongSupplier nanoTime, InstantSource clock) {
        HeapShare share = groups.part(MonitorHeapParts.TRAFFIC);
        this.names = new TopicNames(share.part(MonitorHeapParts.TOPIC_NAMES), nanoTime, clock);
        this.attribution = new ClientAttribution(share, nanoTime);
        this.store = new TrafficRegistry(attribution, share, nanoTime);
        this.transactions = new OpenTransactions(share.part(MonitorHeapParts.OPEN_TRANSACTIONS), nanoTime);
        this.clock = clock;
    }

    public TopicNames names() {
        return names;
    }

    public ClientAttribution attribution() {
        return attribution;
    }

    public OpenTransactions transactions() {
        return transactions;
    }

    TrafficRegistry store() {
        return store;
    }

    InstantSource clock() {
        return clock;
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        ConnectionTraffic client = new ConnectionTraffic(this, connection);
        List<Observer> observers = new ArrayList<>();
        TopicObserver.Fields.ALL.forEach(fields -> observers.add(new TopicObserver(fields, names, client.link())));
        ResultFields.ALL.forEach(fields -> observers.add(new ErrorCodeObserver(fields, client)));
        observers.addAll(TransactionObservers.of(client));
        observers.add(MessageObserver.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, client::heartbeatAnswered));
        observers.add((LoginObserver) client::loginFailed);
        return observers;
    }

    /** Learns from what a coordinator has said about a member. */
    public void record(MemberEvent event) {
        Client client = event.origin().client();
        ClientName name = ClientName.of(client.id());
        Instant now = Instant.ofEpochMilli(clock.millis());
        if (event instanceof MemberEvent.Accepted accepted) {
            accepted(accepted, client, name, now);
        } else if (event instanceof MemberEvent.Rejected rejected
                && event.origin().protocol() != Protocol.STREAMS) {
            Failure.Target target =
                    Failure.Target.of(Operation.JOIN, event.origin().groupId());
            store.failed(name, Failure.of(target, rejected.error().name(), "", name.source(client), now));
        }
    }

    private void accepted(MemberEvent.Accepted event, Client client, ClientName name, Instant now) {
        String groupId = event.origin().groupId();
        Failure.Source member = name.source(client);
        GroupTraffic group = store.group(groupId);
        Optional<MemberEvent.Profile> joining = event.join().map(MemberEvent.Join::profile);
        joining.ifPresent(profile -> group.joined(
                event.origin(),
                profile.topics().stream()
                        .filter(topic -> topic.length() <= MAX_TOPIC_LENGTH)
                        .toList(),
                now));
        Optional<Instant> before = group.alive(member, client, joining, now);
        if (event.join().isPresent()
                || before.filter(time -> period(time) == period(now)).isEmpty()) {
            attribution.accepted(groupId, name, member);
            store.adopt(groupId, name, member, names, now);
        }
        group.assignmentChanged(event, member, names, now);
    }

    /**
     * Records a commit without a member id. Such a commit reveals the group of a consumer that assigns its partitions
     * itself. Call this method only for groups that have had no members, because tools commit in the same way.
     */
    public void committedWithoutMember(String groupId, Client client, Collection<String> topics) {
        ClientName name = ClientName.of(client.id());
        if (name.isStreams() || name.isTool()) {
            return;
        }
        Instant now = Instant.ofEpochMilli(clock.millis());
        Failure.Source reader = name.source(client);
        GroupTraffic group = store.group(groupId);
        topics.forEach(topic -> group.used(topic, TopicUse.Kind.SUBSCRIBED, now.toEpochMilli()));
        group.active(name.role(), now.toEpochMilli());
        if (group.alive(reader, client, Optional.empty(), now)
                .filter(time -> period(time) == period(now))
                .isEmpty()) {
            attribution.committed(groupId, name, reader);
        }
    }

    private static long period(Instant time) {
        return time.getEpochSecond() / RENEWAL_SECONDS;
    }

    /** Learns from Topoxy's own query how many partitions an input of a group has. The group may have sent no traffic. */
    public void learnPartitionCount(String groupId, String input, int partitions) {
        names.learnAtLeast(input, partitions);
        store.group(groupId).learnInput(input);
    }

    /**
     * Learns which transactional ids have committed offsets for an application at another proxy, or before a restart.
     */
    public void learnProducers(String groupId, List<String> transactionalIds) {
        transactionalIds.forEach(id -> transactions.learn(id, groupId));
    }

    /**
     * Learns what other proxies have seen of an application. Behind a load balancer, some connections of the
     * application's processes may reach this proxy, although their heartbeats do not.
     *
     * @param balanced whether the connections of one client may be spread over this proxy and other proxies
     */
    public void learn(String groupId, GroupErrors errors, TopicUse use, boolean balanced) {

        Instant now = clock.instant();
        List<InstanceHeartbeats> members = errors.instances().stream()
                .filter(instance -> instance.seen().isAfter(now.minus(RECENTLY)))
                .filter(instance -> balanced
                        || ClientName.of(instance.clientId()).isUnique()
                        || !isLoopback(instance.source().address()))
                .toList();
        if (members.isEmpty()) {
            return;
        }
        members.forEach(member -> attribution.accepted(groupId, ClientName.of(member.clientId()), member.source()));
        Set<String> inputs = use.inputs();
        inputs.addAll(use.topics(TopicUse.Kind.READ_GLOBALLY));
        boolean hasNews = members.stream().anyMatch(store::wasUnknownClient)
                || (balanced && inputs.stream().anyMatch(input -> knowsBetter(input, use)));
        if (hasNews || store.find(groupId) != null) {
            GroupTraffic group = store.group(groupId);
            group.learn(errors, inputs, names);
            members.forEach(
                    member -> store.adopt(groupId, ClientName.of(member.clientId()), member.source(), names, now));
            if (hasNews) {
                group.active(ClientRole.OTHER, now.toEpochMilli());
            }
        }
    }

    /**
     * Learns from other proxies which consumers commit for a group without being members, because they call
     * {@code assign()}.
     */
    public void learnReaders(String groupId, GroupErrors errors) {
        errors.instances()
                .forEach(each -> attribution.committed(groupId, ClientName.of(each.clientId()), each.source()));
    }

    /**
     * Returns whether this proxy knows a topic's number of partitions, and the other proxies lack it or have an
     * outdated number.
     */
    private boolean knowsBetter(String topic, TopicUse elsewhere) {
        TopicNames.Topic here = names.topic(topic).orElse(null);
        return here != null
                && elsewhere.size(topic).stream()
                        .noneMatch(size -> size.partitions() == here.partitions()
                                || size.seen().toEpochMilli() > here.learnedMillis());
    }

    /** Returns whether an address is a loopback address. Such an address refers to a different host at each sidecar. */
    private static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1");
    }

    /** Returns the groups whose clients have used this proxy. */
    public List<String> groupIds() {
        return store.groupIds();
    }

    /** Drops the topics and errors of a group. */
    public void forget(String groupId) {
        store.remove(groupId);
    }

    /** Returns whether clients of a group have used this proxy in the last minute. */
    public boolean isActive(String groupId) {
        return lastActive(groupId)
                .filter(clock.instant().minus(RECENTLY)::isBefore)
                .isPresent();
    }

    /** Returns whether a former member of a group has failed to authenticate or to join in the last hour. */
    public boolean isLockedOut(String groupId) {
        Instant limit = clock.instant().minus(RetentionPeriods.RECENT);
        return Stream.ofNullable(store.find(groupId))
                .flatMap(group -> group.failures().stream())
                .filter(each -> each.operation().precedesMembership() && ErrorCategories.keepsOut(each))
                .anyMatch(each -> !each.succeededSince() && each.last().isAfter(limit));
    }

    /** Returns when a client of an application last got a response through this proxy. */
    public Optional<Instant> lastActive(String groupId) {
        return Optional.ofNullable(store.find(groupId)).map(group -> Instant.ofEpochMilli(group.lastActive()));
    }

    /** Returns the topics that an application uses through this proxy. */
    public Optional<TopicUse> topicUse(String groupId) {
        return Optional.ofNullable(store.find(groupId)).map(group -> group.topicUse(names, clock.millis()));
    }

    /** Returns the errors, throttling and transaction results that an application has got through this proxy. */
    public Optional<GroupErrors> errors(String groupId) {
        return Optional.ofNullable(store.find(groupId)).map(GroupTraffic::errors);
    }

    /** Returns the latest clients that brokers have rejected, and that are not known to be members. */
    public List<RejectedClient> rejectedClients() {
        return store.rejectedClients(names);
    }
}
