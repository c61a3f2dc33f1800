package dev.topoxy.filters.deploy;

import dev.topoxy.filters.testkit.StubBroker;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;

/** One group on a {@link StubBroker} that treats topologies as brokers from 4.2 to 4.4 do. */
final class SimulatedCoordinator {

    static final int EPOCH = 7;

    private static final int PARTITIONS = 4;

    final StubBroker broker = StubBroker.kafka43();
    final Set<String> members = new LinkedHashSet<>();
    Optional<StreamsGroupHeartbeatRequestData.Topology> topology = Optional.empty();

    /** The numbers of partitions of all topics. A join creates missing repartition topics. */
    final Map<String, Integer> topics = new HashMap<>(Map.of("orders", PARTITIONS));

    /** The last offsets of partition 0 of topics that are not empty. */
    final Map<String, Long> lastOffsets = new HashMap<>();

    /** Topics that have no replica on this broker. */
    final Set<String> topicsElsewhere = new HashSet<>();

    /** Partitions, of any topic, that have no replica on this broker. */
    final Set<Integer> partitionsElsewhere = new HashSet<>();

    /** Partitions, of any topic, that this broker only follows. */
    final Set<Integer> followed = new HashSet<>();

    /** Whether the followed partitions have their records. */
    boolean isInSync = true;

    /** Whether ListOffsets with the debugging replica id needs CLUSTER_ACTION, as it does after Kafka 4.4. */
    boolean deniesDebugging;

    /** The error of each topic in Metadata. */
    Errors topicError = Errors.NONE;

    /** The errors of the next StreamsGroupDescribe responses, also if there is no group. */
    final Queue<Errors> describeErrors = new ArrayDeque<>();

    /** The errors of the next DescribeGroups responses. */
    final Queue<Errors> classicErrors = new ArrayDeque<>();

    /** The committed offsets of the partitions of {@code orders}. */
    final Map<Integer, Long> offsets = new HashMap<>();

    /** Partitions of {@code orders} with an offset in an open transaction. */
    final Set<Integer> pendingOffsets = new HashSet<>();

    /** The current and the target tasks, by member. */
    final Map<String, Assignment> assignments = new HashMap<>();

    final Map<String, Assignment> targets = new HashMap<>();

    int minSessionTimeoutMs = 6_000;
    int maxSessionTimeoutMs = 1_800_000;

    /** The error for resetting an empty group. */
    Errors resetError = Errors.NONE;

    Errors commitError = Errors.NONE;
    Errors describeError = Errors.NONE;
    Errors metadataError = Errors.NONE;

    /** Whether all source topics exist. Otherwise, the broker returns no subtopologies. */
    boolean initialized = true;

    /** The response to a join with another topology. */
    Errors rejectionError = Errors.INVALID_REQUEST;

    String rejection = "Topology updates are not supported yet.";

    /** The group while it is that of classic members, also after they have left. */
    Optional<DescribeGroupsResponseData.DescribedGroup> classic = Optional.empty();

    /** Runs after each accepted join, before its response. */
    Runnable afterJoin = () -> {};

    /** What the broker says about its own plugin's description, if it is asked. */
    byte descriptionStatus = StreamsGroupDescribeResponse.TOPOLOGY_DESCRIPTION_STATUS_NOT_STORED;

    /** Runs after each description of the group, before its response. */
    Runnable afterDescribe = () -> {};

    /** Whether members get a new epoch when one has joined or left. Otherwise their epoch is always {@link #EPOCH}. */
    boolean raisesEpoch;

    private int epoch = EPOCH;
    private Set<String> membersOfEpoch = Set.of();
    private final Map<String, String> processes = new HashMap<>();
    private final Map<String, List<StreamsGroupHeartbeatRequestData.KeyValue>> tags = new HashMap<>();
    private boolean isClassic;

