package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A member that sends real frames past the observers. Like Kafka Streams, it has a fetch session, reads ahead until its
 * buffer is full, and commits the offset after its last record.
 */
final class SimulatedConsumer {

    private static final int BUFFERED = 1_000;

    private static final FrameSink BROKER = new FrameSink() {
        @Override
        public void accept(ByteBuf bytes, boolean last) {}

        @Override
        public void abandon() {}
    };

    /** Records per step of the clock and partition. */
    int speed = 10_000;

    /** Seconds between commits, or 0 for none. */
    int commitInterval = 30;

    /** Seconds for which it lets each record wait, as the consumer of a retry topic does. */
    int delay;

    /** Seconds for which it works on one partition before it turns to the next, or 0 for all at once. */
    int turn;

    /** The partitions that it fetches, but in which it gets no further. */
    final Set<Integer> stuck = new HashSet<>();

    /** It sends only heartbeats, as while a processor hangs or tasks restore. */
    boolean blocked;

    /** It keeps fetching while it is blocked, as librdkafka does. */
    boolean fetchesInBackground;

    /** The proxy that carries its fetches, and that which gets the ends of its transactions, if not the usual one. */
    private Optional<Observers> fetchRoute = Optional.empty();

    private Optional<Observers> endRoute = Optional.empty();

    /** Whether its heartbeats name its partitions. */
    boolean namesPartitions;

    /** Whether it commits in transactions. */
    boolean transactional;

    /** How far the timestamps of its records are ahead of the clock. */
    Duration lead = Duration.ofMinutes(-10);

    /** Whether its commits have the stream time as metadata. The simulated queries return no metadata. */
    boolean commitsStreamTime = true;

    /** The highest timestamp that it has committed. */
    private long streamTime;

    private final Simulation world;
    private final String group;
    private final String id;
    private final boolean isMember;
    private List<TopicPartition> partitions;
    private final Map<TopicPartition, Long> fetched = new HashMap<>();
    private final Map<TopicPartition, Long> processed = new HashMap<>();
    private final Map<TopicPartition, Long> uncommitted = new HashMap<>();

    /** The fetch offsets and ends that the broker's session has. */
    private final Map<TopicPartition, Long> sessionOffsets = new HashMap<>();

    private final Map<TopicPartition, Long> sessionEnds = new HashMap<>();

    private InetAddress address = NetUtil.createInetAddressFromIpAddressString("192.0.2.1");
    private boolean isJoining;
    private int epoch;
    private int lastCommit = -1;
    private Simulation.Proxy proxy;
    private Observers observers;

    @SuppressWarnings("NullAway.Init") // set by the first connection
    private MemberEvent.Origin origin;

    /** Makes the member id differ after each {@link #rejoin}. */
    private String idSuffix = "";

    SimulatedConsumer(Simulation world, String id, boolean isMember, List<TopicPartition> partitions) {
        this.world = world;
        this.group = partitions.isEmpty() ? Simulation.GROUP : world.groupOf(partitions.get(0));
        this.id = id;
        this.isMember = isMember;
        this.partitions = partitions;
        connect(world.proxy);
        heartbeat();
        partitions.forEach(this::findPosition);
    }

    void connect(Simulation.Proxy through) {
        proxy = through;
        observers = open(through);
        sessionOffsets.clear();
        sessionEnds.clear();
        epoch = 0;
    }

    /** Continues with the same client id on another host. */
    void moveTo(String host) {
        address = NetUtil.createInetAddressFromIpAddressString(host);
        connect(proxy);
    }

    /** Sends its fetches through another proxy than its heartbeats and commits, as a load balancer may. */
    void fetchThrough(Simulation.Proxy other) {
        fetchRoute = Optional.of(open(other));
        sessionOffsets.clear();
        sessionEnds.clear();
        epoch = 0;
    }

    void endTransactionsThrough(Simulation.Proxy other) {
        transactional = true;
        endRoute = Optional.of(open(other));
    }

    private Observers open(Simulation.Proxy through) {
        return open(through, through.offsets);
    }

