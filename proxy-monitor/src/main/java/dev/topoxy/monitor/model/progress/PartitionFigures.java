package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetCurve;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Computes the backlog of a group in one partition for one diagnosis: how many records wait, and how long they have
 * waited. {@link PartitionRates} adds how fast the backlog changes.
 *
 * <p>The lag of a healthy consumer is a sawtooth. At 100 records per second and with a commit every 30 s, it swings
 * between 0 and 3,000. Alarms are therefore based on overdue records instead. A record is overdue if it had already
 * waited for 15 s at the time of the last commit, or at the time when a missing commit was due. The healthy consumer in
 * the example has no overdue records. If a group commits rarely, its fetches are used to measure its progress.
 */
final class PartitionFigures {

    private final ReadPartition partition;
    private final ObservedPartition facts;
    private final ProcessedOffset position;
    private final PartitionProgress progress;
    private final GroupSituation group;
    private final CommitRhythm rhythm;
    private final LearnedBaselines baselines;
    private final MemberState memberState;
    private final long end;
    private final long readableEnd;

    PartitionFigures(
            ReadPartition partition,
            ProcessedOffset position,
            PartitionProgress progress,
            GroupSituation group,
            CommitRhythm rhythm,
            LearnedBaselines baselines) {
        this.partition = partition;
        this.facts = partition.facts();
        this.position = position;
        this.progress = progress;
        this.group = group;
        this.rhythm = rhythm;
        this.baselines = baselines;
        memberState = partition.member().map(group.application()::stateOf).orElse(MemberState.GONE);
        end = facts.log().map(ObservedPartition.Log::end).orElse(-1L);
        readableEnd = facts.log().map(ObservedPartition.Log::readableEnd).orElse(-1L);
    }

    ReadPartition partition() {
        return partition;
    }

    PartitionProgress progress() {
        return progress;
    }

