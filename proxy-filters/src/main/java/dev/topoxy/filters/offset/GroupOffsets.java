package dev.topoxy.filters.offset;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of one group in the partitions that it reads. A sum is empty if one of its parts is unknown.
 *
 * @param partitions sorted by topic and number
 * @param outputs the partitions that the group has written to recently
 * @param lastCommit last time at which the group committed through a proxy, whether or not an offset changed
 * @param commitInterval the time within which it usually commits; at least 30 s
 * @param runsElsewhere whether the brokers show members or commits, although no member uses the proxy
 * @param incomplete whether partitions are missing for lack of memory or rights
 * @param whyUnknown why Topoxy cannot ask the brokers for missing values, and how to change that
 */
public record GroupOffsets(
        List<PartitionOffsets> partitions,
        List<Output> outputs,
        Optional<Instant> lastCommit,
        Duration commitInterval,
        boolean runsElsewhere,
        boolean incomplete,
        Optional<String> whyUnknown) {

    private static final Comparator<PartitionOffsets> BY_NAME =
            (one, other) -> one.topic().equals(other.topic())
                    ? Integer.compare(one.partition(), other.partition())
                    : one.topic().compareTo(other.topic());

    /** A group of which no offsets are known. */
    public static final GroupOffsets NONE =
            new GroupOffsets(List.of(), List.of(), Optional.empty(), Duration.ZERO, false, false, Optional.empty());

    /** The growth of a partition in offsets per second, which includes markers and the records of other producers. */
    public record Output(String topic, int partition, double perSecond) {}

    public GroupOffsets {
        partitions = partitions.stream().sorted(BY_NAME).toList();
        outputs = List.copyOf(outputs);
    }

    /** Combines what several proxies have seen. For each partition, the one that has its member or had it last counts. */
    public static GroupOffsets of(List<GroupOffsets> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        Comparator<PartitionOffsets> authority = Comparator.comparing((PartitionOffsets each) ->
                        each.member().isPresent() || each.backlog().isPresent())
                .thenComparing(PartitionOffsets::readAt);
        Map<TopicPartition, PartitionOffsets> latest = new HashMap<>();
        Map<TopicPartition, Output> outputs = new HashMap<>();
        for (GroupOffsets part : parts) {
            part.partitions.forEach(each ->
                    latest.merge(each.name(), each, (one, other) -> authority.compare(other, one) > 0 ? other : one));
            part.outputs.forEach(each -> outputs.merge(
                    new TopicPartition(each.topic, each.partition),
                    each,
                    (one, other) -> other.perSecond > one.perSecond ? other : one));
        }
        return new GroupOffsets(
                List.copyOf(latest.values()),
                List.copyOf(outputs.values()),
                parts.stream().flatMap(part -> part.lastCommit.stream()).max(Comparator.naturalOrder()),
                parts.stream()
                        .map(GroupOffsets::commitInterval)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO),
                parts.stream().anyMatch(GroupOffsets::runsElsewhere),
                parts.stream().anyMatch(GroupOffsets::incomplete),
                parts.stream().flatMap(part -> part.whyUnknown.stream()).findFirst());
    }

    /**
     * Returns this group with what other proxies have seen earlier. A sidecar that has restarted with its instance does not
     * know for how long the group has stood still.
     */
    public GroupOffsets after(List<GroupOffsets> earlier) {
        if (earlier.isEmpty()) {
            return this;
        }
        Map<TopicPartition, PartitionOffsets> continued = new HashMap<>();
        partitions.forEach(each -> continued.put(each.name(), each));
        earlier.forEach(part -> part.partitions.forEach(
                each -> continued.computeIfPresent(each.name(), (name, known) -> known.after(each))));
        return new GroupOffsets(
                List.copyOf(continued.values()),
                outputs,
                lastCommit,
                commitInterval,
                runsElsewhere,
                incomplete,
                whyUnknown);
    }

    /** Returns the same group with only some of its partitions. */
    public GroupOffsets only(Predicate<PartitionOffsets> condition) {
        List<PartitionOffsets> matching = new ArrayList<>(partitions);
        if (!matching.removeIf(condition.negate())) {
            return this;
        }
        return new GroupOffsets(matching, outputs, lastCommit, commitInterval, runsElsewhere, incomplete, whyUnknown);
    }

    /** Returns what remains true of a snapshot whose proxy has been gone since a time. */
    public GroupOffsets unwatchedSince(Instant time, Optional<String> why) {
        return new GroupOffsets(
                partitions.stream().map(each -> each.unwatchedSince(time)).toList(),
                List.of(),
                lastCommit,
                commitInterval,
                false,
                false,
                why);
    }

    /** Returns the records that wait. */
    public OptionalLong lag() {
        return backlogs()
                .map(all -> OptionalLong.of(
                        all.mapToLong(PartitionOffsets.Backlog::records).sum()))
                .orElse(OptionalLong.empty());
    }

    /** Returns the waiting records that should have been committed by now. */
    public OptionalLong overdue() {
        return backlogs()
                .map(all -> OptionalLong.of(
                        all.mapToLong(PartitionOffsets.Backlog::overdue).sum()))
                .orElse(OptionalLong.empty());
    }

    /** Returns the time for which the oldest record has waited at least. */
    public Optional<Duration> age() {
        return backlogs().flatMap(all -> all.map(PartitionOffsets.Backlog::age).max(Comparator.naturalOrder()));
    }

    /** Returns the longest delay in event time. Only Kafka Streams reveals it. */
    public Optional<Duration> eventDelay() {
        return backlogs()
                .flatMap(any -> partitions.stream()
                        .flatMap(each -> each.eventDelay().stream())
                        .max(Comparator.naturalOrder()));
    }

    private Optional<Stream<PartitionOffsets.Backlog>> backlogs() {
        return isKnown(each -> each.backlog().isPresent())
                ? Optional.of(partitions.stream().flatMap(each -> each.backlog().stream()))
                : Optional.empty();
    }

    public OptionalDouble consumedPerSecond() {
        return sum(PartitionOffsets::consumedPerSecond);
    }

    public OptionalDouble arrivingPerSecond() {
        return sum(PartitionOffsets::arrivingPerSecond);
    }

    private OptionalDouble sum(Function<PartitionOffsets, OptionalDouble> rate) {
        return isKnown(each -> rate.apply(each).isPresent())
                ? OptionalDouble.of(partitions.stream()
                        .flatMapToDouble(each -> rate.apply(each).stream())
                        .sum())
                : OptionalDouble.empty();
    }

    private boolean isKnown(Predicate<PartitionOffsets> value) {
        return !incomplete && !partitions.isEmpty() && partitions.stream().allMatch(value);
    }

    /** Returns the last time at which the lag was known, if it no longer is. */
    public Optional<Instant> unknownSince() {
        return partitions.stream().flatMap(each -> each.unknownSince().stream()).min(Comparator.naturalOrder());
    }

    /** Returns the last time at which a committed offset advanced, if a proxy has seen that. */
    public Optional<Instant> lastProgress() {
        return partitions.stream()
                .flatMap(each -> each.commit().stream())
                .filter(PartitionOffsets.Commit::advanced)
                .map(PartitionOffsets.Commit::since)
                .max(Comparator.naturalOrder());
    }

    /** Returns whether offsets show that records are being processed, or that none wait. */
    public boolean isKeepingUp(Instant now) {
        Instant recently = now.minus(commitInterval.multipliedBy(2)).minusSeconds(10);
        return lastProgress().filter(recently::isBefore).isPresent()
                || overdue().equals(OptionalLong.of(0));
    }
}
