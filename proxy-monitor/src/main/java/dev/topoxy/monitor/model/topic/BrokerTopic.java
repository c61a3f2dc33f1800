package dev.topoxy.monitor.model.topic;

import static dev.topoxy.monitor.observe.query.BrokerQueries.GROUPS_PER_REQUEST;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What the brokers say about a topic. Unlike the traffic, this includes the clients that use no proxy.
 *
 * @param partitions empty if the topic does not exist, or the brokers have not said
 * @param isWritten whether the topic has ever had a record
 * @param groups the ids of all groups of the cluster
 * @param withOffsets the groups that have committed offsets in the topic
 * @param gaps what the brokers have not said, as sentences for the user. They name no group.
 */
public record BrokerTopic(
        OptionalInt partitions, boolean isWritten, Set<String> groups, Set<String> withOffsets, List<String> gaps) {

    /** Limits the size of a response with committed offsets. */
    private static final int PARTITIONS_PER_REQUEST = 10_000;

    /** Returns the result if the brokers are not asked, or do not show the topic. */
    public static BrokerTopic unknown(String reason) {
        return new BrokerTopic(OptionalInt.empty(), false, Set.of(), Set.of(), List.of(reason));
    }

    /** Queries the brokers. Blocks. Runs {@code stopIfCancelled} between the queries, which may throw to end them. */
    public static BrokerTopic ask(BrokerQueries brokers, String topic, Runnable stopIfCancelled) {
        Answers<String, Integer> counts = brokers.topics().partitionCounts(Set.of(topic));
        Integer count = counts.values().get(topic);
        if (count == null) {
            return unknown(
                    counts.errors().get(topic) instanceof UnknownTopicOrPartitionException
                            ? "The topic does not exist."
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
        Set<String> withOffsets = new TreeSet<>();
        findOffsets(
                        byIsShare.getOrDefault(false, List.of()),
                        partitions,
                        brokers::commits,
                        withOffsets,
                        stopIfCancelled)
                .or(() -> findOffsets(
                        byIsShare.getOrDefault(true, List.of()),
                        partitions,
                        brokers::shareOffsets,
                        withOffsets,
                        stopIfCancelled))
                .ifPresent(gaps::add);
        return new BrokerTopic(
                OptionalInt.of(count),
                ends.values().values().stream().anyMatch(end -> end > 0),
                groups.keySet(),
                withOffsets,
                gaps);
    }

    /**
     * Adds the groups with an offset in the partitions to {@code found}. Returns why some may be missing.
     *
     * <p>A response has an entry for each group and named partition, even without an offset. So for a large topic, the
     * groups are first asked for one partition, which finds most readers. The others are then asked for all the offsets
     * that they have.
     */
    private static <T> Optional<String> findOffsets(
            List<String> groups,
            Set<TopicPartition> partitions,
            Function<Map<String, Set<TopicPartition>>, Answers<String, Map<TopicPartition, Optional<T>>>> query,
            Set<String> found,
            Runnable stopIfCancelled) {
        List<Set<TopicPartition>> passes = partitions.size() <= PARTITIONS_PER_REQUEST / GROUPS_PER_REQUEST
                ? List.of(partitions)
                : List.of(Set.of(partitions.iterator().next()), Set.of());
        Optional<String> gap = Optional.empty();
        for (Set<TopicPartition> named : passes) {
            List<String> open =
                    groups.stream().filter(id -> !found.contains(id)).toList();
            int size = named.isEmpty() ? GROUPS_PER_REQUEST : PARTITIONS_PER_REQUEST / named.size();
            for (int from = 0; from < open.size(); from += size) {
                stopIfCancelled.run();
                List<String> batch = open.subList(from, Math.min(open.size(), from + size));
                var answers = query.apply(batch.stream().collect(Collectors.toMap(id -> id, id -> named)));
                answers.values().forEach((id, offsets) -> {
                    if (offsets.entrySet().stream()
                            .anyMatch(each -> each.getValue().isPresent() && partitions.contains(each.getKey()))) {
                        found.add(id);
                    }
                });
                if (answers.values().size() < batch.size()) {
                    gap = Optional.of(failure(answers, "the offsets of all groups", "all groups"));
                }
                if (!answers.timedOut().isEmpty()) {
                    return gap;
                }
            }
        }
        return gap;
    }

    private static String failure(Answers<?, ?> answers, String subject, String resource) {
        return answers.errors().values().stream().anyMatch(AuthorizationException.class::isInstance)
                ? "Topoxy may not see " + subject + ". Allow its user DESCRIBE on " + resource + "."
                : "The brokers have not shown Topoxy " + subject + ". Try again.";
    }
}
