package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.query.IsolatedQueries;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.traffic.OpenTransactions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * One round of Topoxy's own queries to the brokers. The queries ask for the committed offsets, log start and end
 * offsets, open transactions, members and new partitions that the relayed traffic has not shown. A round sends each broker a few
 * batched requests at most. If there is more to ask than fits into a round, the groups take turns. Groups that have not
 * used a proxy come last.
 */
final class QueryRound {
    private static final int MAX_GROUPS = 500;
    private static final int MAX_PARTITIONS = 10_000;

    /** How quickly the brokers have answered the last queries for a group's lag. */
    enum Pace {
        QUICK,
        /** The group's coordinator, or the leader of one of its partitions, has responded late or not at all. */
        SLOW
    }

    private final OffsetTracker tracker;
    private final BrokerQueries brokers;
    private final OpenTransactions seen;
    private final PartitionCountQuery partitionCounts;
    private final Pace pace;
    private final Map<String, OffsetQuestions> groups = new HashMap<>();

    /** The groups that this round has found to be {@link Pace#SLOW}. */
    private final Set<String> slow = new HashSet<>();

    /** The partitions whose committed offset this round has found unchanged, by group. */
    private final Map<String, Set<TopicPartition>> unchanged = new HashMap<>();

    /**
     * The topics whose committed offsets have just vanished. They are left out of further queries, because they may
     * have been deleted, and the first query about a deleted topic only ends with a timeout.
     */
    private final Set<String> vanished = new HashSet<>();

    /**
     * Creates a round for the groups of one pace. The brokers are not asked about transactions in {@code seen}, which
     * have passed through this proxy.
     */
    QueryRound(
            OffsetTracker tracker,
            BrokerQueries brokers,
            OpenTransactions seen,
            PartitionCountQuery partitionCounts,
            Pace pace) {
        this.partitionCounts = partitionCounts;
        this.pace = pace;
        this.seen = seen;
        this.tracker = tracker;
        this.brokers = brokers;
    }

    /** Chooses the groups of this round, and returns whether there is anything to ask. Does not block. */
    boolean choose(Map<String, OffsetQuestions> open) {
        record Turn(String group, boolean isOnlyListed, long askedAt, OffsetQuestions questions) {}
        long now = tracker.millis();
        List<Turn> turns = new ArrayList<>();
        open.forEach((id, questions) -> {
            if (tracker.read(id, group -> group.queries().pace()).orElse(Pace.QUICK) != pace) {
                return;
            }
            Function<TrackedOffsets, Turn> turnOf = group -> new Turn(
                    id, group.isOnlyListed(), group.queries().askedAt(), questions.allowedBy(group.queries(), now));
            Turn turn = tracker.read(id, turnOf).orElse(new Turn(id, false, ClockReading.NEVER, questions));
            boolean isDropped = turn.isOnlyListed
                    && tracker.read(id, TrackedOffsets::isEmpty).orElse(true);
            if (turn.questions.size() > 0 && !isDropped) {
                turns.add(turn);
            }
        });
        turns.sort(Comparator.comparing(Turn::isOnlyListed).thenComparingLong(Turn::askedAt));
        long partitions = 0;
        for (int i = 0; i < Math.min(MAX_GROUPS, turns.size()) && partitions < MAX_PARTITIONS; i++) {
            Turn turn = turns.get(i);
            partitions += turn.questions.size();
            groups.put(turn.group, turn.questions);
            tracker.change(turn.group, group -> group.queries().asked(now));
        }
        return !groups.isEmpty();
    }

    /** Asks the brokers for the commits and end offsets of the chosen groups, and gives them to the tracker. Blocks. */
    void askForLag() {
        Map<String, OffsetQuestions> chosen = Map.copyOf(groups);
        // Ask for the commits first. An end offset that is older than the commit would make the lag look too small.
        askForCommits();
        askForEnds();
        chosen.forEach((id, questions) ->
                tracker.changeIfKnown(id, group -> group.queries().roundEnded(nextPace(id, questions))));
    }

