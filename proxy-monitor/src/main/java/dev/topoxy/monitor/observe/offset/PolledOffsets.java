package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.query.NoResponseException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Polls the brokers for the committed offsets and partition end offsets of groups whose clients do not connect through
 * a proxy. This gives Topoxy the lag of these groups, although it does not see their traffic. One thread polls;
 * {@link #find} is thread-safe and does not block.
 */
public final class PolledOffsets {

    /** With more partitions than this, groups take turns. */
    static final int MAX_PARTITIONS_PER_POLL = 10_000;

    private static final String TOO_MANY =
            "The application reads more partitions than fit into Topoxy's heap. Raise -Xmx.";
    private static final String DENIED =
            "Topoxy may not ask the brokers. Allow its user to DESCRIBE the group and its topics.";

    /**
     * What a group reads.
     *
     * @param partitions the group's partitions, each with the id of its assigned member, or an empty id if it has none
     * @param isDenied whether the group has further topics, which Topoxy is not allowed to describe
     */
    public record Reading(String groupId, Map<TopicPartition, String> partitions, boolean isDenied) {}

    private final BrokerQueries brokers;
    private final BoundedMap<String, PolledGroup> groups;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final long startNanos;

    public PolledOffsets(BrokerQueries brokers, HeapShare share, LongSupplier nanoTime, InstantSource clock) {
        this.brokers = brokers;
        this.groups = new BoundedMap<>(share);
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns the offsets of a group, or why they are unknown. */
    public ObservedOffsets find(String groupId) {
        return groups.find(groupId)
                .map(group -> group.snapshot(brokers.whyUnavailable(), now()))
                .orElse(ObservedOffsets.NONE);
    }

    public void remove(String groupId) {
        groups.remove(groupId);
    }

    public void clear() {
        groups.clear();
    }

    /**
     * Returns the topics in which each group has committed offsets. The value is empty if the group's commits do not
     * come from Kafka Streams. Groups for which the brokers do not answer are left out. Blocks.
     */
    public Map<String, Optional<Set<String>>> topicsOfApplications(Set<String> groupIds) {
        Map<String, Optional<Set<String>>> topics = new HashMap<>();
        var answers = brokers.commits(groupIds.stream().collect(Collectors.toMap(id -> id, id -> Set.of())));
        answers.values().forEach((id, commits) -> {
            Set<String> read =
                    commits.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
            topics.put(id, areOfStreams(id, commits) ? Optional.of(read) : Optional.empty());
        });
        return topics;
    }

    private static boolean areOfStreams(String groupId, Map<TopicPartition, Optional<OffsetAndMetadata>> commits) {
        return commits.entrySet().stream()
                .map(each -> CommittedOffset.of(each.getKey(), each.getValue()))
                .anyMatch(each -> each.streamTime() >= 0 || InternalTopics.isRepartitionTopic(groupId, each.topic()));
    }

    /**
     * Asks for the offsets of the groups whose last poll is the longest ago. Blocks.
     *
     * @param readingOf returns the partitions of a group. It is only called for the chosen groups, because the
     *     partitions of all groups may not fit into the heap.
     */
    public void poll(Collection<String> due, Function<String, Reading> readingOf) {
        poll(choose(due, readingOf));
    }

    /** Asks for the offsets of these groups, in three batches. Blocks. */
    public void poll(List<Reading> readings) {
        // Ask for the commits first. An end offset that is older than the commit would make the lag look too small.
        var commits = brokers.commits(readings.stream()
                .filter(reading -> !reading.partitions.isEmpty())
                .collect(Collectors.toMap(Reading::groupId, reading -> reading.partitions.keySet())));
        Set<TopicPartition> all = commits.values().values().stream()
                .flatMap(answered -> answered.keySet().stream())
                .collect(Collectors.toSet());
        Answers<TopicPartition, Long> ends = brokers.offsets(all, Bound.END);
        ClockReading now = now();
        Map<String, PolledGroup> polled = new HashMap<>();
        Set<TopicPartition> standing = new HashSet<>();
        for (Reading reading : readings) {
            PolledGroup group = groups.find(reading.groupId).orElseGet(PolledGroup::new);
            boolean isDenied =
                    reading.isDenied || commits.errors().get(reading.groupId) instanceof AuthorizationException;
            standing.addAll(group.update(
                    reading, commits.values().getOrDefault(reading.groupId, Map.of()), ends.values(), now));
            group.isIncomplete(isDenied ? Optional.of(DENIED) : Optional.empty());
            group.hasNoResponse(Stream.concat(
                            Stream.ofNullable(commits.errors().get(reading.groupId)),
                            reading.partitions.keySet().stream().map(ends.errors()::get))
                    .filter(NoResponseException.class::isInstance)
                    .map(error -> ((NoResponseException) error).reason())
                    .min(Comparator.naturalOrder()));
            polled.put(reading.groupId, group);
        }
        Map<TopicPartition, Long> starts =
                brokers.offsets(standing, Bound.START).values();
        polled.forEach((id, group) -> {
            group.finish(starts, now);
            if (!groups.tryPut(id, group)) {
                giveUp(id, now);
            }
        });
    }

    private List<Reading> choose(Collection<String> due, Function<String, Reading> readingOf) {
        List<String> longestFirst = new ArrayList<>(due);
        longestFirst.sort(Comparator.comparingLong(
                id -> groups.find(id).map(PolledGroup::polledAt).orElse(ClockReading.NEVER)));
        List<Reading> chosen = new ArrayList<>();
        for (int partitions = 0; chosen.size() < due.size() && partitions < MAX_PARTITIONS_PER_POLL; ) {
            Reading next = readingOf.apply(longestFirst.get(chosen.size()));
            chosen.add(next);
            partitions += next.partitions.size();
        }
        return chosen;
    }

    /** Keeps only the reason why the offsets of a group are missing. */
    private void giveUp(String groupId, ClockReading now) {
        PolledGroup empty = new PolledGroup();
        empty.isIncomplete(Optional.of(TOO_MANY));
        empty.finish(Map.of(), now);
        groups.remove(groupId);
        groups.tryPut(groupId, empty);
    }

    private ClockReading now() {
        return new ClockReading(
                TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos),
                clock.instant().truncatedTo(ChronoUnit.MILLIS));
    }
}
