package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetCurve;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells who reads one partition at the time of a diagnosis, and what that consumer is doing. */
final class PartitionReader {

    private final ReadPartition partition;
    private final ObservedPartition facts;
    private final PartitionProgress progress;
    private final GroupSituation group;
    private final CommitRhythm rhythm;
    private final MemberState memberState;

    PartitionReader(ReadPartition partition, PartitionProgress progress, GroupSituation group, CommitRhythm rhythm) {
        this.partition = partition;
        this.facts = partition.facts();
        this.progress = progress;
        this.group = group;
        this.rhythm = rhythm;
        memberState = partition.member().map(group.application()::stateOf).orElse(MemberState.GONE);
    }

    boolean memberIs(MemberState state) {
        return memberState == state;
    }

    boolean hasLiveMember() {
        return memberState.isAlive();
    }

    /** Returns whether the partition is being fetched by a consumer that assigns its own partitions, as Flink does. */
    boolean isReadWithoutMember() {
        return !group.hasHadMembers() && partition.isFetched(group);
    }

    /** Returns false if a consumer was seen to get the partition, and has neither fetched nor committed it since. */
    boolean hasBegunToRead() {
        long usedAt =
                Math.max(group.now().toMillis(facts.fetch().map(ObservedPartition.Fetch::at)), progress.advancedAt());
        return facts.lookup()
                .filter(lookup -> !lookup.sender().isEmpty() && group.now().toMillis(lookup.at()) > usedAt)
                .isEmpty();
    }

    boolean isRestoring() {
        if (group.application().restores().all().isEmpty()) {
            return false;
        }
        Optional<String> member = partition.member().map(Member::id);
        // Allow a margin, because the last fetch of an earlier run may be seen at the same time as the first fetch of
        // the restore, for example after a pause of the proxy.
        Predicate<Instant> isReadSince = start -> hasBegunToRead()
                && facts.fetch()
                        .filter(fetch -> fetch.at().isAfter(start.plus(ObservedPartition.SAME_TIME)))
                        .isPresent();
        return group.isHeldUpByRestore(member)
                || group.restoreOf(facts, member).filter(isReadSince.negate()).isPresent();
    }

    /**
     * Returns whether the consumer has fetched everything from a log that has stopped growing. No commit is expected
     * then, because some consumers leave their last records uncommitted until more arrive.
     */
    boolean isIdle() {
        OffsetCurve ends = progress.ends();
        return partition.isFetched(group)
                && hasFetchedAll()
                && ends.perSecond(DiagnosisTimeouts.OFFSETS.duration().toMillis(), ends.lastTime())
                                .orElse(0)
                        == 0;
    }

    /** Returns whether the group has fetched all that it can read. */
    boolean hasFetchedAll() {
        return Math.max(
                        progress.offset(),
                        facts.fetch().map(ObservedPartition.Fetch::offset).orElse(-1L))
                >= partition.readableEnd();
    }

    /** Returns how long ago the partition's member last made progress in any of its partitions. */
    Duration memberWithoutProgress() {
        return Duration.ofMillis(group.observedUntil() - progress.memberAdvancedAt());
    }

    boolean memberCommits() {
        return memberWithoutProgress().compareTo(rhythm.blockedAfter(false)) < 0;
    }

    /** Returns whether the group has advanced more than once without a proxy. */
    boolean advancesElsewhere() {
        return progress.isReadElsewhere() && progress.advancedAt() > progress.readAt();
    }
}
