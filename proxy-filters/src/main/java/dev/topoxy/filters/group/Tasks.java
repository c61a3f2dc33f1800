package dev.topoxy.filters.group;

import dev.topoxy.core.limit.HeapSize;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one member, as sorted task ids such as {@code 0_3}.
 *
 * @param active tasks that the member processes or restores
 * @param standby tasks whose state the member replicates
 * @param warmup tasks whose state the member restores before it takes them over
 */
public record Tasks(List<String> active, List<String> standby, List<String> warmup) {

    /** Maximum number of tasks of each kind. Further ones are ignored. */
    private static final int MAX_TASKS = 1_000;

    /**
     * Maximum length of the id of a subtopology. Kafka Streams uses numbers. Other clients can choose long ids, which
     * would be repeated in the id of each task.
     */
    private static final int MAX_ID_CHARS = 20;

    private static final int BYTES = 100;
    private static final int BYTES_PER_REFERENCE = 8;

    /** Sorts the ids of subtopologies, which are numbers, by their value. */
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** Sorts task ids by subtopology, then by partition. */
    public static final Comparator<String> BY_ID =
            Comparator.comparing(Tasks::subtopology, BY_NUMBER).thenComparing(Tasks::partition, BY_NUMBER);

    public Tasks {
        active = List.copyOf(active);
        standby = List.copyOf(standby);
        warmup = List.copyOf(warmup);
    }

    /** Returns the subtopology of a task id, or an empty string if the id is invalid. */
    public static String subtopology(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('_')));
    }

    /** Returns the partition of a task id. */
    public static String partition(String id) {
        return id.substring(id.lastIndexOf('_') + 1);
    }

    /** Returns the tasks that the broker assigns in a response. */
    static Tasks assigned(StreamsGroupHeartbeatResponseData response) {
        return new Tasks(
                ids(response.activeTasks()).toList(),
                ids(response.standbyTasks()).toList(),
                ids(response.warmupTasks()).toList());
    }

    /** Returns the tasks that a member reports in a request. */
    static Tasks owned(StreamsGroupHeartbeatRequestData request) {
        return new Tasks(
                owned(request.activeTasks()).toList(),
                owned(request.standbyTasks()).toList(),
                owned(request.warmupTasks()).toList());
    }

    /** Returns the tasks of a member in the broker's description of its group. */
    static Tasks described(StreamsGroupDescribeResponseData.Assignment assignment) {
        return new Tasks(
                described(assignment.activeTasks()),
                described(assignment.standbyTasks()),
                described(assignment.warmupTasks()));
    }

    private static List<String> described(List<StreamsGroupDescribeResponseData.TaskIds> tasks) {
        return ids(
                        tasks,
                        StreamsGroupDescribeResponseData.TaskIds::subtopologyId,
                        StreamsGroupDescribeResponseData.TaskIds::partitions)
                .toList();
    }

    private static Stream<String> ids(@Nullable List<StreamsGroupHeartbeatResponseData.TaskIds> tasks) {
        return ids(
                tasks,
                StreamsGroupHeartbeatResponseData.TaskIds::subtopologyId,
                StreamsGroupHeartbeatResponseData.TaskIds::partitions);
    }

    /** Returns the ids of tasks in a request. */
    static Stream<String> owned(@Nullable List<StreamsGroupHeartbeatRequestData.TaskIds> tasks) {
        return ids(
                tasks,
                StreamsGroupHeartbeatRequestData.TaskIds::subtopologyId,
                StreamsGroupHeartbeatRequestData.TaskIds::partitions);
    }

    private static <T> Stream<String> ids(
            @Nullable List<T> tasks, Function<T, String> subtopology, Function<T, List<Integer>> partitions) {
        return tasks == null
                ? Stream.empty()
                : tasks.stream()
                        .filter(each -> subtopology.apply(each).length() <= MAX_ID_CHARS)
                        .limit(MAX_TASKS)
                        .sorted(Comparator.comparing(subtopology, BY_NUMBER))
                        .flatMap(each -> partitions.apply(each).stream()
                                .limit(MAX_TASKS)
                                .sorted()
                                .map(partition -> subtopology.apply(each) + "_" + partition))
                        .limit(MAX_TASKS);
    }

    /** Returns the heap size, in bytes. */
    long bytes() {
        return BYTES
                + Stream.of(active, standby, warmup)
                        .flatMap(List::stream)
                        .mapToLong(id -> BYTES_PER_REFERENCE + HeapSize.of(id))
                        .sum();
    }
}