    PartitionRates rates() {
        return new PartitionRates(this, group, rhythm);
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

    /** Returns whether the group may commit so rarely that its fetches show its progress better. */
    boolean fetchesShowProgress() {
        return group.commits()
                && (rhythm.isRare() || !rhythm.isKnown())
                && partition.isFetched(group)
                && stalled().compareTo(rhythm.blockedAfter(true)) < 0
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
                >= readableEnd();
    }

    boolean hasReadableRecords() {
        return recordsBefore(readableEnd()) > 0 && !mayBeMarkers();
    }

    long readableEnd() {
        return readableEnd;
    }

    private long recordsBefore(long offset) {
        return progress.offset() < 0 ? 0 : position.records(progress.offset(), offset);
    }

    /** Returns the number of waiting records up to the last known end of the log. There may be more. */
    long records() {
        return recordsBefore(end);
    }

    long endKnownAt() {
        return group.now().toMillis(facts.log().map(ObservedPartition.Log::knownAt));
    }

    /**
     * Returns the last time up to which the committed offset is known for certain. For a live member, that is normally
     * the present, because its commits pass through a proxy.
     */
    long commitKnownAt() {
        if (progress.holds(Condition.COMMIT_UNDECIDED)) {
            return progress.since(Condition.COMMIT_UNDECIDED);
        }
        if (facts.commit().isEmpty() && !group.commits() && position.emptyFrom() >= 0) {
            // The position is unknown. Fetches only show the progress of a group that never commits, and it is not
            // known yet whether this group has a committed offset.
            return ClockReading.NEVER;
        }
        long confirmedAt = group.now().toMillis(facts.commit().map(ObservedPartition.Commit::confirmedAt));
        long fetchedAt = group.now().toMillis(facts.fetch().map(ObservedPartition.Fetch::at));
        if (group.application().hasRecentGap()) {
            return group.commits() ? confirmedAt : fetchedAt;
        }
        return areCommitsSeen() ? group.now().millis() : Math.max(confirmedAt, fetchedAt);
    }

    /**
     * Returns whether the partition has a live member whose commits are seen. A proxy of an older release may not share
     * the commits.
     */
    private boolean areCommitsSeen() {
        return hasLiveMember() && !group.isShareGroup() && !partition.isGuessed() && facts.isCarried();
    }

    boolean isKnown() {
        return progress.offset() >= 0 && facts.log().isPresent();
    }

    boolean isCurrent() {
        return isKnown() && group.isCurrent(commitKnownAt()) && group.isCurrent(endKnownAt());
    }

    /** Returns for how long records have waited without any progress of the group. */
    Duration stalled() {
        long since = progress.since(Condition.WAITING);
        return Duration.ofMillis(since == ClockReading.NEVER ? 0 : Math.max(0, group.observedUntil() - since));
    }

    /** Returns for how long one running member could have processed the waiting records, and has not. */
    Duration unprocessedFor() {
        return group.observedSince(progress.since(Condition.WAITING, Condition.READING));
    }

    /** Returns for how long the transaction at the last stable offset has been open. */
    Duration transactionAge() {
        long since = progress.since(Condition.TRANSACTION_OPEN);
        return Duration.ofMillis(since == ClockReading.NEVER ? 0 : Math.max(0, endKnownAt() - since));
    }

    /** Returns the age from which an open transaction counts as holding back the partition. */
    Duration transactionAgeLimit() {
        return baselines.transactionAgeLimit(facts.topic());
    }

    Optional<Duration> normalDelay() {
        return baselines.normalDelay(facts.topic(), group.application().declaredLimits());
    }

    /** Returns how long ago the partition's member last made progress in any of its partitions. */
    Duration memberWithoutProgress() {
        return Duration.ofMillis(group.observedUntil() - progress.memberAdvancedAt());
    }

    boolean memberCommits() {
        return memberWithoutProgress().compareTo(rhythm.blockedAfter(false)) < 0;
    }

    /**
     * Returns the number of overdue records. The position is compared with the end of the log shortly before the last
     * commit, or before a missing commit was due. That removes the sawtooth from the lag.
     */
    long overdue(Duration delay) {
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
            return overdue(delay);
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
                : position.records(
                        from, Math.min(readableEnd(), (long) progress.ends().at(arrivedBy)));
    }

    long ageMillis() {
        long now = group.now().millis();
        return records() == 0 ? 0 : now - progress.ends().timeAbove(progress.offset(), now);
    }

    /** Returns whether the oldest waiting record was there before the partition was first seen. */
    boolean isAgeUnknown() {
        return recordsBefore(progress.firstEnd()) > 0;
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

    /**
     * Returns whether records were already waiting when the partition was first seen, and the group has not advanced
     * since. The records may then have waited much longer than Topoxy knows.
     */
    boolean mayHaveWaitedLong() {
        return (position.isCommit() || progress.holds(Condition.TRANSACTION_OPEN))
                && progress.advancedAt() == ClockReading.NEVER
                && recordsBefore(progress.firstEnd()) > ProcessedOffset.LIKELY_MARKERS;
    }

    /**
     * Returns whether the waiting offsets may be mere transaction markers. That requires that they are very few, that
     * no consumer has fetched records from them, and that a marker may follow the last fetched record.
     */
    private boolean mayBeMarkers() {
        return records() <= ProcessedOffset.LIKELY_MARKERS
                && facts.fetch()
                        .map(fetch -> fetch.expectsMarker() && fetch.recordsTo() <= progress.offset())
                        .orElse(true);
    }

    /**
     * Returns whether at least one real record is certain to wait. If no consumer has fetched the partition and the log
     * does not grow, the waiting offsets may hold aborted records. That does not apply to a share group, which the
     * brokers move past aborted records.
     */
    boolean hasRecordsForCertain() {
        return group.isShareGroup()
                || facts.fetch().isPresent()
                || progress.ends().at(progress.since(Condition.WAITING)) < readableEnd();
    }

    /**
     * Returns whether the waiting offsets may hold only markers or aborted records. Only a fetch can distinguish those
     * from real records.
     */
    boolean mayBeNoRecords() {
        boolean fetchWouldBeSeen = areCommitsSeen() || group.isRebalancing();
        return mayBeMarkers() || !(hasRecordsForCertain() || fetchWouldBeSeen);
    }

    Optional<Backlog> backlog() {
        return minimumBacklog().filter(any -> isCurrent());
    }

    /**
     * Returns the backlog up to the last known end of the log. That end may be outdated, for example if a member keeps
     * crashing before it fetches.
     */
    Optional<Backlog> minimumBacklog() {
        boolean mayBeMarkers = mayBeMarkers();
        if (!isKnown() || !group.isCurrent(commitKnownAt())) {
            return Optional.empty();
        }
        long overdue = mayBeMarkers ? 0 : Math.max(overdue(Duration.ZERO), behind(Duration.ZERO));
        Duration age = Duration.ofMillis(Math.max(ageMillis(), transactionAge().toMillis()));
        return Optional.of(new Backlog(progress.offset(), records(), overdue, age, stalled(), mayBeMarkers));
    }

    /** Returns how far Kafka Streams is behind according to the record timestamps. */
    Optional<Duration> eventDelay() {
        return facts.commit()
                .filter(commit -> commit.streamTime() >= 0 && isCurrent())
                .map(commit -> records() == 0
                        ? Duration.ZERO
                        : stalled().plusMillis(Math.max(0, commit.since().toEpochMilli() - commit.streamTime())));
    }

    /** Returns whether the group has advanced more than once without a proxy. */
    boolean advancesElsewhere() {
        return progress.isReadElsewhere() && progress.advancedAt() > progress.readAt();
    }
}
