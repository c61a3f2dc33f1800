package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.model.progress.PartitionProgress.Move;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;

/**
 * Decides at each diagnosis which {@link Condition}s hold for a partition, such as that records wait or that the
 * partition is being fetched. {@link PartitionProgress} then remembers since when each condition has held.
 */
final class PartitionConditions {

    private PartitionConditions() {}

    /**
     * Updates the conditions of a partition after its position has been updated. The order of the steps matters,
     * because later steps use figures that depend on the earlier conditions.
     */
    static void note(PartitionFigures figures, ProcessedOffset position, Move move, GroupSituation group) {
        PartitionProgress progress = figures.progress();
        ObservedPartition facts = figures.partition().facts();
        long confirmedAt = group.now().toMillis(facts.commit().map(ObservedPartition.Commit::confirmedAt));
        long offeredAt = group.now().toMillis(facts.offeredAt());
        progress.note(Condition.COMMIT_UNDECIDED, offeredAt > confirmedAt, offeredAt);
        progress.notBefore(Condition.COMMIT_UNDECIDED, confirmedAt);

        boolean isWaiting = figures.lag().hasReadableRecords();
        facts.log().ifPresent(log -> progress.sample(log, isWaiting, move, group));
        progress.note(Condition.WAITING, isWaiting, figures.freshness().endKnownAt());
        if (move == Move.ADVANCED || move == Move.JUMPED) {
            long currentFrom = figures.freshness().endKnownAt()
                    - DiagnosisTimeouts.OFFSETS.duration().toMillis();
            progress.notBefore(Condition.WAITING, Math.max(progress.movedAt(), currentFrom));
        }

        long now = group.observedUntil();
        long start = facts.log().map(log -> log.start().orElse(0)).orElse(0L);
        boolean hasRecords = figures.partition().readableEnd() > Math.max(start, position.seek());
        progress.note(Condition.BEFORE_FIRST_COMMIT, hasRecords && !group.commits(), now);
        progress.note(Condition.FETCHED, figures.partition().isFetched(group), now);
        facts.fetch().ifPresent(fetch -> progress.sampleFetch(group.now().toMillis(fetch.at()), fetch.offset()));

        boolean isRead = ((figures.reader().hasLiveMember() && figures.reader().hasBegunToRead())
                        || figures.reader().isReadWithoutMember())
                && !figures.reader().isRestoring();
        progress.note(
                Condition.READING,
                isRead
                        && !figures.reader().memberIs(MemberState.JOINING)
                        && !figures.reader().isIdle(),
                now);
        boolean isOverdue = group.isCurrent(figures.freshness().commitKnownAt())
                && figures.overdue().behind(Duration.ZERO) > ProcessedOffset.LIKELY_MARKERS;
        progress.note(Condition.OVERDUE, isRead && isOverdue, now);
    }
}
