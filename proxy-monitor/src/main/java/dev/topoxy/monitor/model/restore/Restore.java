package dev.topoxy.monitor.model.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The progress of one Streams thread in restoring state stores. The stores belong to active, standby or warm-up tasks,
 * or to global tables. Amounts are counted in offsets, so for a compacted topic they exceed the number of records.
 *
 * @param thread the number of the stream thread
 * @param member the thread's member id. It is empty for global tables, because an instance only joins after it has
 *     loaded them.
 * @param blocksThread whether the thread processes none of its tasks meanwhile, as up to Kafka Streams 3.7
 * @param parts the changelog partitions, sorted by topic and partition, including those that are complete
 * @param movedAt when the restore last fetched from a new offset
 * @param isStuck whether the last such fetch is too long ago
 * @param timeLeft empty if the restore is not catching up, or if its speed cannot be measured yet
 */
public record Restore(
        Role role,
        String instance,
        OptionalInt thread,
        Optional<String> member,
        boolean blocksThread,
        List<Part> parts,
        Instant since,
        Instant movedAt,
        boolean isStuck,
        Optional<Duration> timeLeft) {

    /** What the state stores are restored for. */
    public enum Role {
        /** Active tasks, which process nothing until the restore is complete. */
        ACTIVE,
        /** The global tables of an instance that is starting. */
        GLOBAL,
        /** Tasks that the thread takes over when it has caught up. */
        WARMUP,
        STANDBY
    }

    /** Why a store is restored. */
    public enum Reason {
        LOST_STATE("The local state was lost in a restart or after an error. A store in memory, a volume that does not"
                + " last, or a crash with exactly-once does that."),
        NEW_TASK("The tasks are new on this instance, which has no local state for them."),
        /** The instance has no local state, and it is unknown whether it had the store before. */
        NO_STATE("The instance has no local state, and reads from the start."),
        OUTDATED_STATE("The instance has local state, and reads what was written since."),
        /** No proxy has seen the restore begin. */
        UNKNOWN("");

        private final String sentences;

        Reason(String sentences) {
            this.sentences = sentences;
        }

        public String sentences() {
            return sentences;
        }
    }

    /**
     * One partition of a state store.
     *
     * @param store the name of the store, or the name of its topic if that topic is not a changelog
     * @param tasks the task that the partition belongs to, or all tasks that it may belong to
     * @param size the length of the log
     */
    public record Part(String store, int partition, List<String> tasks, long remaining, long size, Reason reason) {}

    public List<Part> unfinished() {
        return parts.stream().filter(part -> part.remaining > 0).toList();
    }

    public long remaining() {
        return remaining(parts);
    }

    public static long remaining(List<Part> parts) {
        return parts.stream().mapToLong(Part::remaining).sum();
    }

    /**
     * Returns how much of the given partitions has been restored, in percent. Rounds down, so that 100 means complete.
     */
    public static int percent(List<Part> parts) {
        double size = parts.stream().mapToDouble(Part::size).sum();
        return size == 0 ? 100 : (int) (100 * (size - remaining(parts)) / size);
    }

    /** Returns the names of the stores that are not complete, sorted. */
    public List<String> stores() {
        return unfinished().stream().map(Part::store).distinct().sorted().toList();
    }

    /** Returns the tasks whose stores are not complete. */
    public List<String> tasks() {
        return unfinished().stream()
                .flatMap(part -> part.tasks.stream())
                .distinct()
                .toList();
    }

    /** Returns the reason for the partition that has the most offsets left to restore. */
    public Reason reason() {
        return parts.stream()
                .reduce((one, other) -> other.remaining > one.remaining ? other : one)
                .map(Part::reason)
                .orElse(Reason.UNKNOWN);
    }
}
