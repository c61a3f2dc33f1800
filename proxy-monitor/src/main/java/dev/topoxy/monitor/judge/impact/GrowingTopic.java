package dev.topoxy.monitor.judge.impact;

import java.util.List;

/**
 * A topic on its way to more partitions, as the brokers show it now.
 *
 * @param target the number of partitions that the user wants
 * @param ends the end offset of each partition
 */
public record GrowingTopic(String name, int target, List<Long> ends) {

    public int partitions() {
        return ends.size();
    }

    /** Returns whether the topic has all its partitions, so that only the steps after the change are left. */
    public boolean hasGrown() {
        return partitions() == target;
    }

    boolean isWritten() {
        return ends.stream().anyMatch(end -> end > 0);
    }

    boolean isLastPartitionWritten() {
        return ends.get(partitions() - 1) > 0;
    }
}
