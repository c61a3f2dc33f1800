package dev.topoxy.monitor.model.discovery;

import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.testkit.FakeQueries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/** One broker with classic groups, which answers all of Topoxy's own queries. */
final class SimulatedCluster implements Brokers, FakeQueries {

    /** What Kafka Streams commits with each offset: a version and the stream time. */
    static final String STREAMS_METADATA = Base64.getEncoder()
            .encodeToString(ByteBuffer.allocate(9).put((byte) 1).putLong(1_000).array());

    final Map<String, DescribedGroup> groups = new HashMap<>();
    final Map<String, Integer> topics = new HashMap<>();
    final Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new HashMap<>();
    final Map<TopicPartition, Long> starts = new HashMap<>();
    final Map<TopicPartition, Long> ends = new HashMap<>();

    /** Groups and topics that Topoxy may not describe. */
    final Set<String> denied = new HashSet<>();

    /** Groups and topics whose description exceeds the largest response. */
    final Set<String> tooLarge = new HashSet<>();

    /** The groups of each DescribeGroups request. */
    final List<List<String>> described = new ArrayList<>();

    Optional<RuntimeException> loginFailure = Optional.empty();
    boolean isDown;

    void add(DescribedGroup group) {
        groups.put(group.groupId(), group);
    }

    void commit(String group, TopicPartition partition, long offset, String metadata) {
        commits.computeIfAbsent(group, first -> new HashMap<>())
                .put(partition, new OffsetAndMetadata(offset, metadata));
    }

    @Override
    public List<Node> bootstrapServers() {
        return List.of(new Node(-1, "broker", 9092));
    }

    @Override
    public <R extends ApiMessage> R ask(Node broker, AbstractRequest.Builder<?> builder, Class<R> type)
            throws IOException {
        if (loginFailure.isPresent()) {
            throw loginFailure.get();
        } else if (isDown) {
            throw new IOException("Connection failed");
        }
        ApiMessage request = builder.build().data();
        if (request instanceof DescribeGroupsRequestData describe) {
            return type.cast(describe(describe.groups()));
        } else if (request instanceof DescribeClusterRequestData) {
            return type.cast(new DescribeClusterResponseData()
                    .setClusterAuthorizedOperations(1 << AclOperation.DESCRIBE.code()));
        } else if (request instanceof DescribeAclsRequestData) {
            return type.cast(new DescribeAclsResponseData());
        }
        return type.cast(request instanceof MetadataRequestData metadata ? metadata(metadata) : list());
    }

    private DescribeGroupsResponseData describe(List<String> ids) throws IOException {
        described.add(ids);
        if (ids.stream().anyMatch(tooLarge::contains)) {
            throw new IOException("Disconnected");
        }
        return new DescribeGroupsResponseData()
                .setGroups(ids.stream()
                        .map(id -> denied.contains(id)
                                ? new DescribedGroup()
                                        .setGroupId(id)
                                        .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())
                                : groups.getOrDefault(
                                        id, new DescribedGroup().setGroupId(id).setGroupState("Dead")))
                        .toList());
    }

    private ListGroupsResponseData list() {
        return new ListGroupsResponseData()
                .setGroups(groups.values().stream()
                        .map(group -> new ListGroupsResponseData.ListedGroup()
                                .setGroupId(group.groupId())
                                .setProtocolType(group.protocolType())
                                .setGroupState(group.groupState()))
                        .toList());
    }

    private MetadataResponseData metadata(MetadataRequestData request) throws IOException {
        if (request.topics() != null && request.topics().stream().anyMatch(each -> tooLarge.contains(each.name()))) {
            throw new IOException("Disconnected");
        }
        MetadataResponseData response = new MetadataResponseData();
        response.brokers()
                .add(new MetadataResponseBroker().setNodeId(1).setHost("broker").setPort(9092));
        Collection<String> asked = request.topics() == null
                ? topics.keySet()
                : request.topics().stream()
                        .map(MetadataRequestData.MetadataRequestTopic::name)
                        .toList();
        for (String name : asked) {
            Errors error = topics.containsKey(name) ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            response.topics()
                    .add(new MetadataResponseTopic()
                            .setName(name)
                            .setErrorCode((denied.contains(name) ? Errors.TOPIC_AUTHORIZATION_FAILED : error).code())
                            .setPartitions(IntStream.range(0, topics.getOrDefault(name, 0))
                                    .mapToObj(index -> new MetadataResponsePartition().setPartitionIndex(index))
                                    .toList()));
        }
        return response;
    }

    @Override
    public void close() {}

    @Override
    public Optional<String> whyUnavailable() {
        return Optional.empty();
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> asked) {
        Map<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> answers = new HashMap<>();
        asked.forEach((group, partitions) -> {
            Map<TopicPartition, OffsetAndMetadata> all = commits.getOrDefault(group, Map.of());
            answers.put(
                    group,
                    (partitions.isEmpty() ? all.keySet() : partitions)
                            .stream()
                                    .collect(Collectors.toMap(
                                            each -> each, each -> Optional.ofNullable(all.get(each)))));
        });
        return new Answers<>(answers, Map.of());
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        Map<TopicPartition, Long> offsets = bound == Bound.START ? starts : ends;
        return new Answers<>(
                partitions.stream().collect(Collectors.toMap(each -> each, each -> offsets.getOrDefault(each, 0L))),
                Map.of());
    }

    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        return Answers.notAsked();
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        return Answers.notAsked();
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> ids) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        throw new UnsupportedOperationException();
    }
}
