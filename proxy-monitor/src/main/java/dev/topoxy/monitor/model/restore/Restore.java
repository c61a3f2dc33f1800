package dev.topoxy.monitor.model.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The progress of one Streams thread in restoring the state stores of its active, standby or warm-up tasks, or its
 * global tables. Amounts are counted in offsets, so for a compacted topic they exceed the number of records.
 *
 * @param thread the number of the stream thread
 * @param member its id in the group. An instance only joins after it has loaded its global tables.
 * @param blocksThread whether the thread processes none of its tasks meanwhile, as up to Kafka Streams 3.7
 * @param parts sorted by topic and partition, including those that are complete
 * @param movedAt when it last asked for further records
 * @param isStuck whether that is too long ago
 * @param timeLeft empty if it does not catch up, or if that cannot be measured yet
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

    public Restore {
        parts = List.copyOf(parts);
    }

    /** What the stores are for. */
    public enum Role {
        /** Active tasks, which process nothing until then. */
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
        /** It is not known whether the instance has had the store before. */
        NO_STATE("The instance has no local state, and reads from the start."),
        OUTDATED_STATE("The instance has local state, and reads what was written since."),
        /** No proxy has seen the beginning. */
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
     * One partition of a store.
     *
     * @param store its name, or that of its topic if that is no changelog
     * @param tasks the task that it belongs to, or all that it may belong to
     * @param size the length of the log
     */
    public record Part(
            String store, String topic, int partition, List<String> tasks, long remaining, long size, Reason reason) {

        public Part {
            tasks = List.copyOf(tasks);
        }
    }

    public List<Part> unfinished() {
        return parts.stream().filter(part -> part.remaining > 0).toList();
    }

    public long remaining() {
        return remaining(parts);
    }

    public static long remaining(List<Part> parts) {
        return parts.stream().mapToLong(Part::remaining).sum();
    }

    /** Returns how much of their logs some stores have, in percent. Rounds down, so that 100 means complete. */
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

    /** Returns the reason of the store that has most left to restore. */
    public Reason reason() {
        return parts.stream()
                .reduce((one, other) -> other.remaining > one.remaining ? other : one)
                .map(Part::reason)
                .orElse(Reason.UNKNOWN);
    }
}
