package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.offset.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.offset.RecordArrivals.Arrival;
import dev.topoxy.monitor.observe.offset.RecordTimestampSearch.Place;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that had stopped before this proxy started, so that their lag is monitored although they send no
 * traffic. Candidates that still have committed offsets but no members are added to the {@link OffsetTracker}. Any
 * thread may add candidates, and one thread asks the brokers.
 */
public final class StoppedGroups {

    /** The number of listed groups that one proxy looks at. */
    private static final int MAX_GROUPS = 2_000;

    /** Ten minutes of rounds. An outage of the brokers does not count. */
    private static final int MAX_ATTEMPTS = 120;

    /** The groups from the brokers' list that one round looks at. */
    private static final int LISTED_PER_ROUND = 100;

    /** How this proxy knows of a group. */
    public enum Source {
        /** Its checkpoint has committed offsets. If the brokers have none, they have deleted the group. */
        CHECKPOINT,

        /** The same, for a share group. */
        CHECKPOINT_OF_SHARE_GROUP,
        /** It has used a proxy, and may never have committed. */
        SEEN,
        /** The brokers list it. It may never have used a proxy, so {@link ListedGroups} decides. */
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
    private final ListedGroups listed;
    private final Map<String, Candidate> pending = new ConcurrentHashMap<>();
    private volatile @Nullable Listing listing;
    private int attempts;

    StoppedGroups(OffsetTracker tracker, int maxPartitions) {
        this.listed = new ListedGroups(maxPartitions);
        this.tracker = tracker;
    }

    public void add(String id, Candidate candidate) {
        pending.put(id, candidate);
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
        choose(brokers, stopped, commits)
                .forEach((id, waiting) -> follow(
                        id, Objects.requireNonNull(stopped.get(id)), commits.getOrDefault(id, Map.of()), waiting));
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

    /** Returns the offsets of those pending groups that have any, and whose turn it is. */
    private Map<String, Map<TopicPartition, OffsetAndMetadata>> askForCommits(BrokerQueries brokers) {
        Map<String, Set<TopicPartition>> everything = new HashMap<>();
        int room = brokers.budget().allows(QueryBudget.Priority.OTHER) ? LISTED_PER_ROUND : 0;
        for (Map.Entry<String, Candidate> each : pending.entrySet()) {
            if (each.getValue().source != Source.BROKERS || room-- > 0) {
                everything.put(each.getKey(), Set.of());
            }
        }
        var answers = new GroupOffsetQueries(tracker, brokers).ask(everything, this::isShareGroup);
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

    /** Returns the groups to follow, with the times at which their first waiting records arrived. */
    private Map<String, List<Arrival>> choose(
            BrokerQueries brokers,
            Map<String, Candidate> stopped,
            Map<String, Map<TopicPartition, OffsetAndMetadata>> commits) {
        Set<TopicPartition> partitions = new HashSet<>();
        commits.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
        Map<TopicPartition, Long> ends = brokers.offsets(partitions, Bound.END).values();
        Map<String, List<Place>> own = new HashMap<>();
        List<ListedGroups.Group> others = new ArrayList<>();
        stopped.forEach((id, candidate) -> {
            Map<TopicPartition, OffsetAndMetadata> offsets = commits.getOrDefault(id, Map.of());
            if (candidate.source == Source.BROKERS) {
                others.add(new ListedGroups.Group(id, offsets.size(), waiting(offsets, ends)));
            } else {
                own.put(id, waiting(offsets, ends));
            }
        });
        ClockReading now = tracker.now();
        Map<String, List<Arrival>> chosen =
                RecordArrivals.search(brokers, own, QueryBudget.Priority.PROXIED, now.wall());
        chosen.putAll(listed.choose(brokers, others, now.toInstant(0), now.wall()));
        return chosen;
    }

    /** Returns where records wait, the longest backlog first. */
    private static List<Place> waiting(Map<TopicPartition, OffsetAndMetadata> offsets, Map<TopicPartition, Long> ends) {
        ToLongFunction<Place> lag = place -> ends.getOrDefault(place.partition(), -1L) - place.offset();
        return offsets.entrySet().stream()
                .map(each -> new Place(each.getKey(), each.getValue().offset()))
                .filter(place -> lag.applyAsLong(place) > ObservedPartition.LIKELY_MARKERS)
                .sorted(Comparator.comparingLong(lag).reversed())
                .toList();
    }

    private void follow(
            String id, Candidate candidate, Map<TopicPartition, OffsetAndMetadata> offsets, List<Arrival> waiting) {
        if (tracker.get(id) != null || (candidate.source == Source.BROKERS && tracker.isCrowded())) {
            return;
        }
        tracker.arrivals().add(id, waiting);
        ClockReading now = tracker.now();
        tracker.change(id, group -> {
            offsets.forEach((name, offset) -> group.change(name, partition -> {
                partition.lookedUp("", now.toMillis(candidate.lastSeen));
                partition.commit().named(CommittedOffset.of(name, Optional.of(offset)), now.millis());
            }));
            group.expectMembers();
            group.isShareGroup(candidate.source == Source.CHECKPOINT_OF_SHARE_GROUP);
            if (candidate.source == Source.BROKERS) {
                group.markOnlyListed();
            }
        });
    }
}
