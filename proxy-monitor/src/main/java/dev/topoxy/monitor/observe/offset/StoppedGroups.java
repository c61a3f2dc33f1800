package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.offset.RecordArrivals.Arrival;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch.Place;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that had stopped before this proxy started, so that their lag is monitored although they send no
 * traffic. Candidates come from the state that the monitor saved before the restart, or from a ListGroups response. A
 * candidate is added to the {@link OffsetTracker} if it still has committed offsets but no members. Any thread may add
 * candidates, and one thread asks the brokers.
 */
public final class StoppedGroups {

    /** The maximum number of groups that are taken from a ListGroups response. */
    private static final int MAX_GROUPS = 2_000;

    /**
     * The number of query rounds, ten minutes in all, after which the remaining candidates are given up. Rounds during
     * an outage of the brokers do not count.
     */
    private static final int MAX_ATTEMPTS = 120;

    /** The number of groups from the ListGroups response that one round of queries checks. */
    private static final int LISTED_PER_ROUND = 100;

    /** The number of rounds after which the groups are listed again, if some brokers have not responded. */
    private static final int ROUNDS_PER_LISTING = 6;

    /** How this proxy knows of a group. */
    public enum Source {
        /**
         * The monitor's saved state says that the group had committed offsets. If the brokers have no offsets for it,
         * they have deleted the group.
         */
        CHECKPOINT,

        /** Like {@code CHECKPOINT}, for a share group. */
        CHECKPOINT_OF_SHARE_GROUP,
        /** The group has used a proxy, but may never have committed. */
        SEEN,
        /**
         * The group is in a ListGroups response. It may never have used a proxy, so {@link ListedGroups} decides
         * whether it is monitored.
         */
        BROKERS;

        boolean isCheckpoint() {
            return this != SEEN && this != BROKERS;
        }
    }

    /**
     * A group that may have stopped.
     *
     * @param lastSeen when the group was last seen, or a later time before this proxy started
     */
    public record Candidate(Source source, Instant lastSeen) {}

    private record Listing(Instant start, Predicate<String> isKnown) {}

    private final OffsetTracker tracker;
    private final ListedGroups listed;
    private final Map<String, Candidate> pending = new ConcurrentHashMap<>();

    /** The groups that were taken from ListGroups responses, while the response of some broker is still missing. */
    private final Set<String> taken = new HashSet<>();

    /** The listed candidates that have had their turn, so that those without a response do not use up every round. */
    private final Set<String> tried = new HashSet<>();

    private volatile @Nullable Listing listing;
    private volatile boolean isAsking;
    private volatile boolean hasGivenUp;
    private int attempts;
    private int listAgainAt;

    StoppedGroups(OffsetTracker tracker, int maxPartitions) {
        this.listed = new ListedGroups(maxPartitions);
        this.tracker = tracker;
    }

    public void add(String id, Candidate candidate) {
        pending.put(id, candidate);
    }

    /**
     * Adds all groups that the brokers list as empty. This is for a proxy without persistent storage, which cannot
     * remember which groups have used it.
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

    /**
     * Returns whether groups may yet be found. Does not block.
     *
     * @param observed returns the groups that are monitored. A candidate among them has come back by itself.
     */
    public boolean isSearching(Supplier<Set<String>> observed) {
        // A round takes its candidates out of the queue before it adds them to the tracker.
        return listing != null || (isDue() && !observed.get().containsAll(pending.keySet())) || isAsking;
    }

    /** Returns whether stopped groups were left out, because there were too many or the brokers did not respond. */
    public boolean hasLeftOut() {
        return hasGivenUp || listed.hasLeftOut();
    }

    /** Asks the brokers, if that is due. Blocks. */
    void ask(BrokerQueries brokers, PartitionCountQuery partitionCounts) {
        isAsking = isDue();
        try {
            if (isAsking) {
                checkCandidates(brokers, partitionCounts);
            }
        } finally {
            isAsking = false;
        }
    }

    private void checkCandidates(BrokerQueries brokers, PartitionCountQuery partitionCounts) {
        list(brokers);
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = askForCommits(brokers);
        Map<String, Candidate> stopped = new HashMap<>();
        long askedAt = tracker.millis();
        brokers.haveMembers(commits.keySet()).values().forEach((id, runs) -> {
            Candidate candidate = pending.remove(id);
            if (candidate != null && !runs) {
                stopped.put(id, candidate);
            } else if (candidate != null && candidate.source.isCheckpoint() && tracker.get(id) == null) {
                // After a restart, a broker lists a dead member for another session timeout. So check again later.
                pending.put(id, candidate);
            }
        });
        commits.keySet().retainAll(stopped.keySet());
        Map<String, List<Arrival>> chosen = choose(brokers, stopped, commits);
        Map<String, Map<String, Integer>> committed = new HashMap<>();
        chosen.keySet()
                .forEach(id -> committed.put(
                        id,
                        PartitionCountQuery.count(
                                commits.getOrDefault(id, Map.of()).keySet())));
        partitionCounts.ask(brokers, committed);
        chosen.forEach((id, waiting) -> follow(
                id, Objects.requireNonNull(stopped.get(id)), commits.getOrDefault(id, Map.of()), waiting, askedAt));
        if (brokers.whyUnavailable().isEmpty() && ++attempts >= MAX_ATTEMPTS) {
            hasGivenUp |= listing != null || pending.values().stream().anyMatch(each -> each.source == Source.BROKERS);
            pending.clear();
            listing = null;
            listAgainAt = 0;
        }
        tried.retainAll(pending.keySet());
        if (listing == null) {
            taken.clear();
        }
    }