    SimulatedCoordinator() {
        broker.supports(ApiKeys.JOIN_GROUP, 0, 9);
        broker.supports(ApiKeys.METADATA, 0, 13);
        broker.supports(ApiKeys.LIST_OFFSETS, 1, 10);
        broker.supports(ApiKeys.OFFSET_FETCH, 1, 10);
        broker.supports(ApiKeys.OFFSET_COMMIT, 2, 10);
        broker.respond(ApiKeys.OFFSET_FETCH, this::fetchOffsets);
        broker.respond(ApiKeys.OFFSET_COMMIT, this::commitOffsets);
        broker.respond(ApiKeys.METADATA, this::metadata);
        broker.respond(ApiKeys.LIST_OFFSETS, this::listOffsets);
        broker.respond(ApiKeys.STREAMS_GROUP_HEARTBEAT, this::heartbeat);
        broker.respond(ApiKeys.JOIN_GROUP, this::joinGroup);
        broker.respond(ApiKeys.STREAMS_GROUP_DESCRIBE, this::describe);
        broker.respond(ApiKeys.DESCRIBE_GROUPS, this::describeClassic);
    }

    private StreamsGroupHeartbeatResponseData heartbeat(StreamsGroupHeartbeatRequestData request) {
        var response = new StreamsGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setStatus(List.of());
        if (classic.filter(group -> !group.members().isEmpty()).isPresent()) {
            return response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                    .setErrorMessage("Group shop is not a streams group.");
        }
        if (request.topology() != null) {
            if (topology.isPresent() && !topology.get().equals(request.topology())) {
                return response.setErrorCode(rejectionError.code()).setErrorMessage(rejection);
            }
            topology = Optional.of(request.topology());
            isClassic = false;
            classic = Optional.empty();
            members.add(request.memberId());
            request.topology().subtopologies().stream()
                    .flatMap(subtopology -> subtopology.repartitionSourceTopics().stream())
                    .forEach(topic ->
                            topics.putIfAbsent(topic.name(), topic.partitions() > 0 ? topic.partitions() : PARTITIONS));
            processes.put(request.memberId(), request.processId());
            tags.put(request.memberId(), Objects.requireNonNullElse(request.clientTags(), List.of()));
            afterJoin.run();
        } else if (topology.isEmpty()) {
            return response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code());
        } else if (!members.contains(request.memberId())) {
            return response.setErrorCode(Errors.UNKNOWN_MEMBER_ID.code());
        } else if (request.memberEpoch() < 0) {
            members.remove(request.memberId());
            return response.setMemberEpoch(request.memberEpoch());
        } else if (request.memberEpoch() > epoch) {
            return response.setErrorCode(Errors.FENCED_MEMBER_EPOCH.code());
        }
        if (raisesEpoch && !members.equals(membersOfEpoch)) {
            membersOfEpoch = Set.copyOf(members);
            epoch++;
        }
        return response.setMemberEpoch(epoch).setHeartbeatIntervalMs(5_000);
    }

    private MetadataResponseData metadata(MetadataRequestData request) {
        metadataError.maybeThrow();
        MetadataResponseData response = new MetadataResponseData();
        for (MetadataRequestTopic topic : request.topics()) {
            int partitions = topics.getOrDefault(topic.name(), 0);
            response.topics()
                    .add(new MetadataResponseTopic()
                            .setName(topic.name())
                            .setErrorCode((partitions > 0 ? topicError : Errors.UNKNOWN_TOPIC_OR_PARTITION).code())
                            .setPartitions(IntStream.range(0, partitions)
                                    .mapToObj(index -> new MetadataResponsePartition()
                                            .setPartitionIndex(index)
                                            .setIsrNodes(hasRecordsOf(topic.name(), index) ? List.of(1) : List.of(2)))
                                    .toList()));
        }
        return response;
    }

    private ListOffsetsResponseData listOffsets(ListOffsetsRequestData request) {
        return new ListOffsetsResponseData()
                .setTopics(request.topics().stream()
                        .map(topic -> new ListOffsetsTopicResponse()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(partition -> offset(request.replicaId(), topic, partition))
                                        .toList()))
                        .toList());
    }

    private boolean isElsewhere(String topic, int partition) {
        return topicsElsewhere.contains(topic) || partitionsElsewhere.contains(partition);
    }

    private boolean hasRecordsOf(String topic, int partition) {
        return !isElsewhere(topic, partition) && (isInSync || !followed.contains(partition));
    }

    private ListOffsetsPartitionResponse offset(int replicaId, ListOffsetsTopic topic, ListOffsetsPartition partition) {
        ListOffsetsPartitionResponse response =
                new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        int index = partition.partitionIndex();
        boolean isDebugging = replicaId == ListOffsetsRequest.DEBUGGING_REPLICA_ID;
        if (isDebugging && deniesDebugging) {
            return response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        }
        if (isElsewhere(topic.name(), index) || (followed.contains(index) && !isDebugging)) {
            return response.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
        }
        boolean isLast = partition.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP;
        boolean isFilled = index == 0 && hasRecordsOf(topic.name(), index);
        return response.setOffset(isLast && isFilled ? lastOffsets.getOrDefault(topic.name(), 0L) : 0L);
    }

    private OffsetFetchResponseData fetchOffsets(OffsetFetchRequestData request) {
        List<OffsetFetchRequestTopics> topics = request.groups().get(0).topics();
        Stream<Integer> partitions = topics == null
                ? offsets.keySet().stream()
                : topics.stream().flatMap(topic -> topic.partitionIndexes().stream());
        var orders = new OffsetFetchResponseData.OffsetFetchResponseTopics()
                .setName("orders")
                .setPartitions(partitions
                        .map(partition -> fetchOffset(partition, request.requireStable()))
                        .toList());
        return new OffsetFetchResponseData()
                .setGroups(List.of(new OffsetFetchResponseData.OffsetFetchResponseGroup()
                        .setGroupId(AppVersion.APPLICATION)
                        .setTopics(List.of(orders))));
    }

    private OffsetFetchResponseData.OffsetFetchResponsePartitions fetchOffset(int partition, boolean requireStable) {
        boolean isPending = requireStable && pendingOffsets.contains(partition);
        return new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setErrorCode((isPending ? Errors.UNSTABLE_OFFSET_COMMIT : Errors.NONE).code())
                .setCommittedOffset(isPending ? -1 : offsets.getOrDefault(partition, -1L));
    }

    private OffsetCommitResponseData commitOffsets(OffsetCommitRequestData request) {
        Errors error = members.contains(request.memberId()) ? commitError : Errors.UNKNOWN_MEMBER_ID;
        if (error == Errors.NONE) {
            request.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> offsets.put(partition.partitionIndex(), partition.committedOffset()));
        }
        return OffsetCommitRequest.getErrorResponse(request, error);
    }

    private JoinGroupResponseData joinGroup(JoinGroupRequestData request) {
        Errors error = Errors.INCONSISTENT_GROUP_PROTOCOL;
        if (request.sessionTimeoutMs() < minSessionTimeoutMs || request.sessionTimeoutMs() > maxSessionTimeoutMs) {
            error = Errors.INVALID_SESSION_TIMEOUT;
        } else if (members.isEmpty() && resetError != Errors.NONE) {
            error = resetError;
        } else if (members.isEmpty()) {
            reset();
        }
        return new JoinGroupResponseData()
                .setErrorCode(error.code())
                .setProtocolName("")
                .setLeader("")
                .setMemberId("");
    }

    /** Leaves the group as it is between the reset and the next join. */
    void reset() {
        topology = Optional.empty();
        isClassic = true;
    }

    private DescribeGroupsResponseData describeClassic(DescribeGroupsRequestData request) {
        if (!request.includeAuthorizedOperations() && !classicErrors.isEmpty()) {
            return new DescribeGroupsResponseData()
                    .setGroups(List.of(new DescribeGroupsResponseData.DescribedGroup()
                            .setGroupId(AppVersion.APPLICATION)
                            .setErrorCode(classicErrors.remove().code())));
        }
        return new DescribeGroupsResponseData()
                .setGroups(List.of(classic.orElseGet(() -> new DescribeGroupsResponseData.DescribedGroup()
                                .setGroupId(AppVersion.APPLICATION)
                                .setGroupState(isClassic ? "Empty" : "Dead"))
                        .setAuthorizedOperations(request.includeAuthorizedOperations() ? 264 : Integer.MIN_VALUE)));
    }

    /**
     * Describes the group like a coordinator that has loaded it and not received a heartbeat since: numbers of partitions
     * are only known if the application sets them.
     */
    private StreamsGroupDescribeResponseData describe(StreamsGroupDescribeRequestData request) {
        DescribedGroup group = new DescribedGroup().setGroupId(AppVersion.APPLICATION);
        if (!describeErrors.isEmpty()) {
            group.setErrorCode(describeErrors.remove().code());
            return new StreamsGroupDescribeResponseData().setGroups(List.of(group));
        }
        if (topology.isEmpty() || describeError != Errors.NONE) {
            group.setErrorCode((topology.isEmpty() ? Errors.GROUP_ID_NOT_FOUND : describeError).code());
            return new StreamsGroupDescribeResponseData().setGroups(List.of(group));
        }
        List<StreamsGroupDescribeResponseData.Subtopology> subtopologies = topology.get().subtopologies().stream()
                .map(SimulatedCoordinator::described)
                .toList();
        group.setTopology(new StreamsGroupDescribeResponseData.Topology()
                        .setSubtopologies(initialized ? subtopologies : null))
                .setMembers(members.stream()
                        .map(member -> new StreamsGroupDescribeResponseData.Member()
                                .setMemberId(member)
                                .setProcessId(processes.getOrDefault(member, "process-of-" + member))
                                .setClientTags(tags.getOrDefault(member, List.of()).stream()
                                        .map(tag -> new StreamsGroupDescribeResponseData.KeyValue()
                                                .setKey(tag.key())
                                                .setValue(tag.value()))
                                        .toList())
                                .setClientId("client-of-" + member)
                                .setClientHost("/127.0.0.1")
                                .setUserEndpoint(new Endpoint().setHost("h").setPort(1))
                                .setAssignment(assignments.getOrDefault(member, new Assignment()))
                                .setTargetAssignment(targets.getOrDefault(member, new Assignment())))
                        .toList());
        if (request.includeTopologyDescription()) {
            group.setTopologyDescriptionStatus(descriptionStatus);
        }
        afterDescribe.run();
        return new StreamsGroupDescribeResponseData().setGroups(List.of(group));
    }

    private static StreamsGroupDescribeResponseData.Subtopology described(Subtopology joined) {
        return new StreamsGroupDescribeResponseData.Subtopology()
                .setSubtopologyId(joined.subtopologyId())
                .setSourceTopics(joined.sourceTopics())
                .setRepartitionSinkTopics(joined.repartitionSinkTopics())
                .setRepartitionSourceTopics(described(joined.repartitionSourceTopics()))
                .setStateChangelogTopics(described(joined.stateChangelogTopics()));
    }

    private static List<StreamsGroupDescribeResponseData.TopicInfo> described(List<TopicInfo> joined) {
        return joined.stream()
                .map(topic -> new StreamsGroupDescribeResponseData.TopicInfo()
                        .setName(topic.name())
                        .setPartitions(topic.partitions())
                        .setTopicConfigs(topic.topicConfigs().stream()
                                .map(config -> new StreamsGroupDescribeResponseData.KeyValue()
                                        .setKey(config.key())
                                        .setValue(config.value()))
                                .toList()))
                .toList();
    }
}
