package dev.topoxy.testkit.incident;

import dev.topoxy.monitor.recording.Truth;
import dev.topoxy.monitor.recording.Truth.Log;
import dev.topoxy.monitor.recording.Truth.Topic;
import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * One round of questions to all brokers. It sends each question to each broker, and keeps the answers of the leaders and
 * coordinators. Kafka's admin client would retry while a broker is down, and would not return the raw descriptions.
 */
final class BrokerSurvey {

    private static final int METADATA_VERSION = 12;
    private static final int OFFSET_FETCH_VERSION = 9;
    private static final int LIST_OFFSETS_VERSION = 7;
    private static final int SHARE_OFFSETS_VERSION = 1;

    private final Map<Integer, RawClient> brokers;
    private final Map<String, Topic> topics = new HashMap<>();
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new HashMap<>();
    private final Map<String, Map<ApiKeys, ApiMessage>> descriptions = new HashMap<>();
    private final Map<TopicPartition, Log> logs = new HashMap<>();
    private final Map<TopicPartition, String> transactions = new HashMap<>();

    /**
     * Asks the questions.
     *
     * @param brokers connections by node id; those that fail are closed and removed
     */
    BrokerSurvey(Map<Integer, RawClient> brokers, List<String> groups) {
        this.brokers = brokers;
        readTopics();
        // In this order, no commit is beyond the end of its log.
        readCommits(groups);
        readDescriptions(groups);
        readShareOffsets();
        readLogs();
        readTransactions();
    }

    /** Returns the answers about one group and its topics. */
    Truth truth(long at, String group, Predicate<String> isOwnTopic) {
        Predicate<TopicPartition> isOwnPartition = partition -> isOwnTopic.test(partition.topic());
        return new Truth(
                at,
                Set.copyOf(brokers.keySet()),
                select(topics, isOwnTopic),
                select(logs, isOwnPartition),
                Optional.ofNullable(commits.get(group)),
                descriptions.getOrDefault(group, Map.of()),
                select(transactions, isOwnPartition));
    }