    private Pace nextPace(String group, OffsetQuestions questions) {
        if (slow.contains(group)) {
            return Pace.SLOW;
        }
        // Only a query for end offsets shows that the leaders are quick again.
        return questions.ends().isEmpty() ? pace : Pace.QUICK;
    }

    /** Asks the remaining questions, which depend on the answers of {@link #askForLag}. Blocks. */
    void askForDetails() {
        askForStarts();
        askForTransactions();
        askForMembers();
        askForNewPartitions();
    }

    /** Returns the partitions that any group has a question about. */
    private Set<TopicPartition> partitions(BiFunction<String, OffsetQuestions, Collection<TopicPartition>> ofGroup) {
        Set<TopicPartition> all = new HashSet<>();
        groups.forEach((id, questions) -> all.addAll(ofGroup.apply(id, questions)));
        all.removeIf(each -> vanished.contains(each.topic()));
        return all;
    }

    /** Records the answers for each group. */
    private void record(BiConsumer<TrackedOffsets, OffsetQuestions> answers) {
        groups.forEach((id, questions) -> tracker.changeIfKnown(id, group -> answers.accept(group, questions)));
    }

    private void askForCommits() {
        Map<String, Set<TopicPartition>> asked = new HashMap<>();
        groups.forEach((id, questions) -> {
            if (questions.allCommits() || !questions.commits().isEmpty()) {
                asked.put(id, questions.allCommits() ? Set.of() : questions.commits());
            }
        });
        long askedAt = tracker.millis();
        var answers = new GroupOffsetQueries(tracker, brokers).ask(asked, this::isShareGroup);
        answers.errors()
                .forEach((id, error) -> tracker.changeIfKnown(id, group -> fail(group, QueryHistory.GROUP, error)));
        asked.keySet().stream().filter(answers::wasSlow).forEach(slow::add);
        groups.keySet().removeAll(answers.errors().keySet());
        answers.values()
                .forEach((id, offsets) -> recordCommits(id, asked.getOrDefault(id, Set.of()), offsets, askedAt));
        if (pace == Pace.QUICK && tracker.millis() - askedAt > IsolatedQueries.BATCH_TIMEOUT.toMillis()) {
            // The offsets of the other groups would expire during further queries to such a broker.
            groups.keySet().removeAll(slow);
        }
    }

    private void recordCommits(
            String id,
            Set<TopicPartition> asked,
            Map<TopicPartition, Optional<OffsetAndMetadata>> offsets,
            long askedAt) {
        List<CommittedOffset> commits = offsets.entrySet().stream()
                .map(each -> CommittedOffset.of(each.getKey(), each.getValue()))
                .filter(each -> !tracker.deletedTopics().mayBeLeftOver(each))
                .toList();
        tracker.changeIfKnown(id, group -> {
            group.isShareGroup(isShareGroup(id));
            if (asked.isEmpty()) {
                group.queries().markListed();
                offsets.keySet().forEach(name -> group.change(name, partition -> partition.lookedUp("", askedAt)));
            }
            commits.forEach(each -> group.change(each.name(), partition -> recordCommit(id, partition, each, askedAt)));
            asked.stream()
                    .filter(name -> !offsets.containsKey(name) && !isShareGroup(id))
                    .forEach(name -> fail(group, name.topic(), new AuthorizationException("skipped")));
        });
    }

    private boolean isShareGroup(String groupId) {
        OffsetQuestions questions = groups.get(groupId);
        return questions != null && questions.isShareGroup();
    }

    private void recordCommit(String groupId, TrackedPartition partition, CommittedOffset offset, long askedAt) {
        long before = partition.commit().offset();
        partition.commit().named(offset, askedAt, tracker.millis());
        if (partition.commit().offset() == before) {
            unchanged.computeIfAbsent(groupId, first -> new HashSet<>()).add(partition.name());
        } else if (partition.commit().offset() < 0) {
            vanished.add(partition.name().topic());
        }
    }

