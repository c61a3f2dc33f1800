package dev.topoxy.filters.description.store.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end offsets of a consumer's assigned partitions, usually without a ListOffsets request.
 *
 * <p>The consumer learns the end offsets from Fetch responses, but keeps reporting them after a broker has stopped
 * responding. This class therefore only trusts those offsets if the consumer's metrics show a new response from each
 * partition leader. Otherwise it sends ListOffsets to the leaders. Not thread-safe.
 */
public final class EndOffsets {

    private final Consumer<?, ?> consumer;
    private final Predicate<String> isWatched;

    /**
     * The response count of each broker connection at the previous call of {@code current}. The key is Kafka's name for
     * the connection, such as {@code node-1}.
     */
    private Map<String, Object> responses = Map.of();

    /** Creates an instance for the assigned partitions of the topics that the predicate selects. */
    public EndOffsets(Consumer<?, ?> consumer, Predicate<String> isWatched) {
        this.consumer = consumer;
        this.isWatched = isWatched;
    }

    /**
     * Returns the end offset of each assigned partition. Each offset was reported by the partition's leader after the
     * previous call of this method.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if a leader has to be asked, and does not respond
     */
    public Map<TopicPartition, Long> current(Duration timeout) {
        Map<String, Object> before = responses;
        responses = countResponses();
        Map<TopicPartition, Long> ends = new HashMap<>();
        Set<TopicPartition> watched = consumer.assignment().stream()
                .filter(partition -> isWatched.test(partition.topic()))
                .collect(Collectors.toSet());
        List<PartitionInfo> leaders = watched.stream()
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(topic -> consumer.partitionsFor(topic, timeout).stream())
                .toList();
        for (PartitionInfo info : leaders) {
            var partition = new TopicPartition(info.topic(), info.partition());
            if (watched.contains(partition) && hasResponded(info.leader(), before)) {
                OptionalLong lag = consumer.currentLag(partition);
                lag.ifPresent(records -> ends.put(partition, consumer.position(partition, timeout) + records));
            }
        }
        return ends.keySet().equals(watched) ? ends : consumer.endOffsets(watched, timeout);
    }

    private boolean hasResponded(@Nullable Node leader, Map<String, Object> before) {
        if (leader == null) {
            return false;
        }
        String connection = "node-" + leader.id();
        return !Objects.equals(responses.get(connection), before.get(connection));
    }

    private Map<String, Object> countResponses() {
        Map<String, Object> counts = new HashMap<>();
        consumer.metrics().forEach((name, metric) -> {
            if (name.group().equals("consumer-node-metrics") && name.name().equals("response-total")) {
                counts.put(name.tags().get("node-id"), metric.metricValue());
            }
        });
        return counts;
    }
}
