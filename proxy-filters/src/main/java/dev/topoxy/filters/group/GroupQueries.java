package dev.topoxy.filters.group;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Requests with which the proxy's filters ask the broker about a group, its topics and the client's permissions. The
 * requests are sent over the client's own broker connection, so the client's ACLs apply.
 */
public final class GroupQueries {

    /** The newest usable version. From version 6 on, brokers return an error for a streams group. */
    public static final int DESCRIBE_GROUPS_VERSION = 5;

    private static final int HEARTBEAT_VERSION = 4;

    private static final String EMPTY_CLASSIC_GROUP = "Empty";
    private static final String NO_CLASSIC_GROUP = "Dead";

    private GroupQueries() {}

    /**
     * Describes the group with StreamsGroupDescribe v0. The result has an error code if the broker did not describe it.
     */
    public static CompletableFuture<DescribedGroup> describe(Call call, String groupId) {
        StreamsGroupDescribeRequestData request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(groupId));
        return GroupQueries.<StreamsGroupDescribeResponseData>send(call, request, 0)
                .thenApply(response -> response.groups().get(0));
    }

    /** Like {@link #describe}, but the group also has the description from the broker's own plugin, if there is one. */
    public static CompletableFuture<DescribedGroup> describeWithDescription(Call call, String groupId) {
        var request = new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(groupId))
                .setIncludeTopologyDescription(true);
        return call.connection()
                .brokerApis()
                .thenCompose(apis -> apis.supports(ApiKeys.STREAMS_GROUP_DESCRIBE, (short) 1)
                        ? call.<StreamsGroupDescribeResponseData>sendToBroker(request, (short) 1)
                                .thenApply(response -> response.groups().get(0))
                        : describe(call, groupId));
    }

    /**
     * Checks whether the client has READ on the group. Returns NONE if it has, GROUP_AUTHORIZATION_FAILED if it has
     * not, and otherwise the error that prevented the check.
     */
    public static CompletableFuture<Errors> checkReadAccess(Call call, String groupId) {
        return describeGroup(call, groupId, true).thenCompose(group -> {
            Errors error = Errors.forCode(group.errorCode());
            if (error == Errors.GROUP_AUTHORIZATION_FAILED) {
                return readWithoutDescribe(call, groupId);
            }
            if (error == Errors.NONE && !allows(group.authorizedOperations(), AclOperation.READ)) {
                error = Errors.GROUP_AUTHORIZATION_FAILED;
            }
            return CompletableFuture.completedFuture(error);
        });
    }

    /**
     * Returns whether the client has READ on the group, even if the broker is not the group's coordinator. The check
     * sends a heartbeat without a member id, for which any broker checks READ before it rejects the request.
     */
    public static CompletableFuture<Boolean> hasReadAccessAtAnyBroker(ClientConnection connection, String groupId) {
        HeartbeatRequestData request = new HeartbeatRequestData().setGroupId(groupId);
        return connection
                .<HeartbeatResponseData>ask(request, HEARTBEAT_VERSION)
                .thenApply(response -> response.errorCode() != Errors.GROUP_AUTHORIZATION_FAILED.code());
    }

    /** Returns whether the client may change the configuration of the group. */
    public static CompletableFuture<Boolean> mayAlterConfigs(Call call, String groupId) {
        return describeGroup(call, groupId, true)
                .thenApply(group -> allows(group.authorizedOperations(), AclOperation.ALTER_CONFIGS));
    }

    /**
     * Returns whether a group does not exist at all. Call this after the broker has found no streams group with the id.
     */
    public static CompletableFuture<Boolean> isAbsent(Call call, String groupId) {
        return describeOrRetry(call, groupId)
                .thenCompose(classic -> classic.groupState().equals(NO_CLASSIC_GROUP)
                        // Ask again, because a join between the two requests may have turned a classic group into a
                        // streams group.
                        ? describe(call, groupId)
                                .thenApply(GroupQueries::requireAnswer)
                                .thenApply(group -> group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code())
                        : CompletableFuture.completedFuture(false));
    }

    /**
     * Returns whether the group is an empty classic group. A streams group is in that state after a deployment has
     * reset it to clear its topology, until a member joins.
     */
    public static CompletableFuture<Boolean> isReset(Call call, String groupId) {
        return describeGroup(call, groupId, false)
                .thenApply(group -> group.groupState().equals(EMPTY_CLASSIC_GROUP));
    }

    /**
     * Describes a group of consumers or stream threads that uses the classic protocol, even if its members have left.
     * Returns empty for any other group, including a streams group that a deployment has reset. Also returns empty if
     * the client may not describe the group.
     */
    public static CompletableFuture<Optional<DescribeGroupsResponseData.DescribedGroup>> describeClassic(
            Call call, String groupId) {
        return describeOrRetry(call, groupId)
                .thenApply(group ->
                        Optional.of(group).filter(any -> group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)));
    }

    private static CompletableFuture<DescribeGroupsResponseData.DescribedGroup> describeOrRetry(
            Call call, String groupId) {
        return describeGroup(call, groupId, false).thenApply(group -> {
            throwIfRetriable(group.errorCode());
            return group;
        });
    }

    /** Fails if the broker could not look the group up, as while it loads. That would read like a group without members. */
    public static DescribedGroup requireAnswer(DescribedGroup group) {
        throwIfRetriable(group.errorCode());
        return group;
    }

    private static void throwIfRetriable(short errorCode) {
        if (Errors.forCode(errorCode).exception() instanceof RetriableException retriable) {
            throw retriable;
        }
    }

    /** Describes the group with DescribeGroups, which also supports groups that are no longer streams groups. */
    public static CompletableFuture<DescribeGroupsResponseData.DescribedGroup> describeGroup(
            Call call, String groupId, boolean includeAuthorizedOperations) {
        DescribeGroupsRequestData request = new DescribeGroupsRequestData()
                .setGroups(List.of(groupId))
                .setIncludeAuthorizedOperations(includeAuthorizedOperations);
        return GroupQueries.<DescribeGroupsResponseData>send(call, request, DESCRIBE_GROUPS_VERSION)
                .thenApply(response -> response.groups().get(0));
    }

    /**
     * Returns the topics that the client may not describe. A topic that is missing in the response counts as denied.
     */
    public static CompletableFuture<List<String>> deniedTopics(Call call, Set<String> topics) {
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return describeTopics(call, topics).thenApply(described -> {
            Set<String> denied = new TreeSet<>(topics);
            for (MetadataResponseTopic topic : described) {
                if (topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code() && topic.name() != null) {
                    denied.remove(topic.name());
                }
            }
            return List.copyOf(denied);
        });
    }

    /**
     * Returns the partition counts of topics. The count is 0 if a topic does not exist. Omits the topics for which the
     * broker rejects a join anyway, because they have an illegal name, or the client may not describe them. Fails with a
     * retriable error if a count is unknown for another reason.
     */
    public static CompletableFuture<Map<String, Integer>> partitions(Call call, Set<String> topics) {
        return describeTopics(call, topics).thenApply(described -> {
            Map<String, Integer> partitions = new HashMap<>();
            for (MetadataResponseTopic topic : described) {
                Errors error = Errors.forCode(topic.errorCode());
                if (error == Errors.NONE || error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                    partitions.put(topic.name(), topic.partitions().size());
                } else if (error != Errors.TOPIC_AUTHORIZATION_FAILED && error != Errors.INVALID_TOPIC_EXCEPTION) {
                    throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("The broker cannot describe a topic: " + error);
                }
            }
            return partitions;
        });
    }

    /** Returns those of some partitions of which this connection's broker has a replica that is in sync. */
    public static CompletableFuture<Set<TopicPartition>> inSyncHere(Call call, Set<TopicPartition> partitions) {
        int broker = call.connection().broker().map(Broker::id).orElse(-1);
        return describeTopics(
                        call, partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                .thenApply(described -> described.stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(partition -> partition.isrNodes().contains(broker))
                                .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                        .filter(partitions::contains)
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns whether each partition is empty. Omits those for which this connection's broker has an error.
     *
     * @param replicaId as in ListOffsets, where it decides whether a follower answers
     */
    public static CompletableFuture<Map<TopicPartition, Boolean>> areEmpty(
            Call call, Set<TopicPartition> partitions, int replicaId) {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return offsets(call, partitions, replicaId, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                .thenCombine(
                        offsets(call, partitions, replicaId, ListOffsetsRequest.LATEST_TIMESTAMP),
                        (starts, ends) -> partitions.stream()
                                .filter(each -> starts.containsKey(each) && ends.containsKey(each))
                                .collect(Collectors.toMap(
                                        each -> each, each -> Objects.equals(starts.get(each), ends.get(each)))));
    }

    /** Returns the offsets of the partitions for which the broker has no error. */
    private static CompletableFuture<Map<TopicPartition, Long>> offsets(
            Call call, Set<TopicPartition> partitions, int replicaId, long timestamp) {
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setTimestamp(timestamp));
        }
        ListOffsetsRequestData request =
                new ListOffsetsRequestData().setReplicaId(replicaId).setTopics(List.copyOf(topics.values()));
        return GroupQueries.<ListOffsetsResponseData>send(call, request, ApiKeys.LIST_OFFSETS.latestVersion())
                .thenApply(response -> {
                    Map<TopicPartition, Long> offsets = new HashMap<>();
                    for (ListOffsetsTopicResponse topic : response.topics()) {
                        for (ListOffsetsPartitionResponse partition : topic.partitions()) {
                            if (partition.errorCode() == Errors.NONE.code()) {
                                offsets.put(
                                        new TopicPartition(topic.name(), partition.partitionIndex()),
                                        partition.offset());
                            }
                        }
                    }
                    return offsets;
                });
    }

    private static CompletableFuture<Collection<MetadataResponseTopic>> describeTopics(Call call, Set<String> topics) {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(topics.stream()
                        .map(topic -> new MetadataRequestTopic().setName(topic))
                        .toList());
        return GroupQueries.<MetadataResponseData>send(call, request, ApiKeys.METADATA.latestVersion())
                .thenApply(MetadataResponseData::topics);
    }

    /**
     * Checks READ for a client that may not describe the group. READ is all that a client needs to send heartbeats and
     * its topology description. The check sends a heartbeat without a member id, which has no effect: the broker checks
     * READ and then rejects the request.
     */
    private static CompletableFuture<Errors> readWithoutDescribe(Call call, String groupId) {
        StreamsGroupHeartbeatRequestData heartbeat =
                new StreamsGroupHeartbeatRequestData().setGroupId(groupId).setMemberId("");
        return GroupQueries.<StreamsGroupHeartbeatResponseData>send(call, heartbeat, 0)
                .thenApply(response -> {
                    Errors error = Errors.forCode(response.errorCode());
                    return error == Errors.INVALID_REQUEST ? Errors.NONE : error;
                });
    }

    /** Sends a request in the newest version that the broker supports, up to a limit. */
    public static <R extends ApiMessage> CompletableFuture<R> send(Call call, ApiMessage request, int newestVersion) {
        return call.connection().brokerApis().thenCompose(apis -> {
            short version = ApiVersionSelector.newest(apis, ApiKeys.forId(request.apiKey()), newestVersion);
            return call.sendToBroker(request, version);
        });
    }

    private static boolean allows(int authorizedOperations, AclOperation operation) {
        // The value for "not returned" is Integer.MIN_VALUE, in which only the sign bit is set.
        return (authorizedOperations & (1 << operation.code())) != 0;
    }
}
