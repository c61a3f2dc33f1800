package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether the lag of a group still includes a topic that no member reads. The topic's consumer may have died,
 * which is a problem, or a new version may have dropped the topic on purpose. To tell these cases apart, this class
 * tracks the topic's companions: the members that ran at the same time as the topic's last consumer. The topic counts
 * until all its companions have been replaced.
 *
 * <p>For example, two listeners in one process share a {@code group.id}, and the first listener dies. The second
 * listener is a companion of the first one's topic until the process restarts. In a rolling deployment, the new members
 * also run at the same time as the last consumer. They are not companions, because they started later and only take
 * over the work of other members.
 *
 * <p>Kafka Streams has no listeners that end on their own: its assignor hands out all input topics of the topology. So
 * once the members' assignments are known, they alone say which topics count, whenever the members have started.
 *
 * @param byTopic the member ids of each topic's companions, which {@link #update} changes
 * @param beforeStart guesses the companions of a topic whose last consumer this proxy has not seen
 * @param lastGain returns when a member last got a partition that it did not have before
 */
record TopicCompanions(
        Application application,
        Map<String, List<String>> byTopic,
        TopicsBeforeStart beforeStart,
        Function<Member, Instant> lastGain) {

    /** Bounds the memory for a large group. */
    private static final int MAX_MEMBERS = 20;

    /** Updates the companions of a topic, and returns whether the topic has any. */
    boolean update(String topic, List<ReadPartition> partitions, Instant readAt) {
        List<Member> readers = partitions.stream()
                .flatMap(each -> each.provenMember().stream())
                .distinct()
                .toList();
        if (!readers.isEmpty()) {
            // Starts before the retention period are forgotten. Treat such a consumer as having started at that limit,
            // so that no member wrongly seems to have started long after it.
            Instant earliest = application.time().minus(RetentionPeriods.RECENT);
            Instant newest =
                    readers.stream().map(this::start).reduce(earliest, BinaryOperator.maxBy(Instant::compareTo));
            List<String> current = ids(member -> !isSuccessor(member, topic, newest));
            if (!current.equals(byTopic.get(topic))) {
                byTopic.put(topic, current);
            }
        } else if (!ids(member -> application.stateOf(member) == MemberState.RUNNING)
                .isEmpty()) {
            Set<String> guessed = beforeStart.guessCompanions(topic, partitions);
            byTopic.computeIfAbsent(topic, unseen -> ids(member -> guessed.contains(member.id())));
            byTopic.computeIfPresent(topic, (same, known) -> {
                List<String> left = ids(member ->
                        mayMissTopics(member) && (known.contains(member.id()) || hasRejoined(member, readAt)));
                return left.isEmpty() ? null : left;
            });
        }
        return byTopic.containsKey(topic);
    }

    /** Returns whether a member may be meant to run beside the reader of a topic that no member is assigned. */
    private boolean mayMissTopics(Member member) {
        boolean isStreams = application.membership().kind().equals(Optional.of(GroupKind.STREAMS));
        return !isStreams || member.partitions().isEmpty();
    }

    private List<String> ids(Predicate<Member> condition) {
        return application.membership().members().stream()
                .filter(condition)
                .map(Member::id)
                .limit(MAX_MEMBERS)
                .toList();
    }

    /** Returns the ids of the members whose start no proxy has seen lately. */
    static Stream<String> ofUnknownAge(Application application) {
        return application.membership().members().stream()
                .filter(member -> start(application, member).equals(Instant.EPOCH))
                .map(Member::id)
                .limit(MAX_MEMBERS);
    }

    private Instant start(Member member) {
        return start(application, member);
    }

    /** Returns when a member or its process has started, or the epoch if no proxy has seen that lately. */
    private static Instant start(Application application, Member member) {
        return application.memberHistory().runs().stream()
                .filter(run -> run.member().equals(member.id())
                        || (member.processId().isPresent()
                                && run.client().processId().equals(member.processId())))
                .map(Run::start)
                .reduce(Instant.EPOCH, (earlier, later) -> later);
    }

    /**
     * Returns whether a member started after the consumers of a topic, and either is idle or may have taken over other
     * topics. An interruption after the member's last gain does not count. With an eager assignor, every rebalance
     * interrupts all members, even those that get their own partitions back.
     */
    private boolean isSuccessor(Member member, String topic, Instant newestReader) {
        Instant start = start(member);
        return DiagnosisTimeouts.SIMULTANEOUS.hasPassed(newestReader, start)
                && (member.hasNothingToRead()
                        || application.membership().rebalances().stream()
                                .flatMap(rebalance -> rebalance.interruptions().stream())
                                .filter(pause ->
                                        !pause.to().orElse(Instant.EPOCH).isBefore(start))
                                .filter(pause -> pause.tasks().stream().anyMatch(work -> !work.startsWith(topic + "-")))
                                .map(Rebalance.Interruption::from)
                                .min(Comparator.naturalOrder())
                                .filter(from -> !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(lastGain.apply(member), from))
                                .isPresent());
    }

    /**
     * Returns whether a member is a client that already ran at the given time, and has rejoined since. With the classic
     * protocol, a client that has lost its membership returns under a new member id.
     */
    private boolean hasRejoined(Member member, Instant readAt) {
        return start(member).isBefore(readAt)
                && application.memberHistory().rejoins().stream()
                        .filter(rejoin -> rejoin.trigger() != RebalanceTrigger.PROBING
                                && rejoin.time().isAfter(readAt))
                        .anyMatch(rejoin -> rejoin.client().id().equals(member.clientId()));
    }
}
