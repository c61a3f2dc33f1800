package dev.topoxy.filters.topology.layout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupType;

/**
 * What Kafka makes of a topology. The group's leader computes this with the classic protocol, and the group coordinator
 * with the streams protocol. Both take the same steps:
 *
 * <ol>
 *   <li>A repartition topic without a fixed size gets as many partitions as the largest source of its writer.
 *   <li>Joined topics must have equal sizes. Repartition topics without a fixed size are resized for that.
 *   <li>A subtopology gets a task for each partition of its largest source, and its changelogs a partition for each task.
 *   <li>An internal topic that exists must have exactly that size.
 * </ol>
 *
 * <p>A number is a range if it depends on something unknown. The application is only sure to run if there is no obstacle
 * and nothing is undecided.
 *
 * @param tasks the number of tasks, by the id of the subtopology
 * @param internalTopics the partitions that each changelog and repartition topic needs
 * @param obstacles what is certain to keep the application from running. Kafka only reports the first that it finds.
 * @param undecided the topics that may be an obstacle
 */
public record TaskLayout(
        Map<String, PartitionRange> tasks,
        Map<String, PartitionRange> internalTopics,
        List<Obstacle> obstacles,
        Set<String> undecided) {

    /**
     * Computes the layout of Kafka 4.4.0.
     *
     * @param partitions the number of partitions of each topic, which is 0 if the topic does not exist. A topic whose
     *     number is unknown is left out.
     * @param protocol {@code CLASSIC} or {@code STREAMS}
     */
    public static TaskLayout of(TopologyTopics topology, Map<String, Integer> partitions, GroupType protocol) {
        return of(topology, partitions, protocol, FixedSizeScope.TOPOLOGY);
    }

    /** Computes the layout of the releases of Kafka whose group coordinator has this scope. */
    public static TaskLayout of(
            TopologyTopics topology, Map<String, Integer> partitions, GroupType protocol, FixedSizeScope scope) {
        return new LayoutCalculation(topology, partitions, protocol, scope).layout();
    }

    /** Returns why the task that reads a partition stalls, if it does. */
    public Optional<Obstacle.MissingPartitions> stallOf(String topic, int partition) {
        return obstacles.stream()
                .filter(Obstacle.MissingPartitions.class::isInstance)
                .map(Obstacle.MissingPartitions.class::cast)
                .filter(stall ->
                        partition >= stall.partitions() && stall.sources().contains(topic))
                .findFirst();
    }

    TaskLayout withoutStalls() {
        return new TaskLayout(
                tasks,
                internalTopics,
                obstacles.stream().filter(Obstacle::isRefusal).toList(),
                undecided);
    }

    /** Returns whether Kafka is certain to assign no tasks. */
    public boolean isRefused() {
        return obstacles.stream().anyMatch(Obstacle::isRefusal);
    }
}
