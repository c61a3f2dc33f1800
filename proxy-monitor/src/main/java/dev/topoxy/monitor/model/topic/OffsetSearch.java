package dev.topoxy.monitor.model.topic;

import static dev.topoxy.monitor.observe.query.BrokerQueries.GROUPS_PER_REQUEST;

import dev.topoxy.monitor.model.topic.BrokerTopic.Commits;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the groups that have offsets in one topic.
 *
 * <p>A response has an entry for each group and named partition, even without an offset. So for a large topic, the groups
 * are first asked for its last partition, which finds most readers. The others are then asked for all the offsets that
 * they have.
 */
final class OffsetSearch {

    /** Limits the size of a response with committed offsets. */
    private static final int PARTITIONS_PER_REQUEST = 10_000;

    private final String topic;
    private final List<Long> ends;
    private final boolean areEndsKnown;
    private final Runnable stopIfCancelled;
    private final Map<String, Commits> found = new TreeMap<>();

    OffsetSearch(String topic, List<Long> ends, boolean areEndsKnown, Runnable stopIfCancelled) {
        this.topic = topic;
        this.ends = ends;
        this.areEndsKnown = areEndsKnown;
        this.stopIfCancelled = stopIfCancelled;
    }

    Map<String, Commits> found() {
        return found;
    }

    /** Asks for the offsets of some groups. Blocks. Returns why some of those with offsets may be missing. */
    <T> Optional<String> ask(
            List<String> groups,
            Function<Map<String, Set<TopicPartition>>, Answers<String, Map<TopicPartition, Optional<T>>>> query,
            ToLongFunction<T> offset) {
        List<Set<TopicPartition>> passes = ends.size() <= PARTITIONS_PER_REQUEST / GROUPS_PER_REQUEST
                ? List.of(partitionsFrom(0))
                : List.of(partitionsFrom(ends.size() - 1), Set.of());
        Optional<String> gap = Optional.empty();
        for (Set<TopicPartition> named : passes) {
            List<String> open =
                    groups.stream().filter(id -> !found.containsKey(id)).toList();
            int size = named.isEmpty() ? GROUPS_PER_REQUEST : PARTITIONS_PER_REQUEST / named.size();
            for (int from = 0; from < open.size(); from += size) {
                stopIfCancelled.run();
                List<String> batch = open.subList(from, Math.min(open.size(), from + size));
                var answers = query.apply(batch.stream().collect(Collectors.toMap(id -> id, id -> named)));
                answers.values()
                        .forEach((id, offsets) ->
                                add(id, inTopic(offsets, offset), named.isEmpty() || named.size() == ends.size()));
                if (answers.values().size() < batch.size()) {
                    gap = Optional.of(BrokerTopic.failure(answers, "the offsets of all groups", "all groups"));
                }
                if (!answers.timedOut().isEmpty()) {
                    return gap;
                }
            }
        }
        return gap;
    }

    private Set<TopicPartition> partitionsFrom(int first) {
        return IntStream.range(first, ends.size())
                .mapToObj(number -> new TopicPartition(topic, number))
                .collect(Collectors.toSet());
    }

    private <T> Map<Integer, Long> inTopic(Map<TopicPartition, Optional<T>> all, ToLongFunction<T> offset) {
        Map<Integer, Long> offsets = new HashMap<>();
        all.forEach((name, value) -> value.filter(any -> name.topic().equals(topic) && name.partition() < ends.size())
                .ifPresent(known -> offsets.put(name.partition(), offset.applyAsLong(known))));
        return offsets;
    }

    private void add(String group, Map<Integer, Long> offsets, boolean areAll) {
        if (!offsets.isEmpty()) {
            OptionalLong lag = areAll && areEndsKnown ? OptionalLong.of(lag(offsets)) : OptionalLong.empty();
            found.put(group, new Commits(lag, offsets.containsKey(ends.size() - 1)));
        }
    }

    private long lag(Map<Integer, Long> offsets) {
        return IntStream.range(0, ends.size())
                .mapToLong(partition -> Math.max(0, ends.get(partition) - offsets.getOrDefault(partition, 0L)))
                .sum();
    }
}
