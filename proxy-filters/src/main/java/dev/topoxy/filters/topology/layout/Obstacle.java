package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.support.HumanReadable;
import java.util.List;
import java.util.SortedMap;

/** Something that keeps an application from processing its records. Kafka refuses to assign tasks, or tasks stall. */
public sealed interface Obstacle {

    /** Returns a clause without a capital or a full stop. Topic names are not escaped. */
    String describe();

    /** Returns the end of a sentence that begins with "It would" or "It may". */
    default String describeWithEffect() {
        return (isRefusal() ? "stop: " : "stall: ") + describe() + ".";
    }

    /** Returns whether Kafka assigns no tasks, so that the application stops with an error. */
    default boolean isRefusal() {
        return !(this instanceof MissingPartitions);
    }

    /** An input does not exist. */
    record MissingInput(String topic) implements Obstacle {
        @Override
        public String describe() {
            return "the input " + topic + " does not exist";
        }
    }

    /**
     * The topics that decide the size of a join differ. With {@link FixedSizeScope#TOPOLOGY}, these can include
     * repartition topics that are not joined.
     */
    record UnequalJoin(SortedMap<String, Integer> partitions) implements Obstacle {
        @Override
        public String describe() {
            return "a join needs equal numbers of partitions, but "
                    + HumanReadable.names(partitions.entrySet().stream()
                            .map(topic -> topic.getKey() + " has " + topic.getValue())
                            .toList());
        }
    }

    /** An existing changelog or repartition topic does not have the partitions that it needs. */
    record WrongSize(String topic, int partitions, PartitionRange needed) implements Obstacle {
        @Override
        public String describe() {
            return topic + " has " + HumanReadable.plural(partitions, "partition") + " and needs " + needed;
        }
    }

    /**
     * A subtopology has more tasks than one of its topics has partitions, and the further tasks wait for partitions of that
     * topic. With the streams protocol, they wait for its records, unless {@code max.task.idle.ms} is -1 or the client
     * is of Kafka 4.5 or newer. With the classic protocol, they only wait if they restore a table from it.
     *
     * @param sources all topics that the subtopology reads
     */
    record MissingPartitions(List<String> sources, String topic, int partitions, PartitionRange tasks)
            implements Obstacle {
        @Override
        public String describe() {
            return topic + " has " + HumanReadable.plural(partitions, "partition") + " for " + tasks
                    + " tasks, and the further tasks wait for partitions that do not exist";
        }
    }
}
