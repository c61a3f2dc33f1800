package dev.topoxy.monitor.judge.impact;

import java.util.List;

/**
 * A topic on its way to more partitions, as the brokers show it now.
 *
 * @param target the number of partitions that the user wants
 * @param ends the end offset of each partition; empty if the brokers do not show the topic
 * @param hasCompactedRecords whether the topic is compacted, and has been written
 */
public record GrowingTopic(String name, int target, List<Long> ends, boolean hasCompactedRecords) {

    /** What more partitions do to a compacted topic, whoever writes it. */
    public static final String COMPACTED = "The topic is compacted. A key that moves keeps its old value in its old"
            + " partition for good, and a reader from the beginning may take that value for the latest.";

    int partitions() {
        return ends.size();
    }

    boolean isWritten() {
        return ends.stream().anyMatch(end -> end > 0);
    }

    boolean isLastPartitionWritten() {
        return ends.get(partitions() - 1) > 0;
    }
}
