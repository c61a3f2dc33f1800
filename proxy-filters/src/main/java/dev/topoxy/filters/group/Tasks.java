package dev.topoxy.filters.group;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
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

    /** Sorts the ids of subtopologies, which are numbers, by their value. */
    public static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** Sorts task ids by subtopology, then by partition. */
    public static final Comparator<String> BY_ID = Tasks::compareIds;

    public Tasks {
        active = List.copyOf(active);
        standby = List.copyOf(standby);
        warmup = List.copyOf(warmup);
    }

    /** Returns the tasks of a classic member, whose warm-up tasks look like standby tasks. Ids may be repeated. */
    public static Tasks ofIds(List<String> active, List<String> standby) {
        return new Tasks(sorted(active), sorted(standby), List.of());
    }

    /**
     * Compares two task ids by subtopology and then by partition, like {@link #BY_NUMBER}, without creating substrings.
     */
    private static int compareIds(String a, String b) {
        int end = a.lastIndexOf('_');
        if (end != b.lastIndexOf('_')) {
            return Integer.compare(end, b.lastIndexOf('_'));
        }
        return a.regionMatches(0, b, 0, end + 1) ? BY_NUMBER.compare(a, b) : a.compareTo(b);
    }

    private static List<String> sorted(List<String> ids) {
        return ids.stream().distinct().limit(MAX_TASKS).sorted(BY_ID).toList();
    }

    Tasks withoutActive(List<String> taken) {
        Set<String> gone = Set.copyOf(taken);
        return new Tasks(active.stream().filter(task -> !gone.contains(task)).toList(), standby, warmup);
    }

    /** Returns the subtopology of a task id, or an empty string if the id is invalid. */
    public static String subtopology(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('_')));
    }

    /** Returns the partition of a task id. */
    public static String partition(String id) {
        return id.substring(id.lastIndexOf('_') + 1);
    }

    /**
     * Returns the tasks in the three task lists of a protocol message. Each list may be null.
     *
     * @param partitions returns the subtopology id and the partitions of one list element
     */
    static <T> Tasks of(
            @Nullable List<T> active,
            @Nullable List<T> standby,
            @Nullable List<T> warmup,
            Function<T, Map.Entry<String, List<Integer>>> partitions) {
        return new Tasks(ids(active, partitions), ids(standby, partitions), ids(warmup, partitions));
    }

    private static <T> List<String> ids(
            @Nullable List<T> tasks, Function<T, Map.Entry<String, List<Integer>>> partitions) {
        return tasks == null
                ? List.of()
                : tasks.stream()
                        .map(partitions)
                        .filter(each -> each.getKey().length() <= MAX_ID_CHARS)
                        .limit(MAX_TASKS)
                        .sorted(Map.Entry.comparingByKey(BY_NUMBER))
                        .flatMap(each -> each.getValue().stream()
                                .limit(MAX_TASKS)
                                .sorted()
                                .map(partition -> each.getKey() + "_" + partition))
                        .limit(MAX_TASKS)
                        .toList();
    }
}
