package dev.topoxy.monitor.model.topic;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.ShareOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What the brokers say about a topic. Unlike the traffic, this includes the clients that use no proxy.
 *
 * @param partitions empty if the topic does not exist, or the brokers have not said
 * @param ends the end offset of each partition, or 0 where the brokers have not said
 * @param groups the types of all groups of the cluster, by id
 * @param withOffsets the groups that have committed offsets in the topic
 * @param gaps what the brokers have not said, as sentences for the user. They name no group.
 */
public record BrokerTopic(
        OptionalInt partitions,
        List<Long> ends,
        Map<String, GroupType> groups,
        Map<String, Commits> withOffsets,
        List<String> gaps) {

    private static final String MISSING = "The topic does not exist.";

    /**
     * What a group has committed in the topic.
     *
     * @param lag empty unless the offsets of all partitions are known
     */
    public record Commits(OptionalLong lag, boolean includeLastPartition) {}

    /** Returns the result if the brokers are not asked, or do not show the topic. */
    public static BrokerTopic unknown(String reason) {
        return new BrokerTopic(OptionalInt.empty(), List.of(), Map.of(), Map.of(), List.of(reason));
    }

    /** Returns whether the brokers have said that they do not have the topic. */
    public boolean isMissing() {
        return gaps.contains(MISSING);
    }

    /** Returns whether the topic has ever had a record. */
    public boolean isWritten() {
        return ends.stream().anyMatch(end -> end > 0);
    }

    /** Queries the brokers. Blocks. Runs {@code stopIfCancelled} between the queries, which may throw to end them. */
    public static BrokerTopic ask(BrokerQueries brokers, String topic, Runnable stopIfCancelled) {
        Answers<String, Integer> counts = brokers.topics().partitionCounts(Set.of(topic));
        Integer count = counts.values().get(topic);
        if (count == null) {
            return unknown(
                    counts.errors().get(topic) instanceof UnknownTopicOrPartitionException
                            ? MISSING
                            : brokers.whyUnavailable().orElse(failure(counts, "the topic", "the topic")));
        }
        Set<TopicPartition> partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .collect(Collectors.toSet());
        List<String> gaps = new ArrayList<>();
        stopIfCancelled.run();
        Answers<TopicPartition, Long> ends = brokers.offsets(partitions, BrokerQueries.Bound.END);
        if (ends.values().size() < count) {
            gaps.add(failure(ends, "the end of " + HumanReadable.plural(count, "partition"), "the topic"));
        }
        stopIfCancelled.run();
        // The list of groups needs every broker, so it would only wait for the same one again.
        boolean hasSilentBroker = !Collections.disjoint(ends.timedOut(), ends.late());
        Answers<String, Map<String, GroupType>> listed =
                hasSilentBroker ? Answers.notAsked() : brokers.topics().groups();
        if (listed.values().isEmpty() || !listed.errors().isEmpty()) {
            gaps.add(failure(listed, "all groups", "the cluster"));
        }
        Map<String, GroupType> groups = listed.ofCluster().orElse(Map.of());
        Map<Boolean, List<String>> byIsShare =
                groups.keySet().stream().collect(Collectors.partitioningBy(id -> groups.get(id) == GroupType.SHARE));
        List<Long> endOffsets = IntStream.range(0, count)
                .mapToObj(number -> ends.values().getOrDefault(new TopicPartition(topic, number), 0L))
                .toList();
        var search = new OffsetSearch(topic, endOffsets, ends.values().size() == count, stopIfCancelled);
        search.ask(byIsShare.getOrDefault(false, List.of()), brokers::commits, OffsetAndMetadata::offset)
                .or(() ->
                        search.ask(byIsShare.getOrDefault(true, List.of()), brokers::shareOffsets, ShareOffset::start))
                .ifPresent(gaps::add);
        return new BrokerTopic(OptionalInt.of(count), endOffsets, groups, search.found(), gaps);
    }

    static String failure(Answers<?, ?> answers, String subject, String resource) {
        return answers.errors().values().stream().anyMatch(AuthorizationException.class::isInstance)
                ? "Topoxy may not see " + subject + ". Allow its user DESCRIBE on " + resource + "."
                : "The brokers have not shown Topoxy " + subject + ". Try again.";
    }
}