    private Observers open(Simulation.Proxy through, Feature feature) {
        ScriptedConnection connection = new ScriptedConnection(new StubBroker(), through.offsets);
        connection.clientId(id);
        connection.address(address);
        RequestContext context =
                new RequestContext("main", SecurityProtocol.PLAINTEXT, KafkaPrincipal.ANONYMOUS, address, 0, 0, id, 0);
        if (through == proxy) {
            origin = new MemberEvent.Origin(group, id + idSuffix, world.protocol, connection.id(), connection.client());
        }
        return new Observers(feature.observers(connection), HeapShare.unlimited(), header -> context);
    }

    private void heartbeat() {
        if (isMember && !isJoining) {
            proxy.groups.record(alive());
        }
    }

    String group() {
        return group;
    }

    MemberEvent alive() {
        Optional<MemberEvent.Work> owned =
                Optional.of(MemberEvent.Work.of(Partitions.of(partitions))).filter(any -> namesPartitions);
        return new MemberEvent.Accepted(origin, 1, Optional.empty(), Optional.empty(), owned, Optional.empty());
    }

    private void findPosition(TopicPartition each) {
        long offset = world.committed.getOrDefault(each, -1L);
        exchange(
                7,
                new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setTopics(List.of(new OffsetFetchRequestTopic()
                                .setName(each.topic())
                                .setPartitionIndexes(List.of(each.partition())))),
                new OffsetFetchResponseData()
                        .setTopics(List.of(new OffsetFetchResponseTopic()
                                .setName(each.topic())
                                .setPartitions(List.of(new OffsetFetchResponsePartition()
                                        .setPartitionIndex(each.partition())
                                        .setCommittedOffset(offset))))));
        seek(each, offset < 0 ? resetOffset(each) : offset);
    }

    private long resetOffset(TopicPartition partition) {
        return world.resetsToLatest
                ? world.log(partition).end()
                : world.log(partition).start();
    }

    private void seek(TopicPartition partition, long offset) {
        fetched.put(partition, offset);
        processed.put(partition, offset);
    }

    void run(int second) {
        lastCommit = lastCommit < 0 ? second : lastCommit;

        if (!blocked || fetchesInBackground) {
            fetch();
        }
        if (second % 3 == 0) {
            heartbeat();
        }
        if (!blocked) {
            (turn == 0 ? partitions : List.of(partitions.get(second / turn % partitions.size())))
                    .forEach(this::process);
            if (commitInterval > 0 && second - lastCommit >= commitInterval) {
                lastCommit = second;
                commit();
            }
        }
    }

    private void fetch() {
        FetchRequestData request =
                new FetchRequestData().setIsolationLevel((byte) 1).setSessionEpoch(epoch++);
        FetchResponseData response = new FetchResponseData().setSessionId(1);
        for (TopicPartition each : partitions) {
            long offset = fetched.getOrDefault(each, 0L);
            SimulatedLog log = world.log(each);
            if (offset - processed.getOrDefault(each, 0L) > BUFFERED && !fetchesInBackground) {
                if (sessionOffsets.remove(each) != null) {
                    sessionEnds.remove(each);
                    request.forgottenTopicsData()
                            .add(new ForgottenTopic().setTopic(each.topic()).setPartitions(List.of(each.partition())));
                }
                continue;
            }
            if (!Long.valueOf(offset).equals(sessionOffsets.put(each, offset))) {
                request.topics()
                        .add(new FetchTopic()
                                .setTopic(each.topic())
                                .setPartitions(List.of(new FetchPartition()
                                        .setPartition(each.partition())
                                        .setFetchOffset(offset))));
            }
            var data = log.fetch(each.partition(), offset);
            if (!Long.valueOf(log.end()).equals(sessionEnds.put(each, log.end())) || offset != log.lastStable()) {
                response.responses()
                        .add(new FetchableTopicResponse().setTopic(each.topic()).setPartitions(List.of(data)));
            }
            if (data.errorCode() == Errors.NONE.code()) {
                fetched.put(each, Math.max(offset, log.lastStable()));
            } else {
                sessionEnds.remove(each);
                uncommitted.remove(each);
                seek(each, resetOffset(each));
            }
        }
        exchange(12, request, response);
    }

