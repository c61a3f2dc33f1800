package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The first step of a {@link TaskLayout}: a repartition topic gets as many partitions as the largest source of its writer.
 *
 * <p>Kafka visits the subtopologies in rounds, and overlooks the repartition topics that have no size yet. So if a
 * subtopology reads an input with 2 partitions and a repartition topic with 4, the topic that it writes gets 2 or 4,
 * depending on the order of the visits.
 */
final class RepartitionSizes {

    private final TopologyTopics topology;
    private final Function<String, PartitionRange> inputSize;
    private final Map<String, PartitionRange> sizes = new HashMap<>();

    RepartitionSizes(TopologyTopics topology, Function<String, PartitionRange> inputSize) {
        this.topology = topology;
        this.inputSize = inputSize;
        topology.fixedSizes().forEach((topic, size) -> sizes.put(topic, PartitionRange.of(size)));
    }

    /** Returns the sizes that the group coordinator derives. It visits the subtopologies in the order of a hash map. */
    Map<String, PartitionRange> ofCoordinator() {
        Map<String, Subtopology> byId = new HashMap<>();
        topology.subtopologies().forEach(each -> byId.put(each.id(), each));
        List<Subtopology> order = List.copyOf(byId.values());
        // Only those subtopologies are visited that have a source with a size, so that many rounds cost no more than
        // one.
        NavigableSet<Integer> ready = new TreeSet<>();
        Map<String, List<Integer>> readers = new HashMap<>();
        for (int position = 0; position < order.size(); position++) {
            for (String topic : order.get(position).repartitionSources()) {
                readers.computeIfAbsent(topic, first -> new ArrayList<>()).add(position);
            }
            if (largestSource(order.get(position)).isPresent()) {
                ready.add(position);
            }
        }
        boolean[] isVisited = new boolean[order.size()];
        for (int position = -1; !ready.isEmpty(); ) {
            position = Objects.requireNonNullElse(ready.higher(position), ready.first());
            ready.remove(position);
            isVisited[position] = true;
            PartitionRange size = largestSource(order.get(position)).orElseThrow();
            for (String topic : order.get(position).repartitionSinks()) {
                if (sizes.putIfAbsent(topic, size) == null) {
                    readers.getOrDefault(topic, List.of()).stream()
                            .filter(reader -> !isVisited[reader])
                            .forEach(ready::add);
                }
            }
        }
        return sizes;
    }

    private Optional<PartitionRange> largestSource(Subtopology writer) {
        return Stream.concat(
                        writer.inputs().stream().map(inputSize),
                        writer.repartitionSources().stream().map(sizes::get).filter(Objects::nonNull))
                .reduce(PartitionRange::larger);
    }

    /**
     * Returns the sizes that a classic leader may derive. Its order follows from hash codes of the topics' names and
     * settings, so the ranges cover all orders.
     *
     * <p>The leader always sees the inputs and fixed sizes that the writers of a topic read. The largest of them is the
     * topic's minimum. Of the derived sizes, it may see any, and needs one if there is no other. So a maximum applies to
     * all topics downstream, and a minimum only to those that have none of their own.
     */
    Map<String, PartitionRange> ofLeader() {
        Map<String, PartitionRange> certain = new HashMap<>();
        Map<String, List<Subtopology>> readers = new HashMap<>();
        for (Subtopology each : topology.subtopologies()) {
            // So far, only the fixed topics have a size.
            largestSource(each)
                    .ifPresent(size -> each.repartitionSinks().stream()
                            .filter(topic -> !isFixed(topic))
                            .forEach(topic -> certain.merge(topic, size, PartitionRange::larger)));
            for (String topic : each.repartitionSources()) {
                readers.computeIfAbsent(topic, first -> new ArrayList<>()).add(each);
            }
        }
        Map<String, PartitionRange> smallest = spread(
                certain,
                Comparator.comparingInt(PartitionRange::min),
                readers,
                topic -> !isFixed(topic) && !certain.containsKey(topic));
        Map<String, PartitionRange> largest = spread(
                certain, Comparator.comparingInt(PartitionRange::max).reversed(), readers, topic -> !isFixed(topic));
        largest.forEach((topic, size) -> sizes.put(
                topic, new PartitionRange(smallest.getOrDefault(topic, size).min(), size.max())));
        return sizes;
    }

    /**
     * Passes sizes downstream, and returns the first that reaches each topic. Visits each subtopology at most once.
     *
     * @param order the order in which the sizes start
     * @param inherits whether a topic takes a size from its writers
     */
    private static Map<String, PartitionRange> spread(
            Map<String, PartitionRange> starts,
            Comparator<PartitionRange> order,
            Map<String, List<Subtopology>> readers,
            Predicate<String> inherits) {
        Map<String, PartitionRange> reached = new HashMap<>();
        Set<Subtopology> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<String> topics = new ArrayDeque<>();
        for (Map.Entry<String, PartitionRange> start : starts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(order))
                .toList()) {
            topics.add(start.getKey());
            while (!topics.isEmpty()) {
                String topic = topics.remove();
                if (reached.putIfAbsent(topic, start.getValue()) == null) {
                    for (Subtopology reader : readers.getOrDefault(topic, List.of())) {
                        if (visited.add(reader)) {
                            reader.repartitionSinks().stream().filter(inherits).forEach(topics::add);
                        }
                    }
                }
            }
        }
        return reached;
    }

    private boolean isFixed(String topic) {
        return topology.fixedSizes().containsKey(topic);
    }
}
