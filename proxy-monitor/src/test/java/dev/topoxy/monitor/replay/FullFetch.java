package dev.topoxy.monitor.replay;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Turns an incremental Fetch into the full one with which a consumer starts a new session after a failed request. */
final class FullFetch {

    /** A version of Fetch has either the name of a topic or its id. */
    private record Topic(String name, Uuid id) {}

    private final Map<Topic, Map<Integer, FetchPartition>> wanted = new LinkedHashMap<>();
    private final Map<Topic, Map<Integer, PartitionData>> returned = new HashMap<>();

    private FullFetch() {}

    /**
     * Returns a Fetch that names all partitions of its session, with a response that has the bounds of all.
     *
     * @param trips all exchanges of its connection
     */
    static RoundTrip of(RoundTrip fetch, List<RoundTrip> trips) {
        FullFetch session = new FullFetch();
        for (RoundTrip trip : trips.subList(0, trips.indexOf(fetch) + 1)) {
            if (trip.api() == ApiKeys.FETCH) {
                session.add((FetchRequestData) trip.request().body());
                trip.response().ifPresent(response -> session.add((FetchResponseData) response.body(), trip == fetch));
            }
        }
        return RoundTrip.like(
                fetch,
                session.complete((FetchRequestData) fetch.request().body()),
                fetch.response()
                        .map(response -> session.complete((FetchResponseData) response.body()))
                        .orElse(null));
    }

    /** Returns the time of the last Fetch on a connection whose session had a partition, for each such partition. */
    static Map<TopicPartition, Long> lastTimes(List<RoundTrip> trips, Map<Uuid, String> topicNames, long until) {
        FullFetch session = new FullFetch();
        Map<TopicPartition, Long> times = new HashMap<>();
        for (RoundTrip trip : trips) {
            if (trip.api() == ApiKeys.FETCH && trip.request().at() <= until) {
                session.add((FetchRequestData) trip.request().body());
                session.wanted.forEach((topic, partitions) -> partitions
                        .keySet()
                        .forEach(number -> times.put(
                                new TopicPartition(topicNames.getOrDefault(topic.id, topic.name), number),
                                trip.request().at())));
            }
        }
        return times;
    }

    private void add(FetchRequestData request) {
        if (request.sessionEpoch() <= 0) {
            wanted.clear();
        }
        request.forgottenTopicsData()
                .forEach(topic -> topic.partitions().forEach(wantedIn(topic.topic(), topic.topicId())::remove));
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(
                                each -> wantedIn(topic.topic(), topic.topicId()).put(each.partition(), each)));
    }

    private Map<Integer, FetchPartition> wantedIn(String name, Uuid id) {
        return wanted.computeIfAbsent(new Topic(name, id), first -> new TreeMap<>());
    }

    private void add(FetchResponseData response, boolean withRecords) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (!withRecords) {
                    partition.setRecords(MemoryRecords.EMPTY).setAbortedTransactions(List.of());
                }
                returned.computeIfAbsent(new Topic(topic.topic(), topic.topicId()), first -> new HashMap<>())
                        .put(partition.partitionIndex(), partition);
            }
        }
    }

    private FetchRequestData complete(FetchRequestData request) {
        wanted.values().removeIf(Map::isEmpty);
        List<FetchTopic> topics = new ArrayList<>();
        wanted.forEach((topic, partitions) -> topics.add(new FetchTopic()
                .setTopic(topic.name)
                .setTopicId(topic.id)
                .setPartitions(List.copyOf(partitions.values()))));
        return request.setSessionEpoch(Math.min(0, request.sessionEpoch()))
                .setTopics(topics)
                .setForgottenTopicsData(List.of());
    }

    private FetchResponseData complete(FetchResponseData response) {
        if (response.errorCode() != Errors.NONE.code() || response.throttleTimeMs() > 0) {
            return response;
        }
        List<FetchableTopicResponse> topics = new ArrayList<>();
        wanted.forEach((topic, partitions) -> topics.add(new FetchableTopicResponse()
                .setTopic(topic.name)
                .setTopicId(topic.id)
                .setPartitions(partitions.keySet().stream()
                        .flatMap(number -> Stream.ofNullable(
                                returned.getOrDefault(topic, Map.of()).get(number)))
                        .toList())));
        return response.setResponses(topics);
    }
}
