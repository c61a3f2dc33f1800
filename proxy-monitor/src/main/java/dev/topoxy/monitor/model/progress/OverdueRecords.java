package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;

/**
 * Counts the overdue records of a group in one partition.
 *
 * <p>The lag of a healthy consumer is a sawtooth. At 100 records per second and with a commit every 30 s, it swings
 * between 0 and 3,000. Alarms are therefore based on overdue records instead. A record is overdue if it had already
 * waited for 15 s at the time of the last commit, or at the time when a missing commit was due. The healthy consumer in
 * the example has no overdue records. If a group commits rarely, its fetches are used to measure its progress.
 */
final class OverdueRecords {

    private final ReadPartition partition;
    private final ObservedPartition facts;
    private final ProcessedOffset position;
    private final PartitionProgress progress;
    private final GroupSituation group;
    private final CommitRhythm rhythm;
    private final PartitionLag lag;

    OverdueRecords(
            ReadPartition partition,
            ProcessedOffset position,
            PartitionProgress progress,
            GroupSituation group,
            CommitRhythm rhythm,
            PartitionLag lag) {
        this.partition = partition;
        this.facts = partition.facts();
        this.position = position;
        this.progress = progress;
        this.group = group;
        this.rhythm = rhythm;
        this.lag = lag;
    }

    /**
     * Returns the number of overdue records. The position is compared with the end of the log shortly before the last
     * commit, or before a missing commit was due. That removes the sawtooth from the lag.
     */
    long count(Duration delay) {
        return arrivedBefore(Math.max(progress.advancedAt(), commitDue()), delay, progress.offset());
    }

    private long commitDue() {
        return group.observedUntil()
                - rhythm.interval().plus(Application.INTERVAL).toMillis();
    }

    /**
     * Returns the number of overdue records that show a slow consumer, as opposed to a consumer that merely commits
     * rarely.
     */
    long behind(Duration delay) {
        if (!fetchesShowProgress()) {
            return count(delay);
        }
        long atLastCommit = progress.advancedAt() == ClockReading.NEVER
                ? 0
                : arrivedBefore(progress.advancedAt(), delay, progress.offset());
        return Math.max(atLastCommit, unfetched(delay));
    }

    long unfetched(Duration delay) {
        long fetchedTo = facts.fetch().map(ObservedPartition.Fetch::offset).orElse(-1L);
        return arrivedBefore(group.observedUntil(), delay, Math.max(progress.offset(), fetchedTo));
    }

    /**
     * Returns the number of records, from the given offset on, that were overdue at the given time. The delay is the
     * extra time for which records may wait.
     */
    private long arrivedBefore(long time, Duration delay, long from) {
        long arrivedBy = time - DiagnosisTimeouts.OVERDUE.duration().plus(delay).toMillis();
        return progress.offset() < 0
                ? 0
                : position.records(from, Math.min(partition.readableEnd(), (long)
                        progress.ends().at(arrivedBy)));
    }

    /** Returns whether the group has processed all records that were due by the given time. */
    boolean isProcessedUntil(long time) {
        return arrivedBefore(time, Duration.ZERO, progress.offset()) <= ProcessedOffset.LIKELY_MARKERS;
    }

    /** Returns whether records have arrived in a partition that a running group has never fetched or committed. */
    boolean growsUnread(Duration delay) {
        return group.commits()
                && group.hasLiveMembers()
                && facts.commit().isPresent()
                && progress.ends().at(commitDue() - delay.toMillis()) - progress.firstEnd()
                        > ProcessedOffset.LIKELY_MARKERS;
    }

    /** Returns whether the group may commit so rarely that its fetches show its progress better. */
    boolean fetchesShowProgress() {
        return group.commits()
                && (rhythm.isRare() || !rhythm.isKnown())
                && partition.isFetched(group)
                && lag.stalled().compareTo(rhythm.blockedAfter(true)) < 0
                && !hasCommittedInPlace();
    }

    /** Returns whether the group has committed the same offset again, although records had waited for a while. */
    private boolean hasCommittedInPlace() {
        return progress.holds(Condition.WAITING)
                && group.now().toMillis(group.lastCommitOfReader(facts))
                        > progress.since(Condition.WAITING) + rhythm.interval().toMillis();
    }

    /** Returns whether a group that commits rarely has stopped fetching, so that nothing shows its progress. */
    boolean hasStoppedFetching() {
        return rhythm.isRare() && !partition.isFetched(group) && unfetched(Duration.ZERO) > 0;
    }
}
