package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client settings that an application's requests reveal, such as {@code acks} and the isolation level, and the
 * speed of its last restore. The risk rules use them. Proxies exchange this record by its component names, so do not
 * rename them.
 *
 * @param createdChangelogs the settings with which the application has created its changelog topics
 * @param uncommittedReads when the application last read each topic with {@code read_uncommitted} while a transaction
 *     was open
 * @param committedRead when the application last read with {@code read_committed}
 */
public record ClientSettings(
        Optional<Acks> acks,
        Map<String, CleanupPolicy> createdChangelogs,
        Map<String, Instant> uncommittedReads,
        Optional<Instant> committedRead,
        Optional<Restore> lastRestore) {

    public static final ClientSettings NONE =
            new ClientSettings(Optional.empty(), Map.of(), Map.of(), Optional.empty(), Optional.empty());

    /** The maximum number of topics in each map. */
    static final int MAX_TOPICS = 200;

    public ClientSettings {
        createdChangelogs = limited(createdChangelogs);
        uncommittedReads = limited(uncommittedReads);
    }

    /** The {@code acks} of a Produce request. */
    public record Acks(int value, Instant seen) {

        boolean isWeak() {
            return value >= 0;
        }
    }

    /** The speed at which changelogs were read. */
    public record Restore(double bytesPerSecond, Instant seen) {

        public Restore {
            if (!(bytesPerSecond >= 1)) {
                throw new IllegalArgumentException("Invalid rate");
            }
        }
    }

    private static <T> Map<String, T> limited(Map<String, T> topics) {
        return topics.entrySet().stream()
                .filter(each -> LegalTopicNames.isLegal(each.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_TOPICS)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    static ClientSettings wroteWith(Acks acks) {
        return new ClientSettings(Optional.of(acks), Map.of(), Map.of(), Optional.empty(), Optional.empty());
    }

    static ClientSettings created(Map<String, CleanupPolicy> changelogs) {
        return new ClientSettings(Optional.empty(), changelogs, Map.of(), Optional.empty(), Optional.empty());
    }

    static ClientSettings readUncommitted(String topic, Instant time) {
        return new ClientSettings(Optional.empty(), Map.of(), Map.of(topic, time), Optional.empty(), Optional.empty());
    }

    static ClientSettings readCommitted(Instant time) {
        return new ClientSettings(Optional.empty(), Map.of(), Map.of(), Optional.of(time), Optional.empty());
    }

    static ClientSettings restored(Restore restore) {
        return new ClientSettings(Optional.empty(), Map.of(), Map.of(), Optional.empty(), Optional.of(restore));
    }

    /**
     * Merges these settings with those seen at another time or at another proxy. The latest observation wins. For a
     * created changelog, the argument wins.
     */
    ClientSettings and(ClientSettings other) {
        Map<String, CleanupPolicy> created = new HashMap<>(createdChangelogs);
        created.putAll(other.createdChangelogs);
        Map<String, Instant> reads = new HashMap<>(uncommittedReads);
        other.uncommittedReads.forEach(
                (topic, time) -> reads.merge(topic, time, BinaryOperator.maxBy(Instant::compareTo)));
        var restoreOrder = Comparator.comparing(Restore::seen).thenComparingDouble(Restore::bytesPerSecond);
        return new ClientSettings(
                last(acks, other.acks, Comparator.comparing(Acks::seen).thenComparingInt(Acks::value)),
                created,
                reads,
                last(committedRead, other.committedRead, Comparator.naturalOrder()),
                last(lastRestore, other.lastRestore, restoreOrder));
    }

    private static <T> Optional<T> last(Optional<T> one, Optional<T> other, Comparator<T> order) {
        return Stream.concat(one.stream(), other.stream()).max(order);
    }

    /**
     * Returns the topics in which the application has read records of open transactions, unless it has changed its
     * isolation level since.
     */
    List<String> topicsReadUncommitted() {
        return uncommittedReads.entrySet().stream()
                .filter(read -> read.getValue().isAfter(committedRead.orElse(Instant.MIN)))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