    private void askForEnds() {
        Answers<TopicPartition, Long> stable = brokers.offsets(
                partitions((id, questions) -> questions.readsCommitted() ? questions.ends() : Set.of()),
                Bound.LAST_STABLE);
        long askedAt = tracker.millis();
        Answers<TopicPartition, Long> ends =
                tracker.deletedTopics().queryEnds(brokers, partitions((id, questions) -> questions.ends()));
        groups.forEach((id, questions) -> {
            if (questions.ends().stream().anyMatch(ends::wasSlow)) {
                slow.add(id);
            }
        });
        record((group, questions) -> questions.ends().forEach(name -> {
            Long end = ends.values().get(name);
            Long lastStable = questions.readsCommitted() ? stable.values().get(name) : Long.valueOf(-1);
            Throwable error = ends.errors()
                    .getOrDefault(
                            name, questions.readsCommitted() ? stable.errors().get(name) : null);
            if (end != null && lastStable != null) {
                group.change(name, partition -> partition.endsAt(end, lastStable, askedAt));
            } else if (error != null) {
                fail(group, name.topic(), error);
            }
        }));
    }

    private void askForStarts() {
        BiFunction<String, OffsetQuestions, Collection<TopicPartition>> standing =
                (id, questions) -> questions.starts().stream()
                        .filter(questions.ends()::contains)
                        .filter(unchanged.getOrDefault(id, Set.of())::contains)
                        .toList();
        Map<TopicPartition, Long> starts = brokers.forBackground()
                .offsets(partitions(standing), Bound.START)
                .values();
        groups.forEach((id, questions) -> tracker.changeIfKnown(
                id,
                group -> standing.apply(id, questions)
                        .forEach(name ->
                                group.change(name, partition -> partition.startsAt(starts.getOrDefault(name, -1L))))));
    }

    private void askForTransactions() {
        Map<TopicPartition, String> ids = new HashMap<>();
        Map<TopicPartition, Long> unseen = new HashMap<>();
        groups.values()
                .forEach(questions -> questions
                        .transactions()
                        .forEach((name, offset) -> seen.ownerOf(name.topic(), name.partition(), offset)
                                .ifPresentOrElse(owner -> ids.put(name, owner), () -> unseen.put(name, offset))));
        ids.putAll(brokers.forBackground().transactions(unseen));
        record((group, questions) -> questions.transactions().forEach((name, offset) -> {
            group.change(name, partition -> partition.transactionAt(offset, Optional.ofNullable(ids.get(name))));
            group.markGrown();
        }));
    }

    private void askForMembers() {
        long now = tracker.millis();
        Set<String> asked = new HashSet<>(unchanged.keySet());
        asked.removeIf(id -> !Optional.ofNullable(groups.get(id))
                .map(OffsetQuestions::members)
                .orElse(false));
        brokers.forBackground()
                .haveMembers(asked)
                .values()
                .forEach((id, any) -> tracker.changeIfKnown(id, group -> {
                    // Remember that the group has had members, because the report of the proxy that saw them will
                    // expire.
                    group.expectMembers();
                    group.queries().brokerHasMembers(any, now);
                }));
    }

    private void askForNewPartitions() {
        Map<String, Map<String, Integer>> known = new HashMap<>();
        groups.forEach((id, questions) -> {
            Map<String, Integer> sizes = new HashMap<>(questions.sizes());
            if (questions.members()) {
                sizes.putAll(PartitionCountQuery.count(questions.ends()));
            }
            sizes.keySet().removeAll(vanished);
            if (!sizes.isEmpty()) {
                known.put(id, sizes);
            }
        });
        if (known.isEmpty() || !brokers.budget().allows(QueryBudget.Priority.PROXIED)) {
            return;
        }
        Map<String, Throwable> errors = partitionCounts.ask(brokers.forBackground(), known);
        record((group, questions) -> {
            if (!questions.sizes().isEmpty()) {
                boolean wasDenied = questions.sizes().keySet().stream()
                        .anyMatch(topic -> errors.get(topic) instanceof AuthorizationException);
                group.queries().askedForSizes(wasDenied, tracker.millis());
            }
        });
    }

    private void fail(TrackedOffsets group, String topic, Throwable error) {
        group.queries().failed(topic, error, tracker.millis());
        group.markGrown();
    }
}
