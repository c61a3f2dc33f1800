package dev.topoxy.app.startup;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The responses of the {@link TrainingBroker} about its topics, which satisfy the Kafka clients of the {@code kafka}
 * description store. Every topic exists, has one partition on broker 0, and stays empty.
 */
final class TrainingTopics {

    private static final String CLUSTER_ID = "training";
    private static final String HOST = "127.0.0.1";
    private static final List<Integer> REPLICAS = List.of(0);

    private TrainingTopics() {}

    static Uuid idOf(String topic) {
        return new Uuid(1, topic.hashCode());
    }

    static DescribeClusterResponseData cluster(int port) {
        DescribeClusterResponseData response =
                new DescribeClusterResponseData().setClusterId(CLUSTER_ID).setControllerId(0);
        response.brokers().add(new DescribeClusterBroker().setHost(HOST).setPort(port));
        return response;
    }

    static MetadataResponseData metadata(MetadataRequestData request, int port) {
        MetadataResponseData response =
                new MetadataResponseData().setClusterId(CLUSTER_ID).setControllerId(0);
        response.brokers().add(new MetadataResponseBroker().setHost(HOST).setPort(port));
        if (request.topics() != null) {
            request.topics().stream()
                    .filter(topic -> topic.name() != null)
                    .map(topic -> new MetadataResponseTopic()
                            .setName(topic.name())
                            .setTopicId(idOf(topic.name()))
                            .setPartitions(List.of(new MetadataResponsePartition()
                                    .setReplicaNodes(REPLICAS)
                                    .setIsrNodes(REPLICAS))))
                    .forEach(response.topics()::add);
        }
        return response;
    }

    static DescribeTopicPartitionsResponseData partitions(DescribeTopicPartitionsRequestData request) {
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        request.topics().stream()
                .map(topic -> new DescribeTopicPartitionsResponseTopic()
                        .setName(topic.name())
                        .setTopicId(idOf(topic.name()))
                        .setPartitions(List.of(new DescribeTopicPartitionsResponsePartition()
                                .setReplicaNodes(REPLICAS)
                                .setIsrNodes(REPLICAS)
                                .setEligibleLeaderReplicas(List.of())
                                .setLastKnownElr(List.of()))))
                .forEach(response.topics()::add);
        return response;
    }

    static DescribeConfigsResponseData configs(DescribeConfigsRequestData request) {
        List<DescribeConfigsResourceResult> configs = List.of(
                config(TopicConfig.CLEANUP_POLICY_CONFIG, "compact,delete"),
                config(TopicConfig.COMPRESSION_TYPE_CONFIG, "uncompressed"));
        return new DescribeConfigsResponseData()
                .setResults(request.resources().stream()
                        .map(resource -> new DescribeConfigsResult()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setConfigs(configs))
                        .toList());
    }

    private static DescribeConfigsResourceResult config(String name, String value) {
        byte setForTopic = 1;
        return new DescribeConfigsResourceResult().setName(name).setValue(value).setConfigSource(setForTopic);
    }

    static ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
        return new ListOffsetsResponseData()
                .setTopics(request.topics().stream()
                        .map(topic -> new ListOffsetsTopicResponse()
                                .setName(topic.name())
                                .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(0))))
                        .toList());
    }

    static FetchResponseData fetched(FetchRequestData request) {
        return new FetchResponseData()
                .setResponses(request.topics().stream()
                        .map(topic -> new FetchableTopicResponse()
                                .setTopicId(topic.topicId())
                                .setPartitions(List.of(new FetchResponseData.PartitionData()
                                        .setHighWatermark(2)
                                        .setRecords(MemoryRecords.EMPTY))))
                        .toList());
    }

    static ProduceResponseData produced(ProduceRequestData request) {
        ProduceResponseData response = new ProduceResponseData();
        request.topicData().stream()
                .map(topic -> new TopicProduceResponse()
                        .setName(topic.name())
                        .setTopicId(topic.topicId())
                        .setPartitionResponses(List.of(new PartitionProduceResponse())))
                .forEach(response.responses()::add);
        return response;
    }
}
