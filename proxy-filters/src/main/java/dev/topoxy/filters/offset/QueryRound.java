package dev.topoxy.filters.offset;

import dev.topoxy.filters.offset.BrokerQueries.Answers;
import dev.topoxy.filters.offset.BrokerQueries.Bound;
import dev.topoxy.filters.traffic.OpenTransactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * One round of questions about what the traffic has not shown. It sends each broker a few batches at most, and nothing
 * while consumers fetch and commit. With more to ask than fits into a round, groups take turns.
 */
final class QueryRound {

    private static final int MAX_GROUPS = 500;
    private static final int MAX_PARTITIONS = 10_000;

    /** Brokers log each request that they deny. */
    private static final long AFTER_DENIAL_MS = 300_000;

    private static final long AFTER_ERROR_MS = 15_000;

    private final OffsetTracker tracker;
    private final BrokerQueries brokers;
    private final OpenTransactions seen;
    private final List<String> groups = new ArrayList<>();

    /** The partitions whose committed offset this round has confirmed, by group. */
    private final Map<String, Set<TopicPartition>> unchanged = new HashMap<>();

    /** Creates a round. The brokers are not asked about transactions that have been {@code seen} to pass this proxy. */
    QueryRound(OffsetTracker tracker, BrokerQueries brokers, OpenTransactions seen) {
        this.seen = seen;
        this.tracker = tracker;
        this.brokers = brokers;
    }

    /** Asks the brokers about the chosen groups, and gives the answers to the tracker. Blocks. */
    void ask() {
        // Commits come first, because an end that is older than a commit would hide waiting records.
        askForCommits();
        askForEnds();
        askForStarts();
        askForTransactions();
        askForMembers();
        tracker.stopped().ask(brokers, tracker);
    }

    /** Chooses the groups of this round, and returns whether there are any. Does not block. */
    boolean chooseGroups() {
        record Turn(String group, long askedAt, long partitions) {}
        long now = tracker.millis();
        List<Turn> turns = new ArrayList<>();
        for (String id : tracker.keys()) {
            tracker.read(id, group -> new Turn(id, group.askedAt(), group.questions(now)))
                    .filter(turn -> turn.partitions > 0)
                    .ifPresent(turns::add);
        }
        turns.sort(Comparator.comparingLong(Turn::askedAt));
        long partitions = 0;
        for (int i = 0; i < Math.min(MAX_GROUPS, turns.size()) && partitions < MAX_PARTITIONS; i++) {
            partitions += turns.get(i).partitions;
            groups.add(turns.get(i).group);
            tracker.changeIfKnown(turns.get(i).group, group -> group.asked(now));
        }
        return !groups.isEmpty() || tracker.stopped().isDue();
    }

    /** Returns the matching partitions of the groups that have any. */
    private Map<String, Set<TopicPartition>> select(BiPredicate<TrackedOffsets, TrackedPartition> condition) {
        Map<String, Set<TopicPartition>> selected = new HashMap<>();
        for (String id : groups) {
            tracker.read(
                            id,
                            group -> group.partitions()
                                    .filter(each -> condition.test(group, each))
                                    .map(TrackedPartition::name)
                                    .collect(Collectors.toSet()))
                    .filter(partitions -> !partitions.isEmpty())
                    .ifPresent(partitions -> selected.put(id, partitions));
        }
        return selected;
    }

    private void forEach(
            Map<String, Set<TopicPartition>> selected, BiConsumer<TrackedOffsets, TrackedPartition> action) {
        selected.forEach((id, names) -> tracker.changeIfKnown(
                id,
                group -> group.partitions()
                        .filter(each -> names.contains(each.name()))
                        .forEach(each -> action.accept(group, each))));
    }

