package dev.topoxy.filters.deploy;

import static org.apache.kafka.common.requests.ListOffsetsRequest.CONSUMER_REPLICA_ID;
import static org.apache.kafka.common.requests.ListOffsetsRequest.DEBUGGING_REPLICA_ID;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.client.PartitionLeaders;
import dev.topoxy.filters.group.GroupQueries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out whether topics are empty. Only the leader of a partition tells every principal its offsets, and the client's
 * connection only leads to the group coordinator. So each of these is asked about what is still unknown:
 *
 * <ol>
 *   <li>the group coordinator, as a consumer would ask it. It answers for the partitions that it leads.
 *   <li>the other leaders, with Topoxy's own credentials, which may be missing or lack DESCRIBE.
 *   <li>the group coordinator as an in-sync follower. After Kafka 4.4, it denies that to a client without CLUSTER_ACTION.
 * </ol>
 *
 * <p>Call it on the event loop, and only for topics that the client may describe.
 */
record TopicContents(PartitionLeaders leaders) {

    /** The most partitions in one question. Limits the heap for a request to about 200 KB. */
    private static final int MAX_PARTITIONS = 5_000;

    /**
     * Returns whether each topic is empty. Omits a topic if that is unknown, or if it would bring the question to more
     * than {@value #MAX_PARTITIONS} partitions.
     *
     * @param topics the partition counts of the topics
     */
    CompletableFuture<Map<String, Boolean>> areEmpty(Call call, Map<String, Integer> topics) {
        Findings findings = new Findings(topics);
        return findings.add(open -> GroupQueries.areEmpty(call, open, CONSUMER_REPLICA_ID))
                .thenCompose(any -> findings.add(open -> call.onEventLoop(leaders.areEmpty(open))))
                .thenCompose(any -> findings.add(open -> GroupQueries.inSyncHere(call, open)
                        .thenCompose(inSync -> GroupQueries.areEmpty(call, inSync, DEBUGGING_REPLICA_ID))))
                .thenApply(any -> findings.byTopic());
    }

    /** What is known so far. */
    private static final class Findings {

        private final Map<String, List<TopicPartition>> partitions = new HashMap<>();
        private final Map<TopicPartition, Boolean> empty = new HashMap<>();

        Findings(Map<String, Integer> topics) {
            int remaining = MAX_PARTITIONS;
            for (Map.Entry<String, Integer> topic : topics.entrySet()) {
                if (topic.getValue() <= remaining) {
                    remaining -= topic.getValue();
                    partitions.put(
                            topic.getKey(),
                            IntStream.range(0, topic.getValue())
                                    .mapToObj(index -> new TopicPartition(topic.getKey(), index))
                                    .toList());
                }
            }
        }

        /** Asks a source about the partitions that can still decide something. */
        CompletableFuture<Void> add(
                Function<Set<TopicPartition>, CompletableFuture<Map<TopicPartition, Boolean>>> source) {
            Set<TopicPartition> open = partitions.values().stream()
                    .filter(topic -> !hasRecords(topic))
                    .flatMap(List::stream)
                    .filter(partition -> !empty.containsKey(partition))
                    .collect(Collectors.toSet());
            return open.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : source.apply(open).thenAccept(empty::putAll);
        }

        private boolean hasRecords(List<TopicPartition> topic) {
            return topic.stream().map(empty::get).anyMatch(Boolean.FALSE::equals);
        }

        Map<String, Boolean> byTopic() {
            Map<String, Boolean> known = new HashMap<>();
            partitions.forEach((name, topic) -> {
                if (hasRecords(topic) || empty.keySet().containsAll(topic)) {
                    known.put(name, !hasRecords(topic));
                }
            });
            return known;
        }
    }
}
