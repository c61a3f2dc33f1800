package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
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
     */
    Map<String, PartitionRange> ofLeader() {
        Map<String, List<Subtopology>> writers = new HashMap<>();
        for (Subtopology writer : topology.subtopologies()) {
            writer.repartitionSinks().stream()
                    .filter(topic -> !isFixed(topic))
                    .forEach(topic -> writers.computeIfAbsent(topic, first -> new ArrayList<>())
                            .add(writer));
        }
        Map<String, PartitionRange> before;
        do {
            before = new HashMap<>(sizes);
            writers.forEach((topic, ofTopic) -> inAnyOrder(ofTopic).ifPresent(size -> sizes.put(topic, size)));
        } while (!sizes.equals(before));
        return sizes;
    }

    /** The leader sees all inputs and fixed sizes. Of the derived sizes, it may see any, and needs one if there is no other. */
    private Optional<PartitionRange> inAnyOrder(List<Subtopology> writers) {
        List<PartitionRange> certain = new ArrayList<>();
        List<PartitionRange> derived = new ArrayList<>();
        for (Subtopology writer : writers) {
            writer.inputs().forEach(topic -> certain.add(inputSize.apply(topic)));
            for (String topic : writer.repartitionSources()) {
                Optional.ofNullable(sizes.get(topic)).ifPresent((isFixed(topic) ? certain : derived)::add);
            }
        }
        Optional<PartitionRange> anyDerived = derived.stream().reduce(PartitionRange::either);
        return certain.stream()
                .reduce(PartitionRange::larger)
                .map(least -> least.either(least.larger(anyDerived.orElse(least))))
                .or(() -> anyDerived);
    }

    private boolean isFixed(String topic) {
        return topology.fixedSizes().containsKey(topic);
    }
}