    private static Set<TopicPartition> all(Map<String, Set<TopicPartition>> selected) {
        return selected.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    private void askForCommits() {
        long askedAt = tracker.millis();
        Map<String, Set<TopicPartition>> asked = select((group, each) -> each.needsCommit(group.rhythm(), askedAt));
        groups.stream()
                .filter(id ->
                        tracker.read(id, group -> group.needsListing(askedAt)).orElse(false))
                .forEach(id -> asked.put(id, Set.of()));
        var answers = brokers.commits(asked);
        answers.errors().forEach((id, error) -> {
            tracker.changeIfKnown(id, TrackedOffsets::markListed);
            forEach(
                    Map.of(id, asked.getOrDefault(id, Set.of())),
                    (group, each) -> fail(group, each, error, "the group"));
        });
        answers.values().forEach((id, offsets) -> applyCommits(id, asked.getOrDefault(id, Set.of()), offsets, askedAt));
    }

    private void applyCommits(
            String id,
            Set<TopicPartition> asked,
            Map<TopicPartition, Optional<OffsetAndMetadata>> offsets,
            long askedAt) {
        Set<TrackedPartition> gone = new HashSet<>();
        tracker.changeIfKnown(id, group -> {
            group.markListed();
            for (TopicPartition name : asked.isEmpty() ? offsets.keySet() : asked) {
                TrackedPartition partition = asked.isEmpty()
                        ? group.add(name.topic(), name.partition())
                        : group.find(name.topic(), name.partition());
                if (partition == null) {
                    continue;
                }
                if (!offsets.containsKey(name)) {
                    fail(group, partition, new AuthorizationException("skipped"), "the topic " + name.topic());
                    continue;
                }
                boolean wasCommitted = partition.isCommitted();
                CommittedOffset offset = CommittedOffset.of(name, offsets.getOrDefault(name, Optional.empty()));
                if (group.brokerHas(partition, offset, askedAt, tracker.now())) {
                    unchanged.computeIfAbsent(id, first -> new HashSet<>()).add(name);
                } else if (wasCommitted
                        && !partition.isCommitted()
                        && !partition.reader().isMember()) {
                    gone.add(partition);
                }
            }
            group.removeIf(gone::contains);
        });
        if (!gone.isEmpty() && tracker.read(id, TrackedOffsets::isAbandoned).orElse(false)) {
            tracker.deleted(id);
        }
    }

    private void askForEnds() {
        long askedAt = tracker.millis();
        Map<String, Set<TopicPartition>> asked = select((group, each) -> each.needsEnd(askedAt));
        Answers<TopicPartition, Long> stable = brokers.offsets(
                all(select((group, each) -> group.readsCommitted() && each.needsEnd(askedAt))), Bound.LAST_STABLE);
        Answers<TopicPartition, Long> ends = brokers.offsets(all(asked), Bound.END);
        forEach(asked, (group, each) -> {
            Long end = ends.values().get(each.name());
            Long lastStable = group.readsCommitted() ? stable.values().get(each.name()) : Long.valueOf(-1);
            if (end != null && lastStable != null) {
                each.endsAt(end, lastStable, askedAt);
            } else {
                fail(
                        group,
                        each,
                        ends.errors().get(each.name()),
                        "the topic " + each.name().topic());
            }
        });
    }

    /** Only a partition whose committed offset stands can lose records. */
    private void askForStarts() {
        long now = tracker.millis();
        Map<String, Set<TopicPartition>> asked = select((group, each) -> each.needsStart(now));
        asked.forEach((id, names) -> names.retainAll(unchanged.getOrDefault(id, Set.of())));
        Map<TopicPartition, Long> starts =
                brokers.offsets(all(asked), Bound.START).values();
        forEach(asked, (group, each) -> each.startsAt(starts.getOrDefault(each.name(), -1L), now));
    }

    private void askForTransactions() {
        Map<String, Set<TopicPartition>> asked =
                select((group, each) -> each.log().needsTransactionalId());
        Map<TopicPartition, Long> firstOffsets = new HashMap<>();
        forEach(asked, (group, each) -> firstOffsets.put(each.name(), each.log().askForTransaction()));
        Map<TopicPartition, String> ids = new HashMap<>();
        firstOffsets.forEach((name, offset) -> seen.ownerOf(name.topic(), name.partition(), offset)
                .ifPresent(owner -> ids.put(name, owner.transactionalId())));
        Map<TopicPartition, Long> unseen = new HashMap<>(firstOffsets);
        unseen.keySet().removeAll(ids.keySet());
        ids.putAll(brokers.transactions(unseen));
        forEach(asked, (group, each) -> {
            String id = ids.get(each.name());
            if (id != null) {
                each.log().transactionAt(firstOffsets.getOrDefault(each.name(), -1L), id);
                group.markGrown();
            }
        });
    }

    private void askForMembers() {
        long now = tracker.millis();
        Set<String> asked = groups.stream()
                .filter(id -> unchanged.containsKey(id)
                        && tracker.read(id, group -> group.startAskingForMembers(now))
                                .orElse(false))
                .collect(Collectors.toSet());
        brokers.haveMembers(asked)
                .forEach((id, any) -> tracker.changeIfKnown(id, group -> group.brokerHasMembers(any, now)));
    }

    private void fail(TrackedOffsets group, TrackedPartition partition, @Nullable Throwable error, String subject) {
        if (error instanceof AuthorizationException) {
            partition.askAfter(tracker.millis() + AFTER_DENIAL_MS);
            group.refused("Topoxy may not ask the brokers. Allow its user to DESCRIBE " + subject + ".");
        } else if (error != null) {
            partition.askAfter(tracker.millis() + AFTER_ERROR_MS);
            group.refused("The brokers do not answer for " + subject + ": "
                    + error.getClass().getSimpleName() + ".");
        }
    }
}