    private void process(TopicPartition partition) {
        if (stuck.contains(partition.partition())) {
            return;
        }
        long offset = processed.getOrDefault(partition, 0L);
        long due = delay == 0
                ? Long.MAX_VALUE
                : world.log(partition).endAt(world.now().minusSeconds(delay), offset);
        for (int left = speed; left > 0 && offset < Math.min(due, fetched.getOrDefault(partition, 0L)); offset++) {
            if (world.log(partition).isDelivered(offset)) {
                left--;
                uncommitted.put(partition, offset + 1);
            }
        }
        processed.put(partition, offset);
    }

    private void commit() {
        if (transactional && !uncommitted.isEmpty()) {
            uncommitted.forEach((each, offset) -> commitInTransaction(each, offset, lastCommit));
            endTransaction(lastCommit, true, Errors.NONE);
            world.committed.putAll(uncommitted);
            uncommitted.clear();
        }
        uncommitted.forEach((each, offset) -> commit(each, offset, isMember ? id : "", Errors.NONE));
        uncommitted.clear();
    }

    /** Sends a commit with the stream time. */
    void commit(TopicPartition each, long offset, String member, Errors result) {
        streamTime = Math.max(streamTime, world.now().plus(lead).toEpochMilli());
        byte[] metadata = commitsStreamTime
                ? ByteBuffer.allocate(9).put((byte) 2).putLong(streamTime).array()
                : new byte[0];
        exchange(
                8,
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setName(each.topic())
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setPartitionIndex(each.partition())
                                        .setCommittedOffset(offset)
                                        .setCommittedMetadata(
                                                Base64.getEncoder().encodeToString(metadata)))))),
                new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseTopic()
                                .setName(each.topic())
                                .setPartitions(List.of(new OffsetCommitResponsePartition()
                                        .setPartitionIndex(each.partition())
                                        .setErrorCode(result.code()))))));
        if (result == Errors.NONE) {
            world.committed.put(each, offset);
        }
    }

    void commitInTransaction(TopicPartition each, long offset, int producerEpoch) {
        exchange(
                3,
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(id)
                        .setProducerEpoch((short) producerEpoch)
                        .setGroupId(group)
                        .setMemberId(id)
                        .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                .setName(each.topic())
                                .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                        .setPartitionIndex(each.partition())
                                        .setCommittedOffset(offset))))),
                new TxnOffsetCommitResponseData()
                        .setTopics(List.of(new TxnOffsetCommitResponseTopic()
                                .setName(each.topic())
                                .setPartitions(List.of(
                                        new TxnOffsetCommitResponsePartition().setPartitionIndex(each.partition()))))));
    }

    void endTransaction(int producerEpoch, boolean commit, Errors result) {
        exchange(
                3,
                new EndTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerEpoch((short) producerEpoch)
                        .setCommitted(commit),
                new EndTxnResponseData().setErrorCode(result.code()));
    }

    /** Ends because the broker denies its commit. */
    void dieOfMissingAcl() {
        observers = open(proxy, proxy.traffic);
        commit(partitions.get(0), 1, id, Errors.TOPIC_AUTHORIZATION_FAILED);
        crash();
    }

    /** Tells the coordinator what it is, and that its session lasts for some time. */
    void join(GroupKind kind, Duration session, String... topics) {
        join(kind, RebalanceTrigger.STARTED, session, topics);
    }

    /** Lets the proxy see this consumer start. Otherwise the proxy only gets its heartbeats, as after a restart. */
    SimulatedConsumer seenToStart() {
        join(GroupKind.CONSUMER, Duration.ofSeconds(45), Simulation.TOPIC);
        return this;
    }

    /** Joins under a new member id, as a classic consumer does after the coordinator has removed it. */
    void rejoin() {
        proxy.groups.record(new MemberEvent.Rejected(origin, Errors.UNKNOWN_MEMBER_ID));
        idSuffix += "+";
        origin = new MemberEvent.Origin(group, id + idSuffix, origin.protocol(), origin.connection(), origin.client());
        join(GroupKind.CONSUMER, RebalanceTrigger.RETURNED, Duration.ofSeconds(45));
    }

    /** Gets other partitions from the coordinator. */
    void reassign(TopicPartition... next) {
        commit();
        List<TopicPartition> before = partitions;
        partitions = List.of(next);
        partitions.stream().filter(each -> !before.contains(each)).forEach(this::findPosition);
        connect(proxy);
        namesPartitions = true;
        var work = MemberEvent.Work.of(Partitions.of(partitions));
        var assignment = new MemberEvent.Assignment(work, Optional.of(Duration.ofSeconds(3)), Optional.empty());
        proxy.groups.record(new MemberEvent.Accepted(
                origin, 1, Optional.empty(), Optional.of(assignment), Optional.of(work), Optional.empty()));
    }

    private void join(GroupKind kind, RebalanceTrigger trigger, Duration session, String... topics) {
        var join = new MemberEvent.Join(
                kind,
                trigger,
                MemberEvent.Profile.ofConsumer(Optional.empty(), List.of(topics)),
                Optional.empty(),
                Optional.of(session),
                Optional.of(session),
                false);
        proxy.groups.record(new MemberEvent.Accepted(
                origin, 1, Optional.of(join), Optional.empty(), Optional.empty(), Optional.empty()));
    }

    /** Tells the coordinator which active tasks it runs. */
    void reportTasks(String... active) {
        var work = MemberEvent.Work.of(new Tasks(List.of(active), List.of(), List.of()));
        proxy.groups.record(new MemberEvent.Accepted(
                origin, 1, Optional.empty(), Optional.empty(), Optional.of(work), Optional.empty()));
    }

    /** Asks to join again, and gets no answer. */
    void awaitRebalance() {
        proxy.groups.record(new MemberEvent.Rejoining(origin, RebalanceTrigger.UNKNOWN));
        isJoining = true;
        blocked = true;
    }

    /** Gives up all partitions and gets them back, as in each rebalance with an eager assignor. */
    void rebalanceEagerly() {
        isJoining = false;
        blocked = false;
        var join = new MemberEvent.Join(
                GroupKind.CONSUMER,
                RebalanceTrigger.UNKNOWN,
                MemberEvent.Profile.ofConsumer(Optional.empty(), List.of()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
        proxy.groups.record(new MemberEvent.Accepted(
                origin, 1, Optional.of(join), Optional.empty(), Optional.empty(), Optional.empty()));
        reassign(partitions.toArray(TopicPartition[]::new));
    }

    /** Commits and leaves the group. */
    void stop() {
        stop(RebalanceTrigger.CLOSED);
    }

    void stop(RebalanceTrigger reason) {
        commit();
        proxy.groups.record(new MemberEvent.Left(origin, reason));
        crash();
    }

    void crash() {
        world.consumers.remove(this);
    }

    void exchange(int apiVersion, ApiMessage request, ApiMessage response) {
        short version = (short) apiVersion;
        ApiKeys api = ApiKeys.forId(request.apiKey());
        Optional<Observers> route =
                api == ApiKeys.FETCH ? fetchRoute : api == ApiKeys.END_TXN ? endRoute : Optional.empty();
        Tap tap = route.orElse(observers).tap(api.id, version);
        if (tap != null) {
            RequestHeaderData header = new RequestHeaderData()
                    .setRequestApiKey(api.id)
                    .setRequestApiVersion(version)
                    .setClientId(id);
            tap.before(BROKER)
                    .accept(
                            frame(RequestUtils.serialize(header, api.requestHeaderVersion(version), request, version)),
                            true);
            tap.startResponse();
            tap.response(
                    frame(RequestUtils.serialize(
                            new ResponseHeaderData(), api.responseHeaderVersion(version), response, version)),
                    true);
        }
    }

    private static ByteBuf frame(ByteBuffer content) {
        return Unpooled.buffer().writeInt(content.remaining()).writeBytes(content);
    }
}
