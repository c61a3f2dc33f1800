package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Learns how often each stream thread of a group commits. Each instance has its own {@code commit.interval.ms}, so the
 * {@link CommitRhythm} of the group is only a guess for a thread that has just started.
 *
 * <p>A thread that is overdue by the rhythm of its group is judged by its own rhythm, as long as it fetches all records.
 * A stream thread only fetches while it polls, so one that hangs gets no extra time. That does not hold for plain consumers,
 * whose library may fetch in the background. Not thread-safe.
 */
final class MemberRhythms {

    /** How long records have waited for the first commits of each member. Later commits add nothing to a fixed setting. */
    private final Map<String, UsualDuration> waits = new HashMap<>();

    /** Records how long the records of a member had waited for its commit, in milliseconds. */
    void committed(String member, long waited, long now) {
        UsualDuration known = waits.getOrDefault(member, UsualDuration.UNKNOWN);
        if (!known.isKnown()) {
            waits.put(member, known.after(waited, now));
        }
    }

    void retain(Set<String> members) {
        waits.keySet().retainAll(members);
    }

    /** Returns the rhythm by which a partition is judged. */
    CommitRhythm of(ReadPartition partition, PartitionProgress progress, GroupSituation group, CommitRhythm ofGroup) {
        if (!group.isStreams()
                || group.observedSince(progress.since(Condition.WAITING)).compareTo(ofGroup.interval()) <= 0) {
            return ofGroup;
        }
        UsualDuration known = waits.getOrDefault(partition.memberId(), UsualDuration.UNKNOWN);
        CommitRhythm own = CommitRhythm.of(known, known);
        boolean applies = own.blockedAfter(true).compareTo(ofGroup.blockedAfter(true)) > 0
                && progress.hasFetchedInTime(partition, group)
                && wasSeenToStart(partition.memberId(), group.application())
                && !mayWaitForMissingPartition(partition, group.application().topicUse());
        return applies ? own : ofGroup;
    }

    /** A member that ran before this proxy started has taken part in the rhythm of its group. */
    private static boolean wasSeenToStart(String member, Application application) {
        return application.memberHistory().runs().stream()
                .anyMatch(run -> run.member().equals(member) && run.start().isAfter(Instant.EPOCH));
    }

    /** A task that waits for a partition that its other input lacks also fetches, until its buffer is full. */
    private static boolean mayWaitForMissingPartition(ReadPartition partition, TopicUse topics) {
        return topics.inputs().stream()
                .flatMap(input -> topics.size(input).stream())
                .anyMatch(size -> size.partitions() <= partition.facts().partition());
    }
}