    private static <K, V> Map<K, V> select(Map<K, V> all, Predicate<K> keys) {
        return all.entrySet().stream()
                .filter(entry -> keys.test(entry.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void readTopics() {
        ask(new MetadataRequestData().setTopics(null), METADATA_VERSION, MetadataResponseData.class).stream()
                .flatMap(response -> response.topics().stream())
                .filter(topic -> !topic.isInternal() && !topic.partitions().isEmpty())
                .forEach(topic -> topics.put(
                        topic.name(),
                        new Topic(topic.topicId(), topic.partitions().size())));
    }

    private void readCommits(List<String> groups) {
        var request = new OffsetFetchRequestData()
                .setGroups(groups.stream()
                        .map(group ->
                                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null))
                        .toList());
        ask(request, OFFSET_FETCH_VERSION, OffsetFetchResponseData.class).stream()
                .flatMap(response -> response.groups().stream())
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .forEach(group -> {
                    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                    group.topics()
                            .forEach(topic -> topic.partitions().stream()
                                    .filter(partition -> partition.committedOffset() >= 0)
                                    .forEach(partition -> offsets.put(
                                            new TopicPartition(topic.name(), partition.partitionIndex()),
                                            new OffsetAndMetadata(partition.committedOffset(), partition.metadata()))));
                    commits.put(group.groupId(), offsets);
                });
    }

    private void readDescriptions(List<String> groups) {
        describe(
                        new DescribeGroupsRequestData().setGroups(groups).setIncludeAuthorizedOperations(true),
                        DescribeGroupsResponseData.class)
                .flatMap(response -> response.groups().stream())
                .forEach(group -> described(
                        group.groupId(),
                        group.errorCode(),
                        new DescribeGroupsResponseData().setGroups(List.of(group))));
        describe(new ConsumerGroupDescribeRequestData().setGroupIds(groups), ConsumerGroupDescribeResponseData.class)
                .flatMap(response -> response.groups().stream())
                .forEach(group -> described(
                        group.groupId(),
                        group.errorCode(),
                        new ConsumerGroupDescribeResponseData().setGroups(List.of(group))));
        describe(new ShareGroupDescribeRequestData().setGroupIds(groups), ShareGroupDescribeResponseData.class)
                .flatMap(response -> response.groups().stream())
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .forEach(group -> described(
                        group.groupId(),
                        group.errorCode(),
                        new ShareGroupDescribeResponseData().setGroups(List.of(group))));
        describe(new StreamsGroupDescribeRequestData().setGroupIds(groups), StreamsGroupDescribeResponseData.class)
                .flatMap(response -> response.groups().stream())
                .forEach(group -> described(
                        group.groupId(),
                        group.errorCode(),
                        new StreamsGroupDescribeResponseData().setGroups(List.of(group))));
    }

    private <R extends ApiMessage> Stream<R> describe(ApiMessage request, Class<R> type) {
        short version = Objects.requireNonNull(Truth.DESCRIBE_VERSIONS.get(ApiKeys.forId(request.apiKey())));
        return ask(request, version, type).stream();
    }

    private void described(String group, short error, ApiMessage response) {
        if (error == Errors.NONE.code() || error == Errors.GROUP_ID_NOT_FOUND.code()) {
            descriptions
                    .computeIfAbsent(group, first -> new HashMap<>())
                    .put(ApiKeys.forId(response.apiKey()), response);
        }
    }

    /** Takes the end minus the lag for the offset of a share group. Asks again if a record arrives in between. */
    private void readShareOffsets() {
        descriptions.forEach((group, responses) -> {
            if (responses.containsKey(ApiKeys.SHARE_GROUP_DESCRIBE)) {
                Map<TopicPartition, Long> lags;
                Map<TopicPartition, Long> ends;
                do {
                    lags = shareLags(group);
                    ends = offsets(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
                } while (!lags.equals(shareLags(group)));
                Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
                for (var lag : lags.entrySet()) {
                    done.put(
                            lag.getKey(),
                            new OffsetAndMetadata(Objects.requireNonNull(ends.get(lag.getKey())) - lag.getValue()));
                }
                commits.put(group, done);
            }
        });
    }

    private Map<TopicPartition, Long> shareLags(String group) {
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(null)));
        Map<TopicPartition, Long> lags = new HashMap<>();
        ask(request, SHARE_OFFSETS_VERSION, DescribeShareGroupOffsetsResponseData.class).stream()
                .flatMap(response -> response.groups().get(0).topics().stream())
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.lag() >= 0)
                        .forEach(partition -> lags.put(
                                new TopicPartition(topic.topicName(), partition.partitionIndex()), partition.lag())));
        return lags;
    }

    private void readLogs() {
        var starts = offsets(ListOffsetsRequest.EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
        // A record that arrives between two questions must not look like an open transaction.
        var ends = offsets(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
        offsets(ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED)
                .forEach((partition, lastStable) -> {
                    Long start = starts.get(partition);
                    Long end = ends.get(partition);
                    if (start != null && end != null) {
                        logs.put(partition, new Log(start, lastStable, Math.max(end, lastStable)));
                    }
                });
    }

    private Map<TopicPartition, Long> offsets(long timestamp, IsolationLevel isolation) {
        var request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setIsolationLevel(isolation.id());
        topics.forEach((name, topic) -> request.topics()
                .add(new ListOffsetsTopic()
                        .setName(name)
                        .setPartitions(IntStream.range(0, topic.partitions())
                                .mapToObj(index -> new ListOffsetsPartition()
                                        .setPartitionIndex(index)
                                        .setTimestamp(timestamp))
                                .toList())));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        ask(request, LIST_OFFSETS_VERSION, ListOffsetsResponseData.class).stream()
                .flatMap(response -> response.topics().stream())
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .forEach(partition -> offsets.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset())));
        return offsets;
    }

    private void readTransactions() {
        Map<Long, String> ids = new HashMap<>();
        ask(new ListTransactionsRequestData(), 0, ListTransactionsResponseData.class).stream()
                .flatMap(response -> response.transactionStates().stream())
                .forEach(transaction -> ids.put(transaction.producerId(), transaction.transactionalId()));
        var request = new DescribeProducersRequestData();
        logs.forEach((partition, log) -> {
            if (log.lastStable() < log.end()) {
                request.topics()
                        .add(new TopicRequest()
                                .setName(partition.topic())
                                .setPartitionIndexes(List.of(partition.partition())));
            }
        });
        for (var response : ask(request, 0, DescribeProducersResponseData.class)) {
            response.topics()
                    .forEach(topic -> topic.partitions().forEach(state -> {
                        TopicPartition partition = new TopicPartition(topic.name(), state.partitionIndex());
                        long first = Objects.requireNonNull(logs.get(partition)).lastStable();
                        state.activeProducers().stream()
                                .filter(producer -> producer.currentTxnStartOffset() == first)
                                .flatMap(producer -> Stream.ofNullable(ids.get(producer.producerId())))
                                .forEach(id -> transactions.put(partition, id));
                    }));
        }
    }

    private <R extends ApiMessage> List<R> ask(ApiMessage request, int version, Class<R> type) {
        List<R> responses = new ArrayList<>();
        Map.copyOf(brokers).forEach((node, client) -> {
            try {
                responses.add(client.call(request, version).as(type));
            } catch (IOException e) {
                Utils.closeQuietly(client, "client");
                brokers.remove(node);
            }
        });
        return responses;
    }
}
