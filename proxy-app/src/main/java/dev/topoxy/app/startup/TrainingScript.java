package dev.topoxy.app.startup;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;

/**
 * The fixed requests and responses for the {@link CdsTrainingRun}, which records the classes that the proxy loads in a
 * class data sharing archive. One application with the classic protocol and one with the streams protocol join their
 * groups. The classic application also reads, writes and commits. A mistake in these messages is harmless: it only
 * leaves classes out of the archive.
 */
final class TrainingScript {

    /** The group id of the application with the classic protocol. */
    static final String GROUP = "training";

    private static final String MEMBER = "member";
    private static final String TOPIC = "input";
    private static final int SESSION_TIMEOUT_MS = 45_000;

    /** The format version of the user data that Kafka Streams puts into subscriptions and assignments. */
    private static final int USER_DATA_VERSION = 7;

    record Request(ApiMessage message, int version) {}

    /** The requests of one connection. */
    record Client(String id, List<Request> requests) {}

    private TrainingScript() {}

    static List<Client> clients() {
        return List.of(
                new Client(GROUP + "-StreamThread-1-consumer", classicConsumer()),
                new Client(GROUP + "-StreamThread-1-producer", producer()),
                new Client("other-StreamThread-1-consumer", streamsConsumer()));
    }

    private static List<Request> classicConsumer() {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(SESSION_TIMEOUT_MS)
                .setRebalanceTimeoutMs(SESSION_TIMEOUT_MS);
        join.protocols().add(new JoinGroupRequestProtocol().setName("stream").setMetadata(subscription()));
        SyncGroupRequestData sync = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setGenerationId(1)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocolName("stream")
                .setAssignments(List.of(
                        new SyncGroupRequestAssignment().setMemberId(MEMBER).setAssignment(assignment())));
        OffsetCommitRequestData commit = new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(1)))));
        FetchRequestData fetch = new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(TrainingTopics.idOf(TOPIC))
                        .setPartitions(List.of(new FetchPartition()))));
        return List.of(
                new Request(
                        new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(TOPIC))), 12),
                new Request(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP)), 6),
                new Request(join, 9),
                new Request(sync, 5),
                new Request(
                        new HeartbeatRequestData()
                                .setGroupId(GROUP)
                                .setMemberId(MEMBER)
                                .setGenerationId(1),
                        4),
                new Request(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(GROUP))),
                        9),
                new Request(new ListOffsetsRequestData(), 9),
                new Request(fetch, 17),
                new Request(commit, 9));
    }

    private static List<Request> producer() {
        ProduceRequestData produce =
                new ProduceRequestData().setAcks((short) -1).setTransactionalId(GROUP);
        produce.topicData().add(new TopicProduceData().setName("output"));
        return List.of(
                new Request(new GetTelemetrySubscriptionsRequestData(), 0),
                new Request(new InitProducerIdRequestData().setTransactionalId(GROUP), 5),
                new Request(produce, 12),
                new Request(
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId(GROUP)
                                .setGroupId(GROUP),
                        5),
                new Request(new EndTxnRequestData().setTransactionalId(GROUP).setCommitted(true), 5));
    }

    private static List<Request> streamsConsumer() {
        StreamsGroupHeartbeatRequestData heartbeat =
                new StreamsGroupHeartbeatRequestData().setGroupId("other").setMemberId(MEMBER);
        return List.of(
                new Request(heartbeat.duplicate().setTopology(new StreamsGroupHeartbeatRequestData.Topology()), 1),
                new Request(heartbeat.setMemberEpoch(1), 1));
    }

    /** Returns the subscription of a stream thread without an endpoint and without state. */
    private static byte[] subscription() {
        ByteBuffer userData = ByteBuffer.allocate(32)
                .putInt(USER_DATA_VERSION)
                .putInt(USER_DATA_VERSION)
                .rewind();
        return Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(TOPIC), userData)));
    }

    /**
     * Returns the assignment of one active task, 0_0. All other fields of the user data are zero, which means empty.
     */
    private static byte[] assignment() {
        ByteBuffer userData = ByteBuffer.allocate(48)
                .putInt(USER_DATA_VERSION)
                .putInt(USER_DATA_VERSION)
                .putInt(1)
                .rewind();
        return Utils.toArray(
                ConsumerProtocol.serializeAssignment(new Assignment(List.of(new TopicPartition(TOPIC, 0)), userData)));
    }

    /** Returns a successful response, which is empty unless the proxy reads its content. */
    static ApiMessage response(ApiKeys api) {
        return switch (api) {
            case JOIN_GROUP ->
                new JoinGroupResponseData()
                        .setGenerationId(1)
                        .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                        .setProtocolName("stream")
                        .setLeader(MEMBER)
                        .setMemberId(MEMBER)
                        .setMembers(List.of(new JoinGroupResponseMember()
                                .setMemberId(MEMBER)
                                .setMetadata(subscription())));
            case SYNC_GROUP ->
                new SyncGroupResponseData()
                        .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                        .setProtocolName("stream")
                        .setAssignment(assignment());
            case OFFSET_FETCH ->
                new OffsetFetchResponseData()
                        .setGroups(List.of(new OffsetFetchResponseGroup()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new OffsetFetchResponseTopics()
                                        .setName(TOPIC)
                                        .setPartitions(List.of(new OffsetFetchResponsePartitions()))))));
            case OFFSET_COMMIT ->
                new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(new OffsetCommitResponsePartition()))));
            default -> api.messageType.newResponse();
        };
    }
}