    private void list(BrokerQueries brokers) {
        Listing due = listing;
        if (due != null && attempts >= listAgainAt) {
            Answers<String, Set<String>> answer = brokers.emptyGroups();
            answer.ofCluster().ifPresent(ids -> {
                listing = answer.errors().isEmpty() ? null : due;
                listAgainAt = listing == null ? 0 : attempts + ROUNDS_PER_LISTING;
                ids.stream()
                        .filter(id -> !due.isKnown.test(id) && !GroupRegistry.isSingleUse(id))
                        .filter(id -> !taken.contains(id))
                        .limit(MAX_GROUPS - taken.size())
                        .forEach(id -> {
                            taken.add(id);
                            pending.putIfAbsent(id, new Candidate(Source.BROKERS, due.start));
                        });
            });
        }
    }

    /**
     * Returns the committed offsets of the candidates that this round checks. Leaves out candidates without offsets.
     */
    private Map<String, Map<TopicPartition, OffsetAndMetadata>> askForCommits(BrokerQueries brokers) {
        Map<String, Set<TopicPartition>> everything = new HashMap<>();
        int room = brokers.budget().allows(QueryBudget.Priority.OTHER) ? LISTED_PER_ROUND : 0;
        for (Map.Entry<String, Candidate> each : pending.entrySet()) {
            if (each.getValue().source != Source.BROKERS) {
                everything.put(each.getKey(), Set.of());
            } else if (room > 0 && tried.add(each.getKey())) {
                everything.put(each.getKey(), Set.of());
                room--;
            }
        }
        if (room > 0) {
            tried.clear();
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

    /**
     * Returns the groups to monitor, each with the known timestamps of its first unread records. For a group that has used
     * a proxy, they are only requested, because slow brokers take a minute to find them.
     */
    private Map<String, List<Arrival>> choose(
            BrokerQueries brokers,
            Map<String, Candidate> stopped,
            Map<String, Map<TopicPartition, OffsetAndMetadata>> commits) {
        Set<TopicPartition> partitions = new HashSet<>();
        commits.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
        Answers<TopicPartition, Long> answers = brokers.offsets(partitions, Bound.END);
        Map<TopicPartition, Long> ends = answers.values();
        Set<TopicPartition> timedOut = answers.timedOut();
        Map<String, List<Arrival>> chosen = new HashMap<>();
        List<ListedGroups.Group> others = new ArrayList<>();
        stopped.forEach((id, candidate) -> {
            Map<TopicPartition, OffsetAndMetadata> offsets = commits.getOrDefault(id, Map.of());
            List<Place> waiting = waiting(offsets, ends);
            if (candidate.source != Source.BROKERS) {
                chosen.put(id, List.of());
                tracker.arrivals().request(id, waiting);
            } else if (waiting.isEmpty() && !Collections.disjoint(timedOut, offsets.keySet())) {
                // Records may wait in the partitions that have not responded.
                pending.put(id, candidate);
            } else {
                others.add(new ListedGroups.Group(id, offsets.size(), waiting));
            }
        });
        ClockReading now = tracker.now();
        chosen.putAll(listed.choose(brokers, others, now.toInstant(0), now.wall()));
        return chosen;
    }

    /** Returns the committed offsets of the partitions with unread records, the highest lag first. */
    private static List<Place> waiting(Map<TopicPartition, OffsetAndMetadata> offsets, Map<TopicPartition, Long> ends) {
        ToLongFunction<Place> lag = place -> ends.getOrDefault(place.partition(), -1L) - place.offset();
        return offsets.entrySet().stream()
                .map(each -> new Place(each.getKey(), each.getValue().offset()))
                .filter(place -> lag.applyAsLong(place) > ObservedPartition.LIKELY_MARKERS)
                .sorted(Comparator.comparingLong(lag).reversed())
                .toList();
    }

    /** @param emptyAt when the brokers were asked for the group's members */
    private void follow(
            String id,
            Candidate candidate,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            List<Arrival> waiting,
            long emptyAt) {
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
            group.queries().brokerHasMembers(false, emptyAt);
            group.isShareGroup(candidate.source == Source.CHECKPOINT_OF_SHARE_GROUP);
            if (candidate.source == Source.BROKERS) {
                group.markOnlyListed();
            }
        });
    }
}
