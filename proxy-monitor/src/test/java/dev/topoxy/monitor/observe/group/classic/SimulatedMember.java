package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.group.classic.MemberSubscription;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StreamsUserData;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A member of a classic group, whose requests and responses pass the observers as frames. Task s_p reads topic "in-s". */
final class SimulatedMember {

    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    Duration sessionTimeout = SESSION_TIMEOUT;
    final String id;
    final ScriptedConnection connection;
    String group = "shop";
    String type = "consumer";
    String assignor = MemberSubscription.STREAMS_ASSIGNOR;
    List<String> topics = List.of("in-0", "in-1");

    @Nullable
    String instanceId;

    boolean isCooperative = true;

    /** The number of assignors that it offers before its real one. */
    int otherOffers;

    private byte[] assignment = {};
    private List<TopicPartition> owned = List.of();
    private int generation;
    private Consumer<ApiMessage> pendingJoin = response -> {};

    SimulatedMember(String id, ScriptedConnection connection) {
        this.id = id;
        this.connection = connection;
        connection.clientId("shop-" + id + "-StreamThread-1-consumer");
    }

    private boolean isThread() {
        return assignor.equals(MemberSubscription.STREAMS_ASSIGNOR);
    }

    private byte[] subscription() {
        ByteBuffer info = StreamsUserData.subscriptionInfo(
                StreamsUserData.LATEST, new UUID((long) id.hashCode() << 32, 0), null, List.of(), 0);
        return StreamsUserData.subscription(topics, isThread() ? info : null, isCooperative ? owned : List.of());
    }

    private JoinGroupRequestData join(String memberId, String reason) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setProtocolType(type)
                .setSessionTimeoutMs((int) sessionTimeout.toMillis())
                .setRebalanceTimeoutMs(300_000)
                .setReason(reason);
        for (int i = 0; i < otherOffers; i++) {
            request.protocols().add(new JoinGroupRequestProtocol().setName("other-" + i));
        }
        request.protocols().add(new JoinGroupRequestProtocol().setName(assignor).setMetadata(subscription()));
        return request;
    }

    /** Gets a member id, and sends the first join with it. */
    SimulatedMember arrive(String reason) {
        connection
                .relay(join("", reason), 9)
                .accept(new JoinGroupResponseData()
                        .setErrorCode(Errors.MEMBER_ID_REQUIRED.code())
                        .setMemberId(id));
        return rejoin("need to re-join with the given member-id: " + id);
    }

    SimulatedMember rejoin(String reason) {
        pendingJoin = connection.relay(join(id, reason), 9);
        return this;
    }

    /** Sets what the member gets in the next round. */
    SimulatedMember gets(String... tasks) {
        return gets(0, Long.MAX_VALUE, tasks);
    }

    SimulatedMember gets(int error, long nextRebalance, String... tasks) {
        Map<TopicPartition, String> active = new HashMap<>();
        for (String task : tasks) {
            active.put(
                    new TopicPartition("in-" + Tasks.subtopology(task), Integer.parseInt(Tasks.partition(task))), task);
        }
        owned = List.copyOf(active.keySet());
        assignment = isThread()
                ? StreamsUserData.assignment(StreamsUserData.LATEST, active, List.of(), Set.of(), error, nextRebalance)
                : StreamsUserData.assignment(owned, null);
        return this;
    }

    /** Answers the joins and syncs of all members. The first is the leader. */
    static void round(int generation, SimulatedMember... members) {
        List<SimulatedMember> all = List.of(members);
        all.forEach(each -> each.joined(generation, each == members[0] ? all : List.of()));
        all.forEach(each -> each.sync(each == members[0] ? all : List.of()));
    }

    void joined(int next, List<SimulatedMember> led) {
        generation = next;
        pendingJoin.accept(new JoinGroupResponseData()
                .setGenerationId(next)
                .setProtocolName(assignor)
                .setMemberId(id)
                .setMembers(led.stream()
                        .map(each -> new JoinGroupResponseMember()
                                .setMemberId(each.id)
                                .setMetadata(each.subscription()))
                        .toList()));
    }

    void sync(List<SimulatedMember> led) {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGenerationId(generation)
                .setAssignments(led.stream()
                        .map(each -> new SyncGroupRequestAssignment()
                                .setMemberId(each.id)
                                .setAssignment(each.assignment))
                        .toList());
        connection.relay(request, 5).accept(new SyncGroupResponseData().setAssignment(assignment));
    }

    void heartbeat() {
        heartbeat(Errors.NONE);
    }

    void heartbeat(Errors error) {
        HeartbeatRequestData request =
                new HeartbeatRequestData().setGroupId(group).setMemberId(id).setGenerationId(generation);

        connection.relay(request, 4).accept(new HeartbeatResponseData().setErrorCode(error.code()));
    }

    void leave(String reason) {
        LeaveGroupRequestData request = new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity()
                        .setMemberId(id)
                        .setReason(reason)));
        connection
                .relay(request, 5)
                .accept(new LeaveGroupResponseData()
                        .setMembers(List.of(new LeaveGroupResponseData.MemberResponse().setMemberId(id))));
    }

    DescribedGroupMember described() {
        return new DescribedGroupMember()
                .setMemberId(id)
                .setMemberMetadata(subscription())
                .setMemberAssignment(assignment);
    }
}
