package dev.topoxy.filters.monitor.observe.offset;

import dev.topoxy.filters.monitor.observe.group.GroupRegistry;
import dev.topoxy.filters.monitor.observe.offset.ArrivalSearch.Place;
import dev.topoxy.filters.monitor.observe.offset.Arrivals.Arrival;
import dev.topoxy.filters.monitor.observe.offset.BrokerQueries.Bound;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Looks for the groups that had stopped before this proxy started. The tracker gets those that still have offsets, but no
 * members. One thread asks, while any may add.
 */
public final class StoppedGroups {

    /** The number of groups that one proxy looks for. */
    public static final int MAX_GROUPS = 2_000;

    /** Ten minutes of rounds. An outage of the brokers does not count. */
    private static final int MAX_ATTEMPTS = 120;

    /** How this proxy knows of a group. */
    public enum Source {
        /** Its checkpoint has committed offsets. If the brokers have none, they have deleted the group. */
        CHECKPOINT,
        /** The same, for consumers that assign their partitions themselves. */
        CHECKPOINT_WITHOUT_MEMBERS,
        /** The same, for a share group. */
        CHECKPOINT_OF_SHARE_GROUP,
        /** It has used a proxy, and may never have committed. */
        SEEN,
        /** The brokers list it. It may never have used a proxy, so it only counts if records have waited since before the start. */
        BROKERS;

        boolean isCheckpoint() {
            return this != SEEN && this != BROKERS;
        }
    }

    /**
     * A group that may have stopped.
     *
     * @param lastSeen a time before the start, and not before the group was last seen
     */
    public record Candidate(Source source, Instant lastSeen) {}

    private record Listing(Instant start, Predicate<String> isKnown) {}

    private final OffsetTracker tracker;
    private final Map<String, Candidate> pending = new ConcurrentHashMap<>();
    private volatile @Nullable Listing listing;
    private int attempts;

    StoppedGroups(OffsetTracker tracker) {
        this.tracker = tracker;
    }

    public void add(Map<String, Candidate> candidates) {
        pending.putAll(candidates);
    }

    /**
     * Adds all groups that the brokers list as empty, for a proxy without a store that tells its own.
     *
     * @param start when this proxy started
     */
    public void addListed(Instant start, Predicate<String> isKnown) {
        listing = new Listing(start, isKnown);
    }

    /** Returns whether there is something to ask. Does not block. */
    boolean isDue() {
        return !pending.isEmpty() || listing != null;
    }

    /** Asks the brokers, if that is due. Blocks. */
    void ask(BrokerQueries brokers) {
        if (!isDue()) {
            return;
        }
        list(brokers);
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = askForCommits(brokers);
        Map<String, Candidate> stopped = new HashMap<>();
        brokers.haveMembers(commits.keySet()).forEach((id, runs) -> {
            Candidate candidate = pending.remove(id);
            if (candidate != null && !runs) {
                stopped.put(id, candidate);
            } else if (candidate != null && candidate.source.isCheckpoint() && tracker.get(id) == null) {
                // Brokers that have restarted list a dead member for another session.
                pending.put(id, candidate);
            }
        });
        commits.keySet().retainAll(stopped.keySet());
        Map<String, List<Arrival>> waiting = askForWaitingRecords(brokers, commits);
        stopped.forEach((id, candidate) ->
                follow(id, candidate, commits.getOrDefault(id, Map.of()), waiting.getOrDefault(id, List.of())));
        if (brokers.whyUnavailable().isEmpty() && ++attempts >= MAX_ATTEMPTS) {
            pending.clear();
            listing = null;
        }
    }

    private void list(BrokerQueries brokers) {
        Listing due = listing;
        if (due != null) {
            brokers.emptyGroups().ifPresent(ids -> {
                listing = null;
                ids.stream()
                        .filter(id -> !due.isKnown.test(id) && !GroupRegistry.isSingleUse(id))
                        .limit(MAX_GROUPS)
                        .forEach(id -> pending.putIfAbsent(id, new Candidate(Source.BROKERS, due.start)));
            });
        }
    }

    /** Returns the offsets of the pending groups that have any. */
    private Map<String, Map<TopicPartition, OffsetAndMetadata>> askForCommits(BrokerQueries brokers) {
        Map<String, Set<TopicPartition>> everything = new HashMap<>();
        pending.keySet().forEach(id -> everything.put(id, Set.of()));
        var answers = new GroupPositions(tracker, brokers).ask(everything, this::isShareGroup);
        answers.errors().forEach((id, error) -> {
            if (!(error instanceof RetriableException)) {
                pending.remove(id);
            }
        });
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new HashMap<>();
        answers.values().forEach((id, offsets) -> {
            offsets.forEach((name, offset) -> offset.ifPresent(known ->
                    commits.computeIfAbsent(id, first -> new HashMap<>()).put(name, known)));
            if (!commits.containsKey(id)) {
                dropWithoutOffsets(id);
            }
        });
        return commits;
    }

    private boolean isShareGroup(String id) {
        Candidate candidate = pending.get(id);
        return candidate != null && candidate.source == Source.CHECKPOINT_OF_SHARE_GROUP;
    }

    private void dropWithoutOffsets(String id) {
        Candidate gone = pending.remove(id);
        if (gone != null && gone.source.isCheckpoint() && tracker.get(id) == null) {
            tracker.deleted(id);
        }
    }

    /** Returns for each group when the first waiting record of each partition arrived. */
    private Map<String, List<Arrival>> askForWaitingRecords(
            BrokerQueries brokers, Map<String, Map<TopicPartition, OffsetAndMetadata>> commits) {
        Set<TopicPartition> partitions = new HashSet<>();
        commits.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
        Map<TopicPartition, Long> ends = brokers.offsets(partitions, Bound.END).values();
        Map<String, List<Place>> places = new HashMap<>();
        commits.forEach((id, offsets) -> places.put(
                id,
                offsets.entrySet().stream()
                        .map(each -> new Place(each.getKey(), each.getValue().offset()))
                        .filter(place -> ends.getOrDefault(place.partition(), -1L) - place.offset()
                                > PartitionFacts.LIKELY_MARKERS)
                        .toList()));
        return Arrivals.search(brokers, places, tracker.now().wall());
    }

    private void follow(
            String id, Candidate candidate, Map<TopicPartition, OffsetAndMetadata> offsets, List<Arrival> waiting) {
        boolean counts = candidate.source != Source.BROKERS
                || waiting.stream().anyMatch(first -> first.time().isBefore(candidate.lastSeen));
        if (!counts || tracker.get(id) != null) {
            return;
        }
        tracker.arrivals().add(id, waiting);
        Uptime now = tracker.now();
        tracker.change(id, group -> {
            offsets.forEach((name, offset) -> group.change(name, partition -> {
                partition.lookedUp("", now.toMillis(candidate.lastSeen));
                partition.commit().named(CommittedOffset.of(name, Optional.of(offset)), now.millis());
            }));
            if (candidate.source != Source.CHECKPOINT_WITHOUT_MEMBERS) {
                group.expectMembers();
            }
            group.isShareGroup(candidate.source == Source.CHECKPOINT_OF_SHARE_GROUP);
            if (candidate.source == Source.BROKERS) {
                group.markOnlyListed();
            }
        });
    }
}
