package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides whether a group's lag still includes a topic that no member reads: its consumer may have died, or a new
 * version may have dropped the topic on purpose. The companions of a topic are the members that ran beside its last
 * reader. The topic counts until all companions have been replaced.
 *
 * <p>For example, two listeners of one process share a {@code group.id}, and one of them ends. The other is its
 * companion until the process restarts. In a rolling deployment, the new members also run beside the last reader. They
 * are no companions, because they have started later, and only take over the work of others.
 *
 * @param byTopic the ids of the companions, which {@link #update} changes
 */
record TopicCompanions(Application application, Map<String, List<String>> byTopic) {

    /** Bounds the memory for a large group. */
    private static final int MAX_MEMBERS = 20;

    /** Follows the companions of a topic, and returns whether it has any. */
    boolean update(String topic, List<ReadPartition> partitions, Instant readAt) {
        List<Member> readers = partitions.stream()
                .flatMap(each -> each.provenMember().stream())
                .distinct()
                .toList();
        if (!readers.isEmpty()) {
            // Older starts are forgotten, so nobody is known to have started long after a reader of that age.
            Instant newest = readers.stream()
                    .map(this::start)
                    .reduce(
                            application.time().minus(RetentionPeriods.RECENT),
                            (one, other) -> one.isAfter(other) ? one : other);
            byTopic.put(topic, ids(member -> !isSuccessor(member, topic, newest)));
        } else if (!ids(member -> application.stateOf(member) == MemberState.RUNNING)
                .isEmpty()) {
            byTopic.computeIfPresent(topic, (same, known) -> {
                List<String> left = ids(member -> known.contains(member.id()) || hasRejoined(member, readAt));
                return left.isEmpty() ? null : left;
            });
        }
        return byTopic.containsKey(topic);
    }

    private List<String> ids(Predicate<Member> condition) {
        return application.membership().members().stream()
                .filter(condition)
                .map(Member::id)
                .limit(MAX_MEMBERS)
                .toList();
    }

    /** Returns when a member or its process has started, or the epoch if no proxy has seen that lately. */
    private Instant start(Member member) {
        return application.memberHistory().runs().stream()
                .filter(run -> run.member().equals(member.id())
                        || (member.processId().isPresent()
                                && run.client().processId().equals(member.processId())))
                .map(Run::start)
                .reduce(Instant.EPOCH, (earlier, later) -> later);
    }

    /** Returns whether a member has started after the readers of a topic, and is idle or may have taken over other topics. */
    private boolean isSuccessor(Member member, String topic, Instant newestReader) {
        Instant start = start(member);
        return DiagnosisTimeouts.SIMULTANEOUS.hasPassed(newestReader, start)
                && (member.hasNothingToRead()
                        || application.membership().rebalances().stream()
                                .flatMap(rebalance -> rebalance.interruptions().stream())
                                .filter(pause ->
                                        !pause.to().orElse(Instant.EPOCH).isBefore(start))
                                .flatMap(pause -> pause.tasks().stream())
                                .anyMatch(work -> !work.startsWith(topic + "-")));
    }

    /** With the classic protocol, a client that has lost its membership returns under a new id. */
    private boolean hasRejoined(Member member, Instant readAt) {
        return start(member).isBefore(readAt)
                && application.memberHistory().rejoins().stream()
                        .filter(rejoin -> rejoin.trigger() != RebalanceTrigger.PROBING
                                && rejoin.time().isAfter(readAt))
                        .anyMatch(rejoin -> rejoin.client().id().equals(member.clientId()));
    }
}
